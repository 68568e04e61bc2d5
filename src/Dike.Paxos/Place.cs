using System.Collections.Immutable;

namespace Dike.Paxos;

/// <summary>
/// What a replica is in its configuration: among its members with a role there, or a learner. Changes when the stop-sign that ends the configuration is decided, and takes
/// along what outlives it: the links, and those who have not heard yet that it is over. Owned by <see cref="Replica"/>, which lets it settle after each step.
/// </summary>
internal sealed class Place
{
    private Member _self;
    private readonly PaxosOptions _options;
    private readonly Outbox _outbox;
    private readonly Acceptor _acceptor;
    private readonly ReplicaClock _clock;
    private readonly Links _links = new();
    private readonly SupersededNotices _notices;
    private readonly Teacher _teacher;
    private readonly bool _isNamed;
    private LeaseGrant? _grant;
    private bool _mayLead = true;

    public Place(Member self, Acceptor acceptor, Outbox outbox, ReplicaClock clock, PaxosOptions options)
    {
        _self = self;
        _acceptor = acceptor;
        _outbox = outbox;
        _clock = clock;
        _options = options;
        _notices = new SupersededNotices(_links, acceptor, outbox, options);
        _teacher = new Teacher(acceptor, outbox, options);
        Learner = new Learner(self, _links, acceptor, outbox, options);
        _isNamed = PlaceIn(acceptor.Members) == self.Id;
        if (_isNamed)
        {
            Take();
        }
    }

    /// <summary>The members with this replica among them, or null for a learner.</summary>
    public Membership? Members { get; private set; }

    /// <summary>The role among them, or null for a learner.</summary>
    public Roles? Roles { get; private set; }

    /// <summary>What is asked of a member, or null for a learner.</summary>
    public Inquiries? Inquiries { get; private set; }

    /// <summary>How logs travel between members, or null for a learner.</summary>
    public LogExchange? Logs { get; private set; }

    public Learner Learner { get; private set; }

    /// <summary>This replica.</summary>
    public Member Self => _self;

    /// <summary>Whether a tick would change nothing. Whoever learns asks with each tick.</summary>
    public bool IsQuiet => (Roles is null || Roles.IsQuiet) && Learner.IsQuiet && _notices.IsQuiet;

    public ReplicaRole Role => Roles is not null ? ReplicaRole.Voter : Learner.IsRetired ? ReplicaRole.Retired : ReplicaRole.Learner;

    public bool IsLeader => Roles?.IsLeader ?? false;

    public ReplicaId Leader => Roles?.Leader ?? Learner.Leader;

    /// <summary>A replica that its founders do not name writes down that it does not vote: from then on nothing can make it count its empty log as one that never promised.</summary>
    public void Start()
    {
        if (!_isNamed && _acceptor.IsVoter)
        {
            _acceptor.Enter(_acceptor.Configuration, _acceptor.Members, _self.Id, isVoter: false);
            Invariant.Require(!_acceptor.IsVoter && Roles is null, $"replica {_self.Id} has no vote in {_acceptor.Configuration}");
        }

        // What is recovered may end the configuration: then the next one is entered first.
        if (_acceptor.Next is null)
        {
            Roles?.Start();
        }
    }

    /// <summary>A leader still wants this replica, which does not vote, as a member.</summary>
    public void OnInvited() => Learner.OnInvited();

    /// <summary>A leader wants to admit this replica, which does not vote, under a new id: it goes on learning under that.</summary>
    public void Admit(ReplicaId id)
    {
        Invariant.Require(Roles is null, $"replica {_self.Id} votes in {_acceptor.Configuration}");
        Invariant.Require(id != _self.Id && id != ReplicaId.None, $"asked to take id {id}, is {_self.Id}");
        _outbox.Mark(RareBranch.NewcomerIsAdmittedAnew);
        _self = _self with { Id = id };
        _acceptor.Enter(_acceptor.Configuration, _acceptor.Members, id, isVoter: false);
        Learner = new Learner(_self, _links, _acceptor, _outbox, _options);
        Invariant.Require(!_acceptor.IsVoter && !_acceptor.HasLeft, $"replica {id} is admitted to {_acceptor.Configuration}, voter {_acceptor.IsVoter}");
    }

    /// <summary>
    /// Where configurations meet. What is decided may be asked for and told between any two replicas. Everything else counts only between members of one configuration: whoever
    /// speaks in an earlier one is told that it is over and heard no further, and whoever speaks in a later one shows that the own is.
    /// </summary>
    /// <param name="from">The sender.</param>
    /// <param name="message">The message.</param>
    /// <param name="sender">The sender's index if it and this replica are members of the message's configuration, or -1.</param>
    /// <returns>Whether the message counts here.</returns>
    public bool Admits(ReplicaId from, PeerMessage message, out int sender)
    {
        _notices.OnReceived(from, message);
        int order = message.Configuration.CompareTo(_acceptor.Configuration);
        sender = order == 0 ? Members?.IndexOf(from) ?? -1 : -1;
        if (message.Kind is MessageKind.Learn or MessageKind.LearnChunk or MessageKind.OfferSnapshot or MessageKind.Superseded or MessageKind.AskRepair or MessageKind.Repair)
        {
            return true;
        }

        if (order != 0)
        {
            Overhear(from, message);
        }
        else if (message is Prepare prepare && !_acceptor.IsVoter && _acceptor.Members.Any(member => member with { Priority = _self.Priority } == _self))
        {
            // A later leader than the one that found the vote gone does not know, and would wait for it.
            _acceptor.SendAfterAll(from, new Forgotten(_acceptor.Configuration, prepare.Ballot, Slot.None));
        }

        return sender >= 0;
    }

    /// <summary>A message shows which configuration its sender is in, whatever it says.</summary>
    public void Overhear(ReplicaId from, PeerMessage message)
    {
        Invariant.Require(from != _self.Id && from != ReplicaId.None, $"from {from}");
        int order = message.Configuration.CompareTo(_acceptor.Configuration);
        if (order > 0)
        {
            Learner.OnLater(from, message.Configuration);
        }
        else if (order < 0)
        {
            _notices.Answer(from, message);
        }
    }

    public void PeerChanged(ReplicaId peer, bool isUp, bool reachesQuorum)
    {
        Invariant.Require(peer != _self.Id && peer != ReplicaId.None, $"peer {peer}");
        _links.Set(peer, isUp, reachesQuorum);
        if (!isUp)
        {
            Learner.OnPeerDown(peer);
        }

        if (Members is not null && Roles is not null && Members.IndexOf(peer) is >= 0 and var index)
        {
            MemberChanged(Members, Roles, index, isUp, reachesQuorum);
        }
    }

    /// <summary>A snapshot ahead of what was handed out here was installed.</summary>
    public void Install(SnapshotInfo snapshot)
    {
        Invariant.Require(snapshot.Slot > _acceptor.HandedOut, $"snapshot of {snapshot.Slot}, handed out {_acceptor.HandedOut}");
        Roles?.OnInstalling();
        _acceptor.StartBehind(snapshot);
        Invariant.Require(_acceptor.Decided >= snapshot.Slot, $"snapshot of {snapshot.Slot} installed, decided {_acceptor.Decided}");
        if (_acceptor.Next is null)
        {
            Roles?.OnInstalled();
        }

        Learner.OnInstalled();
    }

    /// <inheritdoc cref="Replica.ForceAlone"/>
    public void ForceAlone(ConfigurationId configuration)
    {
        Invariant.Require(_acceptor.Log.IsWhole, $"slot {_acceptor.Log.Faulty} is lost, and no other replica is left to give it back");
        Invariant.Require(configuration.Value > _acceptor.Configuration.Value + 1, $"{configuration} may have been decided by the members");
        Roles?.StepAside();
        if (_acceptor.Log.Last > _acceptor.Decided)
        {
            // Any of it may have been acknowledged.
            _acceptor.Decide(_acceptor.Log.Last);
        }

        var alone = new StopSign(configuration, [_self with { Priority = 1 }]);
        _acceptor.Learn([new EntryBatch(_acceptor.Decided + 1, 1, EntryKind.StopSign, alone.ToPayload())]);
    }

    public void OnTime() => _grant?.OnTime();

    public void SetMayLead(bool mayLead)
    {
        _mayLead = mayLead;
        Roles?.SetMayLead(mayLead);
    }

    /// <summary>A read, linearizable unless it may be stale by <paramref name="maxStalenessMs"/>. A learner knows of no leader that vouches for how old its state is, and refuses both.</summary>
    public void Read(long readId, long? maxStalenessMs = null)
    {
        if (Inquiries is null)
        {
            _outbox.Effects.ReadsRefused.Add(readId);
        }
        else if (maxStalenessMs is { } boundMs)
        {
            Inquiries.ReadBounded(readId, boundMs);
        }
        else
        {
            Inquiries.Read(readId);
        }
    }

    public bool OnLearn(ReplicaId from, Learn learn)
    {
        // Also one that has left long ago must hear of it: it may be named again, and be the only one who can go on.
        if (learn.Configuration.CompareTo(_acceptor.Configuration) > 0)
        {
            Learner.OnLater(from, learn.Configuration);
        }

        Roles?.OnLearn(from, learn);
        return _teacher.Answer(from, learn, Leader);
    }

    public bool OnLearnChunk(ReplicaId from, LearnChunk chunk)
    {
        if (Learner.Takes(chunk))
        {
            if (!chunk.Batches.IsEmpty)
            {
                Roles?.StepAside();
            }

            Learner.OnChunk(from, chunk);
        }
        else
        {
            Learner.OnStale(from, chunk);
        }

        return true;
    }

    public bool OnOfferSnapshot(ReplicaId from, int sender, OfferSnapshot offer)
    {
        if (offer.Ballot != Ballot.None)
        {
            return sender >= 0 && Logs!.OnOfferSnapshot(sender, offer);
        }

        Learner.OnOffer(from, offer);
        return true;
    }

    /// <summary>One that says nothing new is answered as well, by a question, so that its sender learns that this replica knows.</summary>
    public bool OnSuperseded(ReplicaId from, Superseded superseded)
    {
        if (superseded.Configuration.CompareTo(_acceptor.Configuration) > 0)
        {
            Learner.OnLater(from, superseded.Configuration);
        }
        else
        {
            _acceptor.SendAfterAll(from, new Learn(_acceptor.Configuration, _acceptor.Decided, _self.Incarnation));
        }

        return true;
    }

    /// <summary>
    /// A vote is lost. If it is this replica's, it learns until the next configuration, in which nobody has voted yet, and which it enters with all that was decided before.
    /// </summary>
    public bool OnForgotten(int sender, Forgotten forgotten)
    {
        Roles!.OnForgotten(sender, forgotten.Ballot);
        if (forgotten.Ballot.Owner == Members![sender].Id && _acceptor.HasLost(forgotten))
        {
            Roles.Leave();
            _acceptor.Enter(_acceptor.Configuration, _acceptor.Members, _self.Id, isVoter: false);
            Take();
            Learner.OnInvited();
            Invariant.Require(Roles is null && !_acceptor.HasLeft, $"replica {_self.Id} has given up its vote in {_acceptor.Configuration}, left {_acceptor.HasLeft}");
        }

        return true;
    }

    public void OnTick()
    {
        Roles?.OnTick();
        Learner.OnTick();
        _notices.OnTick();
    }

    /// <summary>
    /// Changes role and configuration if the last input brought that about. Ends every step. Once the configuration is known to be over no role in it goes on, not even in
    /// this step: a candidate that has just installed a snapshot of the next one would lead in this one, with an entry behind its stop-sign.
    /// </summary>
    public void Settle()
    {
        if (_acceptor.Next is null)
        {
            Roles?.Settle();
        }

        while (_acceptor.Next is { } next)
        {
            Enter(next);
        }

        Learner.Continue();
        Invariant.Require(_acceptor.IsVoter == Roles is not null, $"voter {_acceptor.IsVoter} in {_acceptor.Configuration}");
        Invariant.Require(_acceptor.IsVoter || _acceptor.Promised == Ballot.None, $"a learner has promised {_acceptor.Promised}");
        Invariant.Require(Members is null || Members.Count == _acceptor.Members.Length, $"{Members?.Count} members with a role, {_acceptor.Members.Length} in {_acceptor.Configuration}");
        Invariant.Require(Role != ReplicaRole.Retired || _acceptor.HasLeft, $"replica {_self.Id} has retired from {_acceptor.Configuration}, which it has not left");
        _acceptor.RequireSound();
        _grant?.RequireSound();
    }

    private static void MemberChanged(Membership members, Roles roles, int index, bool isUp, bool reachesQuorum)
    {
        bool isNews = members.SetReachesQuorum(index, reachesQuorum);
        if (members.SetUp(index, isUp))
        {
            isNews = true;
            if (isUp)
            {
                roles.OnPeerUp(index);
            }
            else
            {
                roles.OnPeerDown(index);
            }
        }

        if (isNews)
        {
            roles.OnLinksChanged();
        }
        else
        {
            roles.OnViewChanged();
        }
    }

    /// <summary>The id under which these members name this replica: its node with this very data directory; or none.</summary>
    private ReplicaId PlaceIn(ImmutableArray<Member> members)
    {
        foreach (Member member in members)
        {
            // Nodes without names, as a caller of the core alone may have them, are told apart by the ids of their replicas.
            if (member.Node == _self.Node && member.Incarnation == _self.Incarnation && (member.Id == _self.Id || _self.Node.Length > 0))
            {
                return member.Id;
            }
        }

        return ReplicaId.None;
    }

    /// <summary>
    /// Takes the replica's place among the members of its configuration, if it votes there. Whatever it was to the ones before is over, leases granted included: a leader that
    /// held one has ended its configuration itself, and dropped it, or was followed by one that could be elected only after it had run out.
    /// </summary>
    private void Take()
    {
        (Members, Roles, Inquiries, Logs, _grant) = (null, null, null, null, null);
        if (!_acceptor.IsVoter)
        {
            return;
        }

        Members = new Membership(_self.Id, _acceptor.Members);
        _links.Report(Members);
        _grant = new LeaseGrant(Members.Count > 1 ? _acceptor.Promised : Ballot.None, _clock, _options);
        Roles = new Roles(Members, _acceptor, _outbox, _clock, _grant, _options);
        Roles.SetMayLead(_mayLead);
        Inquiries = new Inquiries(Roles, Members, _acceptor, _outbox, _grant);
        Logs = new LogExchange(Roles, Members, _acceptor, _outbox, _options);
    }

    /// <summary>
    /// The stop-sign is decided: enters the configuration that it names. A leader has told its followers by now. If it stays a member it stands at once, because it is the one
    /// that its members believe in. Whoever is named enters under the id that the stop-sign gives it, whatever it was called last: an invitation of another leader may have come
    /// in between, or a crash may have taken the name back. Under the new id it cannot have promised anything before, because no configuration had it.
    /// </summary>
    private void Enter(StopSign next)
    {
        bool hasLed = IsLeader;
        ConfigurationId left = _acceptor.Configuration;
        ImmutableArray<Member> members = _acceptor.Members;
        Invariant.Require(next.Next.CompareTo(left) > 0, $"{next} is entered from {left}");
        Roles?.Leave();
        ReplicaId named = PlaceIn(next.Members);
        if (named != ReplicaId.None && named != _self.Id)
        {
            _self = _self with { Id = named };
            Learner.OnNamed(named);
        }

        _acceptor.Enter(next.Next, next.Members, _self.Id, isVoter: named != ReplicaId.None);
        if (hasLed)
        {
            _notices.OnEnded(left, [.. members, .. next.Members.Except(members)], _self.Id, _acceptor.Decided);
        }

        Take();
        Invariant.Require(PlaceIn(_acceptor.Members) == _self.Id == Roles is not null, $"replica {_self.Id} in {next}");
        Roles?.Start(standsAtOnce: hasLed);
    }
}
