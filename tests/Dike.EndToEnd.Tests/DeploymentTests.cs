using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Bank;
using static Dike.EndToEnd.Tests.DeploymentFiles;

namespace Dike.EndToEnd.Tests;

/// <summary>Real processes with the settings from the deployment files. No container engine, systemd or Kubernetes takes part.</summary>
public sealed class DeploymentTests
{
    private static readonly string[] Probes = ["startupProbe", "livenessProbe", "readinessProbe"];

    [Fact]
    public void Files_NameTheirOwnNodesAsSeeds()
    {
        foreach (Func<int, DeployedNode> platform in new[] { Pod, ComposeService, SystemdMachine })
        {
            using var bank = new LoopbackBank([.. Enumerable.Range(0, 3).Select(platform)]);
            Dictionary<string, string>[] nodes = [.. Enumerable.Range(0, 3).Select(bank.SettingsOf)];

            Assert.All(nodes, node => Assert.Equal(node["Dike__Node__Listen"], node["Dike__Node__Advertise"]));
            Assert.All(nodes, node => Assert.Equal(nodes.Select(one => one["Dike__Node__Listen"]), node["Dike__Cluster__Seeds"].Split(',')));
            Assert.All(nodes, node => Assert.Equal(Secret, node["Dike__Cluster__Secret"]));
            Assert.Distinct(nodes.Select(node => node["Dike__Node__Name"]));
        }
    }

    [Fact]
    public void Files_LimitTheMemoryOfEachNode()
    {
        Assert.Equal("1Gi 1G", $"{Container["resources"]!["limits"]!["memory"]} {Unit("MemoryMax")}");
        Assert.All(ComposeServices, service => Assert.Equal("1g", $"{service.Value!["mem_limit"]}"));
    }

    [Fact]
    public void Kubernetes_LetsUnreadyPodsMeet_AndKeepsAQuorum()
    {
        JsonNode service = Spec("Service", $"{StatefulSet["serviceName"]}"), budget = Spec("PodDisruptionBudget");
        JsonNode?[] selectors = [service["selector"], budget["selector"]!["matchLabels"], StatefulSet["selector"]!["matchLabels"]];
        var ports = Container["ports"]!.AsArray().ToDictionary(port => $"{port!["name"]}", port => $"{port!["containerPort"]}");

        Assert.Equal("3 Parallel 1", $"{StatefulSet["replicas"]} {StatefulSet["podManagementPolicy"]} {budget["maxUnavailable"]}");
        Assert.Equal("OnDelete /health/caught-up", $"{StatefulSet["updateStrategy"]!["type"]} {PathOf("readinessProbe")}");
        Assert.NotNull(Container["lifecycle"]!["preStop"]!["sleep"]);
        Assert.Equal("None true", $"{service["clusterIP"]} {service["publishNotReadyAddresses"]}");
        Assert.All(selectors, selector => Assert.True(JsonNode.DeepEquals(StatefulSet["template"]!["metadata"]!["labels"], selector)));
        Assert.All(Probes, probe => Assert.Equal(Pod(0).Settings["ASPNETCORE_HTTP_PORTS"], ports[$"{Container[probe]!["httpGet"]!["port"]}"]));
    }

    [Fact]
    public async Task Kubernetes_ReplicaCountIsRaisedAndLowered_NodesJoinAndLeave()
    {
        using LoopbackBank bank = Deploy(PodWithManyPartitions, 5);
        bank.Start(0);
        await bank.ServesAsync(PathOf("startupProbe"), 0);
        await bank.ServesAsync(PathOf("livenessProbe"), 0);
        Assert.Matches("^503", await bank.SendAsync(0, PathOf("readinessProbe")));
        Assert.Matches("^503", await bank.SendAsync(0, "/health/quorum"));
        bank.Start(1, 2);
        await TransferOnceAsync(bank, 0, 1, 2);
        Assert.Matches("^403", await bank.SendAsync(0, "/dike"));

        bank.Start(3, 4);
        await TransferOnceAsync(bank, 3, 4);
        await bank.ToolAsync("rebalance wait");
        Assert.Equal([9, 9, 10, 10, 10], await ReplicasAsync(bank));

        await bank.ToolAsync("nodes drain bank-4");
        Assert.Equal(0, await bank[4].TerminateAsync());
        await bank.ToolAsync("nodes remove bank-4 --yes");
        await bank.ToolAsync("rebalance wait");
        Assert.Equal([12, 12, 12, 12], await ReplicasAsync(bank));
        await TransferOnceAsync(bank, 3);

        // With its old volume, the pod learns of its removal from the others.
        bank.Start(4);
        await AssertRemovedAsync(bank[4]);
    }

    [Fact]
    public async Task Kubernetes_PodsShareASecret_AndTheToolNeedsIt()
    {
        using LoopbackBank bank = Deploy(Pod, 3);
        bank.Start(0, 1, 2);
        await TransferOnceAsync(bank, 0, 1, 2);

        string[] list = ["Dike.Cli.dll", "nodes", "list", "--node", bank.SettingsOf(0)["Dike__Node__Listen"]];
        using WatchedProcess inPod = new(list, bank.SettingsOf(0)), outside = new(list);

        Assert.True(await inPod.ExitAsync() == 0, inPod.Output);
        Assert.NotEqual(0, await outside.ExitAsync());
        Assert.Contains("DIKE_SECRET", outside.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Compose_AllNodesRestart_DataIsKept_AndProbesNeedNoQuorum()
    {
        using LoopbackBank bank = Deploy(ComposeService, 3);
        bank.Start(0, 1, 2);
        await TransferOnceAsync(bank, 0, 1, 2);
        Assert.All(await Task.WhenAll(Enumerable.Range(0, 3).Select(index => bank[index].TerminateAsync())), code => Assert.Equal(0, code));

        bank.Start(0);
        await Task.WhenAll(Probes[..2].Select(PathOf).Append("/health/ready").Select(path => bank.ServesAsync(path, 0)));
        Assert.Matches("^503", await bank.SendAsync(0, PathOf("readinessProbe")));
        bank.Start(1);

        Assert.Equal("200 70", await bank.SendAsync(0, "/accounts/alice"));
        Assert.Matches("^200", await bank.SendAsync(0, "/dike"));
    }

    [Fact]
    public async Task Systemd_NodeIsRemoved_ExitsWithTheCodeThatPreventsRestarts()
    {
        using LoopbackBank bank = Deploy(SystemdMachine, 4);
        bank.Start(0, 1, 2, 3);
        await TransferOnceAsync(bank, 0, 1, 2, 3);

        await bank.ToolAsync("nodes remove bank-3 --yes");

        await AssertRemovedAsync(bank[3]);
        bank.Start(3);
        await AssertRemovedAsync(bank[3]);
    }

    internal static LoopbackBank Deploy(Func<int, DeployedNode> platform, int count)
    {
        Tier.FullOnly();
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Needs a loopback address for each node.");
        return new LoopbackBank([.. Enumerable.Range(0, count).Select(platform)]);
    }

    internal static string PathOf(string probe) => $"{Container[probe]!["httpGet"]!["path"]}";

    /// <summary>The sample's one partition would leave new nodes without replicas.</summary>
    private static DeployedNode PodWithManyPartitions(int ordinal)
    {
        DeployedNode pod = Pod(ordinal);
        pod.Settings["Dike__StateMachines__Account__Partitions"] = "16";
        return pod;
    }

    private static async Task<IEnumerable<int>> ReplicasAsync(LoopbackBank bank) =>
        JsonNode.Parse(await bank.ToolAsync("nodes list --json"))!.AsArray().Select(node => (int)node!["replicas"]!).Order();

    private static async Task AssertRemovedAsync(WatchedProcess node)
    {
        Assert.Equal(Unit("RestartPreventExitStatus"), $"{await node.ExitAsync()}");
        Assert.Equal(1, Regex.Count(node.Output, "was removed from the cluster"));
        Assert.DoesNotContain("Exception", node.Output, StringComparison.Ordinal);
    }

    /// <summary>Sends the same requests to each node, once its probes pass.</summary>
    private static async Task TransferOnceAsync(LoopbackBank bank, params int[] nodes)
    {
        foreach (string path in Probes.Select(PathOf).Append("/health/quorum"))
        {
            await bank.ServesAsync(path, nodes);
        }

        foreach (int node in nodes)
        {
            Assert.Equal("200 100", await bank.SendAsync(node, "/deposits", new Deposit("alice", 100), "d1"));
            Assert.Matches("^200", await bank.SendAsync(node, "/transfers", new Transfer("alice", "bob", 30), "t1"));
            Assert.Equal("200 70", await bank.SendAsync(node, "/accounts/alice"));
        }
    }
}
