namespace Dike.Node.Tests.Running;

/// <summary>Counts what the whole process allocates, so it runs alone.</summary>
[CollectionDefinition(nameof(AllocationTests), DisableParallelization = true)]
[Collection(nameof(AllocationTests))]
public sealed class AllocationTests
{
    private const int Commands = 4_000;

    // The best round takes about 2,550 bytes, depending on the process and the machine's load.
    private const int MaxBytes = 2_900;

    [Fact]
    public async Task Command_ClientAndThreeReplicas_StaysWithinItsBytes()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using DikeClient client = await cluster.ConnectAsync();
        await client.Admin.CreateRingAsync(nameof(Tally), partitions: 1, replicas: 3, cancellationToken: TestContext.Current.CancellationToken);
        ITally tally = client.Tally("allocation");
        byte[] payload = new byte[64];

        // Warm-up, small batches and growing buffers only ever add bytes, so the best round counts.
        long least = long.MaxValue;
        for (int round = 0; round < 30 && least > MaxBytes; round++)
        {
            long before = GC.GetTotalAllocatedBytes(precise: true);
            await Task.WhenAll(Enumerable.Range(0, Commands).Select(_ => (Task)tally.AddPaddedAsync(1, payload, CancellationToken.None)));
            await cluster.RequireEqualReplicasAsync("after a round");
            least = Math.Min(least, (GC.GetTotalAllocatedBytes(precise: true) - before) / Commands);
        }

        Assert.InRange(least, 1, MaxBytes);
    }
}
