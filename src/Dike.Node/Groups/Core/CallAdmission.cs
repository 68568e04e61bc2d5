using Dike.Node.Diagnostics;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Decides which calls get a slot. A call goes through the rules in their order, and the first that has an answer ends it.</summary>
internal sealed class CallAdmission(PendingCommands commands, Responder responder, Reader reader, Leadership leadership)
{
    /// <summary>What a rule returns after it has passed the call to something that will answer it.</summary>
    private static readonly CallResult Taken = Answer.NotLeader(default, null);

    /// <summary>The order decides which error a caller sees. A rule that lets a command of the machine pass must allocate nothing.</summary>
    private static readonly Rule[] Rules =
    [
        static (_, ref call) => call.Node?.RefuseBeforeRestore(call),
        static (_, ref call) => call.Node?.RefuseBeforeUpgrade(call),
        static (group, ref call) => group.RefuseMismatch(ref call),
        static (group, ref call) => group.TakeQuery(call),

        // Retries need no slot, so nothing below may refuse them.
        static (group, ref call) => group.AnswerFromSession(call),
        static (group, ref call) => group.JoinPending(call),

        static (group, ref call) => group.RedirectToLeader(call),
        static (_, ref call) => call.Call.TimeoutMs <= 0 ? Answer.Expired(call.Ticket) : null,
        static (_, ref call) => call.AppliedRing.IsClosed ? call.RetryLater(call.AppliedRing.ClosedReason) : null,
        static (group, ref call) => group.Split.Refuse(call),
        static (group, ref call) => group.Deploy.IsPaused ? call.RetryLater("the group is handing its state over to another build") : null,

        // A change set may put an erased key into the log after the slot through which the purge cuts it.
        static (group, ref call) => group.Deploy.Pace is not null && call.Command is PurgeStep ? call.RetryLater("a deploy copies the group") : null,
        static (group, ref call) => group.Revisions.RefuseAtBarrier(call),
        static (group, ref call) => group.Revisions.RefuseUnknownToPeers(call),
        static (group, ref call) => call.Call.Extras is { IsLookup: true } ? group.LookUp(call) : null,
        static (group, ref call) => call.Call.Extras is { Owner: { } owner } ? group.ScopeToOwner(ref call, owner) : null,
        static (_, ref call) => call.Node?.RefuseWithoutSpace(call),
        static (_, ref call) => call.Node?.RefuseDuringBackup(call),
        static (_, ref call) => call.Node?.RefuseWithoutMemory(call),
        static (_, ref call) => call.Node?.RefuseWithFullSessions(call),
        static (_, ref call) => RefuseBeforeLevel(call),
        static (group, ref call) => group.Outbox.Refuse(call),
        static (group, ref call) => group.Steps.RefuseProcedure(call),
        static (_, ref call) => RefuseIdempotencyKey(call),
        static (group, ref call) => group.RefuseOverLimit(call),
        static (group, ref call) => group.RefuseWithoutIndexRoom(call),
        static (group, ref call) => group.Transactions.RefuseSkipped(call),
        static (group, ref call) => group.PlanSingleEntry(ref call) ? null : group.Transactions.RefuseBusyKeys(call),
    ];

    /// <summary>Returns the call's answer, or null to go on with the next rule.</summary>
    private delegate CallResult? Rule(CallAdmission group, ref IncomingCall call);

    public required GroupClock Clock { get; init; }

    public required GroupDeploy Deploy { get; init; }

    public required RevisionPlan Revisions { get; init; }

    public required OutboxLimit Outbox { get; init; }

    public required StepAdmission Steps { get; init; }

    public required TransactionJob Transactions { get; init; }

    public required SplitJob Split { get; init; }

    /// <summary>Answers a call, lets it wait, or gathers it for the end of the turn.</summary>
    public void Submit(ref IncomingCall call)
    {
        foreach (Rule rule in Rules)
        {
            if (rule(this, ref call) is { } answer)
            {
                if (!ReferenceEquals(answer, Taken))
                {
                    call.Outputs.Answers.Add((call.Ticket, answer));
                }

                return;
            }
        }

        PendingCommand pending = commands.Gather(call.Ticket, call.Call, call.DeadlineMs);
        pending.Command = call.Command;
        pending.Stamp = call.Stamp;
        pending.Plan = call.Plan;
        Observe(call);
        if (call.Plan is null)
        {
            Transactions.Admitted(pending, call);
        }
    }

    private static CallResult? RefuseBeforeLevel(in IncomingCall call)
    {
        if (call.Command is not { } command || command.Level <= call.Options.ClusterLevel())
        {
            return null;
        }

        // The refusal of a release is final, or clients would repeat it.
        return command is ReleaseResults
            ? Answer.ContractMismatch(call.Ticket, $"Releasing results needs feature level {command.Level}.")
            : Answer.Of(call.Ticket, StoredResult.TooEarly(default));
    }

    /// <summary>Keeps two kinds of call out of the log: a repeat that would only hear "not yet", and a new key without room.</summary>
    private static CallResult? RefuseIdempotencyKey(in IncomingCall call)
    {
        if (call.Stamp is not { } stamp)
        {
            return null;
        }

        IdempotencyTable table = call.AppliedRing.Sessions.Idempotency;
        if (table.Find(stamp.Id) is { } first && first.Expires > call.LogTime)
        {
            bool waits = first.Result.IsDeferred && CallFingerprint.MayRepeat(LogEntry.Command(call.Call, default), first.Result);
            return waits ? Answer.Of(call.Ticket, Admission.InProgress) : null;
        }

        long wait = table.HasRoomFrom(call.Options.IdempotencyLimit) - call.LogTime;
        if (wait <= 0)
        {
            return null;
        }

        string full = $"This group has no room for another idempotency key until older ones expire. {call.Options.IdempotencyRemedy}";
        return Answer.Overloaded(call.Ticket, full) with { Code = CallResult.FullCode, Slot = wait };
    }

    /// <summary>Decodes the call, brings it into the form in which it is logged, and refuses it if it does not fit this build.</summary>
    private CallResult? RefuseMismatch(ref IncomingCall call)
    {
        call.Command = CallCheck.TryDecode(call.Call);
        if (call.Command is Delivery { SentAt: { } sentAt })
        {
            Clock.Observe(sentAt, call.Now);
        }

        call.Node?.Describe(ref call);
        string? reason = DeliveryIntake.Unwrap(ref call) ?? CallCheck.Mismatch(call.Call, call.AppliedRing.Contract, call.Options, call.Command)
            ?? CallCheck.ForeignKey(call.Call, call.AppliedRing);
        if (reason is null)
        {
            return null;
        }

        // If the leader may run another build, that one decides.
        return !leadership.CanServe && (Revisions.OtherBuilds.Length > 0 || leadership.StoppedReason is not null)
            ? leadership.Elsewhere(call.Ticket)
            : Answer.ContractMismatch(call.Ticket, reason);
    }

    private CallResult? TakeQuery(in IncomingCall call)
    {
        if (!call.Call.IsQuery)
        {
            return null;
        }

        reader.Submit(call.Ticket, call.Call, FindLimit(call), call.Now, call.Outputs);
        return Taken;
    }

    /// <summary>Answers a retry whose result is in the applied state. It is decided, so any replica may tell it.</summary>
    private CallResult? AnswerFromSession(in IncomingCall incoming)
    {
        Call call = incoming.Call;
        Session? session = Deploy.HasFinalResults ? incoming.AppliedRing.Sessions.Find(call.CommandId) : null;
        if (call.CommandId.Sequence <= call.AnsweredUpTo || session?.IsAnswered(call.CommandId.Sequence) == true)
        {
            return Answer.Of(incoming.Ticket, Admission.AlreadyAnswered);
        }

        // A follower without the computed value leaves the retry to the leader, unless the value was lost with this node's last process.
        if (session?.Find(call.CommandId.Sequence) is not { } result
            || (result is { IsComputedElsewhere: true, Reply: null } && !leadership.IsLeader && !leadership.IsHere(result.Holder)))
        {
            return null;
        }

        if (result.IsDeferred && (!leadership.CanServe || call.TimeoutMs <= 0))
        {
            // A replica that is cut off may never apply the completion. "Not leader" would mean "not applied", and the command was applied.
            return leadership.CanServe ? Answer.WaitEnded(incoming.Ticket) : Answer.LeadershipLost(incoming.Ticket, leadership.LeaderNode);
        }

        responder.AnswerOrJoin(incoming.Ticket, call, result, incoming.DeadlineMs, incoming.Outputs);
        return Taken;
    }

    private CallResult? LookUp(in IncomingCall call)
    {
        if (!leadership.HasCaughtUp(call.AppliedRing.Applied))
        {
            return call.RetryLater("it is still applying its log");
        }

        if (call.AppliedRing.Sessions.Idempotency.Find(call.Stamp!.Id)?.Result is not { } first
            || !CallFingerprint.MayRepeat(LogEntry.Command(call.Call, default), first))
        {
            return Answer.Unclaimed(call.Ticket);
        }

        // A form from before a split holds the key until it is aborted, and today's form would be refused as a reuse meanwhile.
        if (first.IsDeferred)
        {
            return Answer.Of(call.Ticket, Admission.InProgress);
        }

        responder.AnswerOrJoin(call.Ticket, call.Call, first, call.DeadlineMs, call.Outputs);
        return Taken;
    }

    /// <summary>
    /// Gives a user's idempotency key the id under which it is logged. A call keeps the id that all callers share if it repeats
    /// a call that has it.
    /// </summary>
    private CallResult? ScopeToOwner(ref IncomingCall call, UInt128 owner)
    {
        // After that, each earlier attempt is either in the table or pending here.
        if (!leadership.HasAppliedInherited(call.AppliedRing.Applied))
        {
            return call.RetryLater("it is still applying its log");
        }

        IdempotencyTable table = call.AppliedRing.Sessions.Idempotency;
        IdempotencyStamp shared = call.Stamp!;
        IdempotencyStamp own = shared.OwnedBy(owner);
        bool repeatsShared = commands.HasRepeat(call.Call, shared.Id) || (table.Find(shared.Id) is { } first && first.Expires > call.LogTime
            && CallFingerprint.MayRepeat(LogEntry.Command(call.Call, default), first.Result));
        bool repeatsOwn = commands.HasRepeat(call.Call, own.Id) || table.Find(own.Id)?.Expires > call.LogTime;
        if (repeatsOwn || !repeatsShared)
        {
            call.Stamp = own;
        }

        return null;
    }

    private CallResult? JoinPending(in IncomingCall call)
    {
        if (commands.HasOther(call.Call))
        {
            return Answer.IdIsTaken(call.Ticket);
        }

        return commands.TryJoin(call.Ticket, call.Call, call.DeadlineMs) ? Taken : null;
    }

    private CallResult? RedirectToLeader(in IncomingCall call) => leadership.CanServe ? null : leadership.Elsewhere(call.Ticket);

    private CallResult? RefuseOverLimit(in IncomingCall call) =>
        (call.Ticket.Budget?.Limit(call.Call.Arguments.Length) ?? FindLimit(call)) is { } limit && !Transactions.FreesKeys(call.Command)
            ? Answer.Overloaded(call.Ticket, limit)
            : null;

    private bool PlanSingleEntry(ref IncomingCall call)
    {
        call.Plan = Steps.TakesWhole(call) ? SingleEntry.Plan : null;
        return call.Plan is not null;
    }

    private CallResult? RefuseWithoutIndexRoom(in IncomingCall call) => IndexRoom.Refuse(call, commands.Bytes);

    /// <summary>Which limit one more call would break, or null.</summary>
    private string? FindLimit(in IncomingCall call)
    {
        int most = call.Options.MaxOpenResults;
        if (!call.Call.IsQuery && call.AppliedRing.Sessions.Find(call.Call.CommandId) is { } session && session.Open.Length >= most)
        {
            return $"The session has {session.Open.Length} results whose arrival was not acknowledged; the limit is {most}.";
        }

        return commands.Limit(call.Call, reader.Waiting + responder.Waiting);
    }

    private void Observe(in IncomingCall incoming)
    {
        Call call = incoming.Call;
        if (!GroupTelemetry.IsTraced(call))
        {
            commands.Telemetry?.Gathered(call.CommandId);
            return;
        }

        (string operation, CommandId origin) = incoming.Command switch
        {
            null => (incoming.AppliedRing.Contract.Find(call.Method)!.Name, call.CommandId),
            _ when call.Extras is { IsClaim: true } => ("ReserveKey", call.CommandId),
            PreparePart part => ("Prepare", part.CommandId),
            _ => (TransactionPart.Command.Name, call.CommandId),
        };
        commands.Telemetry?.Gathered(call, operation, origin);
    }
}
