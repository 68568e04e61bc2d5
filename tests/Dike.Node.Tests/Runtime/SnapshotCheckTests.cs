using Dike.Node.Recovery;
using Dike.Node.Tests.Running;
using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Node.Tests.Runtime;

/// <summary>A snapshot that the journal names is not there: what the node says of it must lead to the file.</summary>
public sealed class SnapshotCheckTests
{
    [Fact]
    public void Run_SnapshotMissing_NamesItsFileAndSlots()
    {
        using var place = new TemporaryDirectory();
        using DataDirectory directory = DataDirectory.Open(place.Path);
        SnapshotFiles store = SnapshotFiles.Open(directory);
        var group = new GroupId(7);
        var snapshot = new SnapshotInfo(new Slot(42), ConfigurationId.First, [new Member(new ReplicaId(1), 1, "n1", 1)], 1000, 1);
        var recovered = new Dictionary<GroupId, RecoveredState> { [group] = RecoveredState.Empty with { Snapshot = snapshot } };

        var damage = Assert.Throws<LogDamagedException>(() => SnapshotCheck.Run(store, recovered));

        Assert.Equal((store.PathOf(group, snapshot.Slot), 0L, true), (damage.Path, damage.Offset, damage.IsLoss));
        Assert.Contains(damage.Path, damage.Message, StringComparison.Ordinal);
        Assert.Equal(new LostSlots(group, new Slot(1), new Slot(42)), Assert.Single(damage.Affected));
    }
}
