using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using Dike.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dike.TestCluster.Tests.Web;

/// <summary>The data behind the page. Metrics belong to the process, so no other test may run meanwhile.</summary>
[CollectionDefinition(nameof(DashboardTests), DisableParallelization = true)]
[Collection(nameof(DashboardTests))]
public sealed class DashboardTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cluster_LosingNodeAfterNode_IsStillShown(bool isHeld)
    {
        var options = new DikeTestClusterOptions().AddStateMachine<Account>();
        await using var cluster = await DikeTestCluster.StartAsync(
            isHeld ? options.Configure(node => node.Cluster.MaxFeatureLevel = 8) : options);
        await using WebApplication app = await StartAsync(cluster.Client);
        string[] notes = isHeld ? ["Upgrade unfinished"] : [];
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

        JsonNode healthy = await PollAsync(app);
        JsonNode degraded = await KillAsync(0);
        JsonNode minority = await KillAsync(1);

        Assert.Equal(notes, Titles(healthy));
        Assert.Equal(Enumerable.Repeat("Follower Follower Leader", 4), Partitions(healthy));
        Assert.Equal(["Node down", .. notes], Titles(degraded));
        Assert.Equal(Enumerable.Repeat("Down Follower Leader", 4), Partitions(degraded));
        Assert.Equal(["No quorum", "Node down", .. notes], Titles(minority));
        Assert.Equal(Enumerable.Repeat("NoQuorum", 5), States(minority));
        Assert.Equal(["Cluster unreachable"], Titles(await KillAsync(2)));

        async Task<JsonNode> KillAsync(int node)
        {
            await cluster.Nodes[node].KillAsync();
            await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(10));
            return await PollAsync(app);
        }
    }

    [Fact]
    public async Task NodesCutOffFromEachOther_HaveNoLeader()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>();
        await using WebApplication app = await StartAsync(cluster.Client);
        await cluster.Nodes[0].KillAsync();
        await cluster.PartitionAsync(cluster.Nodes[1]);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(10));

        Assert.Equal(Enumerable.Repeat("NoLeader", 5), States(await PollAsync(app)));
    }

    [Fact]
    public async Task WithTls_ANodesClientSeesTheCluster_AndTheClientRoleIsToldWhyNot()
    {
        await using TlsNode node = await TlsNode.StartAsync();
        await using DikeClient client = await node.ConnectWithClientRoleAsync();
        await using WebApplication own = await StartAsync(node.Client);
        await using WebApplication remote = await StartAsync(client);
        await node.Client.Account("a").DepositAsync(1);

        await PollUntilAsync(own, status => Partitions(status).SequenceEqual(["Leader"]));
        await PollUntilAsync(remote, status => Titles(status) is ["Access denied"]);
    }

    [Fact]
    public async Task ScheduledBackups_WorkWithTls_AndShowTheirAge()
    {
        await using TlsNode node = await TlsNode.StartAsync(backsUp: true);
        await using WebApplication app = await StartAsync(node.Client);
        using var ticks = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        using var bound = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while ((await node.Client.Admin.GetStatusAsync(bound.Token)).All(one => one.Backup?.Age is null))
        {
            await ticks.WaitForNextTickAsync(bound.Token);
        }

        await PollUntilAsync(app, status => status["cluster"]?["backup"]?["ageSeconds"] is not null);
    }

    [Fact]
    public async Task Faults_AreListedByKind_WorstFirst()
    {
        var cluster = new ScriptedCluster("R", 5)
        {
            Node = node => node.Name == "c" ? node with { Shortage = "no space", Groups = node.Groups[..^1] } : node,
            Replica = (node, replica) => (node, replica.Partition) switch
            {
                ("b", 1) => replica with { Problem = "quarantined" },
                ("b", 2) => replica with { Leader = null },
                (_, 3) => replica with { Role = GroupRole.Follower, Leader = null },
                _ => replica,
            },
        };
        await using WebApplication app = await StartAsync(cluster);

        JsonNode status = await PollAsync(app);

        Assert.Equal(["Disk full", "No leader", "Replica halted", "Replica not voting", "Replica cut off from its leader"], Titles(status));
        Assert.Equal(
            ["c: no space", "R/3", "R/1 on b: quarantined", "R/4 on c", "R/2 on b"],
            status["problems"]!.AsArray().Select(problem => (string?)problem!["cases"]!.AsArray().Single()));
    }

    [Theory]
    [InlineData(DeployState.Standby, null)]
    [InlineData(DeployState.Switching, "loading")]
    public async Task Deploy_ShowsItsProgress_AndNoHaltOrLag(DeployState state, string? problem)
    {
        var cluster = new ScriptedCluster("R", 2)
        {
            Replica = (node, replica) => replica.Group == 0 ? replica
                : node == "c" ? replica with { Revision = "old", BuildRevision = "new", Deploy = state, Problem = problem, Decided = 9, Applied = 1 }
                : replica with { Revision = "old", BuildRevision = "old", Decided = 9, Applied = 9 },
        };
        await using WebApplication app = await StartAsync(cluster);

        await PollAsync(app);
        JsonNode status = await PollAsync(app);

        Assert.Equal(["Deploy in progress"], Titles(status));
        Assert.Equal(Enumerable.Repeat("Follower Leader Waiting", 2), Partitions(status));
        Assert.Equal(0, (int?)status["cluster"]!["groups"]![1]!["replicas"]![2]!["lag"]);
        Assert.Equal("Ring 'R': revision new is on c, and active in 0 of 2 used partitions.", (string?)status["problems"]![0]!["cases"]![1]);
    }

    [Fact]
    public async Task Split_IsShownOnlyWhileItIsUnderWay()
    {
        var split = new DikeRingSplit { Ring = "R", FromPartitions = 1, ToPartitions = 4, Replicas = 3, CopiedReplicas = 1 };
        var cluster = new ScriptedCluster("R", 1) { Split = split with { Phase = DikeSplitPhase.Copying } };
        await using WebApplication app = await StartAsync(cluster);

        JsonNode copying = await PollAsync(app);
        cluster.Split = split with { Phase = DikeSplitPhase.Done };

        Assert.Equal(["Split in progress"], Titles(copying));
        Assert.Equal(
            "Ring 'R' is being split from 1 into 4 partitions. Copying: calls wait, and 1 of 3 replicas have copied the last changes.",
            (string?)copying["problems"]![0]!["cases"]![0]);
        Assert.Empty(Titles(await PollAsync(app)));
    }

    [Fact]
    public async Task Deploy_RefusedInEveryPartition_IsOneCase()
    {
        var cluster = new ScriptedCluster("R", 1000)
        {
            Replica = (_, replica) => replica.Group == 0
                ? replica
                : replica with { Revision = "old", BuildRevision = "new", Deploy = DeployState.Refused, Problem = $"key {replica.Partition}" },
        };
        await using WebApplication app = await StartAsync(cluster);

        JsonNode status = await PollAsync(app);

        Assert.Equal(["Deploy refused", "No replica runs the active build", "Deploy in progress"], Titles(status));
        Assert.Equal(
            "Ring 'R', partition 0 on node 'a' (the first of 3000 replicas, on a, b, c): key 0",
            (string?)status["problems"]![0]!["cases"]!.AsArray().Single());
    }

    [Fact]
    public async Task StatesThatAJoinPassesThrough_AreProblemsOnlyIfTheyLast()
    {
        var cluster = new ScriptedCluster("R", 2);
        await using WebApplication app = await StartAsync(cluster);
        await PollAsync(app);
        cluster.Replica = (node, replica) => node == "c" || replica.Partition == 1 ? replica with { Leader = null } : replica;
        cluster.Node = node => node with { FeatureLevel = node.Name == "a" ? new(1, 2, "not caught up") : new(2, 2, null) };

        Assert.Empty(Titles(await PollAsync(app)));
        Assert.Equal(["No leader", "Replica cut off from its leader"], Titles(await PollAsync(app)));
    }

    [Fact]
    public async Task Charts_GetTheMetricsOfARealNode()
    {
        await using TlsNode node = await TlsNode.StartAsync();
        await using WebApplication app = await StartAsync(node.Client);
        IAccount account = node.Client.Account("a");
        await account.DepositAsync(1);
        await PollAsync(app);

        await account.DepositAsync(1);
        await Assert.ThrowsAsync<CommandRejectedException>(() => account.WithdrawAsync(9));
        await account.BalanceAsync();

        JsonNode status = await PollAsync(app);
        Assert.All(["calls", "errors", "commitP99", "fsyncP99"], series => Assert.True(Latest(status, series) > 0));
    }

    [Fact]
    public async Task BusyReplica_IsLaggingOnlyWhenAPollBehind()
    {
        var cluster = new ScriptedCluster("R", 10);
        await using WebApplication app = await StartAsync(cluster);
        await PollAsync(app);
        cluster.Replica = (node, replica) => replica with { Decided = 160, Applied = node == "c" ? 150 : 160 };

        JsonNode busy = await PollAsync(app, seconds: 2);
        JsonNode stuck = await PollAsync(app);

        Assert.Empty(Titles(busy));
        Assert.Equal(300, Latest(busy, "entries"));
        Assert.Equal(["Replica lagging"], Titles(stuck));
        Assert.Equal(0, Latest(stuck, "entries"));
    }

    [Fact]
    public async Task Viewers_ShareOnePollASecond_AndFiveMinutesOfHistory()
    {
        var cluster = new ScriptedCluster("R", 1);
        await using WebApplication app = await StartAsync(cluster);

        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => PollAsync(app, seconds: 0)));

        Assert.Equal(1, cluster.Polls);
        Assert.Equal(2, (await PollAsync(app, seconds: 299))["history"]!.AsArray().Count);
        Assert.Equal(2, (await PollAsync(app, seconds: 2))["history"]!.AsArray().Count);
    }

    [Fact]
    public async Task Latency_IsMeasuredOnlyWhileAPageIsOpen()
    {
        using var meter = new Meter("Dike");
        Histogram<double> calls = meter.CreateHistogram<double>("dike.client.call.duration");
        Histogram<double> commits = meter.CreateHistogram<double>("dike.commit.duration");
        await using WebApplication app = await StartAsync(new ScriptedCluster("R", 1));
        Assert.False(calls.Enabled);
        await PollAsync(app);

        calls.Record(0, KeyValuePair.Create<string, object?>("error.type", "Overloaded"));
        calls.Record(1e9);
        commits.Record(0);
        commits.Record(1e9);
        for (int milliseconds = 2; milliseconds < 100; milliseconds++)
        {
            calls.Record(milliseconds / 1000.0);
            commits.Record(milliseconds / 1000.0);
        }

        JsonNode status = await PollAsync(app, seconds: 2);
        Assert.Equal((50, 0.5), (Latest(status, "calls"), Latest(status, "errors")));
        Assert.Null(Latest(status, "callP99"));
        Assert.InRange(Latest(status, "commitP99") / 0.099 ?? 0, 0.95, 1.05);
        Assert.Null(Latest(await PollAsync(app), "commitP99"));

        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.False(calls.Enabled);
        Assert.Null(Latest(await PollAsync(app), "calls"));
        Assert.True(calls.Enabled);
        app.Lifetime.StopApplication();
        Assert.False(calls.Enabled);
        await PollAsync(app, seconds: 2);
        Assert.False(calls.Enabled);
    }

    private static double? Latest(JsonNode status, string series) => (double?)status["history"]!.AsArray()[^1]![series];

    private static string[] Titles(JsonNode status) => [.. status["problems"]!.AsArray().Select(problem => (string)problem!["title"]!)];

    private static IEnumerable<string> States(JsonNode status) => status["cluster"]!["groups"]!.AsArray().Select(group => (string)group!["state"]!);

    private static IEnumerable<string> Partitions(JsonNode status) => status["cluster"]!["groups"]!.AsArray().Skip(1)
        .Select(group => string.Join(' ', group!["replicas"]!.AsArray().Select(replica => (string?)replica!["state"]).Order()));

    private Task<WebApplication> StartAsync(IDikeClient client) =>
        TestApp.StartAsync("Development", services => services.AddSingleton(client).AddSingleton<TimeProvider>(_time), app => app.MapDikeDashboard());

    /// <summary>On a busy machine, a real node can miss the deadline of a poll.</summary>
    private async Task PollUntilAsync(WebApplication app, Func<JsonNode, bool> isExpected)
    {
        for (int polls = 1; await PollAsync(app) is var status && !isExpected(status); polls++)
        {
            Assert.True(polls < 20, status["problems"]!.ToJsonString());
        }
    }

    private async Task<JsonNode> PollAsync(WebApplication app, int seconds = 1)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return JsonNode.Parse(await app.GetTestClient().GetStringAsync("/dike/status"))!;
    }
}
