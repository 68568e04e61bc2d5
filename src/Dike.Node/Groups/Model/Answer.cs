using System.Buffers.Binary;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Words the answers of a group: the only place that decides which outcome belongs to which status.</summary>
internal static class Answer
{
    /// <summary>What a command came to, as the session keeps it. Not for values that a delegate computes.</summary>
    public static CallResult Of(CallTicket ticket, StoredResult result)
    {
        Invariant.Require(result is { IsComputedElsewhere: false, IsDeferred: false });
        return result.AwaitsLevel || result.Status == CallStatus.NoQuorum ? NoQuorum(ticket, result.LocalMessage ?? result.Message) : new CallResult(
            ticket.Correlation, result.Status, OutcomeOf(result.Status), result.Slot, result.Code, result.LocalMessage ?? result.Message, result.Value);
    }

    /// <summary>What came of the delegate of a <c>From</c>.</summary>
    public static CallResult Of(CallTicket ticket, StoredResult result, RunningReply reply)
    {
        Invariant.Require(reply.HasEnded);
        return reply.Failure is { } failure
            ? new CallResult(ticket.Correlation, CallStatus.ReplyFailed, Outcome.Applied, result.Slot, "", failure, default)
            : new CallResult(ticket.Correlation, CallStatus.Done, Outcome.Applied, result.Slot, "", "", reply.Value);
    }

    /// <summary>The value is, or was, computed by a process that is not this one.</summary>
    /// <param name="ticket">Who asked.</param>
    /// <param name="result">The command's result.</param>
    /// <param name="holder">The node of that process, or null if it is gone.</param>
    public static CallResult ReplyIsElsewhere(CallTicket ticket, StoredResult result, string? holder) => holder is not null
        ? new CallResult(ticket.Correlation, CallStatus.ReplyElsewhere, Outcome.Applied, result.Slot, "", holder, default)
        : new CallResult(
            ticket.Correlation,
            CallStatus.ReplyFailed,
            Outcome.Applied,
            result.Slot,
            "",
            "The command was applied. Its reply was computed by the process that held the first request, which is gone: the reply is lost.",
            default);

    public static CallResult Erased(CallTicket ticket, StoredResult result) =>
        new(ticket.Correlation, CallStatus.ReplyFailed, Outcome.Applied, result.Slot, "", "Its key has been erased since.", default);

    /// <summary>The id belongs to another command. That one's answer is no answer to this one, which is not executed.</summary>
    public static CallResult IdIsTaken(CallTicket ticket) => new(
        ticket.Correlation,
        CallStatus.Rejected,
        Outcome.Refused,
        0,
        CallResult.IdReusedCode,
        "The command id was used before for another command: another method, key or arguments. This one was not applied. Use an id again only to repeat the same command.",
        default);

    /// <summary>The session holds no result for a decided command.</summary>
    /// <param name="ticket">Who asked.</param>
    /// <param name="admission">What the session table said.</param>
    /// <param name="nextStart">
    /// From which log time a new session may start. Told to a caller whose session is refused: it may have its time from a node whose clock was wrong, and would be refused for ever.
    /// </param>
    public static CallResult Of(CallTicket ticket, Admission admission, long nextStart = 0) => admission switch
    {
        Admission.AlreadyAnswered => Refusal(
            ticket, CallStatus.AlreadyAnswered, Outcome.Unknown, "The caller has said that it has the answer of this command; it is not kept any more."),
        Admission.Expired => Refusal(
            ticket,
            CallStatus.SessionExpired,
            Outcome.Unknown,
            "The session of this command is not kept any more, or starts in the future. This attempt was not executed; whether an earlier one was is not known.") with
        {
            Value = TimeAsBytes(nextStart),
        },
        Admission.InProgress => LeadershipLost(ticket, null) with { Code = CallResult.InProgressCode },
        Admission.Sealed => NoQuorum(ticket, Seal.Reason),
        Admission.Execute or Admission.Known => throw new InvalidOperationException($"admission {admission} comes with a result"),
    };

    public static CallResult NotLeader(CallTicket ticket, string? leader) => Refusal(ticket, CallStatus.NotLeader, Outcome.NotApplied, leader ?? "");

    public static CallResult NoQuorum(CallTicket ticket, string members) => Refusal(ticket, CallStatus.NoQuorum, Outcome.NotApplied, members);

    public static CallResult Overloaded(CallTicket ticket, string limit) => Refusal(ticket, CallStatus.Overloaded, Outcome.NotApplied, limit);

    public static CallResult Expired(CallTicket ticket) =>
        Refusal(ticket, CallStatus.Expired, Outcome.NotApplied, "The call's deadline passed before it was proposed or read.");

    /// <summary>The caller's deadline ends its wait for a deferred reply, and nothing else: a retry under the same id goes on waiting.</summary>
    public static CallResult WaitEnded(CallTicket ticket) => Refusal(
        ticket, CallStatus.Expired, Outcome.Unknown, "The command has deferred its reply, or waits for a transaction; the call's deadline passed before the reply was given.");

    public static CallResult LeadershipLost(CallTicket ticket, string? leader) => Refusal(ticket, CallStatus.LeadershipLost, Outcome.Unknown, leader ?? "");

    public static CallResult ContractMismatch(CallTicket ticket, string reason) => Refusal(ticket, CallStatus.ContractMismatch, Outcome.NotApplied, reason);

    /// <summary>Never "reused": a caller that believes it and takes a new key would run a true retry twice.</summary>
    public static CallResult Incomparable(CallTicket ticket) => Refusal(
        ticket,
        CallStatus.ContractMismatch,
        Outcome.Unknown,
        "Its command id or idempotency key was first used before the command's signature changed, and the two calls cannot be matched. "
        + "This attempt did not run. Check whether the first call took effect") with
    {
        Code = CallResult.IncomparableCode,
    };

    public static CallResult Unclaimed(CallTicket ticket) => CallResult.Unclaimed with { Correlation = ticket.Correlation };

    public static CallResult Unconvertible(CallTicket ticket, string reason) =>
        Refusal(ticket, CallStatus.ContractMismatch, Outcome.Applied, $"Its result is from an earlier build, and cannot be converted. {reason}");

    private static byte[] TimeAsBytes(long ticks)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, ticks);
        return bytes;
    }

    private static CallResult Refusal(CallTicket ticket, CallStatus status, Outcome outcome, string message) =>
        new(ticket.Correlation, status, outcome, 0, "", message, default);

    private static Outcome OutcomeOf(CallStatus status) => status == CallStatus.Done ? Outcome.Applied
        : StoredResult.IsRefusal(status) ? Outcome.Refused
        : throw new InvalidOperationException($"{status} is not the result of an applied command");
}
