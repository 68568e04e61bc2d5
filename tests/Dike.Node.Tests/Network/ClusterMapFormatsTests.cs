using System.Buffers;
using Dike.Node.Directory;
using Dike.Node.Network;
using Dike.Node.Planning;
using Dike.Node.Replicated;
using Dike.Node.Shards.Scaling;
using Dike.Node.Tests.Planning;
using Dike.Node.Tests.Running;
using Dike.Node.Tests.Wire;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Network;

public sealed class ClusterMapFormatsTests
{
    private static readonly ClusterMap Map = ClusterMap.Of(Layouts.Directory(3, 1, zones: 3));
    private static readonly NodeClaim Claim = new("n3", 4, "n3:1", "z0", true);

    [Fact]
    public void Frames_HaveTheirGoldenBytes_AndReadBack()
    {
        byte[] exchange = BytesOf(new MapExchange(Map.Layout.ClusterId, Claim, 2) { Map = Map, Dialed = "n0:1", Obstacle = "x" }.Write);
        byte[] note = BytesOf(new NodeNote(Claim, 2, true, false, new([1], [2], [new(3, 4, [new("n0", 1)])])).Write);

        GoldenFile.Matches("Network/Golden/MapExchange.hex", exchange);
        GoldenFile.Matches("Network/Golden/NodeNote.hex", note);
        GoldenFile.Matches("Network/Golden/ClusterMap.hex", BytesOf(writer => writer.Bytes(Map.Bytes)));
        Assert.Equal(exchange, BytesOf(MapExchange.Read(exchange).Write));
        Assert.Equal(note, BytesOf(NodeNote.Read(note).Write));
        Assert.Equal([.. note, 3, 0, 0, 0], BytesOf((NodeNote.Read(note) with { FeatureLevel = 3 }).Write));
        Assert.Equal(3, NodeNote.Read([.. note, 3, 0, 0, 0]).FeatureLevel);
    }

    [Fact]
    public void Document_HasItsGoldenBytes_AndIgnoresOtherClusters()
    {
        using var path = new TemporaryDirectory();
        using var directory = DataDirectory.Open(path.Path);
        var store = new MapStore(directory);
        store.Offer(Map, Guid.AllBitsSet);
        Assert.Null(store.Current);

        store.Offer(Map, Map.Layout.ClusterId);

        GoldenFile.Matches("Identity/Golden/cluster-map.hex", directory.ReadDocument(MapStore.DocumentName));
        Assert.Equal(Map.Bytes, new MapStore(directory).Load(Assert.Fail)!.Bytes);
    }

    [Fact]
    public void Directory_WithoutALayout_IsWrittenAsAtLevel1()
    {
        var output = new ArrayBufferWriter<byte>();
        new MachineType<DirectoryMachine>().Export(new DirectoryMachine(), ref output);

        // The mark of an object, the last group, the number of rings and the version.
        Assert.Equal([1, .. new byte[4 + 4 + 8]], output.WrittenSpan.ToArray());
    }

    private static byte[] BytesOf(Action<WireWriter> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(new WireWriter(output));
        return output.WrittenSpan.ToArray();
    }
}
