namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>One call of a history. Times are steps of the run.</summary>
/// <param name="Keys">The keys that it appends its token to, or the one that it reads.</param>
/// <param name="Token">What it appends; 0 for a read.</param>
/// <param name="Began">When it was first sent.</param>
internal sealed record Operation(string[] Keys, long Token, int Began)
{
    public int Ended { get; set; } = int.MaxValue;

    /// <summary>Whether it was applied; null if its caller does not know.</summary>
    public bool? IsApplied { get; set; }

    public long[] Read { get; set; } = [];
}

/// <summary>
/// Whether a history of appends to lists is strictly serializable: the last lists give the order of all writes, and what follows from that, from reads and from time may have no cycle
/// (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", 2020).
/// </summary>
internal static class AppendHistory
{
    /// <returns>What is wrong, or null.</returns>
    public static string? Check(IReadOnlyList<Operation> history, IReadOnlyDictionary<string, long[]> last)
    {
        Dictionary<long, Operation> writers = history.Where(operation => operation.Token != 0).ToDictionary(operation => operation.Token);
        if (last.Any(list => list.Value.Distinct().Count() != list.Value.Length || list.Value.Any(token => writers.GetValueOrDefault(token)?.Keys.Contains(list.Key) != true)))
        {
            return "a token is there twice, or was never sent";
        }

        foreach (Operation writer in writers.Values)
        {
            bool[] isThere = [.. writer.Keys.Select(key => last[key].Contains(writer.Token)).Distinct()];
            if (isThere.Length > 1 || isThere[0] != (writer.IsApplied ?? isThere[0]))
            {
                return $"token {writer.Token} is on some of its keys, or not where its caller was told";
            }
        }

        Operation[] reads = [.. history.Where(operation => operation is { Token: 0, IsApplied: true })];
        return reads.Any(read => !last[read.Keys[0]].AsSpan().StartsWith(read.Read)) ? "a read saw what never was"
            : HasCycle([.. reads, .. writers.Values.Where(writer => last[writer.Keys[0]].Contains(writer.Token))], last) ? "no order explains it"
            : null;
    }

    private static bool HasCycle(List<Operation> left, IReadOnlyDictionary<string, long[]> last)
    {
        while (left.FindIndex(next => !left.Any(other => Precedes(other, next))) is >= 0 and int first)
        {
            left.RemoveAt(first);
        }

        return left.Count > 0;

        bool Precedes(Operation one, Operation other) => one.Ended < other.Began || one.Keys.Any(key => other.Keys.Contains(key) && Place(one, key) < Place(other, key));

        // Writes have the odd places of a key, reads those between them.
        int Place(Operation operation, string key) => operation.Token == 0 ? 2 * operation.Read.Length : (2 * Array.IndexOf(last[key], operation.Token)) + 1;
    }
}
