using System.Collections.Immutable;
using Dike.Backup;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>A step of a backup or restore, from its arrival to its answer. As a sink it takes the result of its read barrier.</summary>
/// <exception cref="InvalidFrameException">The payload does not fit the action.</exception>
internal sealed record BackupRequest(IAnswerSink Client, BackupCall Call) : ShardInput, IAnswerSink
{
    /// <summary>Null unless the request writes to the log.</summary>
    public RestoreStep? Step { get; } = BackupCall.IsLogged(Call.Action) ? new(Call.Action, Call.Id, Call.Number, Call.Payload) : null;

    /// <summary>Null unless the request raises or lifts a fence for a backup of chosen rings.</summary>
    public FenceScope? Scope { get; } =
        Call is { Action: BackupAction.Fence or BackupAction.Unfence, Payload.IsEmpty: false }
            ? Payloads.Decode(Call.Payload, FenceScope.Read)
            : null;

    /// <summary>Empty unless the request checks this node's build before a restore.</summary>
    public ImmutableArray<PendingMethods> Methods { get; } =
        Call is { Action: BackupAction.Describe, Payload.IsEmpty: false } ? Payloads.Decode(Call.Payload, PendingMethods.ReadAll) : [];

    /// <summary>Null unless the request captures a group.</summary>
    public CaptureRequest? Capture { get; } = Call.Action == BackupAction.Capture ? Payloads.Decode(Call.Payload, CaptureRequest.Read) : null;

    public CallTicket Ticket => new(Client, Call.Correlation);

    public long DeadlineMs { get; set; }

    public CallResult? Barrier { get; private set; }

    /// <summary>The end of the log when the barrier was passed.</summary>
    public Slot? Through { get; set; }

    public void Answer(Frame answer) => Barrier = (CallResult)answer;

    public CallResult Done(ReadOnlyMemory<byte> value = default) => new(Call.Correlation, CallStatus.Done, Outcome.Applied, 0, "", "", value);

    /// <summary>Another attempt would end the same way.</summary>
    public CallResult Failed(string reason) => new(Call.Correlation, CallStatus.Rejected, Outcome.Refused, 0, "backup-failed", reason, default);

    public CallResult Interrupted(string reason) => Failed(reason) with { Code = BackupCall.InterruptedCode };
}
