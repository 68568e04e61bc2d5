using System.Globalization;
using System.Text.Json;
using Dike.Cli.Log;
using Dike.Client;
using Dike.Inspection;

namespace Dike.Cli.Status;

/// <summary>Does what <c>status</c> was asked for, as a client of the cluster.</summary>
/// <param name="terminal">The streams.</param>
/// <param name="rows">How many replicas and findings the text has at most.</param>
/// <param name="json">Whether all is written as JSON instead.</param>
/// <param name="searchTime">How long the leaders may search for their largest keys.</param>
internal sealed class StatusJob(Terminal terminal, int rows, bool json, TimeSpan searchTime)
{
    private const int Rereads = 3;

    private static readonly TimeSpan RereadPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Asks and reports.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    /// <exception cref="UsageException">An address is none.</exception>
    public async Task<int> RunAsync(IReadOnlyList<string> addresses, DikeClientOptions options, CancellationToken cancellationToken)
    {
        StatusDocument status = await AskAsync(addresses, options, cancellationToken);
        if (json)
        {
            await terminal.Output.WriteLineAsync(JsonSerializer.Serialize(status, ReportJson.Readable.StatusDocument));
        }
        else
        {
            Write(status);
        }

        return status.IsHealthy ? ExitCode.Done : ExitCode.Failed;
    }

    private async Task<StatusDocument> AskAsync(
        IReadOnlyList<string> addresses, DikeClientOptions options, CancellationToken cancellationToken)
    {
        try
        {
            DikeClient client = await DikeClient.ConnectAsync(addresses, options, cancellationToken);
            await using (client)
            {
                (StatusDocument status, RoutingTable table) = await ReadAsync(client.Admin, Rereads, cancellationToken);
                var survey = new SizeSurvey(client.Admin, searchTime, wantsNames: true, cancellationToken);
                return status with { Rings = await survey.RunAsync(table, status.Nodes) };
            }
        }
        catch (DikeConfigurationException error)
        {
            throw new UsageException(error.Message, error);
        }
        catch (DikeException error)
        {
            return new StatusDocument([error is DikeAccessDeniedException ? error.Message : $"No node answered: {error.Message}"], []);
        }
        catch (OperationCanceledException)
        {
            return new StatusDocument(["Interrupted: not all nodes were heard."], []);
        }
    }

    private static async Task<(StatusDocument, RoutingTable)> ReadAsync(IDikeAdmin admin, int rereads, CancellationToken cancellationToken)
    {
        RoutingTable table = await admin.GetRoutingTableAsync(cancellationToken);
        IReadOnlyList<NodeStatus> nodes = await admin.GetStatusAsync(cancellationToken);
        StatusDocument status;
        try
        {
            status = StatusDocument.Of(table, nodes, await admin.Cluster.GetStatusAsync(cancellationToken));
        }
        catch (DikeException error)
        {
            string unknown = $"It is not known where the replicas should be: {error.Message}";
            return (new StatusDocument([.. StatusDocument.Of(table, nodes).Findings, unknown], nodes), table);
        }

        if (status.IsHealthy || rereads == 0 || nodes.Any(node => node.Error is not null))
        {
            return (status, table);
        }

        // The nodes answer at different moments. A move or a leader transfer in between looks like a fault.
        await Task.Delay(RereadPause, cancellationToken);
        return await ReadAsync(admin, rereads - 1, cancellationToken);
    }

    private static string RoleOf(GroupStatus replica) =>
        replica.Deploy == DeployState.None ? replica.Role.ToString() : $"{replica.Role}/{replica.Deploy}";

    private static string? Number(decimal? value) => value?.ToString(CultureInfo.InvariantCulture);

    /// <summary>Null for a group that has had no command.</summary>
    internal static string? VersionsOf(GroupStatus replica) =>
        replica.Version == 0 ? null : replica.OldestVersion == replica.Version ? Number(replica.Version) : $"{Number(replica.OldestVersion)} to {Number(replica.Version)}";

    private void Write(StatusDocument status)
    {
        new RowTables(terminal, int.MaxValue).Write(
            "nodes",
            status.Nodes,
            ["node", "address", "boot", "replicas", "leads", "state"],
            node => node.Error is not null
                ? [node.Name, node.Address, null, null, null, "no answer"]
                : [node.Name, node.Address, Number(node.Boot), Number(node.Groups.Length),
                    Number(node.Groups.Count(one => one.Role == GroupRole.Leader)),
                    node.Shortage switch { null => "up", NodeStatus.DamagedStore => "damaged", _ => "no space" }]);
        new RowTables(terminal, rows).Write(
            "replicas",
            status.Nodes.SelectMany(node => node.Groups.Select(replica => (Node: node.Name, Replica: replica))).OrderBy(row => row.Replica.Group).ToList(),
            ["group", "ring", "partition", "durability", "node", "role", "leader", "decided", "applied", "snapshot", "versions"],
            row =>
            [
                Number(row.Replica.Group), row.Replica.Ring, Number(row.Replica.Partition), row.Replica.Durability, row.Node,
                RoleOf(row.Replica), row.Replica.Leader,
                Number(row.Replica.Decided), Number(row.Replica.Applied), Number(row.Replica.Snapshot), VersionsOf(row.Replica),
            ]);
        SizeTables.Write(terminal, status.Rings, rows);
        if (status.FeatureLevel is { } level)
        {
            terminal.Output.WriteLine($"The cluster is at feature level {Number(level.Active)}. {level.PendingReason}".TrimEnd());
        }

        if (status.Backup is { } backup)
        {
            string last = backup.Age is { } age ? $"The last good backup is {OutboxText.Age(age)} old." : "No backup is known yet.";
            terminal.Output.WriteLine(backup.IsRunning ? $"{last} One is running." : last);
        }

        if (status.MovesLeft > 0)
        {
            terminal.Output.WriteLine($"Moves left: {Number(status.MovesLeft)}. 'dike rebalance status' lists them.");
        }

        if (SplitText.Describe(status.Split) is { } split)
        {
            terminal.Output.WriteLine(PlainText.Escape(split));
        }

        IEnumerable<string> notes = status.Deploys.SelectMany(deploy => deploy.Lines()).Concat(status.Outboxes.Select(OutboxText.LineOf))
            .Concat(status.Consumers.Select(ConsumerText.LineOf)).Concat(status.Warnings.Select(text => $"Warning: {text}"));
        foreach (string finding in notes.Concat(status.Findings.Take(rows)))
        {
            terminal.Output.WriteLine(PlainText.Escape(finding));
        }

        string nodes = status.Nodes.All(node => (node.Error ?? node.Shortage) is null) ? "All nodes" : "All nodes that are not drained";
        terminal.Output.WriteLine(status.IsHealthy
            ? $"{nodes} answer and have space, every group has a leader and all its replicas, and none of them has a problem."
            : $"Findings: {Number(status.Findings.Count)}.");
    }
}
