namespace Dike.Node.Tests.Running;

public sealed class BackPressureTests
{
    private const int Calls = 64;
    private const int Bytes = 2 << 20;

    [SampledTheory(IsSlow = true)]
    [InlineData(Consistency.Linearizable, false)]
    [InlineData(Consistency.Stale, false)]
    [InlineData(Consistency.Linearizable, true)]
    public async Task LargeAnswers_TwiceTheSendQueue_AllArriveAndTheNodeCutsNothing(Consistency consistency, bool isCommand)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.StateMachines.Add<Faucet>(m => m.Partitions = 1));
        IFaucet faucet = cluster.Client.Faucet("k", new() { Consistency = consistency });

        int[] lengths = await Task.WhenAll(
            Enumerable.Range(0, Calls).Select(async _ => (await (isCommand ? faucet.PourAsync(Bytes) : faucet.PeekAsync(Bytes))).Length));

        Assert.All(lengths, length => Assert.Equal(Bytes, length));
        Assert.Equal(isCommand ? Calls : 0, await faucet.ShareAsync(1));
        Assert.DoesNotContain(cluster.Logs[0].Lines, line => line.Text.Contains("does not read", StringComparison.Ordinal));
    }
}
