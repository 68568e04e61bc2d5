using Dike.Wire;

namespace Dike.Client;

/// <summary>The table of a starting node can lack rings, and would pass for that of a cluster without them.</summary>
internal static class CompleteRoutes
{
    /// <summary>The table of a node that has caught up with the directory, or that at least knows <paramref name="ring"/>.</summary>
    /// <exception cref="DikeException">No node has one within the timeout.</exception>
    public static async Task<RoutingTable> GetCompleteRoutesAsync(this IDikeAdmin admin, string? ring, CancellationToken cancellationToken)
    {
        if (admin is not AdminClient own)
        {
            return await admin.GetRoutingTableAsync(cancellationToken).ConfigureAwait(false);
        }

        var request = new RoutesRequest
        {
            Timeout = own.Timeout,
            Accepts = table => table.Version > RoutingTable.Empty.Version || table.Rings.Any(one => one.Name == ring),
        };
        return ((Routes)await own.Tools.Shell.CallAsync(request, cancellationToken).ConfigureAwait(false)).Table;
    }
}
