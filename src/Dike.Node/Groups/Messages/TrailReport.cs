using System.Collections.Immutable;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Messages;

/// <summary>Precedes a <see cref="HashReport"/>, with what can name the cause if that shows a difference.</summary>
/// <param name="Slot">The slot of the checkpoint.</param>
/// <param name="Marks">The sender's <see cref="SlotMarks"/> since its last report, which end at that slot.</param>
/// <param name="Rings">Its <see cref="SlotTrail.States"/>, if the checkpoint has a hash of the state.</param>
internal sealed record TrailReport(Slot Slot, ImmutableArray<ushort> Marks, ImmutableArray<(int Group, uint Hash)> Rings) : GroupMessage
{
    public override GroupMessageKind Kind => GroupMessageKind.TrailReport;

    public override string? Invalid() => Slot < Slot.First || Marks.Length > Slot.Value ? $"{Marks.Length} marks through slot {Slot}" : null;

    public bool Equals(TrailReport? other) => Slot == other?.Slot && Marks.SequenceEqual(other.Marks) && Rings.SequenceEqual(other.Rings);

    public override int GetHashCode() => Slot.GetHashCode();
}
