using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups.Snapshots;
using Dike.Node.Tests.Running;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

public sealed class GroupLevelTests
{
    private static readonly GroupOptions WithRecords = new() { ClusterLevel = () => FeatureLevels.Records };

    [Fact]
    public void Level_FollowsTheLog_NotWhatANodeKnows()
    {
        int[] known = [3, 4];
        var group = new GroupHarness(3);
        foreach (HarnessNode node in group.Nodes)
        {
            group.Crash(node);
            node.Options = new GroupOptions { ClusterLevel = () => known[node.Core.IsLeader ? 0 : 1] };
            group.Start(node);
        }

        Caller caller = group.NewCaller();
        group.CallLeader(caller.Command(Ledger.Add, 1, "before"));
        group.HashOfAll();
        Assert.All(group.Nodes, node => Assert.Equal(0, node.Core.AppliedRing.Tables.Level));

        known = [4, 3];
        group.CallLeader(caller.Command(Ledger.Add, 1, "after"));
        Slot changed = group.Leader!.Core.AppliedRing.Applied;
        group.Crash(group.Nodes[2]);
        group.Start(group.Nodes[2]);
        group.HashOfAll();

        Assert.All(group.Nodes.Select(node => node.Core.AppliedRing), applier => Assert.Equal(
            (4, 0, changed.Value), (applier.Tables.Level, applier.States.At("before").Changed, applier.States.At("after").Changed)));
    }

    [Fact]
    public void Snapshot_ExportsOnlyTheKeysThatHadACommand()
    {
        var group = new GroupHarness(1, options: WithRecords);
        Caller caller = group.NewCaller();
        group.CallLeader(caller.Command(Ledger.Add, 1, "idle"));
        group.CallLeader(caller.Command(Ledger.Add, 1, "busy"));
        AppliedRing applier = group.Leader!.Core.AppliedRing;
        RestoreEquivalenceTests.Write(applier, 1);
        ((Ledger)applier.States.Find("idle")!).Value = 9;

        group.CallLeader(caller.Command(Ledger.Add, 1, "busy"));
        RestoredState loaded = SnapshotLoader.Load(RestoreEquivalenceTests.Write(applier, 1), 1, applier.Tables.Type);

        Assert.Equal((1, 2), (((Ledger)loaded.Tables.States.Find("idle")!).Value, ((Ledger)loaded.Tables.States.Find("busy")!).Value));
        ((Ledger)applier.States.Find("idle")!).Value = 1;
        Assert.Equal(applier.ComputeHash(), loaded.Hash);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void FailedCommand_KeepsTheChangedSlot(bool throws)
    {
        var group = new GroupHarness(1, options: WithRecords);
        Caller caller = group.NewCaller();
        group.CallLeader(caller.Command(Ledger.Add, 1, "key"));
        AppliedRing applier = group.Leader!.Core.AppliedRing;
        Slot changed = applier.Applied;

        group.CallLeader(caller.Command(throws ? Ledger.AddThenThrow : Ledger.AddThenReject, 1, "key"));

        Assert.Equal((changed + 1, changed.Value), (applier.Applied, applier.States.At("key").Changed));
    }

    [Fact]
    public void StoredBytes_AreReusedOnlyByABuildWithTheSameLayout()
    {
        var old = new MachineType<OldPurse>();
        var group = new GroupHarness(1, options: WithRecords, machine: old);
        uint add = old.Contract.Methods.Single(method => !method.IsQuery).Tag;
        group.CallLeader(group.NewCaller().Command(add, 7, "key") with { Machine = "Purse" });
        var content = RestoreEquivalenceTests.Write(group.Leader!.Core.AppliedRing, 1);

        StateTable same = SnapshotLoader.Load(content, 1, new MachineType<OldPurse>()).Tables.States;
        StateTable edited = SnapshotLoader.Load(content, 1, new MachineType<NewPurse>()).Tables.States;

        Assert.True(edited.TryCapture("key", out KeyRecord record, out _));
        Assert.True(edited.TryExport(edited.Find("key")!, out ReadOnlySpan<byte> export, out _));
        Assert.Equal(export, record.Bytes.Span);
        Assert.Equal((7, same.At("key").Changed), (((NewPurse)edited.Find("key")!).Read(), edited.At("key").Changed));
    }

    [Fact]
    public void Entry_HasTheGoldenBytes() => Assert.EndsWith("0A0400000000000000", Convert.ToHexString(Batch(4)), StringComparison.Ordinal);

    [Fact]
    public void Entry_OfANewerLevel_IsNotApplied()
    {
        var error = Assert.Throws<InvalidFrameException>(() => BatchCodec.Decode(Batch(FeatureLevels.Newest + 1)));

        Assert.Contains($"this build supports only level {FeatureLevels.Newest}", error.Message, StringComparison.Ordinal);
    }

    private static byte[] Batch(int level) => BatchCodec.Encode(new BatchHeader(1, 1, 1, 1, 1), [LogEntry.RaiseLevel(level)]);
}
