using Dike.Node.Backups;
using Dike.Node.Hosting;
using Dike.Node.Tests.Running;
using Dike.Testing.Tests.Cli;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Testing.Tests.Backups;

/// <summary>Three virtual nodes that back up every 10 s, and keep backups for 30 s.</summary>
public sealed class ScheduledBackupTests : IAsyncDisposable
{
    private readonly MemoryStore _store = new();
    private readonly RecordingLoggers _log = new();
    private DikeTestCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private BackupCondition[] Conditions => [.. _cluster.Nodes.Where(node => node.IsRunning).Select(ConditionOf)];

    [SlowFact]
    public async Task SharedStore_GetsOneBackupPerInterval_AndLosesOnlyItsOwnOldOnes()
    {
        const string Old = "00000001-20000101T000000.000Z-0123456789abcdef.dikebak";
        await StartAsync();
        await UntilAsync(() => _store.Puts == 1);
        string own = _store.All[0].Folder;
        string[] others = [Old, $"{Guid.Empty}/{Old}", $"{own}/keep.dikebak", $"{own}/{Old}.copy", $"{own}/kept/{Old}", $"{own}/x{Old}"];
        Array.ForEach(others, name => _store.Files[name] = []);
        Array.ForEach(others, name => _store.Uploads[name] = true);
        await _cluster.Client.Kiosk("a").StockAsync(1, Token);

        await PassAsync(68);

        StoredBackup[] series = [.. _store.All.ExceptBy(others, file => file.Name)];
        Assert.Equal([4, 5, 6, 7], series.Select(file => file.Number));
        Assert.Empty(others.Except(_store.Files.Keys.Intersect(_store.Uploads.Keys)));
        using var newest = new MemoryStream(_store.Files[series[^1].Name]);
        Assert.Equal(1, (await DikeBackup.VerifyAsync(newest, null, Token)).Rings[0].Keys);
        Assert.All(await _cluster.Client.Admin.GetStatusAsync(Token), node =>
        {
            Assert.Equal((_cluster.Now - series[^1].CreatedAt).TotalSeconds, node.Backup!.Age!.Value.TotalSeconds, 0.5);
            Assert.Empty(node.Warnings);
        });
    }

    [Fact]
    public async Task Warning_HidesTheIdOfTheCluster()
    {
        await StartAsync();
        await UntilAsync(() => _store.Puts == 1);
        string folder = _store.All[0].Folder;
        _store.Before = (_, _) => Task.FromException(new IOException($"Access to /backups/{folder} is denied."));

        await UntilAsync(() => Conditions.Any(one => one.Error is not null));

        IReadOnlyList<NodeStatus> nodes = await _cluster.Client.Admin.GetStatusAsync(Token);
        Assert.EndsWith("/backups/CLUSTER-ID is denied.", Conditions.First(one => one.Error is not null).Warning, StringComparison.Ordinal);
        Assert.DoesNotContain(nodes.SelectMany(node => node.Warnings), text => text.Contains(folder, StringComparison.Ordinal));
    }

    [SlowTheory]
    [InlineData("list", false)]
    [InlineData("put", false)]
    [InlineData("damage", false)]
    [InlineData("open", true)]
    [InlineData("delete", true)]
    public async Task FailingStore_LosesNoBackup_OnlyWarns_AndRecovers(string step, bool grows)
    {
        await StartAsync();
        await UntilAsync(() => _store.Puts == 4);
        StoredBackup[] before = _store.All;
        _store.FailAt(step);
        _store.Damages = step == "damage";

        await PassAsync(45);

        Assert.Equal(before, grows ? _store.All[..4] : _store.All);
        IReadOnlyList<NodeStatus> nodes = await _cluster.Client.Admin.GetStatusAsync(Token);
        Assert.Contains(nodes.SelectMany(node => node.Warnings), text => text.Contains("backup failed", StringComparison.Ordinal));
        Assert.Empty(nodes.SelectMany(node => node.Findings));
        Assert.Equal(HealthStatus.Degraded, Conditions.Min(one => BackupHealthCheck.Judge(one).Status));
        await _cluster.Client.Kiosk("a").StockAsync(1, Token);
        _store.Before = null;
        _store.Damages = false;
        await UntilAsync(() => Conditions.All(one => one.Warning is null));
        Assert.Equal(4, _store.All.Length);
    }

    [Fact]
    public async Task FailingCleanup_CostsNoBackup()
    {
        _store.FailAt("drop");
        await StartAsync();
        await UntilAsync(() => _store.Puts == 6);

        Assert.Equal(4, _store.All.Length);
        Assert.Contains(Conditions, one => one.Error?.Contains("is stored and verified", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task NodeKilledInItsUpload_AnotherTakesOver_AndFreesTheLeftover()
    {
        _store.HangAt("put");
        await StartAsync();
        await PassAsync(20);
        Assert.Single(_store.Uploads);
        await UntilAsync(() => Conditions.Count(one => one.IsRunning) == 1);

        await _cluster.Nodes.Single(node => ConditionOf(node).IsRunning).KillAsync();
        _store.Before = null;

        await UntilAsync(() => _store.Puts == 3);
        Assert.Equal([1, 2, 3], _store.All.Select(file => file.Number));
        Assert.Single(_store.Uploads);
        await _cluster.AdvanceTimeAsync(TimeSpan.FromHours(1));
        await UntilAsync(() => _store.Uploads.IsEmpty);
    }

    [SlowTheory]
    [InlineData("list")]
    [InlineData("put")]
    public async Task HangingStore_IsReported_AndGivenUp(string step)
    {
        _store.HangAt(step);
        await StartAsync();
        await PassAsync(3);
        await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(2));
        Assert.All(Conditions, one => Assert.Contains("overdue", one.Warning, StringComparison.Ordinal));

        _store.Before = null;
        await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(3));

        await UntilAsync(() => _store.Puts > 0 && Conditions.All(one => one.Warning is null));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(400, 1)]
    [InlineData(400, 3)]
    [InlineData(-400, 1)]
    [InlineData(-400, 3)]
    public async Task ClockJump_NeitherEmptiesNorFloodsNorStopsTheSeries(int days, int nodes)
    {
        await StartAsync();
        await UntilAsync(() => _store.Puts == 4);
        foreach (int offset in (int[])[days, 0])
        {
            int before = _store.Puts;
            _cluster.Nodes.Take(nodes).ToList().ForEach(node => node.Node.Clock.Offset = TimeSpan.FromDays(offset));
            for (int second = 0; second < 45; second++)
            {
                await PassAsync(1);
                Assert.Equal(Enumerable.Range(_store.Puts - 3, 4), _store.All.TakeLast(4).Select(file => (int)file.Number));
            }

            Assert.InRange(_store.Puts - before, 4, 11);
        }
    }

    [Fact]
    public async Task Restart_TakesNoExtraBackup_UnlessTheNewestIsDatedInTheFuture()
    {
        await StartAsync(nodes: 1);
        await UntilAsync(() => _store.Puts == 1);
        await _cluster.Nodes[0].RestartAsync();
        await PassAsync(3);
        Assert.Equal(1, _store.Puts);

        _cluster.Nodes[0].Node.Clock.Offset = TimeSpan.FromDays(-1);
        await _cluster.Nodes[0].RestartAsync();
        await PassAsync(3);
        Assert.Equal(2, _store.Puts);
    }

    [SlowFact]
    public async Task LocalFolders_EachGetAWholeSeries_AndABrokenOneStopsNoOther()
    {
        Dictionary<string, MemoryStore> stores = [];
        await StartAsync(node => stores[node] = new MemoryStore());
        await PassAsync(1);
        stores[_cluster.Nodes[0].Name].FailAt("put");

        await PassAsync(58);

        Assert.All(_cluster.Nodes.Skip(1), node => Assert.Equal([3, 4, 5, 6], stores[node.Name].All.Select(file => file.Number)));
        Assert.Equal([true, false, false], Conditions.Select(one => one.Warning is not null));
    }

    [Fact]
    public async Task TestCluster_IgnoresTheApplicationsLocation()
    {
        _cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Kiosk>().Configure(node => node.Backups.Location = "s3://production"));

        Assert.Null((await _cluster.Client.Admin.GetStatusAsync(Token))[0].Backup);
    }

    public ValueTask DisposeAsync()
    {
        _store.Dispose();
        _log.Dispose();
        return _cluster.DisposeAsync();
    }

    private static BackupCondition ConditionOf(DikeTestNode node) => node.Node.Runtime!.Parts.Backups!;

    private async Task StartAsync(Func<string, MemoryStore>? storeOf = null, int nodes = 3)
    {
        var options = new DikeTestClusterOptions { Nodes = nodes, LoggerFactory = _log }.AddStateMachine<Kiosk>();
        options.ConfigureNode = (node, settings) =>
        {
            settings.Backups.Location = "s3://memory";
            settings.Backups.OpenS3 = _ => storeOf?.Invoke(node.Name) ?? _store;
            settings.Backups.Every = TimeSpan.FromSeconds(10);
            settings.Backups.KeepFor = TimeSpan.FromSeconds(30);
        };
        _cluster = await DikeTestCluster.StartAsync(options);
    }

    private Task PassAsync(int seconds)
    {
        DateTimeOffset end = _cluster.Now.AddSeconds(seconds);
        return UntilAsync(() => _cluster.Now >= end);
    }

    /// <summary>In short steps, because a long one skips the time in between.</summary>
    private async Task UntilAsync(Func<bool> condition)
    {
        DateTimeOffset end = _cluster.Now.AddSeconds(100);
        while (!condition())
        {
            Assert.True(_cluster.Now < end, $"{_store.Puts} uploads. {string.Join(' ', Conditions.Select(one => one.Warning))}");
            await _cluster.AdvanceTimeAsync(TimeSpan.FromMilliseconds(200));
        }
    }
}
