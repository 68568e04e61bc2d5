using Dike.Paxos;

namespace Dike.Node.Groups.Messages;

/// <summary>Asks the leader for an entry after <paramref name="Slot"/>, because the sender must replace its snapshot of that slot.</summary>
internal sealed record SnapshotNeeded(Slot Slot) : GroupMessage
{
    public override GroupMessageKind Kind => GroupMessageKind.SnapshotNeeded;

    public override string? Invalid() => Slot < Slot.First ? $"a snapshot of slot {Slot}" : null;
}
