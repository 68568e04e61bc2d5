using Dike.Node;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Testing.Tests.Events;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class ConsumerFormatTests
{
    private readonly Listener _ear = new();

    [Fact]
    public void Entries_HaveTheirStoredBytes()
    {
        (SystemCommand Entry, string Hex)[] stored =
        [
            (new StartConsumer("e", ReadsStates: true), "1B 0100000065 01"),
            (new ConsumerOrderMessage(new(ConsumerAction.Rewind, "e", From: 7)), $"12 05 0100000065 {Guid.Empty:N} 0700000000000000"),
            (new ConsumerProgress(new("e", Through: 9) { Generation = 2, Missed = 3, StatesAfter = "k" }, [(8, "x")]),
                "1C 0100000065 80 0900000000000000 02000000 0300000000000000 01 010000006B 01000000 0800000000000000 0100000078"),
        ];

        foreach ((SystemCommand entry, string hex) in stored)
        {
            byte[] bytes = Convert.FromHexString(string.Concat(hex.Split(' ')));
            Assert.Equal(bytes, entry.Encode().ToArray());
            Assert.Equal(bytes, SystemCommands.Decode(bytes).Encode().ToArray());
        }
    }

    [Theory]
    [InlineData(DikeConsumerStart.Oldest, 0, 3)]
    [InlineData(DikeConsumerStart.Oldest, 2, 4)]
    [InlineData(DikeConsumerStart.Now, 0, 4)]
    [InlineData(DikeConsumerStart.Now, 2, 4)]
    public async Task Backup_HasFormat4_OnlyIfItNeedsIt(DikeConsumerStart start, int bad, int format)
    {
        await using DikeTestCluster cluster = await StartAsync<Bell>(start);
        _ear.IsBad = one => ((Rung)one.Data!).Times == bad;
        await cluster.Client.Bell("a").RingAsync(3, "");
        await cluster.RunUntilIdleAsync();

        using var file = new MemoryStream();
        await DikeBackup.CreateAsync(cluster.Client, file);

        Assert.Equal(format, file.ToArray()[7]);
    }

    /// <summary>The file is that of the last case above.</summary>
    [Fact]
    public async Task StoredBackup_KeepsItsPositionAndParkedEvent_InALaterBuild()
    {
        await using DikeTestCluster cluster = await StartAsync<Chime>(DikeConsumerStart.CurrentStates);
        await using FileStream file = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Events", "format4-consumers.dikebak"));

        await DikeBackup.RestoreAsync(cluster.Client, file);
        await cluster.Client.Admin.ResumeEffectsAsync();
        await cluster.Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await cluster.RunUntilIdleAsync();

        Assert.Equal(new Chimed(2, ""), _ear.Heard.Single().Data);
    }

    [SlowFact]
    public async Task Restore_OfStatesWithoutEvents_ReachesAConsumerThatHadStartedOnTheEmptyRing()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Options<Bell>());
        await using DikeTestCluster target = await StartAsync<Bell>(DikeConsumerStart.CurrentStates);
        await source.Client.Bell("a").RingAsync(0, "");
        await target.Client.Bell("a").RingAsync(0, "forget");
        await target.RunUntilIdleAsync();
        using var file = new MemoryStream();
        await DikeBackup.CreateAsync(source.Client, file);

        file.Position = 0;
        await DikeBackup.RestoreAsync(target.Client, file);
        await target.Client.Admin.ResumeEffectsAsync();
        await target.RunUntilIdleAsync();

        Assert.True(_ear.Heard is [{ Key: "a", Data: Bell, Type: "Bell", Sequence: 1 }]);
    }

    private DikeTestClusterOptions Options<T>()
        where T : class, IStateMachine<T> => new DikeTestClusterOptions { Nodes = 1, Services = _ear }.AddStateMachine<T>(one => one.Partitions = 1);

    private Task<DikeTestCluster> StartAsync<T>(DikeConsumerStart start)
        where T : class, IStateMachine<T> => DikeTestCluster.StartAsync(Options<T>().AddConsumer<T, Listener>("ear", ear => ear.Start = start));
}
