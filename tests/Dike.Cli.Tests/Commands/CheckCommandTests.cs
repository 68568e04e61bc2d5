using System.Text.Json.Nodes;
using Dike.Cli.Scaling;
using Dike.Testing;

namespace Dike.Cli.Tests.Commands;

/// <summary>Loses its count in a restore.</summary>
[StateMachine]
internal sealed partial class Turnstile
{
    private readonly List<int> _passes = [];

    [Transient]
    private int _count;

    [Command]
    public void Pass() => _passes.Add(++_count);
}

public sealed class CheckCommandTests
{
    [SampledTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Check_AfterASnapshotHasHaltedAReplica_NamesKeyAndMember(int node)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using var cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Turnstile>(machine => machine.Partitions = 1).Configure(one => one.Rehearse = false));
        ITurnstile gate = cluster.Client.Turnstile("k");
        await gate.PassAsync(token);
        await cluster.Nodes[node].SnapshotAndRestoreAsync();
        await gate.PassAsync(token);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        await cluster.Client.Admin.Cluster.SnapshotAsync(cancellationToken: token);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        await gate.PassAsync(token);

        string name = cluster.Nodes[node].Name;
        Assert.Matches($@"differs: .*{name} has halted.*\s+Turnstile differs between {name} .* 'k', first at _passes\[1\]\.", await RunAsync(false));
        JsonNode found = JsonNode.Parse(await RunAsync(true))!.AsArray().Select(check => check!["difference"]).Single(one => one is not null)!;
        Assert.Equal("Turnstile k _passes[1] true", $"{found["machine"]} {found["key"]} {found["member"]} {found["isCertain"]}");

        async Task<string> RunAsync(bool json)
        {
            using var output = new StringWriter();
            var terminal = new Terminal(output, TextWriter.Null, isOutputSeen: false, isErrorSeen: false);
            Assert.Equal(1, await new ClusterJob(terminal, cluster.Client.Admin, json, token).CheckAsync(null));
            return output.ToString();
        }
    }
}
