using System.Diagnostics;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Killing;
using Dike.Testing.Checkers;

namespace Dike.Benchmarks.Scaling;

/// <summary>The scenarios of <see cref="ScaleVerb"/>. One client, which was given only the founders' addresses, makes all calls.</summary>
internal sealed class ScaleRun(ScaleOptions options, Report report, NodeProcesses nodes, DikeClient client, CancellationToken cancellationToken)
{
    private const int Replicas = 3;
    private const int Requests = 300;
    private const int PaceMs = 20;

    private readonly TaskCompletionSource _changes = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private HashSet<(int Group, string Node)> _placed = [];
    private int _copied;

    private IDikeClusterAdmin Admin => client.Admin.Cluster;

    public async Task RunAsync()
    {
        await client.Admin.CreateRingAsync(nameof(Ledger), options.Partitions, Replicas, cancellationToken: cancellationToken);
        await BalanceAsync(3);
        LedgerCallers callers = options.Scenario == "join-restart"
            ? new(client, options.Callers, seed: 1) { IsPatient = true, Requests = Requests, Pace = PaceAsync }
            : new(client, options.Callers, seed: 1) { IsPatient = true };
        callers.Start();
        await (options.Scenario switch
        {
            "join" => MeasureAsync(callers),
            "turnover" => TurnOverAsync(callers),
            _ => JoinAndRestartAsync(callers),
        });
        await CheckAsync(callers);
    }

    private static int Spread(ClusterStatus status, Func<ClusterNode, int> count) => status.Nodes.Max(count) - status.Nodes.Min(count);

    /// <summary>Stretches the calls over the changes. At full speed they would end before a process has started.</summary>
    private Task PaceAsync(int made) =>
        made == Requests - 1 || _changes.Task.IsCompleted ? _changes.Task : KilledCluster.PassAsync(PaceMs, cancellationToken);

    private async Task JoinAndRestartAsync(LedgerCallers callers)
    {
        await nodes.KillAsync(NodeProcesses.Founders[0]);
        await nodes.StartAsync("joiner", NodeProcesses.Founders[0]);
        await BalanceAsync(4);
        _changes.SetResult();
        await callers.Completion.WaitAsync(cancellationToken);
    }

    private async Task TurnOverAsync(LedgerCallers callers)
    {
        string[] joiners = ["joiner1", "joiner2", "joiner3", "joiner4"];

        // The pause keeps the moves from ending while the last process starts.
        await Admin.PauseRebalancingAsync(cancellationToken);
        await nodes.StartAsync(joiners);
        await Admin.ResumeRebalancingAsync(cancellationToken);
        PartitionPlacement move = await FindMoveAsync();
        string[] victims = [move.Desired.Except(move.Members).First(), move.Leader!];
        await nodes.KillAsync(victims);
        await nodes.StartAsync(victims);
        await BalanceAsync(7);

        string[] leaving = [.. NodeProcesses.Founders, joiners[0]];
        await Admin.PauseRebalancingAsync(cancellationToken);
        await Task.WhenAll(leaving.Select(node => Admin.RemoveNodeAsync(node, cancellationToken: cancellationToken)));
        await Admin.ResumeRebalancingAsync(cancellationToken);
        move = await FindMoveAsync();

        // This donor never returns.
        string donor = move.Members.Intersect(leaving).FirstOrDefault(leaving[0]);
        await nodes.KillAsync(donor);
        await BalanceAsync(3);
        await nodes.KillAsync(leaving.Except([donor]));
        int before = callers.Acknowledged;
        await WaitAsync("commands without the founders", _ => callers.Acknowledged > before + 500);
        await callers.StopAsync();

        // The check then reads from the disks, of nodes whose seeds are all gone.
        await nodes.KillAsync(joiners[1..]);
        await nodes.StartAsync(joiners[1..]);
        Add("founders_left", (await BalanceAsync(3)).Nodes.Count(node => NodeProcesses.Founders.Contains(node.Name)));
    }

    /// <summary>A move that is under way after another has ended.</summary>
    private async Task<PartitionPlacement> FindMoveAsync()
    {
        int before = _copied;
        return (await WaitAsync("a move", status => _copied > before && status.Partitions.Any(IsCopying))).Partitions.First(IsCopying);

        // A receiver can lead before the directory lists it as a member. Its copy is complete then, and it would be both victims.
        static bool IsCopying(PartitionPlacement one) =>
            one is { IsMoving: true, Leader: { } leader } && one.Members.Contains(leader) && one.Desired.Except(one.Members).Any();
    }

    private async Task MeasureAsync(LedgerCallers callers)
    {
        var runs = new RunSet(options.Scenario, options.Callers);
        await MeasureJoinAsync(callers, "warm-up");
        for (int run = 1; run <= options.Runs; run++)
        {
            runs.Add(await MeasureJoinAsync(callers, $"joiner{run}"));
        }

        runs.Figures().ToList().ForEach(report.Add);
    }

    private async Task<OrderedDictionary<string, double>> MeasureJoinAsync(LedgerCallers callers, string joiner)
    {
        (_, double before) = await TimeAsync(PassAsync);
        _copied = 0;
        (double joinSeconds, double during) = await TimeAsync(StartAsync);
        int copied = _copied;
        (_, double after) = await TimeAsync(PassAsync);

        // Restarting the joiner keeps the founders warm for the next run's baseline.
        await nodes.StopAsync(joiner);
        await WaitAsync("new leaders", status => status.Partitions.All(one => one.Leader is not null && one.Leader != joiner));
        (double readySeconds, _) = await TimeAsync(() => nodes.StartAsync(joiner));
        (double balanceSeconds, _) = await TimeAsync(() => BalanceAsync(4));
        await Admin.RemoveNodeAsync(joiner, cancellationToken: cancellationToken);
        await BalanceAsync(3);
        await nodes.KillAsync(joiner);
        return new()
        {
            ["before_commands_s"] = before,
            ["ratio_during"] = during / before,
            ["ratio_after"] = after / before,
            ["join_s"] = joinSeconds,
            ["replicas_moved"] = copied,
            ["replicas_fewest"] = Math.Floor(options.Partitions * Replicas / 4.0),
            ["restart_ready_s"] = readySeconds,
            ["leaders_even_s"] = readySeconds + balanceSeconds,
        };

        Task PassAsync() => KilledCluster.PassAsync((int)(options.Seconds * 1000), cancellationToken);

        Task StartAsync() => Task.WhenAll(nodes.StartAsync(joiner), BalanceAsync(4));

        async Task<(double Seconds, double Throughput)> TimeAsync(Func<Task> work)
        {
            (long start, int acknowledged) = (Stopwatch.GetTimestamp(), callers.Acknowledged);
            await work();
            double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            return (seconds, (callers.Acknowledged - acknowledged) / seconds);
        }
    }

    private async Task CheckAsync(LedgerCallers callers)
    {
        IReadOnlyList<Operation> operations = await callers.StopAsync();
        callers.ThrowIfWrong();
        if (LedgerChecker.Check(operations, await KillRun.ReadAsync(client)) is { } failure)
        {
            throw new BenchmarkException(failure);
        }

        IReadOnlyList<PartitionCheck> checks = await Admin.CheckAsync(cancellationToken: cancellationToken);
        if (checks.FirstOrDefault(check => !check.Agrees) is { } bad)
        {
            throw new BenchmarkException($"The replicas of partition {bad.Partition} do not agree: {string.Join(", ", bad.Replicas)}.");
        }

        Add("calls", operations.Count);
        Add("calls_failed", operations.Count(operation => operation.End != OperationEnd.Done));
        Add("replicas_equal", checks.Sum(check => check.Replicas.Length));
    }

    private async Task<ClusterStatus> BalanceAsync(int size)
    {
        ClusterStatus status = await WaitAsync($"{size} balanced nodes", now => now.IsBalanced && now.Nodes.Length == size);
        return Spread(status, node => node.Replicas) <= 1 && Spread(status, node => node.Leaders) <= 1
            ? status
            : throw new BenchmarkException($"The cluster reports balance, but is uneven: {string.Join(", ", status.Nodes)}.");
    }

    /// <summary>Also counts the replicas that appear meanwhile.</summary>
    private async Task<ClusterStatus> WaitAsync(string what, Func<ClusterStatus, bool> condition)
    {
        await Console.Error.WriteLineAsync($"Waiting for {what}.");
        long start = Stopwatch.GetTimestamp();
        string shown = "";
        return await Admin.WaitAsync(IsDone, cancellationToken: cancellationToken);

        bool IsDone(ClusterStatus status)
        {
            string loads = string.Join(' ', status.Nodes.Select(node => $"{node.Replicas}/{node.Leaders}"));
            if (loads != shown)
            {
                shown = loads;
                Console.Error.WriteLine($"  {Stopwatch.GetElapsedTime(start).TotalSeconds:F1} s, replicas/leaders: {loads}");
            }

            HashSet<(int, string)> placed = [.. status.Partitions.SelectMany(one => one.Members.Select(node => (one.Group, node)))];
            _copied += placed.Except(_placed).Count();
            _placed = placed;
            return Stopwatch.GetElapsedTime(start) < KillRun.Patience
                ? condition(status)
                : throw new BenchmarkException($"Timed out waiting for {what}: {status.WaitsFor}. {string.Join(", ", status.Nodes)}");
        }
    }

    private void Add(string metric, double value) => report.Add(Figure.Of(options.Scenario, metric, options.Callers, [value]));
}
