using Dike.Client;
using Dike.Locks;
using Dike.Wire;

namespace Dike;

/// <summary>Administration of transactions.</summary>
public static class DikeTransactionAdmin
{
    /// <summary>Asks the leader of every partition which transactions hold locks, and works out what they wait for.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The transactions, and the partitions that did not answer within the client's timeout.</returns>
    public static async Task<TransactionReport> GetTransactionsAsync(this IDikeAdmin admin, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(admin);
        var tools = ToolChannel.Of(admin);
        RoutingTable table = await ReadRoutesAsync(admin, cancellationToken).ConfigureAwait(false);
        RingPartition[] partitions = RingPartition.AllOf(table.Rings);
        GroupLocks?[] answers = await tools.ForEachAsync(partitions, AskAsync).ConfigureAwait(false);
        return new WaitGraph(table, [.. partitions.Zip(answers)]).ToReport();

        async Task<GroupLocks?> AskAsync(RingPartition at)
        {
            var request = new ToolRequest("Listing transactions", (correlation, group, _) => new ListTransactions(correlation, group))
            {
                Ring = at.Ring,
                Partition = at.Partition,
                Timeout = tools.Settings.Timeout,
            };
            try
            {
                return Payloads.Decode((await tools.CallAsync(request, cancellationToken).ConfigureAwait(false)).Value, GroupLocks.Read);
            }
            catch (DikeException error) when (error is DikeUnavailableException or DikeTimeoutException or DikeNotFoundException)
            {
                return null;
            }
        }
    }

    private static async Task<RoutingTable> ReadRoutesAsync(IDikeAdmin admin, CancellationToken cancellationToken)
    {
        RoutingTable first = await admin.GetRoutingTableAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return first.Version > 0 ? first : await admin.GetCompleteRoutesAsync(ring: null, cancellationToken).ConfigureAwait(false);
        }
        catch (DikeException)
        {
            // The report then says that rings may be missing.
            return first;
        }
    }
}
