using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Has each replica of a partition compare its indexes with its states, a page at a time.</summary>
internal sealed class IndexCheck(ClientShell shell, RingRoute ring, int partition, TimeSpan timeout)
{
    private static readonly MethodContract Check = new(0, "CheckIndexes", IsQuery: true, Consistency.Stale, "");

    /// <returns>See <see cref="PartitionCheck.IndexProblems"/>.</returns>
    public async Task<ImmutableArray<string>> RunAsync(IEnumerable<ReplicaCheck> replicas, CancellationToken token)
    {
        if (IndexDefinition.AllIn(shell.Contract(ring.Machine)?.Text ?? "", ring.Machine).Length == 0)
        {
            return [];
        }

        // A replica that differs halts, and would answer only with the timeout.
        ReplicaCheck[] compared = [.. replicas.Where(one => one.IsCompared)];
        IEnumerable<ReplicaCheck> agreeing = compared.Where(one => 2 * compared.Count(other => other.StateHash == one.StateHash) > compared.Length);
        string?[] found = await Task.WhenAll(agreeing.Select(one => AskAsync(one.Node, token))).ConfigureAwait(false);
        return [.. found.OfType<string>()];
    }

    private async Task<string?> AskAsync(string node, CancellationToken token)
    {
        var request = new KeyedRequest(ring.Name, ring.Machine, Check, Consistency.Stale, "*", default, null) { Timeout = timeout };
        byte[] next = [];
        try
        {
            do
            {
                var aim = new Aim(new Scan(ScanKind.CheckIndexes) { Index = new IndexRange("", "", next, [], false) }, partition, node);
                CallResult answer = await new PartitionCalls(shell).AskAsync(request, aim, token).ConfigureAwait(false);
                var reader = new WireReader(answer.Value.Span);
                if (reader.String(int.MaxValue) is { Length: > 0 } problem)
                {
                    return $"Node '{node}': {problem}";
                }

                next = reader.Bytes(IndexEncoding.MaxEntryBytes);
            }
            while (next.Length > 0);

            return null;
        }
        catch (DikeException error)
        {
            return $"Node '{node}' could not check its indexes. {error.Message}";
        }
    }
}
