using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Node.Tests.Running;

/// <summary>
/// The journal of a cluster of one node is damaged. Nobody can give back what is lost, so the node does not start; whoever reads why learns where the damage is and which commands it has cost.
/// </summary>
public sealed class LoneNodeDamageTests
{
    private static readonly GroupId Group = new(1);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("block filled with zeros")]
    [InlineData("header of a record")]
    public async Task StartAsync_JournalDamaged_RefusalNamesFileOffsetAndSlots(string damage)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        for (int add = 1; add <= 8; add++)
        {
            Assert.Equal(add, await cluster.Client.Tally("k").AddAsync(1));
        }

        await cluster.StopNodeAsync(0);
        string file = Path.Combine(cluster.DirectoryOf(0), "journal", "0000000001.segment");
        byte[] whole = await File.ReadAllBytesAsync(file);
        (int at, RecordHeader lost) = JournalBytes.FindRecords(whole).Where(record => record.Header is { Kind: RecordKind.Accept } header && header.Group == Group).ElementAt(4);
        int block = at / BlockFormat.BlockBytes * BlockFormat.BlockBytes;
        byte[] damaged = [.. whole];
        damaged.AsSpan(damage == "header of a record" ? at..(at + RecordHeader.Bytes) : block..(block + BlockFormat.BlockBytes)).Clear();
        await File.WriteAllBytesAsync(file, damaged);

        var refusal = await Assert.ThrowsAsync<DikeStorageException>(() => cluster.StartNodeAsync(0));

        Assert.Contains($"'{file}' cannot be read at offset {block} ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"group {Group} slots {lost.First}..{lost.Last}", refusal.Message, StringComparison.Ordinal);

        await File.WriteAllBytesAsync(file, whole);
        await cluster.StartNodeAsync(0);
        Assert.Equal(9, await cluster.Client.Tally("k").AddAsync(1));
    }
}
