using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>An operator who deploys builds of a machine, and does what a refusal asks for.</summary>
/// <param name="isCalm">Whether only <see cref="RolloutFaults"/> disturb the cluster. Then no deploy may need the previous build.</param>
/// <param name="makeBuilds">Each process needs its own, because they hold its cache limits and its disk.</param>
internal sealed class Deployer(bool isCalm, Func<MachineType[]> makeBuilds)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<VirtualNode, Build> _installed = [];
    private readonly MachineType[] _builds = makeBuilds();
    private Build _target;

    public bool IsCalm => isCalm;

    /// <summary>Whether every deploy kills all nodes at once, so that no replica is left to hand its state over.</summary>
    public bool KillsAll { get; init; }

    /// <summary>A further machine, which deploys add and drop. The last one has it.</summary>
    public Func<MachineType>? MakeVisitor { get; init; }

    public bool BeginsWithVisitor { init => _target = new Build(0, value); }

    /// <summary>A node restarts with the build that it had. A new node gets the one that is being deployed.</summary>
    public void Install(VirtualNode node, DikeNodeOptions options)
    {
        _installed.TryAdd(node, _target);
        options.StateMachines.Add(makeBuilds()[_installed[node].Index]);
        if (MakeVisitor is not null && _installed[node].HasVisitor)
        {
            options.StateMachines.Add(MakeVisitor());
        }
    }

    /// <summary>Nodes must not start under the workload's synchronization context, so it runs as an event of the loop.</summary>
    public async Task RunAsync(SimulationContext run)
    {
        Task? work = null;
        run.Cluster.Loop.Add(TimeSpan.Zero, () => work = DeployAllAsync(run));
        while (work is not { IsCompleted: true })
        {
            await Task.Delay(Poll, run.Time).ConfigureAwait(true);
        }

        await work.ConfigureAwait(true);
    }

    private static bool HasCaughtUp(VirtualNode node) => node.Shard?.Health is { Lag: null };

    /// <summary>A deploy on top of one that was given up does not get ready by itself. Its status tells the operator to continue.</summary>
    private static bool MayContinue(SimulationContext run, VirtualNode node) => HasCaughtUp(node) || node.Replicas.Any(replica =>
        replica.Log.Deploy.Status == DeployStatus.NoSpare && !run.Cluster.Network.IsPartitioned
        && replica.Log.Deploy.Peers.Members.DistinctBy(report => report.Build).Count() > 2);

    /// <summary>The nodes whose status names a build that must run once more.</summary>
    private IEnumerable<(VirtualNode Node, Build Build)> Refusals(SimulationContext run) =>
        from node in run.Cluster.Nodes
        from replica in node.Logs
        where replica.IsLeader
        let index = Array.FindIndex(_builds, build => Needs(replica, build))
        let needsVisitor = MakeVisitor is not null && Needs(replica, MakeVisitor())
        where index >= 0 || needsVisitor
        select (node, new Build(index >= 0 ? index : _installed[node].Index, needsVisitor || _installed[node].HasVisitor));

    /// <summary>The status lists the needed revisions in its first parentheses.</summary>
    private static bool Needs(RingCore replica, MachineType build) => replica.Log.Deploy.Status?.Text.Split("(revision ") is [_, var rest]
        && rest[..rest.IndexOf(')', StringComparison.Ordinal)].Contains($"{BuildRevision.Of(build).Own}", StringComparison.Ordinal);

    private static async Task<bool> WaitAsync(SimulationContext run, int seconds, Func<bool> condition)
    {
        TimeSpan end = run.Cluster.Loop.Elapsed + TimeSpan.FromSeconds(seconds);
        while (!condition() && run.Cluster.Loop.Elapsed < end)
        {
            await run.Cluster.Loop.DelayAsync(Poll / 4).ConfigureAwait(false);
            bool differ =
                run.Cluster.Replicas.Any(one => one.Log.Deploy.Status?.Text.Contains("different results", StringComparison.Ordinal) == true);
            run.Require(!differ, "Replicas migrate one state to different results.");
            string? unfit = run.Cluster.Replicas.Select(one => one.Log.Deploy.Status?.Text)
                .FirstOrDefault(text => text?.Contains("does not fit the state", StringComparison.Ordinal) == true);
            run.Require(unfit is null, $"{unfit}");
        }

        return condition();
    }

    private async Task DeployAllAsync(SimulationContext run)
    {
        for (int left = run.Random.Next(2, 4); left > 0; left--)
        {
            await run.Cluster.Loop.DelayAsync(Poll * run.Random.Next(15)).ConfigureAwait(false);
            _target = DrawNext(run);
            VirtualNode[] nodes = [.. run.Cluster.Nodes];
            run.Random.Shuffle(nodes.AsSpan());
            if (KillsAll || run.Random.Next(3) == 0)
            {
                await DeployAsync(run, "deploy-at-once", _target, nodes).ConfigureAwait(false);
                continue;
            }

            // A deploy that is given up leaves canaries, and up to three builds at once.
            foreach (VirtualNode node in nodes.Take(run.Random.Next(3) == 0 ? run.Random.Next(nodes.Length) : nodes.Length))
            {
                await DeployAsync(run, "deploy", _target, node).ConfigureAwait(false);
            }
        }

        await FinishAsync(run).ConfigureAwait(false);
        if (MakeVisitor is not null && !_target.HasVisitor)
        {
            _target = _target with { HasVisitor = true };
            await FinishAsync(run).ConfigureAwait(false);
        }
    }

    /// <summary>Some deploys only add or drop the visitor.</summary>
    private Build DrawNext(SimulationContext run)
    {
        int next = (_target.Index + run.Random.Next(1, _builds.Length)) % _builds.Length;

        // A version that may be active cannot be rolled back.
        next = _builds[next].Contract.Version < _builds[_target.Index].Contract.Version ? _target.Index : next;
        return MakeVisitor is null || run.Random.Next(3) == 0
            ? _target with { Index = next }
            : new Build(run.Random.Next(2) == 0 ? next : _target.Index, !_target.HasVisitor);
    }

    private async Task FinishAsync(SimulationContext run)
    {
        for (int step = 0; !run.Cluster.Nodes.All(IsDone); step++)
        {
            run.Require(step < 1000, $"The deploy does not finish.{run.Cluster.Describe()}");
            if (run.Cluster.Nodes.FirstOrDefault(node => _installed.GetValueOrDefault(node, _target) != _target) is { } behind)
            {
                await DeployAsync(run, "deploy", _target, behind).ConfigureAwait(false);
            }
            else if (Refusals(run).FirstOrDefault() is ({ } stuck, Build needed))
            {
                run.Require(!isCalm, $"A clean deploy needs the previous build.{run.Cluster.Describe()}");
                if (_builds[needed.Index].Contract.Version < _builds[_target.Index].Contract.Version)
                {
                    // Other partitions may have activated the new version. They wait while this one is rescued.
                    run.Cluster.AllowStalls((node, _) => node == stuck && _installed[node] == needed);
                }

                await DeployAsync(run, "rescue", needed, stuck).ConfigureAwait(false);
            }
            else
            {
                await run.Cluster.Loop.DelayAsync(3 * Poll).ConfigureAwait(false);
            }
        }

        bool IsDone(VirtualNode node) => HasCaughtUp(node) && _installed[node] == _target && !node.Replicas.Any(one => one.Log.Deploy.IsWaiting);
    }

    private async Task DeployAsync(SimulationContext run, string kind, Build build, params VirtualNode[] nodes)
    {
        bool kills = (KillsAll && kind == "deploy-at-once") || (!isCalm && run.Random.Next(5) == 0);
        run.Cluster.NoteFault($"{kind} {build}, after a {(kills ? "kill" : "clean stop")}, to", nodes);
        await Task.WhenAll(nodes.Select(async node =>
        {
            await run.Cluster.Loop.DelayAsync(run.Cluster.Loop.Jitter(3 * Poll)).ConfigureAwait(false);
            if (!run.Cluster.Nodes.Contains(node))
            {
                // The operator who has given it up waits for it to learn that.
                return;
            }

            await (kills ? Task.CompletedTask : node.StopAsync()).ConfigureAwait(false);

            // Other faults must wait for it, or they would wipe a second disk before the first has healed.
            node.IsRebooting |= !kills;
        })).ConfigureAwait(false);
        bool isAimed = isCalm && nodes.Length < run.Cluster.Nodes.Length;
        if (isAimed && run.Random.Next(4) == 0)
        {
            RolloutFaults.WipeLastApplier(run, nodes[0]);
        }

        foreach (VirtualNode node in nodes.Intersect(run.Cluster.Nodes))
        {
            _installed[node] = build;
            node.Reboot();
        }

        Task drop = isAimed && run.Random.Next(2) == 0 ? RolloutFaults.DropLinkAsync(run, nodes[0]) : Task.CompletedTask;
        bool isReady = await WaitAsync(run, isCalm ? 30 : run.Random.Next(2, 8), () => nodes.All(IsReady)).ConfigureAwait(false);
        run.Require(isReady || !isCalm, $"A node with a new build does not get ready.{run.Cluster.Describe()}");
        if (isAimed && HasCaughtUp(nodes[0]))
        {
            RolloutFaults.RequireSpareApplier(run, nodes[0]);
        }

        await drop.ConfigureAwait(false);
        if (isAimed)
        {
            // A rollout also waits for a node that has lost its disk.
            await run.Cluster.UntilAsync("all nodes to get ready", () => run.Cluster.Nodes.All(IsReady)).ConfigureAwait(false);
        }

        bool IsReady(VirtualNode node) => MayContinue(run, node);
    }

    private readonly record struct Build(int Index, bool HasVisitor)
    {
        public override string ToString() => $"build {Index + 1}{(HasVisitor ? " with the visitor" : "")}";
    }
}
