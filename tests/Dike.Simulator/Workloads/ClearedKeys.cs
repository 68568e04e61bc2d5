namespace Dike.Testing.Workloads;

/// <summary>Logbooks that are written once and deleted a little later. A copy that misses a deletion brings one back.</summary>
internal sealed class ClearedKeys
{
    private const int Kept = 8;

    private readonly Queue<string> _written = [];
    private readonly List<string> _cleared = [];
    private int _lastKey;

    public async Task CallAsync(SimulationContext run)
    {
        try
        {
            if (_written.Count < Kept)
            {
                string key = $"note-{++_lastKey}";
                await run.Client.Logbook(key).AppendAsync(1).ConfigureAwait(true);
                _written.Enqueue(key);
            }
            else
            {
                string key = _written.Dequeue();
                await run.Client.Logbook(key).ClearAsync().ConfigureAwait(true);
                _cleared.Add(key);
            }
        }
        catch (DikeException error)
        {
            run.Cluster.Note($"A note is left as it may be: {error.Message}");
        }
    }

    public async Task CheckAsync(SimulationContext run)
    {
        (string Key, int Entries)[] expected = [.. _written.Select(key => (key, 1)), .. _cleared.Select(key => (key, 0))];
        int[] counts = await Task.WhenAll(expected.Select(one => run.Client.Logbook(one.Key).CountAsync())).ConfigureAwait(true);
        foreach (((string key, int entries), int count) in expected.Zip(counts))
        {
            run.Require(count == entries, $"Key {key} has {count} entries, and must have {entries}.");
        }
    }
}
