using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>A call on its way through the admission rules. It lives on the stack, so that admitting a call allocates nothing.</summary>
internal ref struct IncomingCall
{
    public required CallTicket Ticket { get; init; }

    public required Call Call { get; set; }

    /// <summary>The arguments, decoded once for all rules. Null for a call to the machine, and for bytes that are no system command.</summary>
    public SystemCommand? Command { get; set; }

    /// <summary>The idempotency key, hashed once for all rules and for the log. Null without one.</summary>
    public IdempotencyStamp? Stamp { get; set; }

    /// <summary>Set for a transaction that needs no vote.</summary>
    public CommitPlan? Plan { get; set; }

    public required Moment Now { get; init; }

    public required AppliedRing AppliedRing { get; init; }

    public required GroupOptions Options { get; init; }

    public required GroupOutputs Outputs { get; init; }

    /// <summary>Null where a group runs without a node.</summary>
    public required INodeAdmission? Node { get; init; }

    public readonly long DeadlineMs => Now.MonotonicMs + Call.TimeoutMs;

    public readonly long LogTime => Math.Max(Now.UtcTicks, AppliedRing.LogTime);

    /// <summary>Whether it would run nothing at that time and get its first result, so that no lack of room may refuse it.</summary>
    public readonly bool IsRepeatAt(long time) => AppliedRing.Transactions.HasVoted(Call)
        || (Stamp is { } stamp && AppliedRing.Sessions.Idempotency.Find(stamp.Id)?.Expires > time);

    /// <summary>Changes what will be logged.</summary>
    public void Replace(SystemCommand command)
    {
        Command = command;
        Call = Call with { Arguments = command.Encode() };
    }

    /// <summary>A refusal that the client retries by itself; null without a reason.</summary>
    public readonly CallResult? RetryLater(string? reason) => reason is null ? null : Answer.NoQuorum(Ticket, reason);
}

/// <summary>The admission rules that need more than one group knows. Each returns its refusal, or null.</summary>
internal interface INodeAdmission
{
    CallResult? RefuseBeforeRestore(in IncomingCall call);

    CallResult? RefuseBeforeUpgrade(in IncomingCall call);

    /// <summary>Adds the layout of other machines to a transaction; see <see cref="DescribedParts"/>.</summary>
    void Describe(ref IncomingCall call);

    /// <summary>Another machine of this build, or null.</summary>
    MachineContract? FindContract(string machine) => null;

    CallResult? RefuseWithoutSpace(in IncomingCall call);

    CallResult? RefuseDuringBackup(in IncomingCall call);

    CallResult? RefuseWithoutMemory(in IncomingCall call);

    CallResult? RefuseWithFullSessions(in IncomingCall call) => null;
}
