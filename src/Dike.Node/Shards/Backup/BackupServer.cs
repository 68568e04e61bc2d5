using Dike.Backup;
using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>
/// A node's side of backups and restores. A step for a group first passes a read barrier, which also redirects the client to the leader.
/// Owned by the shard.
/// </summary>
internal sealed class BackupServer(ShardSetup setup, GroupTable groups, SpaceWatch space, MemoryGuard memory, Action<CallReceived, Moment> submit)
{
    /// <summary>Asking after a future transaction runs no user code, waits for no lock, and is confirmed by a quorum instead of a lease.</summary>
    private static readonly ReadOnlyMemory<byte> BarrierQuery = new AskCoordinator(new TransactionId(0, 0, long.MaxValue)).Encode();

    private readonly RunningBackups _running = new(setup, groups);

    /// <summary>Apart from the others, so that a reader can neither read a backup nor push it out.</summary>
    private readonly RunningBackups _ofReaders = new(setup, groups);

    private readonly Queue<BackupRequest> _waiting = new();
    private readonly SharedCuts _cuts = new();
    private readonly RunningConversion _conversion = new(setup.Machines, setup.Features);

    public BackupFences Fences { get; } = new();

    public void Begin(BackupRequest request, in Moment now)
    {
        request.DeadlineMs = now.MonotonicMs + request.Call.TimeoutMs;
        CallResult? answer = request.Call.Action switch
        {
            BackupAction.Describe => Describe(request),
            BackupAction.Read => null,
            BackupAction.Convert => _conversion.Take(request, now.MonotonicMs),
            BackupAction.Release => Release(request),
            _ => BeginAtGroup(request, now),
        };
        Settle(request, answer);
    }

    /// <summary>Answers the steps whose wait is over.</summary>
    public void EndTurn(RoutingTable routes, in Moment now)
    {
        long nowMs = now.MonotonicMs;
        _running.Expire(nowMs);
        _ofReaders.Expire(nowMs);
        _conversion.Expire(nowMs);
        for (int left = _waiting.Count; left > 0; left--)
        {
            BackupRequest request = _waiting.Dequeue();
            CallResult? answer = nowMs > request.DeadlineMs ? Answer.Expired(request.Ticket)
                : request.Call.Action == BackupAction.Read ? RunningOf(request).Read(request, now)
                : TryFinish(request, routes, nowMs);
            Settle(request, answer);
        }
    }

    private RunningBackups RunningOf(BackupRequest request) => request.Call.IsOfReader ? _ofReaders : _running;

    private void Settle(BackupRequest request, CallResult? answer)
    {
        if (answer is null)
        {
            _waiting.Enqueue(request);
        }
        else
        {
            request.Client.Answer(answer);
        }
    }

    private CallResult Describe(BackupRequest request)
    {
        return setup.Features.Refuse(int.CreateSaturating(request.Call.Number)) is { } reason ? Answer.NoQuorum(request.Ticket, reason)
            : request.Methods.Select(FindConflict).FirstOrDefault(found => found is not null) is { } conflict ? request.Failed(conflict)
            : request.Done(Payloads.Encode(writer => WriteBuild(writer, request)));
    }

    private void WriteBuild(WireWriter writer, BackupRequest request)
    {
        new NodeBuild(setup.Identity.Name, setup.Machines.Schemas, _running.MaxPayloadBytes).Write(writer);
        if (request.Call.Payload.IsEmpty || setup.Scaling is not { } scaling)
        {
            return;
        }

        IEnumerable<UnsizedRing> unsized =
            setup.Machines.Names.Where(setup.Machines.TakesRestoredCount).Select(name => new UnsizedRing(name, scaling.DeclaredReplicas[name]));
        IEnumerable<(string, long)> periods =
            from methods in request.Methods
            let period = setup.Machines.Find(methods.Machine) is { } type ? IdlePeriod.Of(type) : null
            where period is not null
            select (methods.Machine, period.Value);
        new NodeTerms([.. unsized], [.. periods]).Write(writer);
    }

    private bool ActsOutside(string machine) =>
        setup.Machines.Find(machine) is { Effects.IsEmpty: false } || !setup.GroupOptions.FeedOf(machine).Consumers.IsEmpty;

    private string? FindConflict(PendingMethods methods) => methods.FindConflict(setup.Machines.Find(methods.Machine)?.Contract);

    private CallResult Release(BackupRequest request)
    {
        Fences.LiftAll(request.Call.Id);
        RunningOf(request).Release(request.Call.Id);
        _cuts.Release(request.Call.Id);
        return request.Done();
    }

    private CallResult? BeginAtGroup(BackupRequest request, in Moment now)
    {
        BackupCall call = request.Call;
        GroupHost? host = groups.Find(call.Group);
        if (host is { IsHosted: true, Core.IsLeader: true } && call.Action == BackupAction.Fence && request.Scope is null or { AsParticipant: true })
        {
            _cuts.Add(call.Id, host);
        }

        if (host is { Core.IsLeader: true } && call.Action == BackupAction.Fence && request.Scope is not { AsParticipant: true })
        {
            Fences.Raise(call, now.MonotonicMs);
            host.Core.Transactions.Hurry(now.MonotonicMs);
        }
        else if (host is { Core.IsLeader: true } && request.Step is { } step)
        {
            if (call.Payload.Length > _running.MaxPayloadBytes)
            {
                return request.Failed($"a step has {call.Payload.Length} bytes, and this node takes {_running.MaxPayloadBytes}");
            }

            // A client of release 0.2 has not asked beforehand.
            if (step.Summary is { } summary && FindConflict(PendingMethods.Of(host.Core.Machine, [summary])) is { } conflict)
            {
                return request.Failed(conflict);
            }

            Shortage? shortage = space.Of(host) ?? (call.Action == BackupAction.Load ? memory.Of(host) : null);
            if (shortage?.Reason is { } reason)
            {
                return Answer.NoQuorum(request.Ticket, reason);
            }

            host.Step(static (core, next, moment, outputs) => core.ProposeRestore(next, moment, outputs), step, now);
        }

        string machine = host?.Core.Machine ?? "";
        var barrier = new Call(
            call.Correlation, call.Group, machine, TransactionPart.Tag, IsQuery: true, Consistency.Linearizable,
            CommandId.None, AnsweredUpTo: 0, Attempt: 1, call.TimeoutMs, Key: "", BarrierQuery);
        submit(new CallReceived(new CallTicket(request, call.Correlation), barrier), now);
        return null;
    }

    private CallResult? TryFinish(BackupRequest request, RoutingTable routes, long nowMs)
    {
        if (request.Barrier is { Status: not CallStatus.Done } refusal)
        {
            return refusal;
        }

        GroupHost? host = groups.Find(request.Call.Group);
        if (host is { IsBusy: true, IsBlocked: false })
        {
            return null;
        }

        if (host is not { IsHalted: false, IsBlocked: false, Core: { IsLeader: true, Log.Deploy.IsWaiting: false } core })
        {
            return Answer.NotLeader(request.Ticket, null);
        }

        // An attempt has no slot yet, and would begin after the fence.
        bool awaitsVotes = request.Call.Action == BackupAction.Fence && core.Transactions.FastCommit.Count > 0
            && Fences.Holds(request.Call.Group, nowMs);
        if (request.Barrier is null || awaitsVotes)
        {
            return null;
        }

        if (core.AppliedRing.IsAway)
        {
            return Answer.NoQuorum(request.Ticket, core.AppliedRing.ClosedReason);
        }

        Slot through = request.Through ??= core.Log.Replica.Last;
        bool isApplied = core.AppliedRing.Applied >= through;
        return request.Call.Action switch
        {
            BackupAction.Rings =>
                routes.Version > 0 ? request.Done(Payloads.Encode(new Routes(0, routes).Write)) : null,
            BackupAction.Fence when isApplied && BackupFences.IsDrained(core.AppliedRing.Transactions, request.Scope) =>
                request.Done(request.Call.Payload) with { Slot = core.AppliedRing.Applied.Value },
            BackupAction.Fence when Fences.Holds(request.Call.Group, nowMs) => null,
            BackupAction.Fence when request.Scope is { AsParticipant: true } => request.Interrupted(
                "it does not know the outcome of a transaction; 'dike transactions' names the coordinator. Recover that, or leave this ring out"),
            BackupAction.Fence => request.Interrupted("its transactions did not end in time; 'dike transactions' shows what they wait for"),
            BackupAction.Capture when core.AppliedRing.Tables.Seal is not null => Answer.NoQuorum(request.Ticket, Seal.Reason),
            BackupAction.Capture when core.AppliedRing.IsClosed => request.Failed(RestoreTable.ClosedReason),
            BackupAction.Capture => Capture(request, host, nowMs),
            BackupAction.Unfence => Unfence(request, core.AppliedRing.Transactions, core.AppliedRing.Outbox),
            _ when isApplied && !core.AppliedRing.IsClosed && core.Log.OutputGate?.Passes(through) == false => null,
            _ => isApplied ? Status(request, core.AppliedRing) : null,
        };
    }

    private CallResult Capture(BackupRequest request, GroupHost host, long nowMs)
    {
        GroupHost[]? together = host.IsHosted ? _cuts.Take(request.Call.Id, host) : [host];
        return together is null
            ? request.Interrupted("the leader of its shared log has changed during the capture")
            : RunningOf(request).Capture(request, host.Core.AppliedRing, [.. together.Select(ring => ring.Core.AppliedRing)], nowMs);
    }

    private CallResult Unfence(BackupRequest request, TransactionTable transactions, OutboxTable outbox)
    {
        Fences.Lift(request.Call.Id, request.Call.Group);
        if (outbox.LastReceived > request.Call.Number)
        {
            // Its sender and its receiver may have been captured on different sides of the delivery.
            return request.Interrupted("a message arrived during the capture, because the leader changed or the cluster was slow");
        }

        return BackupFences.LastBegun(transactions, request.Scope) <= request.Call.Number
            ? request.Done(request.Call.Payload)
            : request.Interrupted("a transaction began during the capture, because the leader changed or the cluster was slow");
    }

    private CallResult Status(BackupRequest request, AppliedRing applier)
    {
        RestoreStatus status = RestoreRules.StatusOf(applier.Tables) with
        {
            IsPaused = applier.Outbox.Head.IsPaused,
            HasEffects = ActsOutside(applier.Contract.Name),
        };
        setup.RestoreGate.Note(status);
        if (request.Call.Action == BackupAction.Open && status.Id == request.Call.Id && !status.IsClosed)
        {
            BackupLog.Restored(setup.Logger, setup.Identity.Name, applier.Description.Partition, applier.Description.Ring, status.Id);
            if (applier.Outbox.Head.IsPaused)
            {
                BackupLog.EffectsPaused(setup.Logger, setup.Identity.Name, applier.Description.Partition, applier.Description.Ring);
            }
        }

        return request.Done(Payloads.Encode(status.Write));
    }
}
