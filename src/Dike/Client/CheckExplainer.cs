using Dike.Divergence;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Adds the <see cref="PartitionCheck.Difference"/> to checks whose hashes differ, or that lack a halted replica.</summary>
internal sealed class CheckExplainer(AdminClient admin, CancellationToken cancellationToken)
{
    private IReadOnlyList<NodeStatus>? _status;

    /// <summary>Call it after all comparisons, because they can halt replicas.</summary>
    public async Task<PartitionCheck> ExplainAsync(RingRoute ring, PartitionCheck check)
    {
        if (check.Agrees)
        {
            return check;
        }

        _status ??= await OrElse(admin.GetStatusAsync(cancellationToken), []).ConfigureAwait(false);
        int number = ring.Partitions[check.Partition].Group;
        (string Node, bool IsHalted)[] members =
        [
            .. from row in check.Replicas
               from replica in _status.FirstOrDefault(node => node.Name == row.Node)?.Groups ?? []
               where replica.Group == number
               let isHalted = replica.Role == GroupRole.Halted
               orderby isHalted descending, row.IsCompared descending, check.Replicas.Count(other => other.StateHash == row.StateHash)
               select (row.Node, isHalted),
        ];
        if (!check.Differs && !members.Any(member => member.IsHalted))
        {
            return check;
        }

        string[] nodes = [.. members.Select(member => member.Node)];
        AskReplica ask = (node, key, offset) => OrElse(AskAsync(node, new ReadEvidence(0, number, key, offset)), default);
        return check with { Difference = await DifferenceSearch.RunAsync(ring.Machine, nodes, ask).ConfigureAwait(false) };
    }

    /// <summary>The hashes must not be lost because a node is down.</summary>
    private static async Task<T> OrElse<T>(Task<T> call, T fallback)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (DikeException)
        {
            return fallback;
        }
    }

    private async Task<ReadOnlyMemory<byte>> AskAsync(string node, ReadEvidence question)
    {
        var request = new ToolRequest("Comparing keys", (correlation, _, _) => question with { Correlation = correlation })
        {
            Node = node,
            Timeout = admin.Timeout,
        };
        return (await admin.Tools.CallAsync(request, cancellationToken).ConfigureAwait(false)).Value;
    }
}
