using Dike.Generators.Tests.Consumers;
using Dike.Node.Groups;
using Dike.Node.Network;
using Dike.Testing;
using Dike.Testing.Virtual;

namespace Dike.Generators.Tests.Deploys;

/// <summary>What nodes have made of a deploy.</summary>
/// <param name="Refusal">Why they did not take it, or null.</param>
/// <param name="HasSwitched">Whether the state was handed over.</param>
internal sealed record RolloutOutcome(string? Refusal, bool HasSwitched);

/// <summary>Three virtual nodes that get builds of one machine in turn, as in a rolling deploy.</summary>
internal sealed class Rollout
{
    private readonly Dictionary<VirtualNode, MachineProbe> _builds = [];
    private VirtualCluster _cluster = null!;
    private bool _hasSwitched;

    /// <summary>Stores data under the first build, and deploys the others until one is refused.</summary>
    public static async Task<List<RolloutOutcome>> RunAsync(MachineProbe[] builds, Func<IDikeClient, Task> fill)
    {
        var rollout = new Rollout();
        var options = new DikeTestClusterOptions
        {
            Log = line => rollout._hasSwitched |= line.Contains("switches to revision", StringComparison.Ordinal),
            ConfigureNode = (node, settings) => rollout._builds.GetValueOrDefault(node, builds[0]).AddTo(settings.StateMachines),
        };
        using var cluster = new VirtualCluster(options, 1, TimeSpan.FromMilliseconds(1));
        rollout._cluster = cluster;
        cluster.AllowStalls((_, _) => true);
        Task<List<RolloutOutcome>>? work = null;
        await cluster.Loop.RunAsync(() =>
        {
            for (work = rollout.DeployAllAsync(builds[1..], fill); !work.IsCompleted;)
            {
                cluster.Loop.Step();
            }
        });
        return await work!;
    }

    private async Task<List<RolloutOutcome>> DeployAllAsync(MachineProbe[] builds, Func<IDikeClient, Task> fill)
    {
        await _cluster.StartAsync(_cluster.Nodes);
        await _cluster.BalanceAsync();
        var process = new VirtualProcess("client", _cluster.Loop, _cluster.Network);
        await fill(new DikeClient(_cluster.CreateShell(process), process.Time));
        List<RolloutOutcome> outcomes = [];
        foreach (MachineProbe build in builds.TakeWhile(_ => outcomes is not [.., { Refusal: not null }]))
        {
            await _cluster.Loop.DelayAsync(TimeSpan.FromSeconds(1));
            _hasSwitched = false;
            string? refusal = await DeployAsync(build);
            outcomes.Add(new(refusal, _hasSwitched));
        }

        return outcomes;
    }

    private async Task<string?> DeployAsync(MachineProbe build)
    {
        foreach (VirtualNode node in _cluster.Nodes)
        {
            await node.StopAsync();
            _builds[node] = build;
            try
            {
                await node.StartAsync();
            }
            catch (DikeConfigurationException refusal)
            {
                return refusal.Message;
            }

            await _cluster.UntilAsync($"{node.Name} to catch up", () => FindRefusal() is not null || node.Shard?.Health is { Lag: null });
            if (FindRefusal() is { } found)
            {
                return found;
            }
        }

        await _cluster.UntilAsync("the switch", () => FindRefusal() is not null || !_cluster.Replicas.Any(replica => replica.Log.Deploy.IsWaiting));
        return FindRefusal();
    }

    private string? FindRefusal()
    {
        IEnumerable<string?> ofReplicas = _cluster.Replicas.Select(replica =>
            replica.Log.Deploy.Status is { Stage: DeployStage.Refused } status ? status.Text : replica.Log.Loop.StalledReason);
        IEnumerable<string> ofLinks = _cluster.Nodes.SelectMany(node => node.Runtime?.Parts.Local.RefusedLinks.Values ?? [])
            .Where(reason => reason.Contains(HandshakeRule.CallsWouldFail, StringComparison.Ordinal));
        return ofReplicas.OfType<string>().Concat(ofLinks).FirstOrDefault();
    }
}
