using System.Collections.Immutable;

namespace Dike.Paxos;

/// <summary>
/// One candidacy: a ballot of this replica from its promise to the moment it may lead. It leads once a quorum, itself included after its own sync,
/// has promised the ballot and it holds the newest log among them. Members in doubt, which may have voted for more than they hold, are in no such quorum; but if
/// a quorum promises and with it all members that are not given up, nobody is waited for who could know more, and the group goes on with what there is. Owned by <see cref="Roles"/>, which looks at
/// <see cref="IsComplete"/> and <see cref="HasFailed"/> after each step.
/// </summary>
internal sealed class Candidate(Ballot ballot, Membership members, Acceptor acceptor, Outbox outbox, PaxosOptions options)
{
    private readonly Promise?[] _promises = new Promise?[members.Count];
    private readonly long[] _nonces = new long[members.Count];

    // Whose log this candidate would need and cannot get whole: asked again they would only take turns.
    private readonly bool[] _unreadable = new bool[members.Count];
    private readonly Votes _promised = new(members.Count);
    private readonly Votes _refused = new(members.Count);
    private LogPull? _pull;
    private int _source = -1;
    private LogClaim _newest;
    private bool _isLossy;
    private int _sinceSent;
    private int _sinceProgress;

    public Ballot Ballot => ballot;

    /// <summary>Whether the candidate may lead; <see cref="Adopted"/> says with which log.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Whether the ballot is beaten, or its quorum out of reach.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether all that it reaches have promised, and too many of them are in doubt: only a member that reaches more of the others can lead.</summary>
    public bool ReachesTooFew => _isLossy && Silent > 0 && !Enumerable.Range(0, members.Count).Any(member => member != members.Self && members.IsUp(member) && _promises[member] is null);

    /// <summary>The log to lead with. Only when complete.</summary>
    public AdoptedLog Adopted
    {
        get
        {
            Invariant.Require(IsComplete && !HasFailed, $"{ballot}: complete {IsComplete}, failed {HasFailed}");

            // Not a quorum: a member whose link has gone since then has promised all the same, and its log was looked at when the newest one was chosen.
            Invariant.Require(_promised.Contains(members.Self), $"{ballot} is not durably promised by its owner, but by {_promised.Count} of {members.Count}");
            return _pull is null
                ? new AdoptedLog(_newest.Accepted, _newest.Last, [], _isLossy)
                : new AdoptedLog(_newest.Accepted, _pull.Keep, [.. _pull.With([]).TakeWhile(batch => batch.Last <= _newest.Last)], _isLossy);
        }
    }

    /// <summary>The promise of a member, to be synchronised first thing as leader, or null.</summary>
    public Promise? PromiseOf(int member) => _promises[member];

    public long NonceOf(int member) => _nonces[member];

    /// <summary>Promises the own ballot and asks all that are there.</summary>
    public void Start()
    {
        Invariant.Require(ballot.Owner == members[members.Self].Id, $"{ballot}, replica {members[members.Self].Id}");
        acceptor.Promise(ballot);
        Invariant.Require(!acceptor.IsPromiseSynced, $"{ballot} counts as synced when it is written");
        for (int member = 0; member < members.Count; member++)
        {
            if (member != members.Self && members.IsUp(member))
            {
                SendFreshPrepare(member);
            }
        }
    }

    public void OnSynced()
    {
        if (acceptor.IsPromiseSynced && !_promised.Contains(members.Self))
        {
            Invariant.Require(acceptor.Promised == ballot, $"stands in {ballot}, promised {acceptor.Promised}");
            _promised.Add(members.Self);
            _sinceProgress = 0;
            Evaluate();
        }
    }

    /// <returns>False if the promise makes no sense.</returns>
    public bool OnPromise(int sender, Promise promise)
    {
        if (promise.Ballot != ballot || promise.Nonce != _nonces[sender] || _promises[sender] is not null || (_unreadable[sender] && promise.Faulty > Slot.None))
        {
            return true;
        }

        if (promise.AcceptedBallot >= ballot)
        {
            return false;
        }

        Invariant.Require(sender != members.Self && promise.Configuration == acceptor.Configuration, $"replica {members[sender].Id} promises in {promise.Configuration}");
        _promises[sender] = promise;
        _promised.Add(sender);
        _refused.Remove(sender);
        _sinceProgress = 0;
        Evaluate();
        return true;
    }

    /// <summary>
    /// A higher promise beats the ballot. A lower one means that the sender follows a living leader: as long as a quorum may still promise, that is no end.
    /// </summary>
    public void OnRefuse(int sender, Refuse refuse)
    {
        if (refuse.Asked != ballot || _promises[sender] is not null)
        {
            return;
        }

        _refused.Add(sender);
        outbox.Mark(RareBranch.CandidateIsOutbid, refuse.Promised > ballot);
        HasFailed |= refuse.Promised > ballot || _refused.Count > members.Count - Quorum.Of(members.Count);
    }

    /// <returns>False if the chunk makes no sense.</returns>
    public bool OnLogChunk(int sender, LogChunk chunk)
    {
        if (chunk.Ballot != ballot || sender != _source || _pull is null || IsComplete || !_pull.TryAdd(chunk))
        {
            return true;
        }

        if (_pull.End > _promises[_source]!.Last)
        {
            Forget(sender);
            Evaluate();
            return false;
        }

        _sinceProgress = 0;
        _sinceSent = 0;
        IsComplete = _pull.End >= _newest.Last;
        outbox.Mark(RareBranch.NewestLogIsPulled, IsComplete);
        if (!IsComplete)
        {
            outbox.Mark(RareBranch.NewestLogComesInParts);
            SendPull();
        }

        return true;
    }

    /// <summary>What the source holds is cut: this candidate needs its snapshot first, and asks again until it has it.</summary>
    public void OnOfferSnapshot(int sender, OfferSnapshot offer)
    {
        if (offer.Ballot == ballot && sender == _source && _pull is not null && offer.Nonce == _pull.Nonce && offer.Snapshot.Slot > acceptor.Decided)
        {
            _sinceProgress = 0;
            outbox.Mark(RareBranch.NewestLogIsCut);
            outbox.Effects.SnapshotsWanted.Add(new SnapshotWanted(members[sender].Id, offer.Snapshot));
        }
    }

    /// <summary>A snapshot was installed: the own log is another now, so the newest one is looked for again.</summary>
    public void OnInstalled()
    {
        DropPull();
        IsComplete = false;
        Evaluate();
    }

    /// <summary>A member that is not there is waited for no more.</summary>
    public void OnGivenUp() => Evaluate();

    public void OnPeerUp(int peer)
    {
        Forget(peer);
        if (_isLossy && _pull is not null)
        {
            // It may know what the others have lost, and is there in time to say so.
            DropPull();
        }

        SendFreshPrepare(peer);
    }

    public void OnPeerDown(int peer)
    {
        Forget(peer);
        HasFailed |= !members.IsQuorumConnected;
        if (!HasFailed)
        {
            // If the newest log was being pulled from there, the others may still be a quorum.
            Evaluate();
        }
    }

    /// <summary>
    /// Until the own promise is synced nobody has been asked, so nobody is late. Then each of the others may need a sync for its answer, behind one that is under way: on disks
    /// that just count as healthy, one that gave up earlier would never be elected.
    /// </summary>
    public void OnTick()
    {
        if (!_promised.Contains(members.Self))
        {
            return;
        }

        _sinceProgress++;
        _sinceSent++;

        // Each repeated prepare would hold back a member that reaches all the others.
        if (_sinceProgress >= Patience || ReachesTooFew)
        {
            GiveUpWaiting();
        }
        else if (_sinceSent >= options.ResendTicks)
        {
            Resend();
        }
    }

    /// <summary>How many members are waited for: they have not promised, whether that would count or not, and are not given up.</summary>
    private int Silent => Enumerable.Range(0, members.Count).Count(member => member != members.Self && _promises[member] is null && !members.IsGone(member));

    /// <summary>A source that has begun to give a whole log is waited for as long as a leader is: its parts <see cref="ChunkPace">grow</see> until one is late, and all of them would be dropped then.</summary>
    private int Patience => (_pull is not null && _pull.End > _pull.Keep && _promises[_source]!.Faulty == Slot.None ? FollowerStream.PullTimeouts : 2) * options.ElectionTimeoutTicks;

    private void GiveUpWaiting()
    {
        if (_source < 0)
        {
            outbox.Mark(RareBranch.PromisesAreTooFew);
            HasFailed = true;
            return;
        }

        if (_promises[_source]!.Faulty > Slot.None && _pull!.End >= LogClaim.LastDecidable(Claims(), members.Count, _isLossy && Silent == 0))
        {
            // What it has lost and nobody could give back to it was never decided: it goes, with all that follows it.
            Invariant.Require(_pull.End >= acceptor.Decided, $"drops what follows {_pull.End}, decided {acceptor.Decided}");
            IsComplete = true;
            return;
        }

        // The best promiser has fallen silent, or cannot read the rest: its promise no longer counts, and the others' logs are looked at again.
        _unreadable[_source] = _promises[_source]!.Faulty > Slot.None;
        _sinceProgress = 0;
        Forget(_source);
        Evaluate();
    }

    /// <summary>
    /// Asks again, with the same nonces: an answer that is merely slow still counts. Those who have promised are asked too, so that they see the candidate
    /// alive while it pulls, and wait.
    /// </summary>
    private void Resend()
    {
        _sinceSent = 0;
        for (int member = 0; member < members.Count; member++)
        {
            if (member != members.Self && members.IsUp(member))
            {
                SendPrepare(member);
            }
        }

        // A part of a log may take long on a slow link. Asked for again too early it would be sent twice, and the next one would have to wait for both.
        if (_pull is not null && _sinceProgress >= options.ElectionTimeoutTicks)
        {
            SendPull();
        }
    }

    /// <summary>
    /// With a quorum of promises: leads with the newest log among them, the one with the highest (accepted ballot, length), which holds all that may
    /// have been decided below this ballot (Sequence Paxos, phase 1). If that is another's log, it is pulled first.
    /// </summary>
    private void Evaluate()
    {
        if (_pull is not null || IsComplete || !_promised.HasQuorum || !_promised.Contains(members.Self))
        {
            return;
        }

        LogClaim[] claims = Claims();
        if (claims[0].Member != members.Self || claims.Length < Quorum.Of(members.Count))
        {
            // The others may have gone on without this replica, or without one that has promised.
            HasFailed |= claims[0].Member != members.Self && Silent == 0;
            return;
        }

        _isLossy = claims.Count(claim => !claim.IsInDoubt) < Quorum.Of(members.Count);
        if (_isLossy && Silent > 0)
        {
            outbox.Mark(RareBranch.TooManyAreInDoubt);
            return;
        }

        _newest = _isLossy ? LogClaim.BestOfAll(claims) : LogClaim.NewestOf(claims);
        Invariant.Require(_newest.Accepted < ballot, $"the newest log is of {_newest.Accepted}, stands in {ballot}");
        if (_newest.Member == members.Self)
        {
            IsComplete = true;
            return;
        }

        // Two logs last written in one ballot are prefixes of one leader's log; otherwise only the decided part is surely common.
        _source = _newest.Member;
        _pull = new LogPull(_nonces[_source], _newest.Accepted == acceptor.Accepted ? acceptor.Log.Last : acceptor.Decided);
        IsComplete = _pull.End == _newest.Last;

        // More is decided here, by a snapshot, than the newest promised log has: it was decided in a higher ballot.
        HasFailed |= _pull.End > _newest.Last;

        // Nothing follows the own stop-sign in the ballot in which it was accepted: whoever claims it does is mistaken about its log.
        HasFailed |= !IsComplete && acceptor.IsSealed && _pull.Keep == acceptor.Log.Last;
        if (!IsComplete && !HasFailed)
        {
            _sinceSent = 0;
            SendPull();
        }
    }

    /// <summary>What holds after every step of a candidacy.</summary>
    public void RequireSound()
    {
        Invariant.Require((_pull is null) == (_source < 0), $"pulls from member {_source} behind {_pull?.End}");
        Invariant.Require(_pull is null || _pull.Nonce == _nonces[_source], $"pulls for prepare {_pull?.Nonce}, asked last by another");
        Invariant.Require(_source < 0 || _promises[_source] is not null, $"pulls from member {_source}, which has not promised {ballot}");
        Invariant.Require(_promised.Count + _refused.Count <= members.Count, $"{_promised.Count} promises and {_refused.Count} refusals of {members.Count} members");
        Invariant.Require(!_refused.Contains(members.Self) && _nonces[members.Self] == 0, $"stands in {ballot} against itself");
        Invariant.Require(_sinceProgress <= Patience && _sinceSent >= 0, $"{_sinceProgress} ticks without progress, {_sinceSent} since the last message");
    }

    /// <summary>What is known of the logs of all that have promised and count, the own one first.</summary>
    private LogClaim[] Claims() => LogClaim.Reconcile(
        [ClaimOf(members.Self), .. Enumerable.Range(0, members.Count).Where(member => member != members.Self && _promised.Contains(member)).Select(ClaimOf)], members.Count);

    private LogClaim ClaimOf(int member)
    {
        Invariant.Require(member == members.Self || _promises[member] is not null, $"replica {members[member].Id} counts for {ballot} without a promise");
        return _promises[member] is { } promise
            ? new LogClaim(member, promise.AcceptedBallot, promise.Last, promise.Decided, promise.IsInDoubt, promise.IsSealed)
            : new LogClaim(member, acceptor.Accepted, acceptor.Log.Last, acceptor.Decided, acceptor.IsInDoubt, acceptor.IsSealed);
    }

    private void Forget(int peer)
    {
        Invariant.Require(peer != members.Self, $"replica {members[peer].Id} forgets its own promise of {ballot}");
        _promises[peer] = null;
        _promised.Remove(peer);
        _refused.Remove(peer);
        if (peer == _source)
        {
            outbox.Mark(RareBranch.NewestLogIsLost);
            DropPull();
        }
    }

    /// <summary>Whoever is pulled from next gets time to answer, however long this one was waited for.</summary>
    private void DropPull()
    {
        (_pull, _source) = (null, -1);
        _sinceProgress = Math.Min(_sinceProgress, options.ElectionTimeoutTicks);
    }

    private void SendPull()
    {
        Invariant.Require(_pull is not null && _source >= 0, $"pulls from member {_source} in {ballot}");
        outbox.Send(members[_source].Id, new PullLog(acceptor.Configuration, ballot, _pull.Nonce, _pull.End));
    }

    private void SendFreshPrepare(int peer)
    {
        _nonces[peer] = outbox.NextNumber();
        SendPrepare(peer);
    }

    /// <summary>A candidate's own promise is synced before its Prepare leaves: after a crash it must not stand again with the same ballot.</summary>
    private void SendPrepare(int peer)
    {
        Invariant.Require(peer != members.Self && acceptor.Promised == ballot, $"asks replica {members[peer].Id} for {ballot}, promised {acceptor.Promised}");
        if (_nonces[peer] == 0)
        {
            _nonces[peer] = outbox.NextNumber();
        }

        acceptor.SendAfterPromise(members[peer].Id, new Prepare(acceptor.Configuration, ballot, _nonces[peer]));
    }
}

/// <summary>The log with which a leader starts.</summary>
/// <param name="Accepted">The ballot in which it was written.</param>
/// <param name="Keep">The last slot of the own log that stays.</param>
/// <param name="Batches">What follows it.</param>
/// <param name="IsLossy">Whether it may lack what was decided: no quorum was left that knew it all.</param>
internal readonly record struct AdoptedLog(Ballot Accepted, Slot Keep, ImmutableArray<EntryBatch> Batches, bool IsLossy);
