using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Simulation;

public sealed class FetchedSnapshotTests
{
    private const int BlockBytes = 512;

    /// <summary>A replica fetches a damaged snapshot again. Any other failure of its load halts the group.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Save_DiskFailsWhileTheStateIsLoaded_CountsAsDamage(int call)
    {
        var disk = new FaultyDisk(new DeterministicRandom(1, 1));
        using DataDirectory directory = disk.OpenDirectory();
        var store = SnapshotFiles.Open(directory);
        var group = new GroupId(1);
        var info = new SnapshotInfo(new Slot(3), ConfigurationId.First, [new Member(new ReplicaId(1), 1)], BlockBytes, 1);
        var draft = new DraftHandle(BlockBytes);
        draft.Write(group, store, [new DraftBlock(0, new byte[BlockBytes], null)]);
        disk.FailsAt = call;

        SnapshotAnswer? answer = new SaveSnapshot(draft, info, [], new SimulatedBuild(1, hasProofs: false, hasRevision: false)).Run(group, store);

        LogDamagedException damage = Assert.IsType<LogDamagedException>(Assert.IsType<SavedSnapshot>(answer).Failure);
        Assert.Contains("Input/output error", damage.Message, StringComparison.Ordinal);
        Assert.Empty(store.List(group));
    }
}
