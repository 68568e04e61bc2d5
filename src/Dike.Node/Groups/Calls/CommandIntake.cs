using Dike.Node.Diagnostics;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// The door through which commands come into a group: a retry of what is known or waits is answered or joins it, what cannot be decided here is sent elsewhere, and
/// what would break a limit is refused before it gets a slot. Owned by the <see cref="GroupCore"/>.
/// </summary>
internal sealed class CommandIntake(
    Applier applier, PendingCommands commands, Deliveries deliveries, Reader reader, Leadership leadership, GroupOptions options)
{
    private readonly OutboxThrottle _throttle = new(applier, options, longestPauseMs: 5_000);

    /// <summary>The contracts of the members that run another build, as far as they were ever linked to this process.</summary>
    public BuildContracts[] OtherBuilds { get; set; } = [];

    public required GroupDeploy Deploy { get; init; }

    public required RevisionPlan Revisions { get; init; }

    public required TransactionJob Transactions { get; init; }

    /// <summary>Takes a command in: answers it, lets it join what waits already, or gathers it for the end of the turn.</summary>
    public void Submit(CallTicket ticket, Call call, SystemCommand? message, Shortage? shortage, Moment now, GroupOutputs outputs)
    {
        long deadlineMs = now.MonotonicMs + call.TimeoutMs;
        if (call.CommandId.Sequence <= call.AnsweredUpTo)
        {
            Give(outputs, ticket, Answer.Of(ticket, Admission.AlreadyAnswered));
        }
        else if (Deploy.HasFinalResults && TryAnswerFromSession(ticket, call, deadlineMs, outputs))
        {
            // A retry of what was applied. It needs no slot of its own.
        }
        else if (commands.HasOther(call))
        {
            Give(outputs, ticket, Answer.IdIsTaken(ticket));
        }
        else if (commands.TryJoin(ticket, call, deadlineMs))
        {
            // A retry, too: it waits with the first attempt.
        }
        else if (!leadership.CanServe)
        {
            Give(outputs, ticket, leadership.Elsewhere(ticket));
        }
        else if (call.TimeoutMs <= 0)
        {
            Give(outputs, ticket, Answer.Expired(ticket));
        }
        else if (applier.IsClosed)
        {
            Give(outputs, ticket, Answer.NoQuorum(ticket, RestoreTable.ClosedReason));
        }
        else if (Deploy.IsPaused)
        {
            Give(outputs, ticket, Answer.NoQuorum(ticket, "the group is handing its state over to another build"));
        }
        else if (Revisions.FindHold(call) is { } hold)
        {
            Give(outputs, ticket, Answer.NoQuorum(ticket, hold.Text));
        }
        else if (OtherBuilds.Length > 0 && !Revisions.Covers(call) && FindUnable(call) is { } unable)
        {
            Give(outputs, ticket, Answer.ContractMismatch(ticket, $"It is taken once all members of the group can apply it, and {unable}."));
        }
        else if ((RefuseShort(ticket, call, shortage, Math.Max(now.UtcTicks, applier.LogTime)) ?? RefuseByOutbox(ticket, call, now)) is { } lack)
        {
            Give(outputs, ticket, lack);
        }
        else if (call.Extras is not null && RefuseKey(ticket, call, Math.Max(now.UtcTicks, applier.LogTime)) is { } refusal)
        {
            Give(outputs, ticket, refusal);
        }
        else if ((ticket.Budget?.Limit(call.Arguments.Length) ?? Limit(call)) is { } limit && !FreesKeys(message))
        {
            Give(outputs, ticket, Answer.Overloaded(ticket, limit));
        }
        else
        {
            Gather(ticket, call, message, now, outputs);
        }
    }

    /// <summary>Answers a call that does not fit this build. If the leader may have another, that decides.</summary>
    public CallResult Refuse(CallTicket ticket, string reason) =>
        !leadership.CanServe && (OtherBuilds.Length > 0 || leadership.StoppedReason is not null)
            ? leadership.Elsewhere(ticket)
            : Answer.ContractMismatch(ticket, reason);

    /// <summary>Which limit one more call would break, or null.</summary>
    public string? Limit(Call call)
    {
        if (!call.IsQuery && applier.Sessions.Find(call.CommandId) is { } session && session.Open.Length >= options.MaxOpenResults)
        {
            return $"The session has {session.Open.Length} results whose arrival was not acknowledged; the limit is {options.MaxOpenResults}.";
        }

        return commands.Limit(call, reader.Waiting + deliveries.Waiting);
    }

    private void Gather(CallTicket ticket, Call call, SystemCommand? message, in Moment now, GroupOutputs outputs)
    {
        if (message is PreparePart part && RefuseSkipped(ticket, part, Math.Max(now.UtcTicks, applier.LogTime)) is { } skipped)
        {
            Give(outputs, ticket, skipped);
            return;
        }

        if (message is TransactionMessage step && Transactions.Refuse(call, step, now.MonotonicMs) is { } refusal)
        {
            Give(outputs, ticket, Answer.Of(ticket, refusal));
            return;
        }

        PendingCommand pending = commands.Gather(ticket, call, now.MonotonicMs + call.TimeoutMs);
        pending.Command = message;
        Observe(call);
        if (message is BeginTransaction { Parts.Length: > 1 } begin && call.Extras is not { IsClaim: true } && !IsRepeat(call, now.UtcTicks))
        {
            Transactions.Begin(pending, begin, now, outputs);
        }
        else if (message is FinishPart finish && Transactions.CanLinger(finish, now.MonotonicMs))
        {
            commands.Linger();
        }
    }

    private CallResult? RefuseSkipped(CallTicket ticket, PreparePart part, long time)
    {
        if (applier.Skipped.HasAfter(applier.Applied))
        {
            return Answer.NoQuorum(ticket, "it has not reached a skipped slot yet");
        }

        // A part that has voted runs nothing, and must repeat its vote.
        if (applier.Skipped.Parts.Refuse(part, time) is { } vote && applier.Transactions.Find(part.Id) is null)
        {
            return Answer.Of(ticket, vote);
        }

        return null;
    }

    private void Observe(Call call)
    {
        if (!GroupTelemetry.IsTraced(call))
        {
            commands.Telemetry?.Gathered(call.CommandId);
            return;
        }

        (string operation, CommandId origin) = call switch
        {
            { Purpose: CallPurpose.Application } => (applier.Contract.Find(call.Method)!.Name, call.CommandId),
            { Extras.IsClaim: true } => ("ReserveKey", call.CommandId),
            _ when SystemCommand.Decode(call.Arguments.Span) is PreparePart part => ("Prepare", part.CommandId),
            _ => (TransactionPart.Command.Name, call.CommandId),
        };
        commands.Telemetry?.Gathered(call, operation, origin);
    }

    private CallResult? RefuseShort(CallTicket ticket, Call call, Shortage? shortage, long time)
    {
        if (shortage is null)
        {
            return null;
        }

        if (shortage.Memory is not { } pressure)
        {
            return shortage.IsPassing ? Answer.NoQuorum(ticket, shortage.Reason) : Answer.Overloaded(ticket, shortage.Reason);
        }

        // A result takes the place of its effect.
        bool freesMemory = call.Purpose == CallPurpose.Results || (call.Purpose == CallPurpose.Messages && shortage.IsOfMessages);
        return !freesMemory && !IsRepeat(call, time) && Growth.IsLikely(call, applier.States, pressure)
            ? Growth.Refuse(ticket, call, shortage.Reason)
            : null;
    }

    /// <summary>A repeat runs nothing, and must get its first result.</summary>
    private bool IsRepeat(Call call, long time) => applier.Transactions.HasVoted(call)
        || (IdempotencyStamp.Of(call, options.IdempotencyRetention) is { } stamp && applier.Sessions.Idempotency.Find(stamp.Id)?.Expires > time);

    private CallResult? RefuseByOutbox(CallTicket ticket, Call call, in Moment now) => call.Purpose switch
    {
        CallPurpose.Messages or CallPurpose.Results or CallPurpose.OutboxOrder when options.ClusterLevel() < FeatureLevels.Outbox =>
            Answer.Of(ticket, StoredResult.TooEarly(default)),
        CallPurpose.Messages when _throttle.IsFullOfOwnWork || !_throttle.Admits(now.MonotonicMs) => Growth.Refuse(ticket, call, OutboxIsFull()),
        CallPurpose.Application or CallPurpose.Transaction or CallPurpose.GroupWork
            when _throttle.IsFull && !IsRepeat(call, Math.Max(now.UtcTicks, applier.LogTime)) => Growth.Refuse(ticket, call, OutboxIsFull()),
        _ => null,
    };

    private string OutboxIsFull() => applier.Events.PinnedBytes > applier.Outbox.Bytes ? ConsumerIsBehind() : WorkIsPending();

    private string ConsumerIsBehind() =>
        $"Partition {applier.Description.Partition} of ring '{applier.Description.Ring}' is full of events that the consumer "
        + $"'{applier.Events.Slowest?.Name}' has not handled. See why with 'dike consumers list', remove it, or raise Dike:Limits:MaxOutboxBytes.";

    private string WorkIsPending() =>
        $"The outbox of partition {applier.Description.Partition} of ring '{applier.Description.Ring}' is full, with "
        + $"{applier.Outbox.Messages.Count + applier.Outbox.Inbox.Count} messages, {applier.Outbox.Effects.Count} effects and "
        + $"{applier.Outbox.DeadLetters.Count} dead letters. See why with 'dike outbox list', or raise Dike:Limits:MaxOutboxBytes.";

    /// <summary>Keeps two kinds of call out of the log: a repeat that would only hear "not yet", and a new key without room.</summary>
    private CallResult? RefuseKey(CallTicket ticket, Call call, long time)
    {
        if (IdempotencyStamp.Of(call, options.IdempotencyRetention) is not { } stamp)
        {
            return null;
        }

        IdempotencyTable table = applier.Sessions.Idempotency;
        if (table.Find(stamp.Id) is { } first && first.Expires > time)
        {
            bool waits = first.Result.IsDeferred && CommandPrint.MayRepeat(LogEntry.Command(call, default), first.Result);
            return waits ? Answer.Of(ticket, Admission.InProgress) : null;
        }

        const string Full = "This group has no room for another idempotency key until older ones expire. Raise Dike:Limits:MaxIdempotencyBytes.";
        long wait = table.HasRoomFrom(options.MaxIdempotencyBytes) - time;
        return wait <= 0 ? null : Answer.Overloaded(ticket, Full) with { Code = CallResult.FullCode, Slot = wait };
    }

    /// <summary>What fills the limits may be waiting for just this.</summary>
    private bool FreesKeys(SystemCommand? message) => message is FinishPart finish
        ? applier.Transactions.Find(finish.Id) is not null
        : message is AbandonTransaction && !applier.Transactions.IsIdle;

    private string? FindUnable(Call call) => CallCheck.CommandsOf(call)
        .SelectMany(command => OtherBuilds.Select(build => build.Refuse(applier.Contract, applier.Contract.Find(command.Method)!, command.Arguments.Span)))
        .FirstOrDefault(unable => unable is not null);

    /// <summary>Answers a retry whose result is in the applied state: it is decided, so any replica may tell it.</summary>
    private bool TryAnswerFromSession(CallTicket ticket, Call call, long deadlineMs, GroupOutputs outputs)
    {
        if (applier.Sessions.Find(call.CommandId) is not { } session)
        {
            return false;
        }

        if (call.CommandId.Sequence <= session.AnsweredUpTo)
        {
            Give(outputs, ticket, Answer.Of(ticket, Admission.AlreadyAnswered));
            return true;
        }

        // A replica that has not the computed value leaves the retry to the leader, which has it or knows who may. But what this node computed in an earlier start nobody has.
        if (session.Find(call.CommandId.Sequence) is not { } result
            || (result is { IsComputedElsewhere: true, Reply: null } && !leadership.IsLeader && !leadership.IsHere(result.Holder)))
        {
            return false;
        }

        if (result.IsDeferred && (!leadership.CanServe || call.TimeoutMs <= 0))
        {
            // Only where the completion is sure to be heard of: a replica that was cut off may never apply it. Not "not leader": that says "not applied", and it was.
            Give(outputs, ticket, leadership.CanServe ? Answer.WaitEnded(ticket) : Answer.LeadershipLost(ticket, leadership.LeaderNode));
            return true;
        }

        deliveries.AnswerOrJoin(ticket, call, result, deadlineMs, outputs);
        return true;
    }

    private static void Give(GroupOutputs outputs, CallTicket ticket, CallResult result) => outputs.Answers.Add((ticket, result));
}
