using Dike.Node.Tests.Security;
using Dike.Wire;

namespace Dike.Node.Tests.Running;

[StateMachine]
internal sealed partial class Scroll
{
    private string _text = "";

    [Command]
    public void Append(string text) => _text += text;

    [Command]
    public void Pad(int length) => _text = _text.PadRight(length);

    [Query]
    public string Read(int length) => _text[..length];
}

public sealed class SmallFramesTests
{
    private const int Smallest = 64 << 10;

    private int _frameBytes = Smallest;

    [SlowFact]
    public async Task WipedNode_FetchesASnapshotOfManyFrames()
    {
        await using TestCluster cluster = await StartAsync(3);
        await cluster.Client.Scroll("k").PadAsync(700_000);
        await cluster.Client.Admin.Cluster.SnapshotAsync("Scroll");
        await cluster.StopNodeAsync(2);
        System.IO.Directory.Delete(cluster.DirectoryOf(2), recursive: true);

        await cluster.StartAllAsync();

        await cluster.RequireEqualReplicasAsync("after the transfer", "Scroll");
    }

    [SlowFact]
    public async Task LaggingNode_GetsAnEntryFromBeforeTheLimitWasLowered()
    {
        _frameBytes = 1 << 20;
        await using TestCluster cluster = await StartAsync(3);
        await cluster.RequireEqualReplicasAsync("at the start", "Scroll");
        await cluster.StopNodeAsync(2);
        await cluster.Client.Scroll("k").AppendAsync(new string('x', 200_000));
        await cluster.StopNodeAsync(1);
        await cluster.StopNodeAsync(0);

        _frameBytes = Smallest;
        await cluster.StartAllAsync();

        await cluster.RequireEqualReplicasAsync("after the restart", "Scroll");
    }

    [SlowFact]
    public async Task RoutesLargerThanAFrame_AreServedBackedUpAndRestored()
    {
        await using TestCluster source = await TestCluster.StartAsync(1, LongName), target = await TestCluster.StartAsync(1, LongName);
        await source.Client.Admin.CreateRingAsync("Scroll", 950, 1);
        await source.Client.Scroll("k").PadAsync(200_000);
        Assert.True(Payloads.Encode(new Routes(0, await source.Client.Admin.GetRoutingTableAsync()).Write).Length > Smallest);
        using var backup = new MemoryStream();

        await DikeBackup.CreateAsync(source.Client, backup);
        backup.Position = 0;
        await DikeBackup.RestoreAsync(target.Client, backup);

        Assert.Equal(" ", await target.Client.Scroll("k").ReadAsync(1));

        void LongName(int index, DikeNodeOptions options)
        {
            Configure(index, options);
            options.Node.Name = new string('n', 64);

            // To save 950 groups at the stop takes a third of this test's time.
            options.SavesAtRest = Tier.IsFull;
        }
    }

    [Fact]
    public async Task CallsAndResults_KeepTheLimit()
    {
        await using TestCluster cluster = await StartAsync(1);
        await cluster.Client.Scroll("k").PadAsync(Smallest);
        await using RawCaller caller = await RawCaller.ConnectAsync(cluster, new());
        await caller.AskAsync(RawCaller.ClientHello());
        var large = new Call(1, 1, "Scroll", 1, true, Consistency.Linearizable, default, 0, 1, 1000, "k", new byte[Smallest]);

        var error = await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.Scroll("k").ReadAsync(Smallest));

        Assert.Contains("raise the frame limit", error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.Scroll("k").AppendAsync(new string('x', Smallest)));
        Assert.IsType<CallResult>(await caller.AskAsync(large with { Arguments = default }));
        Assert.Null(await caller.AskAsync(large));
    }

    private async Task<TestCluster> StartAsync(int nodes)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, Configure);
        await cluster.Client.Admin.CreateRingAsync("Scroll", 1, nodes);
        return cluster;
    }

    private void Configure(int index, DikeNodeOptions options)
    {
        options.StateMachines.Add<Scroll>();
        options.SavesAtRest = _frameBytes == Smallest;
        (options.Limits.MaxFrameBytes, options.Limits.MaxCommandBytes) = (_frameBytes, _frameBytes / 2);
    }
}
