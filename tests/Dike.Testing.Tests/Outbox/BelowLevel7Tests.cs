namespace Dike.Testing.Tests.Outbox;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Logs of level 6 keep the results that release 0.4 gave them.</summary>
public sealed class BelowLevel7Tests
{
    [SlowFact]
    public async Task DeclinedEffect_IsNotMarked_AndAStopIsNotApplied()
    {
        await using DikeTestCluster cluster = await StartAsync(new Decliner(), () => 6);
        Guid id = await cluster.Client.Courier("key").SendAsync();
        await cluster.RunUntilIdleAsync();

        DikeException error = await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.Courier("key").HaltAsync(id, interrupts: false));

        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.Equal(new EffectResult(id, "declined"), Assert.Single(await cluster.Client.Courier("key").ResultsAsync()));
    }

    [Fact]
    public async Task Schedule_GetsAnOrigin_AtItsFirstRunAfterTheUpgrade()
    {
        ClubBank first = new(), second = new();
        int level = 6;
        await using DikeTestCluster source = await StartAsync(first, () => level), target = await StartAsync(second, () => 7);
        await source.Client.Club("key").SubscribeAsync();
        await source.AdvanceTimeAsync(TimeSpan.FromMinutes(70));
        Assert.Equal(4, (await BackUpAsync(source))["DIKEBAK".Length]);
        level = 7;
        await source.Nodes[0].RestartAsync();
        await source.AdvanceTimeAsync(TimeSpan.FromHours(1));
        byte[] file = await BackUpAsync(source);
        await source.AdvanceTimeAsync(TimeSpan.FromHours(1));

        await DikeBackup.RestoreAsync(target.Client, new MemoryStream(file));
        await target.Client.Admin.ResumeEffectsAsync();
        await target.AdvanceTimeAsync(TimeSpan.FromMinutes(190));

        Assert.Equal(3, first.Charges.Count);
        Assert.Contains(Assert.Single(second.Charges), first.Charges);
    }

    private static Task<DikeTestCluster> StartAsync(IServiceProvider services, Func<int> level) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = 1, Services = services }
            .AddStateMachine<Club>(ring => ring.Partitions = 1)
            .AddStateMachine<Courier>(ring => ring.Partitions = 1)
            .Configure(node => node.LogAt(level())));

    private static async Task<byte[]> BackUpAsync(DikeTestCluster cluster)
    {
        using var file = new MemoryStream();
        await DikeBackup.CreateAsync(cluster.Client, file);
        return file.ToArray();
    }

    /// <summary>Declines each effect as soon as it asks for its service.</summary>
    private sealed class Decliner : IServiceProvider
    {
        public object? GetService(Type serviceType) => serviceType == typeof(PostOffice) ? throw new PermanentEffectException("declined") : null;
    }
}
