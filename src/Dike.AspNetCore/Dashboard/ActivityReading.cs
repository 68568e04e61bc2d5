using Dike.Client;
using Dike.Compatibility;
using Dike.Inspection;

namespace Dike.AspNetCore.Dashboard;

/// <summary>What the nodes have reported about the application in one poll. A node that is down or too old has no report.</summary>
internal sealed record ActivityReading(RoutingTable Table, (string Node, ActivityReport? Report)[] Nodes)
{
    public Func<string, IndexDefinition[]> IndexesOf { get; private init; } = _ => [];

    public Func<string, ContractSheet?> SheetOf { get; private init; } = _ => null;

    public static async Task<ActivityReading> TakeAsync(IDikeClient client, bool showsData)
    {
        if ((client.Admin as AdminClient)?.WithTimeout(ClusterReading.Deadline) is not { } admin
            || await TryAsync(admin.GetRoutingTableAsync()).ConfigureAwait(false) is not { } table)
        {
            return new ActivityReading(RoutingTable.Empty, []);
        }

        var inspector = new Inspector(admin, CancellationToken.None);
        string[] names = [.. table.Nodes.Select(node => node.Name)];
        ActivityReport?[] reports =
            await Task.WhenAll(names.Select(name => TryAsync(inspector.ReadActivityAsync(name, showsData, admin.Timeout)))).ConfigureAwait(false);
        return new ActivityReading(table, [.. names.Zip(reports)])
        {
            IndexesOf = machine => IndexDefinition.AllIn(admin.Tools.Contract(machine)?.Text ?? "", machine),
            SheetOf = machine => admin.Tools.Contract(machine)?.Sheet,
        };
    }

    private static async Task<T?> TryAsync<T>(Task<T> request)
        where T : class
    {
        try
        {
            return await request.ConfigureAwait(false);
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException)
        {
            // The same poll's ClusterReading gives the reason.
            return null;
        }
    }
}
