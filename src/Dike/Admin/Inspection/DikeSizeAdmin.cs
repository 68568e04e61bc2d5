using Dike.Inspection;

namespace Dike;

/// <summary>The sizes of rings and keys.</summary>
public static class DikeSizeAdmin
{
    /// <summary>Asks the leader of every partition for its bytes and its largest keys.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="searchTime">
    /// How long leaders may search for their largest keys, which they need to after a start or many deletions. Calls continue meanwhile.
    /// Default: one second.
    /// </param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The rings in the order of their names.</returns>
    public static async Task<IReadOnlyList<DikeRingSize>> GetRingSizesAsync(
        this IDikeAdmin admin, TimeSpan? searchTime = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(admin);
        var survey = new SizeSurvey(admin, searchTime ?? SizeSurvey.DefaultSearchTime, wantsNames: true, cancellationToken);
        RoutingTable table = await admin.GetRoutingTableAsync(cancellationToken).ConfigureAwait(false);
        return await survey.RunAsync(table, await admin.GetStatusAsync(cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
    }
}
