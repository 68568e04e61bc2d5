using System.Text;
using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;

namespace Dike.TestCluster.Tests.Backup;

public sealed class RestoreTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1, null, 1)]
    [InlineData(5, null, 3)]
    [InlineData(5, 5, 5)]
    public async Task OntoAnotherSize_CreatesMissingRings_AndLoadsStatesLargerThanAnEntry(int nodes, int? replicas, int expectedReplicas)
    {
        var extra = new DikeCallOptions { Ring = "extra" };
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Options().AddStateMachine<Board>());
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(Options(nodes).AddStateMachine<Board>());
        await source.Client.Admin.CreateRingAsync("Board", 2, 3, "extra");
        await source.Client.Board("a", extra).AppendAsync(new string('a', 30_000));
        string expected = await source.Client.Board("a", extra).AppendAsync(new string('b', 30_000));
        byte[] backup = await source.Client.BackUpAsync(After(0, () => source.Client.TransactAsync(transaction =>
        {
            transaction.Board("a", "extra").Append("late");
            transaction.Note("a").Append("late");
        })));

        await DikeBackup.RestoreAsync(target.Client, new MemoryStream(backup), new() { Replicas = replicas });

        Assert.Equal(expected, await target.Client.Board("a", extra).AppendAsync(""));
        RingRoute ring = (await target.Client.Admin.GetRoutingTableAsync()).Rings.Single(one => one.Name == "extra");
        Assert.All(ring.Partitions, partition => Assert.Equal(expectedReplicas, partition.Members.Length));
        await target.VerifyReplicasAsync();
    }

    [Fact]
    public async Task IndexAndTimeKeepGrowing_AndAnOldCommandIdDoesNotRunTwice()
    {
        await using DikeTestCluster source = await StartAsync(nodes: 1), target = await StartAsync();
        await source.AdvanceTimeAsync(TimeSpan.FromMinutes(5));
        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => source.Client.Note("a").StampAsync()));
        var once = new DikeCallOptions { CommandId = new CommandId(source.Now.UtcTicks, 1, 1) };
        (long index, DateTimeOffset time) = await source.Client.Note("a", once).StampAsync();

        await target.Client.RestoreAsync(await source.Client.BackUpAsync());
        await target.SnapshotAndRestoreAsync();

        await Assert.ThrowsAsync<SessionExpiredException>(() => target.Client.Note("a", once).StampAsync());
        (long nextIndex, DateTimeOffset nextTime) = await target.Client.Note("a").StampAsync();
        Assert.InRange(nextIndex, index + 1, long.MaxValue);
        Assert.InRange(nextTime, time, DateTimeOffset.MaxValue);
    }

    [SlowFact]
    public async Task Interrupted_ServesNothingEvenAfterARestart_AndContinues()
    {
        await using DikeTestCluster source = await StartAsync(nodes: 1), target = await StartAsync(nodes: 1);
        await source.Client.FillAsync(keys: 300, length: 30_000);
        await Task.WhenAll(Enumerable.Range(0, 300).Select(key => source.Client.Note($"k{key}").AppendLaterAsync("due", TimeSpan.FromMinutes(1))));
        byte[] backup = await source.Client.BackUpAsync();
        var stale = Brief with { Consistency = Consistency.Stale };

        await Assert.ThrowsAsync<IOException>(() =>
            target.Client.RestoreAsync(backup, After((2 * backup.Length) - 100, () => throw new IOException())));
        await target.SnapshotAndRestoreAsync();
        await target.AdvanceTimeAsync(TimeSpan.FromMinutes(2));

        await AssertFailsAsync<DikeUnavailableException>("being restored", target.Client.Note("k0", Brief).AppendAsync("early"));
        await AssertFailsAsync<DikeUnavailableException>("being restored", target.Client.Note("k0", Brief).ReadAsync());
        await AssertFailsAsync<DikeUnavailableException>("being restored", target.Client.Note("k0", stale).ReadAsync());
        await AssertFailsAsync<CommandRejectedException>("being restored", target.Client.BackUpAsync());
        await AssertFailsAsync<DikeConfigurationException>("is unfinished", target.Client.RestoreAsync(Stored));
        await target.Client.RestoreAsync(backup);
        await target.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(
            Enumerable.Range(0, 300).Select(key => $"{key}".PadRight(30_000) + "due"),
            await Task.WhenAll(Enumerable.Range(0, 300).Select(key => target.Client.Note($"k{key}").ReadAsync())));
    }

    [Fact]
    public Task ClientWritesMeanwhile_ItsCommandIsKept_AndTheRestoreIsWholeOrRefused() => DikeSimulation.RunAsync(
        Options(),
        Tier.Pick(3, 60),
        async run =>
        {
            Task<Exception?> restore = Record.ExceptionAsync(() => run.Client.RestoreAsync(Stored)).AsTask();
            for (int wait = run.Random.Next(2, 7); wait > 0; wait--)
            {
                await run.Client.Admin.GetRoutingTableAsync();
            }

            Exception? write = await Record.ExceptionAsync(() => run.Client.Note("a").AppendAsync("+"));
            return (await restore, write) switch
            {
                (null, null) => "a=alpha+ é=beta",
                (null, DikeAbortedException) => "a=alpha é=beta",
                (DikeConfigurationException, null) => "a=+",
                var other => throw new InvalidOperationException(other.ToString()),
            };
        },
        async (run, expected) => Assert.Equal(expected, string.Join(' ', await run.Client.NotesAsync())));

    [Fact]
    public async Task DamageOrData_IsRefused_AndChangesNothing()
    {
        await using DikeTestCluster target = await StartAsync(nodes: 1);
        await AssertFailsAsync<InvalidDataException>("incomplete", target.Client.RestoreAsync(Stored[..^1]));
        await target.Client.Note("z").AppendAsync("mine");
        await AssertFailsAsync<DikeConfigurationException>("never overwrites", target.Client.RestoreAsync(Stored));
        Assert.Equal(["z=mine"], await target.Client.NotesAsync());

        await target.Client.Note("z").DeleteAsync();
        await target.Client.RestoreAsync(Stored);

        await AssertFailsAsync<DikeConfigurationException>("already been restored", target.Client.RestoreAsync(Stored));
    }

    [Fact]
    public async Task OtherBuildOrLayout_IsRefusedBeforeAnyWrite_UnlessCompatible()
    {
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }
            .AddStateMachine<Note>(ring => ring.Partitions = 2)
            .AddStateMachine<NoteOfAnotherType>()
            .AddStateMachine<NoteOfVersionOne>()
            .AddStateMachine<NoteWithoutAppend>()
            .AddStateMachine<NextNote>());
        await target.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        long slots = await SlotsAsync();

        await AssertFailsAsync<DikeConfigurationException>("Partitions = 4", RestoreAsAsync("Note"));
        await AssertFailsAsync<ContractMismatchException>("not registered", RestoreAsAsync("None"));
        await AssertFailsAsync<ContractMismatchException>("_text", RestoreAsAsync("Type"));
        await AssertFailsAsync<ContractMismatchException>("has version 2", RestoreAsAsync("Past"));
        await AssertFailsAsync<ContractMismatchException>("a timer runs the command Append", RestoreAsAsync("Less"));
        Assert.Equal(slots, await SlotsAsync());
        await RestoreAsAsync("Next");
        Assert.Equal("alpha".Length, await target.Client.NextNote("a").LengthAsync());

        async Task<long> SlotsAsync() => (await target.Client.Admin.GetStatusAsync())[0].Groups.Sum(group => group.Decided);

        Task RestoreAsAsync(string machine) => target.Client.RestoreAsync(
            Seal(Split(Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(Stored).Replace("Note", machine, StringComparison.Ordinal)))));
    }

    private static async Task AssertFailsAsync<T>(string text, Task call)
        where T : Exception => Assert.Contains(text, (await Assert.ThrowsAsync<T>(() => call)).Message, StringComparison.Ordinal);
}
