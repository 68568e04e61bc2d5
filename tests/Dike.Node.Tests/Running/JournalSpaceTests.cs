using Dike.Node.Persistence;
using Dike.Storage;

namespace Dike.Node.Tests.Running;

/// <summary>A node's journal under load without end: groups that write and groups at rest let it give up what is old, and nothing that a restart needs.</summary>
public sealed class JournalSpaceTests
{
    private const int SegmentBytes = 64 << 10;

    [Fact]
    public async Task Add_ForLong_OldSegmentsAreUsedAgainAndTheStateIsThereAfterARestart()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.OpenStore = OpenSmall);
        await cluster.Client.Admin.CreateRingAsync("Tally", 2, 1);
        await cluster.Client.Tally("at rest").AddAsync(7);
        await cluster.Client.Tally("busy").AddAsync(0);

        // Where it is asked for checkpoints too seldom, because the machine is slow, it takes longer, and the journal is longer meanwhile.
        long expected = 0;
        using var bound = new CancellationTokenSource(TestCluster.Bound);
        while (First(cluster) < 10)
        {
            bound.Token.ThrowIfCancellationRequested();
            await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => cluster.Client.Tally("busy").AddAsync(1)));
            expected += 20;
        }

        await cluster.AbortNodeAsync(0);
        await cluster.StartNodeAsync(0);

        Assert.Equal(expected, await cluster.Client.Tally("busy").ReadAsync());
        Assert.Equal(7, await cluster.Client.Tally("at rest").ReadAsync());
    }

    /// <summary>The number of the oldest segment that has its file still.</summary>
    private static int First(TestCluster cluster) =>
        System.IO.Directory.GetFiles(Path.Combine(cluster.DirectoryOf(0), "journal"), "*.segment")
            .Min(path => int.Parse(Path.GetFileNameWithoutExtension(path), System.Globalization.CultureInfo.InvariantCulture));

    private static NodeStore OpenSmall(DataDirectory directory, StoreIdentity identity, Microsoft.Extensions.Logging.ILogger logger)
    {
        WriteAheadLog journal = WriteAheadLog.Open(directory, identity, new WriteAheadLogOptions { SegmentBytes = SegmentBytes, TargetBytes = 4 * SegmentBytes }, logger);
        return new NodeStore(journal, journal.Abandon);
    }
}
