using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Messages;

/// <summary>
/// What the sender's log came to at a checkpoint. Told to all other members when it is passed; again, with a question, to one that comes back, which may have missed it, and to one
/// that is silent while others differ.
/// </summary>
/// <param name="Checkpoint">The checkpoint.</param>
/// <param name="IsQuestion">Whether the receiver is to say what it came to at the same slot. The answer is no question, so that nothing goes back and forth.</param>
internal sealed record HashReport(Checkpoint Checkpoint, bool IsQuestion) : GroupMessage
{
    /// <inheritdoc/>
    public override GroupMessageKind Kind => GroupMessageKind.HashReport;

    /// <inheritdoc/>
    public override string? Invalid() => Checkpoint.Slot >= Slot.First ? null : $"a report of slot {Checkpoint.Slot}";
}
