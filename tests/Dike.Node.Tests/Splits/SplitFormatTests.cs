using System.IO.Hashing;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Planning;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Shards.Scaling;
using Dike.Node.Tests.Running;
using Dike.Node.Tests.Wire;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Splits;

/// <summary>The bytes that a split leaves in logs, snapshots and documents, and sends between nodes.</summary>
public sealed class SplitFormatTests
{
    private const string SealBytes = "0807060504030201 1100000000000000 2200000000000000 3300000000000000 01 00";
    private const string LineageBytes = "03000000 08000000 11000000 01 2200000000000000";
    private static readonly Seal Seal = new(0x0102030405060708, 0x11, 0x22, 0x33, MayHaveLostEvents: true, IsSpoiled: false);
    private static readonly Lineage Lineage = new(3, 8, 0x11, MayHaveLostEvents: true, SureThrough: 0x22);

    [Fact]
    public void SystemCommands_HaveTheGoldenBytes()
    {
        (SystemCommand Command, string Hex)[] all =
        [
            (new SealGroup(0x0102030405060708, 0x11, 0x33), "2a 0807060504030201 1100000000000000 3300000000000000"),
            (new UnsealGroup(0x0102030405060708), "2b 0807060504030201"),
        ];

        Assert.All(all, one => Assert.Equal(Bytes(one.Hex), one.Command.Encode().ToArray()));
        Assert.All(all, one => Assert.Equal(one.Command, SystemCommands.Decode(Bytes(one.Hex))));
    }

    [Fact]
    public void SnapshotSections_HaveTheGoldenBytes()
    {
        var tables = new RecordTable(new MachineType<DirectoryMachine>()) { Seal = Seal, Lineage = Lineage };
        var cutter = new BlockCutter(1024);

        Assert.Single(new SealRecord().Save(tables, new StateHash(), new ContentWriter(cutter)));
        Assert.Single(new LineageRecord().Save(tables, new StateHash(), new ContentWriter(cutter)));

        Assert.Equal(XxHash128.HashToUInt128(Bytes($"1700 01000000 22000000 {SealBytes} 1800 01000000 15000000 {LineageBytes}")), cutter.End());
        Assert.Equal(Seal, Payloads.Decode(Bytes(SealBytes), Seal.Read));
        Assert.Equal(Lineage, Payloads.Decode(Bytes(LineageBytes), Lineage.Read));
    }

    [Fact]
    public void NodeNote_WithNewsOfASplit_HasTheGoldenBytes()
    {
        var news = new SplitNews(9, "full", 0x33, [(1, SplitStep.Ready), (2, SplitStep.Drained), (3, SplitStep.Sealed), (4, SplitStep.Copied)]);
        var note = new NodeNote(new("n3", 4, "n3:1", "z0", true), 2, true, false, new([1], [2], [])) { Split = news };

        GoldenFile.Matches("Network/Golden/NodeNoteSplit.hex", Payloads.Encode(note.Write).Span);

        NodeNote read = NodeNote.Read(GoldenFile.Read("Network/Golden/NodeNoteSplit.hex"));
        Assert.True(news.IsSameAs(read.Split));
        Assert.Equal(FeatureLevels.Splits, read.FeatureLevel);
    }

    [Fact]
    public void News_WithCopies_EndWithThem()
    {
        var news = new SplitNews(9, "", 0, []) { Copies = [(1, true), (2, false)] };
        byte[] bytes = Bytes("0900000000000000 00000000 0000000000000000 00000000 02000000 01000000 01 02000000 00");

        Assert.Equal(bytes, Payloads.Encode(news.Write).ToArray());
        Assert.True(news.IsSameAs(Payloads.Decode(bytes, SplitNews.Read)));
    }

    [Fact]
    public void ClusterMap_WithSplits_IsADocumentOfFormat2()
    {
        DirectoryMachine machine = SplitMaps.Of(1).SplitUntil(DikeSplitPhase.Done, 2);
        RingSplit split = machine.Judge(ClusterAction.Split, 4).Step!;
        Assert.True(machine.TryStep(split));
        split = split with { Phase = DikeSplitPhase.Cancelled, ClosesAt = 0x22, Index = 0x33, Reason = "full" };
        Assert.True(machine.TryStep(split));
        using var path = new TemporaryDirectory();
        using var directory = DataDirectory.Open(path.Path);

        new MapStore(directory).Offer(ClusterMap.Of(machine), machine.Layout!.ClusterId);

        GoldenFile.Matches("Identity/Golden/cluster-map2.hex", directory.ReadDocument(MapStore.DocumentName));
        Assert.Equal(2, GoldenFile.Read("Identity/Golden/cluster-map2.hex")[0]);
        DirectoryMachine read = new MapStore(directory).Load(Assert.Fail)!.Directory;
        Assert.Equal(split, read.LastSplit);
        Assert.Equal([new EarlierLayout("r", 1, 1)], read.EarlierLayouts("r"));
    }

    [Fact]
    public void DirectoryCommand_HasTheGoldenBytes()
    {
        var split = new RingSplit(9, "r", 1, 2, 3, 4) { Phase = DikeSplitPhase.Copying, ClosesAt = 0x22, Index = 0x33, Reason = "full" };
        CallReceived? sent = null;

        new DirectoryWriter((call, _) => sent = call).Split(8, split, _ => { }, default);

        Call command = sent!.Call;
        ReadOnlyMemory<byte> method = Payloads.Encode(writer => writer.UInt32(command.Method));
        GoldenFile.Matches("Splits/DirectorySplit.hex", [.. method.Span, .. command.Arguments.Span]);
    }

    private static byte[] Bytes(string hex) => Convert.FromHexString(string.Concat(hex.Split(' ')));
}
