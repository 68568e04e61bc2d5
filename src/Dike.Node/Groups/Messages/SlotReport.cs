using Dike.Paxos;

namespace Dike.Node.Groups.Messages;

/// <summary>The sender has a slot in quarantine that none of its runs has finished. Or it answers such a report, and has applied that slot.</summary>
internal sealed record SlotReport(Slot Slot, bool HasApplied) : GroupMessage
{
    public override GroupMessageKind Kind => GroupMessageKind.SlotReport;

    public override string? Invalid() => Slot < Slot.First ? $"a report about slot {Slot}" : null;
}
