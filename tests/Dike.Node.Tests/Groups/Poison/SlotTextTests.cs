using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Tests.Groups.Poison;

public sealed class SlotTextTests
{
    [Fact]
    public void Describe_EntriesOfASplit_NamesThem_AndNeitherCanBeSkipped()
    {
        var batch = new EntryBatch(Slot.First, 1, EntryKind.Commands, default);
        LogEntry seal = LogEntry.OfLeader(new SealGroup(Split: 5, After: 0, Index: 100), default);
        LogEntry unseal = LogEntry.OfLeader(new UnsealGroup(Split: 5), default);

        // These entries name no machine or key, so the text needs no replica.
        Assert.Equal("the seal of the partition for a split", SlotText.Describe(batch, seal, applier: null!));
        Assert.Equal("the reopening of the partition after a cancelled split", SlotText.Describe(batch, unseal, applier: null!));
        Assert.False(SlotText.RunsHandlers(seal));
        Assert.False(SlotText.RunsHandlers(unseal));
    }
}
