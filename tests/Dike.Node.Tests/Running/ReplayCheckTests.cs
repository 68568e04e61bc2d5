using Dike.Node.Groups.Divergence;
using Dike.Node.Persistence;
using Dike.Node.Runtime;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Running;

/// <summary>A node is stopped, and started with a build whose command has changed without a new version.</summary>
public sealed class ReplayCheckTests
{
    private const int IsUnchecked = 2118;
    private const int IsChecked = 2119;
    private const int IsNotSaved = 2120;
    private const int IsHalted = 2400;
    private const int IsStalled = 2413;

    private Action<StateMachineCollection> _build = machines => machines.Add<OldPurse>();

    [SampledTheory]
    [InlineData(1, 0)]
    [InlineData(3, 0)]
    [InlineData(1, 20)]
    public async Task Start_ChangedCommand_IsRefusedAndTheEarlierBuildGoesOn(int nodes, int beforeASnapshot)
    {
        await using TestCluster cluster = await StartAsync(nodes, beforeASnapshot);
        await StopAsync(cluster, machines => machines.Add<GreedyPurse>());

        for (int node = 0; node < nodes; node++)
        {
            DikeConfigurationException refused = await Assert.ThrowsAsync<DikeConfigurationException>(() => cluster.StartNodeAsync(node));
            Assert.Contains($"the commands of Purse in '{cluster.DirectoryOf(node)}' come to another state", refused.Message, StringComparison.Ordinal);
        }

        _build = machines => machines.Add<OldPurse>();
        await cluster.StartAllAsync();
        Assert.Equal(8, await cluster.Client.OldPurse("k").AddAsync(1));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public async Task Start_ChangeThatAsksTheVersion_IsCheckedAndServes(int beforeASnapshot)
    {
        await using TestCluster cluster = await StartAsync(1, beforeASnapshot);
        await StopAsync(cluster, machines => machines.Add<SecondPurse>());

        await cluster.StartAllAsync();

        Assert.Equal(7, await cluster.Client.OldPurse("k").ReadAsync());
        Assert.Equal(1, cluster.Logs[0].Count(IsChecked));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_DocumentDeletedOrDamaged_TheOldCommandsCountAsTheNewBuildRunsThem(bool isDamaged)
    {
        await using TestCluster cluster = await StartAsync(1);
        await StopAsync(cluster, machines => machines.Add<GreedyPurse>());
        string path = (await Assert.ThrowsAsync<DikeConfigurationException>(cluster.StartAllAsync)).Message.Split('\'')[^2];
        byte[] bytes = await File.ReadAllBytesAsync(path);
        bytes[bytes.AsSpan().IndexOf("Purse"u8)] ^= 1;
        File.Delete(path);
        if (isDamaged)
        {
            await File.WriteAllBytesAsync(path, bytes);
        }

        await cluster.StartAllAsync();

        Assert.Equal(6, await cluster.Client.OldPurse("k").ReadAsync());
        Assert.Equal(isDamaged ? 1 : 0, cluster.Logs[0].Count(IsUnchecked));
    }

    [Fact]
    public async Task Start_BehindACrashAndABuildWithoutTheMachine_ChecksAsFarAsItsLastPlannedStop()
    {
        await using TestCluster cluster = await StartAsync(1);
        await StopAsync(cluster, _build);
        await cluster.StartAllAsync();
        Assert.Equal(0, cluster.Logs[0].Count(IsChecked));
        await cluster.Client.OldPurse("k").AddAsync(1);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        await cluster.AbortNodeAsync(0);
        _build = _ => { };
        await cluster.StartAllAsync();
        await cluster.Client.Tally("k").AddAsync(1);

        await StopAsync(cluster, machines => machines.Add<GreedyPurse>());

        await Assert.ThrowsAsync<DikeConfigurationException>(cluster.StartAllAsync);
    }

    [Fact]
    public async Task Start_BehindABuildThatHasStalled_ChecksAsFarAsTheOneBefore()
    {
        await using TestCluster cluster = await StartAsync(1);
        await StopAsync(cluster, machines => machines.Add<HastyPurse>());
        await cluster.StartAllAsync();
        await Eventually.TrueAsync(() => cluster.Logs[0].Count(IsStalled) == 1, "the stall");

        await StopAsync(cluster, machines => machines.Add<GreedyPurse>());

        await Assert.ThrowsAsync<DikeConfigurationException>(cluster.StartAllAsync);
    }

    [Theory]
    [InlineData(2, 5, true)]
    [InlineData(1, 5, false)]
    [InlineData(1, 6, true)]
    public void Save_ReplacesAnotherCheckUnlessThatGoesFurtherInTheSameLog(long slot, long logTime, bool isReplaced)
    {
        using var place = new TemporaryDirectory();
        using var directory = DataDirectory.Open(place.Path);
        using var log = new RecordingLoggers();
        var checks = new ReplayChecks(directory, "a", new StateMachineCollection().Add<OldPurse>(), log.CreateLogger(""));
        checks.Save(() => [("Purse", new ReplayCheck(new GroupId(1), 0, new Paxos.Slot(2), 5, 1))]);
        byte[] before = directory.ReadDocument(ReplayChecks.DocumentName)!;

        checks.Save(() => [("Purse", new ReplayCheck(new GroupId(1), 0, new Paxos.Slot(slot), logTime, 2))]);

        Assert.Equal(isReplaced, !before.SequenceEqual(directory.ReadDocument(ReplayChecks.DocumentName)!));
    }

    [Fact]
    public async Task Start_BuildCannotApplyTheLog_HaltsThatGroupAndServesTheOthers()
    {
        await using TestCluster cluster = await StartAsync(1);
        await StopAsync(cluster, machines => machines.Add<ClosedPurse>());

        await cluster.StartAllAsync();

        await Eventually.TrueAsync(() => cluster.Logs[0].Count(IsHalted) == 1, "the halt");
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        Assert.Equal(1, await cluster.Client.Tally("k").AddAsync(1));
    }

    [Fact]
    public void Save_OnAFullDisk_IsSaidAndKeepsTheOlderChecks()
    {
        using var place = new TemporaryDirectory();
        var disk = new FullDisk();
        using var directory = DataDirectory.Open(place.Path, disk);
        using var log = new RecordingLoggers();
        var checks = new ReplayChecks(directory, "a", new StateMachineCollection().Add<OldPurse>(), log.CreateLogger(""));
        var check = new ReplayCheck(new GroupId(1), 0, Paxos.Slot.First, 1, 1);
        checks.Save(() => [("Purse", check)]);
        byte[]? before = directory.ReadDocument(ReplayChecks.DocumentName);
        disk.IsFull = true;

        checks.Save(() => [("Purse", check with { Hash = 2 })]);

        Assert.Contains("no space", log.Single(IsNotSaved).Text, StringComparison.Ordinal);
        Assert.Equal(before, directory.ReadDocument(ReplayChecks.DocumentName));
    }

    [Fact]
    public async Task Start_CheckRunsOutOfMemory_IsRefused()
    {
        await using TestCluster cluster = await StartAsync(1);
        await StopAsync(cluster, machines => machines.Add<StarvedPurse>());

        DikeConfigurationException refused = await Assert.ThrowsAsync<DikeConfigurationException>(cluster.StartAllAsync);

        Assert.Matches("could not be checked against the commands of Purse .*: no room. Nothing was changed", refused.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_RefusedOrCancelled_LetsGoOfTheStore(bool isCancelled)
    {
        using var giveUp = new CancellationTokenSource();
        await using TestCluster cluster = await StartAsync(1);
        await StopAsync(cluster, machines => machines.Add<GreedyPurse>());
        DikeNodeOptions options = cluster.OptionsOf(0);
        bool isAbandoned = false;
        options.OpenStore = (directory, identity, logger) =>
        {
            NodeStore store = NodeStore.OpenJournal(directory, identity, logger);
            if (isCancelled)
            {
                giveUp.Cancel();
            }

            return store with { Abandon = store.Abandon + (() => isAbandoned = true) };
        };

        await Assert.ThrowsAsync(isCancelled ? typeof(OperationCanceledException) : typeof(DikeConfigurationException), () => DikeNode.StartAsync(options, giveUp.Token));

        Assert.True(isAbandoned);
    }

    [Fact]
    public async Task Stop_MachineWithAPackableType_NotesNothing()
    {
        _build = machines => machines.Add<Labels>();
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => _build(options.StateMachines));
        await cluster.Client.Admin.CreateRingAsync("Labels", 1, 1);
        await cluster.Client.Labels("k").TouchAsync();

        await cluster.StopNodeAsync(0);

        Assert.False(File.Exists(Path.Combine(cluster.DirectoryOf(0), "replay.dike")));
    }

    [Fact]
    public void Save_ExportsRunOutOfMemory_IsSaidAndEndsNothing()
    {
        using var place = new TemporaryDirectory();
        using var directory = DataDirectory.Open(place.Path);
        using var log = new RecordingLoggers();

        new ReplayChecks(directory, "a", new(), log.CreateLogger("")).Save(() => throw new InsufficientMemoryException("too large"));

        Assert.EndsWith("too large", log.Single(IsNotSaved).Text, StringComparison.Ordinal);
    }

    private async Task StopAsync(TestCluster cluster, Action<StateMachineCollection> next)
    {
        await Task.WhenAll(Enumerable.Range(0, cluster.Nodes.Length).Select(cluster.StopNodeAsync));
        _build = next;
    }

    /// <summary>Every replica has 7 in the purse, and a command that has put it there in its log.</summary>
    private async Task<TestCluster> StartAsync(int nodes, int beforeASnapshot = 0)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, (_, options) =>
        {
            // With revisions, other code never gets to replay.
            options.Cluster.MaxFeatureLevel = FeatureLevels.Records;
            _build(options.StateMachines);
            options.SnapshotEverySlots = beforeASnapshot > 0 ? beforeASnapshot : options.SnapshotEverySlots;
        });
        await cluster.Client.Admin.CreateRingAsync("Purse", 1, nodes);
        for (int add = 0; add < beforeASnapshot; add++)
        {
            await cluster.Client.OldPurse("other").AddAsync(1);
        }

        await Eventually.GetAsync(
            () => cluster.Client.Admin.GetStatusAsync(TestContext.Current.CancellationToken), all => beforeASnapshot == 0 || all[0].Groups.Any(group => group.Snapshot > 0), "a snapshot");
        await cluster.Client.OldPurse("k").AddAsync(7);
        await cluster.CompareUntilAsync("Purse", 0, all => all.All(one => one.IsCompared), "all replicas");
        return cluster;
    }
}
