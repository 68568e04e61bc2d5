using Dike.Backup;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The content of a <see cref="LogEntryKind.Restore"/> entry.</summary>
internal sealed record RestoreStep(BackupAction Action, ulong Id, long Offset, ReadOnlyMemory<byte> Payload)
{
    /// <summary>Null unless the step opens the group.</summary>
    public PartitionSummary? Summary { get; } = Action == BackupAction.Open ? Payloads.Decode(Payload, PartitionSummary.Read) : null;

    /// <exception cref="InvalidFrameException">The bytes are no step.</exception>
    public static RestoreStep Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes.Span);
        var step = new RestoreStep((BackupAction)reader.Byte(), reader.UInt64(), reader.Int64(), bytes[^reader.Remaining..]);
        return step is { Action: >= BackupAction.Close and <= BackupAction.Cancel, Id: not 0 }
            ? step
            : throw new InvalidFrameException($"a restore has the step {(byte)step.Action} of backup {step.Id}, which this build does not know");
    }

    public ReadOnlyMemory<byte> Encode() => Payloads.Encode(writer =>
    {
        writer.Byte((byte)Action);
        writer.UInt64(Id);
        writer.Int64(Offset);
        writer.Raw(Payload.Span);
    });
}
