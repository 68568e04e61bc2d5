using System.Text.Json;
using Dike.Cli.Log;
using Dike.Client;
using Dike.Wire;

namespace Dike.Cli.Scaling;

/// <summary>The work and output of the verbs on nodes, rings and replicas. Each method returns an <see cref="ExitCode"/>.</summary>
internal sealed class ClusterJob(Terminal terminal, IDikeAdmin admin, bool json, CancellationToken cancellationToken)
{
    private readonly RowTables _tables = new(terminal, int.MaxValue);

    public async Task<int> OrderAsync(Order order, bool waits)
    {
        await (order.SendAsync?.Invoke(admin.Cluster, cancellationToken) ?? Task.CompletedTask);
        string continues = (order.SendAsync is null ? "" : "The order is committed and continues in the cluster. ") + "See 'dike rebalance status'.";
        if (!waits)
        {
            return Report(new OrderDocument(false, continues), () => terminal.Output.WriteLine(continues));
        }

        OrderDocument result;
        try
        {
            var progress = new ThrottledProgress<ClusterStatus>(terminal.Error, status => IsOver(status) ? null : Summary(status));
            result = order.IsDone(await admin.Cluster.WaitAsync(IsOver, progress, cancellationToken)) && await order.ConfirmAsync()
                ? new(true, order.Result)
                : new(false, "Another order or a change of nodes has superseded this order. See 'dike rebalance status'.");
        }
        catch (Exception error) when (error is OperationCanceledException or DikeException)
        {
            result = new(false, error is DikeException ? $"{continues} Reading the status failed: {error.Message}" : $"Interrupted. {continues}");
        }

        return Report(result, () => (result.IsDone ? terminal.Output : terminal.Error).WriteLine(result.Message), result.IsDone);

        bool IsOver(ClusterStatus status) => order.IsDone(status) || order.IsSuperseded?.Invoke(status) == true;
    }

    public async Task<int> ReseedAsync(string ring, int partition, string node, bool waits)
    {
        ClusterStatus status = await admin.Cluster.GetStatusAsync(cancellationToken);
        var order = Order.Reseed(ring, partition, node, status);
        if (Order.Find(status, ring, partition) is { } placed && placed.Members.Contains(node)
            && status.Nodes.Any(one => one.Name == node && one.IsUp))
        {
            ReplicaPosition? before = await InspectAsync(node, placed.Group);
            order = order with { ConfirmAsync = async () => IsNew(await InspectAsync(node, placed.Group), before) };
        }

        return await OrderAsync(order, waits);

        // Other changes of members can follow a cancelled reseed, so only the replica's id proves that it was replaced.
        static bool IsNew(ReplicaPosition? after, ReplicaPosition? before) => after is not null && after.Id != before?.Id;
    }

    public async Task<int> RecoverAsync(string ring, int partition, bool isConfirmed, bool waits)
    {
        PartitionRecovery recovery = await admin.Cluster.AssessRecoveryAsync(ring, partition, cancellationToken);
        string plan = $"Partition {partition} of ring '{ring}' keeps the replica on '{recovery.Node}', through slot {recovery.LastSlot}. "
            + $"Given up: {Join(recovery.Missing.DefaultIfEmpty("none"))}. "
            + (recovery.MayLoseCommands
                ? "Commands that only they had are lost, even acknowledged ones, and a transaction may stay applied only in part. "
                    + "Make sure that they are stopped, not just cut off."
                : "Every quorum included a running replica, so no acknowledged command is lost.");
        if (!isConfirmed)
        {
            return Report(recovery, () => terminal.Output.WriteLine($"{plan} Nothing was changed: add --yes to do it."));
        }

        await terminal.Error.WriteLineAsync(plan);
        return await OrderAsync(Order.Recover(recovery), waits);
    }

    public async Task<int> ListNodesAsync()
    {
        ClusterStatus status = await admin.Cluster.GetStatusAsync(cancellationToken);
        return Report(status.Nodes.ToArray(), () => WriteTable(
            "node",
            status.Nodes,
            ["node", "id", "address", "zone", "state", "up", "replicas", "leads", "directory"],
            node =>
            [
                node.Name, $"{node.Id}", node.Address, node.Zone, $"{node.State}", node.IsUp ? "yes" : "no", $"{node.Replicas}", $"{node.Leaders}",
                status.Directory.Leader == node.Name ? "leader" : status.Directory.Members.Contains(node.Name) ? "voter" : null,
            ]));
    }

    public async Task<int> ListMovesAsync()
    {
        ClusterStatus status = await admin.Cluster.GetStatusAsync(cancellationToken);
        return Report(status, () =>
        {
            WriteTable(
                "move",
                status.Partitions.Prepend(status.Directory).Where(one => !one.IsPlaced),
                ["ring", "partition", "members", "desired", "state"],
                one => [one.Ring, $"{one.Partition}", Join(one.Members), Join(one.Desired), one.IsMoving ? "moving" : "waiting"]);
            terminal.Output.WriteLine(Summary(status));
        });
    }

    public async Task<int> ListRingsAsync() => ReportRings((await RoutesAsync()).Rings);

    public async Task<int> CreateRingAsync(string machine, int partitions, int replicas, string ring) =>
        ReportRings((await admin.CreateRingAsync(machine, partitions, replicas, ring, cancellationToken)).Rings.Where(one => one.Name == ring));

    public async Task<int> ListRoutesAsync()
    {
        RoutingTable table = await RoutesAsync();
        return Report(table, () => WriteTable(
            "partition",
            table.Rings.SelectMany(ring => ring.Partitions.Select((route, index) => (ring.Name, Index: index, Route: route))),
            ["ring", "partition", "group", "members", "leader"],
            row => [row.Name, $"{row.Index}", $"{row.Route.Group}", Join(row.Route.Members), row.Route.Leader]));
    }

    public async Task<int> SnapshotAsync(string? ring)
    {
        int replicas = (await PartitionsAsync(ring)).Sum(partition => partition.Members.Length);
        var progress = new ThrottledProgress<int>(terminal.Error, done => $"Saved {done} of {replicas}.");
        int saved = await admin.Cluster.SnapshotAsync(ring, progress, cancellationToken);
        string advice = saved < replicas ? " The others are down, moving, wait for a deploy or have a problem: see 'dike status'." : "";
        return Report(
            new SnapshotDocument(saved, replicas),
            () => terminal.Output.WriteLine($"{saved} of {replicas} replicas have saved a snapshot.{advice}"),
            saved >= replicas);
    }

    public async Task<int> CheckAsync(string? ring)
    {
        int partitions = (await PartitionsAsync(ring)).Count();
        var progress = new ThrottledProgress<int>(terminal.Error, done => $"Compared {done} of {partitions}.");
        PartitionCheck[] checks = [.. await admin.Cluster.CheckAsync(ring, progress, cancellationToken)];
        bool agree = checks.All(check => check.Agrees);
        HashSet<(string, int, string, bool IsHalted)> excused =
        [
            .. from node in agree ? [] : await admin.GetStatusAsync(cancellationToken)
               from replica in node.Groups
               where replica.Deploy != DeployState.None || replica.Role == GroupRole.Halted
               select (replica.Ring, replica.Partition, node.Name, replica.Role == GroupRole.Halted),
        ];
        return Report(checks, Write, agree);

        string WhyNot(PartitionCheck check, string node) =>
            excused.Contains((check.Ring, check.Partition, node, IsHalted: true)) ? "has halted"
            : excused.Contains((check.Ring, check.Partition, node, IsHalted: false)) ? "waits for a deploy"
            : "did not answer";

        void Write()
        {
            foreach (PartitionCheck check in checks.Where(check => !check.Agrees))
            {
                string hashes = Join(check.Replicas.Select(replica => $"{replica.Node} {replica.StateHash ?? WhyNot(check, replica.Node)}"));
                terminal.Output.WriteLine($"Partition {check.Partition} of ring '{check.Ring}'{(check.Differs ? " differs" : "")}: {hashes}.");
                if (check.Difference is { } difference)
                {
                    terminal.Output.WriteLine($"  {difference.Description}");
                }

                foreach (string problem in check.IndexProblems)
                {
                    terminal.Output.WriteLine($"  {problem}");
                }
            }

            terminal.Output.WriteLine($"All replicas agree in {checks.Count(check => check.Agrees)} of {checks.Length} partitions.");
        }
    }

    private static string Join(IEnumerable<string> names) => string.Join(", ", names);

    private static string Summary(ClusterStatus status) =>
        (status.IsBalanced ? Order.Balance.Result : $"Moves left: {status.MovesLeft}; {status.WaitsFor}.")
        + (status.IsPaused ? " 'dike rebalance resume' ends the pause." : "");

    private Task<ReplicaPosition?> InspectAsync(string node, int group) =>
        ((ClusterAdminClient)admin.Cluster).InspectAsync(node, group, cancellationToken);

    private Task<RoutingTable> RoutesAsync() => admin.GetCompleteRoutesAsync(ring: null, cancellationToken);

    private async Task<IEnumerable<PartitionRoute>> PartitionsAsync(string? ring)
    {
        RingRoute[] rings = [.. (await RoutesAsync()).Rings.Where(one => ring is null || one.Name == ring)];
        return ring is null || rings.Length > 0
            ? rings.SelectMany(one => one.Partitions)
            : throw new DikeNotFoundException($"There is no ring '{ring}'. See 'dike rings list'.", CommandId.None);
    }

    private int ReportRings(IEnumerable<RingRoute> routes)
    {
        RingDocument[] rings = [.. routes.Select(RingDocument.Of)];
        return Report(rings, () => WriteTable(
            "ring", rings, ["ring", "machine", "partitions", "replicas"], one => [one.Name, one.Machine, $"{one.Partitions}", $"{one.Replicas}"]));
    }

    private void WriteTable<T>(string noun, IEnumerable<T> items, string[] columns, Func<T, string?[]> cells)
    {
        T[] rows = [.. items];
        _tables.Write(rows.Length == 1 ? noun : $"{noun}s", rows, columns, cells);
    }

    private int Report<T>(T document, Action writeText, bool isSuccess = true)
    {
        if (json)
        {
            terminal.Output.WriteLine(JsonSerializer.Serialize(document, typeof(T), ReportJson.Readable));
        }
        else
        {
            writeText();
        }

        return isSuccess ? ExitCode.Done : ExitCode.Failed;
    }
}
