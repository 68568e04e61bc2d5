using Dike.Node.Directory;
using Dike.Node.Shards;
using Dike.Node.Shards.Scaling;
using Dike.Node.Tests.Planning;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

public sealed class ReplicaReaperTests
{
    /// <summary>A node that has lost its map may get an old one from a peer.</summary>
    [Theory]
    [InlineData(1u, true)]
    [InlineData(3u, false)]
    public async Task MapOfConfigurationTwoWithoutThisNode_DeletesNoLaterReplica(uint configuration, bool isDeleted)
    {
        await using var store = new MemoryLogStore();
        ShardSetup setup = PlainSetup.Of(store);
        setup.Recovered[GroupId.Directory] = RecoveredState.Empty with { Configuration = new ConfigurationId(configuration) };
        var opener = new GroupOpener(setup, new(setup.Membership), (_, error) => Assert.Fail(error.Message));
        var reaper = new ReplicaReaper(setup, new GroupTable(), opener, new TurnJournal(store, 0, "n"));

        reaper.Follow(ClusterMap.Of(Layouts.Directory(3, 1)));

        Assert.Equal((isDeleted, isDeleted), (reaper.Sweep(), setup.Recovered[GroupId.Directory].IsTombstone));
    }

    [Fact]
    public async Task SnapshotWithoutALog_IsDeletedOnceTheMapPlacesItsGroupElsewhere()
    {
        await using var store = new MemoryLogStore();
        ShardSetup setup = PlainSetup.Of(store) with { Snapshots = new NoSnapshots { Orphans = [GroupId.Directory] } };
        var opener = new GroupOpener(setup, new(setup.Membership), (_, error) => Assert.Fail(error.Message));
        var reaper = new ReplicaReaper(setup, new GroupTable(), opener, new TurnJournal(store, 0, "n"));
        Assert.False(reaper.Sweep());

        reaper.Follow(ClusterMap.Of(Layouts.Directory(3, 1)));

        Assert.True(reaper.Sweep());
        Assert.True(setup.Recovered[GroupId.Directory].IsTombstone);
    }
}
