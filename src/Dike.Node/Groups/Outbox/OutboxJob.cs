using Dike.Inspection;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Delivers a group's messages, runs its effects, and logs which are done.</summary>
internal sealed class OutboxJob(Replica replica, AppliedRing applier, Proposer proposer, Leadership leadership, HostHold hold, GroupOptions options)
    : TermJob<OutboxJob.Term>(replica, applier, proposer)
{
    private const int MaxAcknowledged = 4_096;

    // An earlier term of the same ballot may have tried the effects up to this slot.
    private long _seenThrough;

    public override bool IsBusy => Replica.IsLeader && (AppliedRing.Outbox.HasWork || Current is { IsIdle: false });

    /// <summary>A result that the group refuses does not count, because it may be waiting for the handover.</summary>
    public override bool HasUnlogged => Current is { } term
        && (term.Done.Count + term.GivenUp.Count + term.Effects.Unlogged.Count > 0 || term.Results.IsDelivering);

    /// <summary>Why some pending work does not end, as far as this leader knows; or null.</summary>
    public string? Error =>
        Current is { } term ? term.Router.Error ?? term.Results.Error ?? term.Effects.Error : null;

    /// <summary>False while this leader has a message that its target refuses or does not answer.</summary>
    public bool Delivers => Current?.Router.Error is null;

    /// <summary>The monotonic time up to which a test may skip: 0 while work is under way, and null if all of it is done or stuck.</summary>
    public long? NextDueMs => Current is not { } term ? null
        : (term.Table.Messages.Count > 0 && term.Router.Error is null) || term.Router.Withdrawals.IsBusy
            || (!term.IsIdle && term.Results.Error is null) ? 0
        : term.Effects.NextDueMs;

    /// <summary>How often a pending item was tried, and its last error under this leader.</summary>
    public (int Attempts, string? Error) Describe(OutboxItem item)
    {
        if (item.Failure is not null || item.Kind == WorkKind.Wait)
        {
            return (0, item.Failure);
        }

        if (item.Kind == WorkKind.Message)
        {
            return Current?.Router.Describe(item) ?? default;
        }

        // A new leader has no schedule while effects are paused.
        (int attempts, string? error) = Current?.Effects.Describe(item) ?? default;
        error ??= attempts == 0 ? Current?.Results.ErrorOf(item.Method) : null;
        return (Math.Max(attempts, item.Control?.Attempts ?? 0), error);
    }

    /// <summary>How the attempts of a key's pending effects stand.</summary>
    public AttemptReport[] ReportOn(string key) => Current is { } term
        ? [.. term.Table.OwnedBy(key).Select(term.Effects.Report).OfType<AttemptReport>().Take(AttemptReport.MostItems)]
        : [];

    public override string? FindWarning(long utcTicks)
    {
        OutboxTable table = AppliedRing.Outbox;
        if (table.LastLoop is not { Chain: { } chain } last || utcTicks - last.Since > MessageChain.SuspectTicks
            || (chain.Hops < MessageChain.SuspectHops && 2 * table.LoopBytes < options.MaxOutboxBytes))
        {
            return null;
        }

        return $"Messages may be in an endless loop: {AppliedRing.Contract.Find(last.Method)?.Name} has come round again on key "
            + FormattableString.Invariant($"'{ErrorText.ShortKey(last.Key)}', after {chain.Hops} messages in a row. ")
            + "To end it, run 'dike outbox stop-loops'.";
    }

    public override void Answered(GroupCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        if (call is DeliveryCall { Delivery.Kind: SystemCommandKind.Results } results)
        {
            results.Lane.Answered(results.Delivery, result, nowMs);
        }
        else if (call is DeliveryCall messages && Current is { } term)
        {
            term.Router.Answered(messages, result, nowMs, outputs);

            // A local delivery has acknowledged its messages itself.
            IEnumerable<long> pending = messages.Delivery.Letters.Select(letter => letter.Sequence).Where(term.IsPending);
            term.Done.AddRange(result.Status == CallStatus.Done ? pending : []);
        }
    }

    public override void Ended(WorkAttempt attempt, AttemptOutcome outcome, in Moment now, GroupOutputs outputs)
    {
        if (attempt is EffectAttempt own && Current is { } term)
        {
            term.Effects.Ended(own, outcome, now);
            term.TakeEnds(outputs);
        }
    }

    /// <inheritdoc cref="EffectSchedule.Count"/>
    public void Count(EffectAttempt attempt, in Moment now) => Current?.Effects.Count(attempt, now);

    protected override Term BeginTerm()
    {
        AppliedRing.Outbox.Counted = [];
        AppliedRing.Outbox.Cancelled = [];
        AppliedRing.Outbox.Stopped = [];
        AppliedRing.Outbox.FindFailing = FindFailing;
        long ownAfter = Math.Max(Inherited.Value, _seenThrough);
        return new(AppliedRing, new EffectSchedule(AppliedRing, leadership, hold, options, ownAfter), options, ownAfter);
    }

    protected override void EndTerm(Term term, GroupOutputs outputs)
    {
        _seenThrough = Replica.Last.Value;
        term.Table.Cancelled = null;
        term.Table.Stopped = null;
        term.Table.Counted = null;
        term.Table.FindFailing = null;
        term.Effects.Stop(outputs);
    }

    protected override bool Advance(Term term, in Moment now, GroupOutputs outputs)
    {
        term.FollowOrders(outputs);
        term.Router.Advance(now.MonotonicMs, AppliedRing.LogTime, isBusy: Replica.Last > AppliedRing.Applied, outputs);
        term.Effects.Advance(now, outputs);
        term.TakeEnds(outputs);
        term.Results.Advance(now.MonotonicMs, outputs);

        // An attempt waits for its count, so these entries do not wait for others to share their slot.
        if (term.Effects.Unlogged.Count > 0 && Log(term.Effects.Unlogged, now, outputs))
        {
            term.Effects.Unlogged.Clear();
            LogEnds(term, now, outputs);
            return true;
        }

        return IsLogDue(now) && LogEnds(term, now, outputs);
    }

    private IEnumerable<(OutboxItem Item, string Error)> FindFailing(string key)
    {
        if (Current is not { } term)
        {
            return [];
        }

        IEnumerable<OutboxItem> effects = term.Effects.Error is null ? [] : term.Table.OwnedBy(key).Where(item => item.Kind == WorkKind.Effect);
        IEnumerable<OutboxItem> messages = term.Table.Messages.Count == 0 || term.Router.Error is null ? [] : term.Table.Messages.OfKey(key);
        return from item in effects.Concat(messages)
               let error = Describe(item).Error
               where error is not null && item.Failure is null
               select (item, error);
    }

    private bool LogEnds(Term term, in Moment now, GroupOutputs outputs)
    {
        if (term.Done.Count + term.GivenUp.Count == 0
            || !Log([.. term.Done.Chunk(MaxAcknowledged).Select(done => new Acknowledge([.. done])), .. term.GivenUp], now, outputs))
        {
            return false;
        }

        term.Done.Clear();
        term.GivenUp.Clear();
        return true;
    }

    internal sealed class Term(AppliedRing applier, EffectSchedule effects, GroupOptions options, long ownAfter)
    {
        private (int All, int Retries) _orders = applier.Outbox.Orders;

        public OutboxTable Table { get; } = applier.Outbox;

        public MessageRouter Router { get; } =
            new(applier.Outbox, applier.Description, options, new(applier.Outbox, ownAfter), ring => LocalDeliveries.Connect(applier, ring));

        public EffectSchedule Effects => effects;

        public ResultLanes Results { get; } = new(applier.Description, options);

        public List<long> Done { get; } = [];

        /// <summary>The effects and the withdrawn calls that have ended without success.</summary>
        public List<OutboxCommand> GivenUp { get; } = [];

        public bool IsIdle => Results.Count + Done.Count + GivenUp.Count + Table.Cancelled!.Count + Table.Stopped!.Count == 0
            && Effects.Unlogged.Count + Table.Counted!.Count == 0 && _orders == Table.Orders;

        public bool IsPending(long message) => Table.Messages.Find(message) is not null;

        public void TakeEnds(GroupOutputs outputs)
        {
            foreach (EffectEnd end in Effects.Ends)
            {
                if (end.Outcome.Result is { } arguments)
                {
                    Results.Add(end, arguments);
                }
                else if (end.Outcome.Error is { } error)
                {
                    GivenUp.Add(new GiveUp(end.Effect.Sequence, error));
                    outputs.FailedWork.Add(new FailedWork(end.Policy.Name, end.Effect.Key, error));
                }
                else
                {
                    Done.Add(end.Effect.Sequence);
                }
            }

            Effects.Ends.Clear();
            GivenUp.AddRange(Router.Withdrawals.Unlogged);
            Router.Withdrawals.Unlogged.Clear();
        }

        public void FollowOrders(GroupOutputs outputs)
        {
            foreach (long sequence in Table.Cancelled!)
            {
                Effects.Drop(sequence, outputs);
            }

            Table.Cancelled.Clear();
            foreach (long sequence in Table.Stopped!)
            {
                Effects.FollowStop(sequence, outputs);
                Router.FollowStop(sequence);
            }

            Table.Stopped.Clear();
            if (_orders != Table.Orders)
            {
                Router.Recheck(_orders.Retries != Table.Orders.Retries);
                Effects.Recheck(_orders.Retries != Table.Orders.Retries, outputs);
                Results.Keep(Table.Effects);
                _orders = Table.Orders;
            }

            // Last, so that no attempt begins whose effect was stopped or paused in the same turn.
            foreach ((CountAttempt count, bool isGranted) in Table.Counted!)
            {
                Effects.FollowCount(count, isGranted, outputs);
            }

            Table.Counted.Clear();
        }
    }
}
