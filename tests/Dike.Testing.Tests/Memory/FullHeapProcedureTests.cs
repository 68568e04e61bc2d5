using Dike.Testing.Tests.Procedures;

namespace Dike.Testing.Tests.Memory;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class FullHeapProcedureTests
{
    private readonly FakeHeap _heap = new();

    [Fact]
    public async Task FullHeap_TakesProceduresThatDoNotGrow_AndAlwaysThoseThatDelete()
    {
        await using DikeTestCluster cluster = await StartAsync();
        ISurveyor surveyor = cluster.Client.Surveyor("s");
        await surveyor.AddToAllAsync(toBinders: false, 0, 10, 1);

        await UseAsync(cluster, 72);
        await Assert.ThrowsAsync<DikeOverloadedException>(() => surveyor.AddToAllAsync(toBinders: false, 10, 10, 1));
        await surveyor.TouchAsync("k0");
        await surveyor.DeleteAsync(5, 5);

        await UseAsync(cluster, 82);
        await Assert.ThrowsAsync<DikeOverloadedException>(() => surveyor.TouchAsync("k0"));
        await surveyor.DeleteAsync(1, 4);
        Assert.Equal(2, await surveyor.CountLinesAsync(ofBinders: false, 20));
    }

    [Fact]
    public async Task IndexOfAProcedure_ThatTheHeapHasNoRoomFor_IsNotBuilt_AndKeysCanBeDeleted()
    {
        await using DikeTestCluster cluster = await StartAsync();
        ISurveyor surveyor = cluster.Client.Surveyor("s");
        await surveyor.AddToAllAsync(toBinders: false, 0, 100, 1);
        await UseAsync(cluster, 90);
        var indexes = cluster.Nodes[0].Node.Replicas.First(ring => ring.Description.Ring == nameof(Folio)).AppliedRing.States.Indexes!;
        indexes.Discard();

        var refusal = await Assert.ThrowsAsync<DikeOverloadedException>(() => surveyor.FinishOldestAsync(1, isDescending: false));
        await surveyor.DeleteAsync(0, 50);

        Assert.Contains("no room for the index ByDone", refusal.Message, StringComparison.Ordinal);
        Assert.True(indexes.IsBuilding);
        await UseAsync(cluster, 30);
        Assert.Equal(50, await surveyor.FinishOldestAsync(100, isDescending: false));
    }

    private Task<DikeTestCluster> StartAsync() => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = 1, ConfigureNode = (node, _) => node.Heap = _heap }
            .AddRing<Folio>().AddRing<Binder>().AddRing<Surveyor>()
            .Configure(node => node.StateMachines.Find(nameof(Folio))!.IndexSliceKeys = 4));

    private Task UseAsync(DikeTestCluster cluster, int percent)
    {
        _heap.LiveMiB = percent;
        return cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));
    }
}
