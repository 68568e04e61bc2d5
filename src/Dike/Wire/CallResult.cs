using System.Text;

namespace Dike.Wire;

/// <summary>What became of a call.</summary>
internal enum CallStatus : byte
{
    /// <summary>Applied; the payload is the value.</summary>
    Done = 1,

    /// <summary>The handler refused: <see cref="CallResult.Code"/> and <see cref="CallResult.Message"/> are its own.</summary>
    Rejected = 2,

    /// <summary>The handler threw: code is the exception's type, message its message.</summary>
    Failed = 3,

    /// <summary>Applied, but the delegate that computes the reply threw or is gone.</summary>
    ReplyFailed = 4,

    /// <summary>Not here: <see cref="CallResult.Message"/> names the leader's node if known. Not applied by this attempt.</summary>
    NotLeader = 5,

    /// <summary>This node cannot reach a quorum of the group, or its replica applies nothing at present; the message says which. Not applied by this attempt.</summary>
    NoQuorum = 6,

    /// <summary>Refused before it got a slot, by a limit.</summary>
    Overloaded = 7,

    /// <summary>The session is not kept any more.</summary>
    SessionExpired = 8,

    /// <summary>Unknown machine or method, or arguments that do not fit.</summary>
    ContractMismatch = 9,

    /// <summary>This node does not hold the group (any more): ask for the routes.</summary>
    UnknownGroup = 10,

    /// <summary>The deadline passed before the command got a slot.</summary>
    Expired = 11,

    /// <summary>It had a slot here, but this replica lost the leadership before it was decided: unknown, retry under the same id.</summary>
    LeadershipLost = 12,

    /// <summary>The command id was answered before and the session has been told that the answer arrived.</summary>
    AlreadyAnswered = 13,

    /// <summary>Executed, and the answer is given by a later command. In the replicated state only: who waits is not answered with it, so it is never on the wire.</summary>
    Deferred = 14,

    /// <summary>Applied, and the node that <see cref="CallResult.Message"/> names has the value or computes it: a retry under the same id gets it there.</summary>
    ReplyElsewhere = 15,

    /// <summary>Decided and not applied, for a reason that passes: a transaction was given up, or there was no room to wait for one.</summary>
    Aborted = 16,

    /// <summary>Decided, and waits for a lock or for the decision of its transaction. In the replicated state only, like <see cref="Deferred"/>.</summary>
    Waiting = 17,
}

/// <summary>The answer to a <see cref="Call"/>.</summary>
internal sealed record CallResult(
    long Correlation, CallStatus Status, Outcome Outcome, long Slot, string Code, string Message, ReadOnlyMemory<byte> Value) : Frame
{
    /// <summary>The code of a referral by a replica that serves no call until an operator acts.</summary>
    public const string HaltedCode = "halted";

    /// <summary>With <see cref="CallStatus.LeadershipLost"/>, which every client retries: the connection had no room for the result.</summary>
    public const string CongestedCode = "congested";

    /// <summary>With <see cref="CallStatus.LeadershipLost"/>: the first call under this idempotency key has no result yet.</summary>
    public const string InProgressCode = "in-progress";

    /// <summary>The code of an overload that lasts for as many ticks as <see cref="Slot"/> says.</summary>
    public const string FullCode = "full";

    /// <summary>With <see cref="CallStatus.ContractMismatch"/>: the call may repeat one that was made in another layout.</summary>
    public const string IncomparableCode = "incomparable";

    /// <summary>With <see cref="CallStatus.ContractMismatch"/>: the node knows no build with the caller's index.</summary>
    public const string UnknownIndexCode = "unknown-index";

    /// <summary>The code of an aborted transaction whose parts were planned before one of its rings was split.</summary>
    public const string SplitCode = "ring-split";

    /// <summary>The code of a rejected call whose command id belongs to another call.</summary>
    public const string IdReusedCode = "command-id-reused";

    /// <summary>The answer if a look-up finds no match, or a coordinator leaves the claim of an idempotency key to the client.</summary>
    public static CallResult Unclaimed { get; } = new(0, CallStatus.Aborted, Outcome.Refused, 0, "unclaimed", "", default);

    public bool IsUnclaimed => Status == CallStatus.Aborted && Code == Unclaimed.Code;

    /// <summary>The message of a node that is shutting down.</summary>
    public const string NodeStops = "This node stops.";

    public override FrameKind Kind => FrameKind.CallResult;

    public static CallResult Read(ref WireReader reader) => new(
        reader.Int64(),
        (CallStatus)reader.Byte(),
        (Outcome)reader.Byte(),
        reader.Int64(),
        reader.String(FrameLimits.MaxCodeBytes),
        reader.String(FrameLimits.MaxMessageBytes),
        reader.Bytes(int.MaxValue));

    /// <summary>Why a status and an outcome from the wire are nonsense, or null.</summary>
    public static string? InvalidStatus(CallStatus status, Outcome outcome)
    {
        if (status is < CallStatus.Done or CallStatus.Deferred or > CallStatus.Aborted)
        {
            return $"the status {(byte)status} is unknown";
        }

        return outcome is < Outcome.Unknown or > Outcome.Applied ? $"the outcome {(int)outcome} is unknown" : null;
    }

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.Byte((byte)Status);
        writer.Byte((byte)Outcome);
        writer.Int64(Slot);
        writer.String(FrameLimits.Shorten(Code, FrameLimits.MaxCodeBytes));
        writer.String(FrameLimits.Shorten(Message, FrameLimits.MaxMessageBytes));
        writer.Bytes(Value.Span);
    }

    public override string? Invalid()
    {
        if (Slot < 0)
        {
            return $"the slot {Slot} is negative";
        }

        return Status is CallStatus.Rejected or CallStatus.Failed && Code.Length == 0
            ? $"the status {Status} has no code"
            : InvalidStatus(Status, Outcome);
    }

    /// <summary>This result, or its replacement if the value makes the body too large.</summary>
    public CallResult Within(int maxBodyBytes)
    {
        const int FixedBytes = (2 * sizeof(long)) + (2 * sizeof(byte)) + (3 * sizeof(uint));
        int bodyBytes = FixedBytes + TextBytes(Code, FrameLimits.MaxCodeBytes) + TextBytes(Message, FrameLimits.MaxMessageBytes) + Value.Length;
        return bodyBytes <= maxBodyBytes ? this : (CallResult)InsteadOfTooLarge(bodyBytes, maxBodyBytes);

        static int TextBytes(string text, int most) => text.Length == 0 ? 0 : Math.Min(Encoding.UTF8.GetByteCount(text), most);
    }

    // The caller must hear that its command was applied even if the value cannot travel; and nobody else's answers may suffer for it.
    public override Frame InsteadOfTooLarge(int bodyBytes, int maxBodyBytes) => this with
    {
        Status = CallStatus.ReplyFailed,
        Code = "",
        Message = $"The answer takes {bodyBytes} bytes, the connection carries at most {maxBodyBytes}. Return less, or raise the frame limit of nodes and clients.",
        Value = default,
    };
}
