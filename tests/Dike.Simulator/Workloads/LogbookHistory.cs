using Dike.Testing.Checkers;

namespace Dike.Testing.Workloads;

/// <summary>What the callers of a run were told, and whether the logbooks bear it out.</summary>
/// <param name="allKeys">Some <see cref="Shelves"/>.</param>
internal sealed class LogbookHistory(string[] allKeys)
{
    private readonly List<Operation> _operations = [];
    private readonly List<int> _entries = [];
    private int _lastEntry;

    /// <summary>In the order in which they ended. A write that returned has its place in each of its keys.</summary>
    public List<(LogbookCall Call, Outcome Outcome, int[]? Places)> Writes { get; } = [];

    public async Task<Dictionary<string, int[]>> ReadAsync(SimulationContext run) =>
        allKeys.Zip(await Task.WhenAll(allKeys.Select(key => Shelves.EntriesAsync(run.Client, key))).ConfigureAwait(true)).ToDictionary();

    public LogbookCall Draw(SimulationContext run, params CallKind[] kinds)
    {
        (CallKind kind, int first) = (kinds[run.Random.Next(kinds.Length)], run.Random.Next(allKeys.Length));
        string second = allKeys[(first + run.Random.Next(1, allKeys.Length)) % allKeys.Length];
        string[] keys = kind == CallKind.Transaction ? [allKeys[first], second] : [allKeys[first]];
        return new LogbookCall(++_lastEntry, kind, keys, run.Random.Next(1500));
    }

    /// <summary>Sends a call, once unless <paramref name="send"/> is given, and records its end.</summary>
    public async Task CallAsync(SimulationContext run, LogbookCall call, Func<Task<int[]>>? send = null)
    {
        long calledAt = run.Cluster.Loop.Microseconds;
        (Outcome outcome, int[]? counts) = (Outcome.Applied, null);
        try
        {
            counts = await (send?.Invoke() ?? call.SendAsync(call.Client ?? run.Client)).ConfigureAwait(true);
        }
        catch (DikeException error) when (send is null)
        {
            outcome = error.Outcome;
            run.Cluster.Note($"Entry {call.Entry}: {error.Message}");
        }

        // To the checker's model, a logbook is a counter of its entries.
        (OperationKind kind, ModelMethod method) = call.Kind == CallKind.Count
            ? (OperationKind.LinearizableQuery, ModelMethod.Read)
            : (OperationKind.Command, ModelMethod.Add);
        OperationEnd end = counts is not null ? OperationEnd.Done : outcome == Outcome.NotApplied ? OperationEnd.NotApplied : OperationEnd.Unknown;
        foreach ((int index, string key) in call.Keys.Index())
        {
            int number = _operations.Count + 1;
            _operations.Add(new Operation(
                number, number, kind, key, method.ToString(), 1, null, calledAt, run.Cluster.Loop.Microseconds, end, counts?[index] ?? 0, 0, 0));
            _entries.Add(call.Entry);
        }

        if (call.Kind != CallKind.Count)
        {
            Writes.Add((call, outcome, counts));
        }
    }

    /// <summary>What still holds after a replay has changed results: a transaction is in both of its keys, or in neither.</summary>
    public async Task CheckAtomicityAsync(SimulationContext run)
    {
        Dictionary<string, int[]> books = await ReadAsync(run).ConfigureAwait(true);
        foreach (LogbookCall call in Writes.Select(write => write.Call))
        {
            int[] times = [.. call.Keys.Select(key => books[key].Count(one => one == call.Entry))];
            run.Require(times.Distinct().Count() == 1, $"Entry {call.Entry} is in its keys {string.Join(" and ", times)} times.");
        }
    }

    /// <returns>The logbooks.</returns>
    public async Task<Dictionary<string, int[]>> CheckAsync(SimulationContext run)
    {
        Dictionary<string, int[]> books = await ReadAsync(run).ConfigureAwait(true);
        foreach (((int entry, _, string[] keys, _), Outcome outcome, int[]? places) in Writes)
        {
            int[] times = [.. keys.Select(key => books[key].Count(one => one == entry))];
            int expected = outcome switch { Outcome.Applied => 1, Outcome.Unknown => Math.Min(times[0], 1), _ => 0 };
            run.Require(times.All(count => count == expected), $"Entry {entry} ({outcome}) is in its keys {string.Join(" and ", times)} times.");
            foreach ((string key, int place) in keys.Zip(places ?? []))
            {
                run.Require(books[key].ElementAtOrDefault(place - 1) == entry, $"Entry {entry} has left place {place}.");
            }
        }

        // A write that no logbook has cannot explain an answer, and each one would double the checker's search.
        List<Operation> effective = [.. _operations.Where((one, at) => one.End != OperationEnd.Unknown || books[one.Key].Contains(_entries[at]))];
        return LinearizabilityChecker.Check(effective) is { } failure ? throw new DikeTestException(run.Seed, failure) : books;
    }
}
