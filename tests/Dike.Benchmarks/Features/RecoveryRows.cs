using Dike.Benchmarks.Control;
using Dike.Node;
using Dike.Testing;

namespace Dike.Benchmarks.Features;

/// <summary>The features that replace or kill nodes: restore, failover and start. Each ends when the items answer again.</summary>
internal static class RecoveryRows
{
    public const string Restore = "restore";

    private static readonly Side PgRestore = Side.Postgres("pg_restore", async (rig, peer) =>
    {
        await BulkRows.DumpAsync(rig, peer);
        double seconds = await Rig.TimeAsync(() => peer.Cluster.RunAsync("pg_restore", ["--dbname=restored", "item.dump"], rig.Token));
        string count = await peer.Cluster.QueryAsync([@"\connect restored", "select count(*) from item", "drop table item"], rig.Token);
        Rig.Require(BulkRows.NumberIn(count), rig.Input.Keys, "restored rows");
        return seconds;
    });

    private static readonly Side Timeout =
        new("Election timeout", _ => Task.FromResult(new DikeNodeOptions().ElectionTimeout.TotalSeconds));

    private static readonly Side RealStart = new(Side.Client, RestartAsync);

    public static Row[] All { get; } =
    [
        Late(Restore, new(Side.Client, rig => rig.RestoreAsync(async nodes =>
        {
            await using FileStream file = File.OpenRead(rig.BackupPath);
            await DikeBackup.RestoreAsync(nodes.Client, file, new RestoreOptions { AcceptWarnings = true }, rig.Token);
        })), PgRestore),
        Late(Restore, new(Side.Tool, rig => rig.RestoreAsync(nodes => BulkRows.ToolAsync(rig, nodes, "backup", "restore", rig.BackupPath, "--yes"))),
            PgRestore) with { IsLargeOnly = true },
        Late(Restore, new(Side.Test, rig => Rig.TimeAsync(async () =>
        {
            await using DikeTestCluster cluster = await DikeTestCluster.StartFromBackupAsync(rig.BackupPath, Rig.TestOptions);
            await rig.CheckAsync(cluster.Client, Calls.Count);
        })), PgRestore),
        Late("start", RealStart, new("Empty cluster", rig => Task.FromResult(rig.EmptyStartSeconds))),
        Late("start", new(Side.Test, RestartTestClusterAsync), RealStart),
        Late("failover", new(Side.Client, FailOverAsync), Timeout) with { IsPerKey = false },

        // It leaves the node processes alone.
        new("failover", new(Side.Test, FailOverTestClusterAsync), Timeout),
    ];

    private static Row Late(string feature, Side dike, Side baseline) => new(feature, dike, baseline) { IsPerKey = true, IsLate = true };

    private static async Task<double> RestartAsync(Rig rig)
    {
        WebCluster nodes = await rig.NodesAsync();
        await nodes.KillAllAsync();
        return await Rig.TimeAsync(async () => Rig.Require(await nodes.StartAsync(), rig.Input.Keys, "keys after the start"));
    }

    private static async Task<double> FailOverAsync(Rig rig)
    {
        WebCluster nodes = await rig.NodesAsync();
        await rig.CheckAsync(nodes.Client, Calls.Command);
        ChildProcess leader = await nodes.LeadingProcessAsync();
        leader.Kill();
        double seconds = await Rig.TimeAsync(() => rig.CheckAsync(nodes.Client, Calls.Command));
        await rig.EndNodesAsync();
        return seconds;
    }

    private static async Task<double> RestartTestClusterAsync(Rig rig)
    {
        DikeTestCluster cluster = await rig.TestClusterAsync();
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        double seconds = await Rig.TimeAsync(async () =>
        {
            await Task.WhenAll(cluster.Nodes.Select(node => node.RestartAsync()));
            await rig.CheckAsync(cluster.Client, Calls.Count);
        });
        await rig.EndTestClusterAsync();
        return seconds;
    }

    private static async Task<double> FailOverTestClusterAsync(Rig rig)
    {
        DikeTestCluster cluster = await rig.TestClusterAsync();
        DikeTestNode leader = cluster.LeaderOf<Item>(rig.Input.KeyOf(0));
        double seconds = await Rig.TimeAsync(async () =>
        {
            await leader.KillAsync();
            await rig.CheckAsync(cluster.Client, Calls.Command);
        });
        await rig.EndTestClusterAsync();
        return seconds;
    }
}
