using System.Text;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups.Snapshots;
using Dike.Node.Tests.Running;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

public sealed class RevisionFormatTests
{
    private const string SnapshotFile = "Groups/Snapshots/revision2.hex";

    [Fact]
    public void Entry_HasTheGoldenBytes()
    {
        var change = new RevisionChange(RevisionChangeKind.Switch, new Slot(7), Revision.Of("machine 01\n", "Purse machine | key | 1 | 1\n"));
        byte[] payload = BatchCodec.Encode(new BatchHeader(1, 1, 1, 1, 1), [change.ToEntry()]);

        GoldenFile.Matches("Groups/revision-entry.hex", payload);
        Assert.Equal(change, RevisionChange.In(new EntryBatch(new Slot(9), 1, EntryKind.Commands, payload)));
    }

    /// <summary>The stored snapshot is of release 0.3. It holds the hashes of the code, which a later generator must give the same source.</summary>
    [Fact]
    public void RevisionOfAnEarlierRelease_IsContinuedByTheUnchangedMachine()
    {
        var type = new MachineType<OldPurse>();
        byte[] snapshot = GoldenFile.Read("Groups/Snapshots/revision.hex");
        var reader = new WireReader(snapshot.AsSpan(snapshot.AsSpan().IndexOf(Encoding.UTF8.GetBytes(type.Code)) - sizeof(int)));
        (Revision released, BuildRevision build) = (Revision.Read(ref reader), BuildRevision.Of(type));

        Assert.Equal((false, true), (released.IsStrict, build.Own!.IsStrict));
        Assert.True(build.Own.Continues(released) && build.Applies(released));
        Assert.False(BuildRevision.Of(new MachineType<NewPurse>()).Own!.Continues(released));
    }

    [Fact]
    public void Snapshot_HasTheGoldenBytes_AndAnotherBuildMigratesThem()
    {
        var old = new MachineType<OldPurse>();
        var group = new GroupHarness(1, options: new GroupOptions { ClusterLevel = () => FeatureLevels.Revisions }, machine: old);
        uint add = old.Contract.Methods.Single(method => !method.IsQuery).Tag;
        group.CallLeader(group.NewCaller().Command(add, 7, "key") with { Machine = "Purse" });
        SnapshotContent content = RestoreEquivalenceTests.Write(group.Leader!.Core.AppliedRing, 1);
        byte[] bytes = new byte[content.Info.Bytes + content.BlockBytes];
        for (int block = 0; block * content.BlockBytes < content.Info.Bytes; block++)
        {
            content.Read(block, bytes.AsSpan(block * content.BlockBytes));
        }

        GoldenFile.Matches(SnapshotFile, bytes.AsSpan(0, (int)content.Info.Bytes));
        RecordTable migrated = SnapshotLoader.Load(content, 1, new MachineType<FloatingPurse>()).Tables;
        Assert.Equal((true, 7), (migrated.Revision.IsForeign, ((FloatingPurse)migrated.States.Find("key")!).Read()));
    }
}
