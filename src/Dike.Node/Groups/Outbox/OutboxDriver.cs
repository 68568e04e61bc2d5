using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// What a leader does about its group's outbox: delivers messages, runs effects and consumers, and logs what is done. All of it may be repeated,
/// so a new leader starts over from the replicated table. Owned by the <see cref="GroupCore"/>.
/// </summary>
internal sealed class OutboxDriver(Replica replica, Applier applier, Proposer proposer, GroupOptions options)
{
    /// <summary>No caller waits for an acknowledgement, so many share one entry.</summary>
    private const int AcknowledgeMs = 50;

    private const int MaxAcknowledged = 4_096;

    private (ConfigurationId, Ballot) _epoch;
    private Slot _inherited;
    private Term? _term;

    /// <summary>Whether it needs ticks.</summary>
    public bool IsBusy => replica.IsLeader && (applier.Outbox.HasWork || _term is { IsIdle: false } or { Feed.IsIdle: false } || HasFeedWork);

    public FeedPolicy FeedPolicy { get; } = options.FeedOf(applier.Contract.Name);

    public bool HasFeedWork => applier.Events.Last > 0 && FeedDriver.HasWork(applier, FeedPolicy);

    /// <summary>Null unless this replica leads and has begun its work.</summary>
    public FeedDriver? Feed => Current?.Feed;

    /// <summary>Why some pending work does not end, as far as this leader knows; or null.</summary>
    public string? Error =>
        Current is { } term ? term.Router.Error ?? term.Results.Error ?? term.Effects.Error : null;

    /// <summary>Whether it leads and has applied what earlier leaders logged, so that its table lacks no work.</summary>
    public bool HasCaughtUp => replica.IsLeader && _epoch == (replica.Configuration, replica.Promised) && applier.Applied >= _inherited;

    /// <summary>The monotonic time up to which a test may skip: 0 while work is under way, and null if all of it is done or stuck.</summary>
    public long? NextDueMs => Current is not { } term ? null
        : (term.Table.Messages.Count > 0 && term.Router.Error is null) || (!term.IsIdle && term.Results.Error is null) ? 0
        : new[] { term.Effects.NextDueMs, term.Feed.NextDueMs }.Min();

    // A restore brings items with sequences that a term may have passed.
    private Term? Current =>
        replica.IsLeader && !applier.IsClosed && _epoch == (replica.Configuration, replica.Promised) && _term?.Table == applier.Outbox ? _term : null;

    /// <summary>How often this leader has tried a pending item, and its last error.</summary>
    public (int Attempts, string? Error) Describe(OutboxItem item) => item.Failure is not null || Current is not { } term ? (0, item.Failure)
        : item.Kind == WorkKind.Message ? term.Router.Describe(item)
        : term.Effects.Describe(item) is { Attempts: > 0 } or { Error: not null } ? term.Effects.Describe(item)
        : (0, term.Results.ErrorOf(item.Method));

    /// <summary>Notices a change of leader. Call it in every turn, before anything is proposed.</summary>
    public void Follow(GroupOutputs outputs)
    {
        if (_term is not null && Current is null)
        {
            Stop(outputs);
        }

        if (replica.IsLeader && _epoch != (replica.Configuration, replica.Promised))
        {
            (_epoch, _inherited) = ((replica.Configuration, replica.Promised), replica.Last);
        }
    }

    public void Stop(GroupOutputs outputs)
    {
        _term?.Effects.Stop(outputs);
        _term?.Feed.Stop(outputs);
        _term = null;
    }

    /// <returns>Whether it has proposed something.</returns>
    public bool Advance(in Moment now, GroupOutputs outputs)
    {
        if (_term is null && !IsBusy)
        {
            return false;
        }

        // An inherited entry may hold an effect's result, or a pause.
        Follow(outputs);
        if (!replica.IsLeader || applier.Applied < _inherited || applier.IsClosed)
        {
            return false;
        }

        Term term = _term ??= new Term(applier, options, FeedPolicy);
        term.FollowOrders(outputs);
        term.Router.Advance(now.MonotonicMs, isBusy: replica.Last > applier.Applied, outputs);
        term.Effects.Advance(now, outputs);
        term.Results.Advance(now.MonotonicMs, outputs);
        term.Feed.Advance(now.MonotonicMs, outputs);
        return Propose(term, now, outputs);
    }

    public void Answered(DeliveryCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        if (call.Delivery.Kind == SystemCommandKind.Results)
        {
            call.Lane.Answered(call.Delivery, result, nowMs);
        }
        else if (Current is { } term)
        {
            term.Router.Answered(call, result, nowMs, outputs);
            term.Done.AddRange(result.Status == CallStatus.Done ? call.Delivery.Letters.Select(letter => letter.Sequence) : []);
        }
    }

    public void Ended(EffectAttempt attempt, AttemptOutcome outcome, in Moment now, GroupOutputs outputs)
    {
        Feed?.Ended(attempt, outcome, now);
        if (Current is not { } term || !term.Effects.Ended(attempt, outcome, now))
        {
            return;
        }

        OutboxItem effect = attempt.Effect;
        if (outcome.Result is { } arguments)
        {
            term.Results.Add(attempt, arguments);
        }
        else if (outcome.Error is { } error)
        {
            term.GivenUp.Add(new GiveUp(effect.Sequence, error));
            outputs.FailedWork.Add(new FailedWork(attempt.Policy.Name, effect.Key, error));
        }
        else
        {
            term.Done.Add(effect.Sequence);
        }
    }

    private bool Propose(Term term, in Moment now, GroupOutputs outputs)
    {
        if (!proposer.Inbox.IsDue && (now.MonotonicMs < term.AcknowledgeAtMs || (term.Done.Count + term.GivenUp.Count == 0 && !term.Feed.HasEntries)))
        {
            return false;
        }

        SystemCommand[] messages =
            [.. term.Done.Chunk(MaxAcknowledged).Select(done => new Acknowledge([.. done])), .. term.GivenUp, .. term.Feed.Entries];
        Slot last = replica.Last;
        proposer.ProposeOwn([.. messages.Select(message => LogEntry.OfLeader(message, proposer.Self))], now, outputs);
        term.AcknowledgeAtMs = now.MonotonicMs + AcknowledgeMs;
        if (replica.Last > last)
        {
            // They are decided unless the term ends.
            term.Done.Clear();
            term.GivenUp.Clear();
            term.Feed.Logged();
        }

        return replica.Last > last;
    }

    /// <summary>All that lasts only while this replica leads in one ballot.</summary>
    private sealed class Term(Applier applier, GroupOptions options, FeedPolicy feed)
    {
        private (int All, int Retries) _orders = applier.Outbox.Orders;

        public OutboxTable Table { get; } = applier.Outbox;

        public MessageRouter Router { get; } = new(applier.Outbox, applier.Description, options);

        public EffectSchedule Effects { get; } = new(applier, options);

        public ResultLanes Results { get; } = new(applier.Description, options);

        public FeedDriver Feed { get; } = new(applier, feed);

        public List<long> Done { get; } = [];

        public List<GiveUp> GivenUp { get; } = [];

        public long AcknowledgeAtMs { get; set; }

        public bool IsIdle => Results.Count + Done.Count + GivenUp.Count == 0 && _orders == Table.Orders;

        public void FollowOrders(GroupOutputs outputs)
        {
            if (_orders != Table.Orders)
            {
                Router.Recheck(_orders.Retries != Table.Orders.Retries);
                Effects.Recheck(_orders.Retries != Table.Orders.Retries, outputs);
                Results.Keep(Table.Effects);
                _orders = Table.Orders;
            }
        }
    }
}
