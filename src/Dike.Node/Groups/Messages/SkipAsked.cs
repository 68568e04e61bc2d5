using Dike.Paxos;

namespace Dike.Node.Groups.Messages;

/// <summary>Asks a member whether a slot may be skipped. One that has neither applied nor quarantined the slot does not answer.</summary>
/// <param name="Slot">The slot.</param>
/// <param name="Round">Tells the answer from those to earlier orders, whose promises may have ended.</param>
internal sealed record SkipAsked(Slot Slot, long Round) : GroupMessage
{
    public override GroupMessageKind Kind => GroupMessageKind.SkipAsked;

    public override string? Invalid() => Slot < Slot.First ? $"a question about slot {Slot}" : null;
}

/// <summary>The sender has applied the slot, or else promises not to apply it for a while.</summary>
internal sealed record SkipAnswered(SkipAsked Question, bool HasApplied) : GroupMessage
{
    public override GroupMessageKind Kind => GroupMessageKind.SkipAnswered;

    public override string? Invalid() => Question.Invalid();
}
