using System.Collections.Immutable;
using System.Text.Json;
using Dike.Cli.Status;
using Dike.Node;
using Dike.Testing.Simulation;

namespace Dike.Cli.Tests.Commands;

public sealed class StatusCommandTests
{
    private static readonly GroupStatus Directory = new(0, "dike.directory", 0, "Synced", GroupRole.Leader, "a", 1, 1, 0, null);

    [SlowFact]
    public async Task Status_RunningNodeThenNone_ShowsItsReplicasThenThatNobodyAnswers()
    {
        using var cli = new RecordedCommandLine();
        using var json = new RecordedCommandLine();
        var options = new DikeNodeOptions { Node = { Name = "a", Listen = "127.0.0.1:0", DataDirectory = cli.PathOf("node") } };
        options.StateMachines.Add<SimulatedMachine>(machine => machine.Durability = Durability.Buffered);
        options.Cluster.MaxFeatureLevel = 8;
        string address;
        await using (DikeNode node = await DikeNode.StartAsync(options, TestContext.Current.CancellationToken))
        {
            address = node.Address;
            await node.Client.Admin.CreateRingAsync("simulated", 2, 1, cancellationToken: TestContext.Current.CancellationToken);
            await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, "status", "--node", address);
            Assert.Equal(ExitCode.Done, await cli.RunAsync("status", "--node", address, "--rows", "1"));
            Assert.Equal(ExitCode.Done, await json.RunAsync("status", "--node", $"tcp://{address}, {address}", "--json"));
        }

        Assert.Contains("3 replicas, the last 1 of them", cli.Output, StringComparison.Ordinal);
        Assert.Contains("Buffered", cli.Output, StringComparison.Ordinal);
        using JsonDocument document = JsonDocument.Parse(json.Output);
        Assert.True(document.RootElement.GetProperty("isHealthy").GetBoolean());
        Assert.Equal(8, document.RootElement.GetProperty("featureLevel").GetProperty("active").GetInt32());
        Assert.Contains("is not active: node 'a' allows only level 8", cli.Output, StringComparison.Ordinal);
        JsonElement replica = document.RootElement.GetProperty("nodes")[0].GetProperty("groups")[2];
        Assert.Equal(("Buffered", "Leader", 1), (replica.GetProperty("durability").GetString(), replica.GetProperty("role").GetString(), replica.GetProperty("partition").GetInt32()));

        Assert.Equal(ExitCode.Failed, await cli.RunAsync("status", "--node", address, "--timeout", "1"));
        Assert.Contains("No node answered", cli.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync("status", "--node", "nowhere:0"));
    }

    [SlowFact]
    public async Task Status_NodeWithAnOnlyCopyCameBackEmpty_SaysWhyItWaits()
    {
        using var cli = new RecordedCommandLine();
        await using var nodes = new ThreeNodes(cli);
        await nodes.StartAsync();
        await nodes.Client.Admin.CreateRingAsync("simulated", 1, 3, cancellationToken: TestContext.Current.CancellationToken);
        await nodes.Client.Admin.CreateRingAsync("simulated", 3, 1, "alone", TestContext.Current.CancellationToken);
        string[] status = ["status", "--node", nodes.AddressOfOneThatRuns];
        await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, status);

        await nodes.WipeAsync(2);

        await ThreeNodes.RunUntilAsync(
            (code, output) => code == ExitCode.Failed && output.Contains("holds the only copy", StringComparison.Ordinal)
                && output.Split('\n').Any(line => line.Contains("ring 'alone'", StringComparison.Ordinal) && line.Contains("has no quorum", StringComparison.Ordinal)),
            [.. status, "--timeout", "1"]);
    }

    [Theory]
    [InlineData(0, 0, null)]
    [InlineData(2, 2, "2")]
    [InlineData(1, 3, "1 to 3")]
    public void Versions_OfAReplica_AreARangeWhileItsLogHasAnOlderOne(int oldest, int active, string? shown) =>
        Assert.Equal(shown, StatusJob.VersionsOf(Directory with { OldestVersion = oldest, Version = active }));

    [Fact]
    public void Findings_BrokenCluster_NameEachTrouble()
    {
        var led = new GroupStatus(1, "r", 0, "Synced", GroupRole.Leader, "a", 5, 5, 0, null);

        StatusDocument status = StatusDocument.Of(
            TableOf(["a", "b", "c"], ["a", "c"]),
            [
                new NodeStatus("a", "a:1") { Shortage = "full", Groups = [Directory, led, led with { Group = 2, Partition = 1, Role = GroupRole.Follower }] },
                new NodeStatus("b", "b:1") { Groups = [Directory, led with { Role = GroupRole.Halted, Problem = "differs" }], Findings = ["clock"] },
                new NodeStatus("c", "c:1") { Error = "refused" },
            ]);

        Assert.Equal(
            [
                $"Node 'a' takes no commands: full. {Remedies.FullDisk}", "Node 'c' did not answer: refused", "Node 'b': clock",
                "Group 1 (ring 'r', partition 0) on node 'b': differs. Start a build that can run it, or copy it again with 'dike reseed r 0 b'.",
                $"Group 2 (ring 'r', partition 1) has no leader among the nodes that answered. {Remedies.NoLeader(led)}",
            ],
            status.Findings);
        Assert.False(status.IsHealthy);
    }

    [Fact]
    public void Findings_NodeThatItsPeersRefuse_IsCutOff()
    {
        GroupStatus follower = Directory with { Role = GroupRole.Follower };

        StatusDocument status = StatusDocument.Of(
            TableOf(),
            [new NodeStatus("a", "a:1") { Groups = [Directory] }, new NodeStatus("b", "b:1") { Groups = [follower] }, new NodeStatus("c", "c:1") { Groups = [follower with { Leader = null }] }]);

        Assert.Contains("on node 'c': It is cut off from its leader.", Assert.Single(status.Findings), StringComparison.Ordinal);
    }

    [Fact]
    public void Findings_TableOfANodeThatHasJustStarted_SayThatGroupsMayBeMissing() =>
        Assert.Contains("has not caught up", Assert.Single(StatusDocument.Of(RoutingTable.Empty, [new NodeStatus("a", "a:1") { Groups = [Directory] }]).Findings), StringComparison.Ordinal);

    [Theory]
    [InlineData("a", "b", GroupRole.Learner, null)]
    [InlineData("a", "a", GroupRole.Follower, null)]
    [InlineData("a b", "a b", GroupRole.Learner, "has no vote yet")]
    [InlineData("a", "a b c", GroupRole.Learner, "has 1 of 3 members")]
    [InlineData("a removed", "a b", GroupRole.Learner, "has no replica on node 'removed'")]
    public void Findings_DuringAMove_ConcernOnlyMembers(string members, string desired, GroupRole roleOnB, string? finding)
    {
        var led = new GroupStatus(1, "r", 0, "Synced", GroupRole.Leader, "a", 5, 5, 0, null);
        var cluster = new ClusterStatus
        {
            Nodes = [new() { Name = "drained", Address = "d:1", Zone = "", State = NodeState.Drained }],
            Directory = new() { Ring = Directory.Ring, Members = ["a"], Desired = ["a"] },
            Partitions = [new() { Ring = "r", Group = 1, Members = [.. members.Split(' ')], Desired = [.. desired.Split(' ')] }],
        };
        NodeStatus[] nodes =
        [
            new("a", "a:1") { Groups = [Directory, led] },
            new("b", "b:1") { Groups = [led with { Role = roleOnB, Leader = null }] },
            new("drained", "d:1") { Error = "refused" },
        ];

        IReadOnlyList<string> findings = StatusDocument.Of(TableOf(), nodes, cluster).Findings;

        int withoutQuorum = findings.Count(text => text.Contains("dike recover-partition r 0", StringComparison.Ordinal));
        Assert.Equal((finding is null ? 0 : 1, members == "a" ? 0 : 1), (findings.Count - withoutQuorum, withoutQuorum));
        Assert.All(findings.Skip(withoutQuorum), text => Assert.Contains(finding!, text, StringComparison.Ordinal));
    }

    private static RoutingTable TableOf(params ImmutableArray<string>[] members) =>
        new(2, [], [new RingRoute("r", "m", [.. members.Select((names, partition) => new PartitionRoute(partition + 1, names, null))])]);
}
