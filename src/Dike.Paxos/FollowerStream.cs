using System.Collections.Immutable;

namespace Dike.Paxos;

/// <summary>
/// A leader's dealings with one follower: Prepare, the log it lacks, then Accept and Decide in the order of a session. Knows the follower's vote.
/// Every Prepare has a fresh nonce and every AcceptSync a fresh session, so what belongs to an earlier link or attempt is told apart.
/// Owned by <see cref="Leader"/>.
/// </summary>
internal sealed class FollowerStream(int member, LeaderEpoch epoch, Membership members, Acceptor acceptor, Outbox outbox, PaxosOptions options)
{
    /// <summary>How many election timeouts the next part of a log may take, until the way to the follower's place is begun anew.</summary>
    public const int PullTimeouts = 4;

    private long _nonce;
    private long _session;
    private long _sequence;
    private Slot _keep;
    private Slot _decidedSent;
    private Slot _decidedKnown;
    private int _sinceHeard;
    private readonly Queue<(Slot Last, long Bytes)> _underWay = new();
    private long _bytesUnderWay;
    private Slot _forgotten;
    private long _start;
    private ChunkPace _pace;

    private enum Phase
    {
        /// <summary>Nothing is under way: the link is down, the leader has no quorum, or the follower refused.</summary>
        Apart,

        /// <summary>A Prepare was sent.</summary>
        Asked,

        /// <summary>It promised and is being sent a log too long for one message, or fetches a snapshot because that log is cut.</summary>
        Pulling,

        /// <summary>AcceptSync was sent; Accept and Decide follow.</summary>
        InSession,
    }

    /// <summary>Its vote: the last slot it has synced in the leader's ballot.</summary>
    public Slot Accepted { get; private set; }

    /// <summary>Whether it has forgotten a vote, or given up its own: it does not count any more in this configuration.</summary>
    public bool IsExpelled { get; private set; }

    public bool IsInSession => Current == Phase.InSession;

    /// <summary>Whether it follows on its present link and has synced all that is decided.</summary>
    public bool IsCaughtUp => IsInSession && members.IsUp(member) && Accepted >= acceptor.Decided;

    /// <summary>Whether it has acknowledged all there is, or does not count.</summary>
    public bool IsAbreast => IsExpelled || (IsInSession && Accepted >= acceptor.Log.Last && _decidedKnown >= acceptor.Decided && _decidedSent >= acceptor.Decided);

    private Phase Current { get; set; }

    private ReplicaId Id => members[member].Id;

    private bool IsDue => _sinceHeard >= options.ResendTicks;

    /// <summary>Takes over a Prepare that was sent as a candidate.</summary>
    public void Continue(long nonce)
    {
        Invariant.Require(_nonce == 0 && nonce >= 0, $"replica {Id} was asked by prepare {nonce} before this epoch, by {_nonce} in it");
        _nonce = nonce;
        Current = nonce != 0 && members.IsUp(member) ? Phase.Asked : Phase.Apart;
    }

    /// <summary>
    /// Whether the sender of this promise has lost a vote that it cast in this ballot: what was once reported as synced must be in its log for good.
    /// A follower answers no session between a Prepare and its AcceptSync, so no vote can overtake the promise. One that is in doubt says itself that the end of its log may be gone; the
    /// ballot of that log it cannot have lost.
    /// </summary>
    public bool HasForgotten(Promise promise) => Accepted > Slot.None && (promise.AcceptedBallot != epoch.Ballot || (promise.Last < Accepted && !promise.IsInDoubt));

    /// <summary>
    /// Ends all dealings with the follower for this epoch. The vote it has forgotten is taken back as well: what it counted for while it was there is
    /// decided, but with the log gone it must not help to decide anything more. The follower is told: the next leader would not know, and count it again.
    /// </summary>
    public void Expel()
    {
        Invariant.Require(Accepted > Slot.None, $"replica {Id} has forgotten a vote that it never cast in {epoch.Ballot}");
        _forgotten = Accepted;
        OnForgotten();
        TellForgotten();
    }

    /// <summary>The follower has no vote in this configuration: an earlier leader has told it so.</summary>
    public void OnForgotten()
    {
        Leave();
        IsExpelled = true;
        Accepted = Slot.None;
    }

    public void Leave()
    {
        Current = Phase.Apart;
        _sinceHeard = 0;
    }

    public bool Awaits(Promise promise) => Current == Phase.Asked && promise.Ballot == epoch.Ballot && promise.Nonce == _nonce;

    /// <summary>Brings the follower, whose log has everything through <paramref name="keep"/> in common with the leader's, to the leader's.</summary>
    public void OnPromise(Promise promise, Slot keep)
    {
        Invariant.Require(Current == Phase.Asked, $"replica {Id} promises while {Current}");
        Invariant.Require(keep <= acceptor.Log.Last, $"replica {Id} has {keep} in common with a log through {acceptor.Log.Last}");
        _keep = keep;
        _start = promise.Start;
        if (promise.IsInDoubt && promise.Last < Accepted)
        {
            // What its votes helped to decide stays decided; but it has to be sent again what it lacks, and asked until it has it.
            outbox.Mark(RareBranch.VoteInDoubtIsTakenBack);
            Accepted = promise.Last;
        }

        if (promise.Faulty > Slot.None && promise.Faulty <= keep)
        {
            // It cannot vote for what its disk has lost. It is asked again until it has that back.
            Leave();
            return;
        }

        SendLog(keep, options.MaxChunkBytes);
    }

    /// <returns>False if the request makes no sense.</returns>
    public bool OnPullLog(PullLog pull)
    {
        if (pull.Nonce != _nonce || Current != Phase.Pulling)
        {
            return true;
        }

        if (pull.After < _keep || (pull.After >= acceptor.Log.Base && !acceptor.Log.EndsAt(pull.After)))
        {
            return false;
        }

        SendLog(pull.After, _pace.OnRequest(pull.After, options.MaxChunkBytes));
        return true;
    }

    /// <summary>
    /// A vote: what the sender has synced in this ballot stays synced, so it counts whatever session it comes from, once per replica, and never back.
    /// </summary>
    public void OnAccepted(Accepted accepted)
    {
        if (IsExpelled)
        {
            return;
        }

        Accepted = accepted.Last > Accepted ? accepted.Last : Accepted;
        while (_underWay.TryPeek(out (Slot Last, long Bytes) sent) && sent.Last <= Accepted)
        {
            _bytesUnderWay -= _underWay.Dequeue().Bytes;
            Invariant.Require(_bytesUnderWay >= 0, $"{_bytesUnderWay} bytes in {_underWay.Count} messages under way to replica {Id}");
        }

        if (accepted.Session == _session)
        {
            _sinceHeard = 0;
            _decidedKnown = accepted.Decided > _decidedKnown ? accepted.Decided : _decidedKnown;
        }
    }

    public void OnAskPrepare()
    {
        if (IsExpelled)
        {
            TellForgotten();
        }
        else if (Current != Phase.Asked || IsDue)
        {
            SendFreshPrepare();
        }
    }

    public void PrepareIfApart()
    {
        if (Current == Phase.Apart)
        {
            SendFreshPrepare();
        }
    }

    /// <summary>Tells the follower not to rely on this leader.</summary>
    public void Resign()
    {
        Leave();
        acceptor.SendAfterPromise(Id, new Refuse(acceptor.Configuration, epoch.Ballot, epoch.Ballot));
    }

    /// <summary>
    /// Sends the next batches. To a follower that is too far behind with its acknowledgements nothing more is pushed: it gets a Prepare behind what is under way, and what it
    /// lacks by then it pulls at its own pace. So what waits in a link is bounded, and a slow follower never slows the quorum.
    /// </summary>
    public void SendAccept(ImmutableArray<EntryBatch> batches)
    {
        if (!IsInSession)
        {
            return;
        }

        if (_underWay.Count > 0 && _bytesUnderWay + BytesOf(batches) > options.MaxUnacknowledgedBytes)
        {
            SendFreshPrepare();
        }
        else
        {
            Invariant.Require(batches[^1].Last == acceptor.Log.Last, $"{batches[^1]} is sent to replica {Id} from a log through {acceptor.Log.Last}");
            Note(batches);
            _decidedSent = acceptor.Decided;
            outbox.Send(Id, new Accept(acceptor.Configuration, epoch.Ballot, _session, ++_sequence, batches, acceptor.Decided));
        }
    }

    public void SendDecide()
    {
        if (IsInSession)
        {
            _sinceHeard = 0;
            _decidedSent = acceptor.Decided;
            outbox.Send(Id, new Decide(acceptor.Configuration, epoch.Ballot, _session, ++_sequence, acceptor.Decided));
        }
    }

    /// <summary>One tick has passed: repeats what may have been lost.</summary>
    public void Remind()
    {
        _sinceHeard++;
        switch (Current)
        {
            case Phase.Apart when IsDue:
                SendFreshPrepare();
                break;
            case Phase.Asked when IsDue:
                SendPrepare();
                break;
            case Phase.Pulling when _sinceHeard >= PullTimeouts * options.ElectionTimeoutTicks:
                SendFreshPrepare();
                break;
            case Phase.InSession:
                // A Decide shows a follower that lost the end of the stream its gap, and is answered by one that did not.
                bool isBehind = Accepted < acceptor.Log.Last || _decidedKnown < acceptor.Decided;
                if (_decidedSent < acceptor.Decided || (isBehind && IsDue))
                {
                    SendDecide();
                }

                break;
        }
    }

    /// <summary>What holds after every step of the dealings with one follower.</summary>
    public void RequireSound()
    {
        Invariant.Require(!IsExpelled || (Current == Phase.Apart && Accepted == Slot.None), $"replica {Id} is expelled and {Current}, its vote {Accepted}");
        Invariant.Require(Current == Phase.Apart || (member != members.Self && _nonce > 0), $"replica {Id} is {Current} by prepare {_nonce}");
        Invariant.Require(!IsInSession || _session > _nonce, $"replica {Id} is in session {_session} by prepare {_nonce}");
        Invariant.Require(_sequence == 0 || _session > 0, $"{_sequence} messages of session {_session} to replica {Id}");
        Invariant.Require(_underWay.Count > 0 || _bytesUnderWay == 0, $"{_bytesUnderWay} bytes in no message under way to replica {Id}");
        Invariant.Require(_decidedSent <= acceptor.Decided, $"replica {Id} was told that {_decidedSent} is decided, known is {acceptor.Decided}");
        Invariant.Require(_keep <= acceptor.Log.Last, $"replica {Id} keeps its log through {_keep}, that of its leader ends at {acceptor.Log.Last}");
    }

    /// <summary>
    /// Sends the follower what it lacks behind <paramref name="after"/>. AcceptSync raises the ballot of its log, so it must be complete: a follower that
    /// claimed this ballot with only part of the log could be elected and lose what was decided behind that part. A longer log goes ahead in chunks
    /// that the follower holds aside: never more than the leader's own log in memory, which starts behind its snapshot, and of which the snapshot covers the rest.
    /// </summary>
    private void SendLog(Slot after, int mostBytes)
    {
        _sinceHeard = 0;
        if (after < acceptor.Log.Base)
        {
            Invariant.Require(acceptor.Snapshot is { } snapshot && snapshot.Slot > after, $"replica {Id} lacks what follows {after}, offered is {acceptor.Snapshot}");
            Current = Phase.Pulling;
            outbox.Send(Id, new OfferSnapshot(acceptor.Configuration, epoch.Ballot, _nonce, acceptor.Snapshot));
            return;
        }

        ImmutableArray<EntryBatch> batches = acceptor.Log.Behind(after, mostBytes);
        Slot end = batches.IsEmpty ? after : batches[^1].Last;
        if (end < acceptor.Log.Last)
        {
            // A promise is answered with the word that there is more than one message holds, and nothing else: that is there at once. A part may take long, and its receiver waits that long only
            // for what it has asked for; what it does not expect it would give up for lost, promise anew, and be sent the same again, for ever.
            batches = Current == Phase.Pulling ? batches : [];
            Current = Phase.Pulling;
            outbox.Mark(RareBranch.FollowerIsFedFromTheStore, batches is [{ Released: not null }, ..]);
            outbox.Send(Id, new LogChunk(acceptor.Configuration, epoch.Ballot, _nonce, after, batches, acceptor.Log.Last));
            return;
        }

        // Whoever takes this over claims the leader's ballot for its log: it must be all of the log, and the leader's own must be in that ballot.
        Invariant.Require(end == acceptor.Log.Last && acceptor.Accepted == epoch.Ballot, $"synchronises replica {Id} through {end} of {acceptor.Log.Last}, accepted {acceptor.Accepted}, leads in {epoch.Ballot}");

        // It would be overtaken by the Accepts behind it while the store reads.
        Invariant.Require(batches.All(static batch => batch.Released is null), $"synchronises replica {Id} with released entries behind {after}");
        Current = Phase.InSession;
        _session = outbox.NextNumber();
        _sequence = 0;
        _decidedSent = acceptor.Decided;
        _decidedKnown = Slot.None;
        _underWay.Clear();
        _bytesUnderWay = 0;
        Note(batches);
        outbox.Send(Id, new AcceptSync(acceptor.Configuration, epoch.Ballot, _nonce, _session, _keep, after, batches, acceptor.Decided, _start));
    }

    private static long BytesOf(ImmutableArray<EntryBatch> batches)
    {
        long bytes = 0;
        foreach (EntryBatch batch in batches)
        {
            bytes += batch.Payload.Length;
        }

        return bytes;
    }

    private void Note(ImmutableArray<EntryBatch> batches)
    {
        if (!batches.IsEmpty)
        {
            long bytes = BytesOf(batches);
            _underWay.Enqueue((batches[^1].Last, bytes));
            _bytesUnderWay += bytes;
        }
    }

    /// <summary>It asks for a Prepare as long as it believes that it votes, so what is lost here is said again.</summary>
    private void TellForgotten()
    {
        if (_forgotten > Slot.None)
        {
            outbox.Send(Id, new Forgotten(acceptor.Configuration, epoch.Ballot, _forgotten));
        }
    }

    private void SendFreshPrepare()
    {
        if (IsExpelled)
        {
            return;
        }

        _nonce = outbox.NextNumber();
        Current = Phase.Asked;
        SendPrepare();
    }

    private void SendPrepare()
    {
        Invariant.Require(member != members.Self && !IsExpelled, $"replica {Id} is asked for a promise of {epoch.Ballot}, expelled {IsExpelled}");
        Invariant.Require(acceptor.Promised == epoch.Ballot, $"asks for a promise of {epoch.Ballot}, promised {acceptor.Promised} itself");
        _sinceHeard = 0;
        acceptor.SendAfterPromise(Id, new Prepare(acceptor.Configuration, epoch.Ballot, _nonce));
    }
}
