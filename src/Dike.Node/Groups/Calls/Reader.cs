using Dike.Inspection;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Answers queries from the applied state. A linearizable one waits until the replica has confirmed a slot through which it must see, and until that slot is applied;
/// so it reflects every command acknowledged before it came, and a leader that was replaced without knowing answers none. Called by the
/// <see cref="RingCore"/>.
/// </summary>
internal sealed class Reader(Replica replica, AppliedRing applier, Leadership leadership, GroupClock clock)
{
    private const int LaneBits = 20;

    private readonly PendingQueries _queries = new();
    private Slot _heldBackAt;
    private bool _awaitsRoom;
    private Predicate<long>? _isOwn;
    private Predicate<ReadReady>? _isOwnRead;

    /// <summary>The rings of a shared log ask one replica, so each has a lane among the numbers of its reads.</summary>
    public int Lane { get; init => field = value % (1 << LaneBits); }

    public required EventReads Events { get; init; }

    public required ReportQueue Reports { get; init; }

    /// <summary>Answers <see cref="ScanKind.InspectWork"/> for a key, at a time in ticks.</summary>
    public required Func<string, long, KeyWork> WorkOf { get; init; }

    /// <summary>Answers <see cref="ScanKind.InspectAttempts"/> for a key.</summary>
    public required Func<string, AttemptReport[]> AttemptsOf { get; init; }

    public Watches Watches => field ??= new Watches(applier, Evaluate);

    /// <summary>How many queries wait, without polls.</summary>
    public int Waiting => _queries.Count;

    /// <summary>Who waits, in the order of arrival.</summary>
    public IEnumerable<CallTicket> Tickets => _queries.All.Select(query => query.Ticket).Concat(Watches.Tickets);

    /// <summary>Takes a query in.</summary>
    /// <param name="ticket">Who wants the answer.</param>
    /// <param name="call">The query.</param>
    /// <param name="limit">Which limit it would break by waiting, or null.</param>
    /// <param name="now">The time.</param>
    /// <param name="outputs">Where the answer goes, if it can be given at once.</param>
    public void Submit(CallTicket ticket, Call call, string? limit, Moment now, GroupOutputs outputs)
    {
        bool isPassed = call.Extras is { Pass: ReadPass.Passed } && !leadership.IsLeader;
        bool isLocal = (isPassed || call.Consistency == Consistency.Stale) && leadership.HasCaughtUp(applier.Applied);
        long arrivedAt = applier.Activity?.Now ?? 0;
        if (call.Scan?.ReadIndex > applier.Applied.Value)
        {
            outputs.Answers.Add((ticket, Answer.NoQuorum(ticket, $"it has applied slot {applier.Applied}, and the read index is {call.Scan.ReadIndex}")));
        }
        else if (isLocal && !isPassed && call.MaxStalenessMs == 0 && !outputs.DefersUserCode && ticket.Budget?.IsCongested != true
            && !IsProcedure(call))
        {
            Run(ticket, call, arrivedAt, now, outputs);
        }
        else if (!isLocal && !leadership.CanServe)
        {
            outputs.Answers.Add((ticket, leadership.Elsewhere(ticket)));
        }
        else if (call.Poll is not null)
        {
            Watches.Add(ticket, call, now.MonotonicMs);
        }
        else if (call.TimeoutMs <= 0)
        {
            outputs.Answers.Add((ticket, Answer.Expired(ticket)));
        }
        else if (limit is not null)
        {
            outputs.Answers.Add((ticket, Answer.Overloaded(ticket, limit)));
        }
        else
        {
            long readId = _queries.Add(ticket, call, now.MonotonicMs + call.TimeoutMs, arrivedAt);
            if (isPassed)
            {
                // Without any staleness, the leader confirms a read index after this read has arrived.
                replica.ReadBounded(OnLane(readId), maxStalenessMs: 0, outputs.Paxos);
            }
            else if (isLocal && call.MaxStalenessMs == 0)
            {
                _queries.Confirm(readId, Slot.None);
            }
            else if (isLocal)
            {
                replica.ReadBounded(OnLane(readId), call.MaxStalenessMs, outputs.Paxos);
            }
            else
            {
                if (call.Purpose == CallPurpose.GroupQuestion && TransactionOf(call).Slot > applier.Applied.Value)
                {
                    // A successor may have begun it, and "unknown" means aborted. Atomicity must not depend on clocks, so a quorum confirms.
                    replica.DropLeases();
                }

                replica.Read(OnLane(readId), outputs.Paxos);
            }
        }
    }

    /// <summary>Takes over what a step of the replica brought, and answers what can be answered.</summary>
    public void Absorb(Moment now, GroupOutputs outputs)
    {
        if (outputs.Paxos.ReadsRefused.Count + outputs.Paxos.ReadsReady.Count > 0)
        {
            TakeReads(outputs);
        }

        if (_heldBackAt != Slot.None && _heldBackAt != applier.Applied)
        {
            _heldBackAt = Slot.None;
            _queries.Release();
        }

        // A stopped replica answers nobody, not even who has waited since before: its state may hold a command that the group has skipped.
        while (leadership.StoppedReason is null && _queries.TryFindReady(applier.Applied, out long readId, out PendingQuery query))
        {
            long costMs = Reports.CostOf(query.Call, now);
            if (costMs == 0 && outputs.Defer())
            {
                break;
            }

            _queries.Pass(readId);
            if (costMs == 0)
            {
                Serve(readId, query, now, outputs);
            }
            else if ((Reports.TryPass(query.Ticket, query.Call) ?? Reports.Add(readId, query, costMs, now)) is { } answer)
            {
                outputs.Answers.Add((query.Ticket, answer));
                _queries.TryRemove(readId, out _);
            }
        }
    }

    /// <summary>Runs the next report if it is time. Call it last in a turn, after the commands and the other reads.</summary>
    public void ServeReports(Moment now, GroupOutputs outputs)
    {
        while (leadership.StoppedReason is null && !outputs.AppliesLater
            && Reports.TryFindNext(_queries, now, out long readId, out PendingQuery report) && !outputs.Defer())
        {
            Reports.Remove();
            Serve(readId, report, now, outputs);
        }
    }

    /// <summary>Runs once a turn has applied what it can, so that all changes and new polls of the turn share one read.</summary>
    public void ServeWatches(Moment now, GroupOutputs outputs)
    {
        if (Watches.IsEmpty || outputs.AppliesLater || outputs.NeedsShard)
        {
            return;
        }

        if (!leadership.CanServe || applier.IsClosed)
        {
            Watches.ReferAll(leadership.CanServe ? Answer.NoQuorum(default, applier.ClosedReason) : leadership.Elsewhere(default), outputs);
            return;
        }

        while (Watches.Advance(now, outputs) is { } readId)
        {
            replica.Read(OnLane(readId), outputs.Paxos);
            Absorb(now, outputs);
        }
    }

    /// <summary>Ends the waiting of queries whose deadline has passed.</summary>
    public void Expire(Moment now, GroupOutputs outputs)
    {
        if (_awaitsRoom)
        {
            _awaitsRoom = false;
            _queries.Release();
        }

        foreach (PendingQuery query in _queries.RemoveExpired(now.MonotonicMs))
        {
            outputs.Answers.Add((query.Ticket, Answer.Expired(query.Ticket)));
        }
    }

    /// <summary>Sends every waiting query to another member.</summary>
    public void ReferAll(GroupOutputs outputs)
    {
        foreach (PendingQuery query in _queries.RemoveExpired(long.MaxValue))
        {
            outputs.Answers.Add((query.Ticket, leadership.Elsewhere(query.Ticket)));
        }
    }

    public void Abandon(Predicate<CallTicket> isGone) => _queries.Abandon(isGone);

    private long OnLane(long readId) => (readId << LaneBits) + Lane;

    private bool IsOwn(long number) => (number & ((1 << LaneBits) - 1)) == Lane;

    /// <summary>Leaves those of the other rings in the outputs.</summary>
    private void TakeReads(GroupOutputs outputs)
    {
        (List<long> refusals, List<ReadReady> ready) = (outputs.Paxos.ReadsRefused, outputs.Paxos.ReadsReady);
        foreach (long number in refusals)
        {
            if (IsOwn(number) && number >> LaneBits == Watches.ReadId)
            {
                Watches.ReferAll(leadership.Elsewhere(default), outputs);
            }
            else if (IsOwn(number) && _queries.TryRemove(number >> LaneBits, out PendingQuery refused))
            {
                outputs.Answers.Add((refused.Ticket, leadership.Elsewhere(refused.Ticket)));
            }
        }

        foreach (ReadReady read in ready)
        {
            if (IsOwn(read.ReadId))
            {
                _queries.Confirm(read.ReadId >> LaneBits, read.Through);
                Watches.Confirm(read with { ReadId = read.ReadId >> LaneBits });
            }
        }

        refusals.RemoveAll(_isOwn ??= IsOwn);
        ready.RemoveAll(_isOwnRead ??= read => IsOwn(read.ReadId));
    }

    private void Serve(long readId, in PendingQuery query, Moment now, GroupOutputs outputs)
    {
        Invariant.Require(query.Through <= applier.Applied, $"confirmed through {query.Through}, applied {applier.Applied}");
        if (query.DeadlineMs <= now.MonotonicMs)
        {
            outputs.Answers.Add((query.Ticket, Answer.Expired(query.Ticket)));
        }
        else if (query.Ticket.Budget?.IsCongested == true)
        {
            // Back-pressure: the query is looked at again after the next tick.
            _awaitsRoom = true;
            _queries.HoldBack(readId);
            return;
        }
        else if (!TryRun(readId, query, now, outputs))
        {
            _heldBackAt = applier.Applied;
            _queries.HoldBack(readId);
            return;
        }

        _queries.TryRemove(readId, out _);
    }

    private void Run(CallTicket ticket, Call call, long arrivedAt, Moment now, GroupOutputs outputs)
    {
        if (applier.IsClosed && call.Purpose != CallPurpose.GroupQuestion)
        {
            outputs.Answers.Add((ticket, Answer.NoQuorum(ticket, applier.ClosedReason)));
            return;
        }

        if (call.Scan is { Index: not null } lookup && Refuse(ticket, lookup) is { } refusal)
        {
            outputs.Answers.Add((ticket, refusal));
            return;
        }

        Reply(ticket, call, arrivedAt, Evaluate(call, now, outputs), outputs);
    }

    private bool IsProcedure(Call call) => call.Scan is null && applier.Contract.FindProcedure(call.Method) is not null;

    /// <returns>False if it must wait for a transaction.</returns>
    private bool TryRun(long readId, in PendingQuery query, Moment now, GroupOutputs outputs)
    {
        if (IsProcedure(query.Call))
        {
            return TryRunProcedure(readId, query, now, outputs);
        }

        if (applier.Transactions.HoldsBack(query.Call, query.Through))
        {
            return false;
        }

        Reports.NoteQuery();
        Run(query.Ticket, query.Call, query.ArrivedAt, now, outputs);
        return true;
    }

    private bool TryRunProcedure(long readId, in PendingQuery query, Moment now, GroupOutputs outputs)
    {
        if (applier.IsClosed)
        {
            Reply(query.Ticket, query.Call, query.ArrivedAt, StoredResult.NotYet(applier.Applied, applier.ClosedReason), outputs);
            return true;
        }

        ProcedureRunner procedures = applier.Commands.Procedures;
        TimeSpan start = applier.PreciseNow;
        var timeLeft = TimeSpan.FromMilliseconds(query.DeadlineMs - now.MonotonicMs);
        StoredResult? result = procedures.Read(query.Call, WaitId.OfRead(readId), clock.TimeOfQuery(now), timeLeft, outputs);
        if (result is not null)
        {
            Reports.NoteProcedure(query.Call.Method, procedures.LastCalls, applier.PreciseNow - start, now, outputs);
            ReportError(query.Call, result, outputs);
            Reply(query.Ticket, query.Call, query.ArrivedAt, result, outputs);
        }

        return result is not null;
    }

    private void Reply(CallTicket ticket, Call call, long arrivedAt, StoredResult result, GroupOutputs outputs)
    {
        ticket.Budget?.TurnAnswerBytes += result.Value.Length;
        outputs.Answers.Add((ticket, Answer.Of(ticket, result)));
        if (call.Scan is null or { NamesMethod: true } && applier.Contract.Find(call.Method) is { } query)
        {
            applier.Activity?.Count(query, HandlerKind.Query, call.Scan is null ? call.Key : null, result.Status, arrivedAt);
        }
    }

    private CallResult? Refuse(CallTicket ticket, Scan lookup)
    {
        if (IndexReads.FindMismatch(lookup, applier) is { } mismatch)
        {
            // The leader may run another build.
            return leadership.CanServe
                ? Answer.ContractMismatch(ticket, mismatch) with { Code = CallResult.UnknownIndexCode }
                : leadership.Elsewhere(ticket);
        }

        return IndexReads.FindDelay(lookup, applier) is { } delay ? Answer.NoQuorum(ticket, delay) : null;
    }

    private StoredResult Evaluate(Call call, Moment now, GroupOutputs outputs)
    {
        // A child may have taken writes since the seal.
        Invariant.Require(applier.Tables.Seal is null || call.Purpose == CallPurpose.GroupQuestion, $"a query under {applier.Tables.Seal}");
        long utcTicks = clock.TimeOfQuery(now);
        StoredResult result = call.Scan switch
        {
            { Keys: { } keys } => ChosenKeyReads.Run(call, keys, applier, utcTicks, outputs),
            { Owner: not null } => OwnerReads.Run(call, applier, utcTicks, outputs),
            _ => ResultOf(call, utcTicks),
        };
        applier.MoveQueryLogs(outputs);
        ReportError(call, result, outputs);
        return result;
    }

    private void ReportError(Call call, StoredResult result, GroupOutputs outputs)
    {
        if (result.TakeError() is { } thrown)
        {
            string key = call.Scan is { ListsValues: true } ? "*" : call.Key;
            var failed = new FailedHandler(applier.Contract, call.Method, key, applier.Applied, thrown);
            outputs.FailedHandlers.Add(failed with { Trace = call.Extras?.TraceOrNull });
        }
    }

    private static TransactionId TransactionOf(Call question) => ((AskCoordinator)SystemCommands.Decode(question.Arguments.Span)).Id;

    private StoredResult ResultOf(Call call, long utcTicks) => call switch
    {
        { Scan.Kind: ScanKind.KeyEvents or ScanKind.PartitionEvents or ScanKind.ValueInFeed } => Events.Run(call, utcTicks),
        { Scan.Kind: ScanKind.InspectWork } => StoredResult.Done(applier.Applied, Payloads.Encode(WorkOf(call.Key, utcTicks).Write)),
        { Scan.Kind: ScanKind.InspectAttempts } =>
            StoredResult.Done(applier.Applied, Payloads.Encode(writer => AttemptReport.WriteAll(writer, [.. AttemptsOf(call.Key)]))),
        { Scan: { IsAboutUnique: true } unique } =>
            UniqueReads.Run(UniqueQuestion.TryRead(call.Arguments.Span, unique.Kind)!, call.Key, applier, utcTicks),
        { Scan: { Index: not null } lookup } => IndexReads.Run(call, lookup, applier, utcTicks),
        { Scan: { } scan } => Scans.Run(call, scan, applier, utcTicks),
        { Purpose: CallPurpose.GroupQuestion } => StoredResult.Done(
            applier.Applied, new[] { applier.Transactions.Find(TransactionOf(call)) is null ? (byte)0 : (byte)1 }),
        _ => applier.Query(call, utcTicks),
    };
}
