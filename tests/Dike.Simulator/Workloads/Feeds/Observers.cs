using Dike.Client;

namespace Dike.Testing.Workloads;

/// <summary>A watcher and a reader for each key, and a reader of the ring. They dawdle, break off, and continue from their cursors.</summary>
/// <param name="run">The seed.</param>
/// <param name="audit">Takes what they see.</param>
/// <param name="keys">The diaries.</param>
/// <param name="mayExpire">Whether the retention is so short that readers have to start over.</param>
internal sealed class Observers(SimulationContext run, FeedAudit audit, string[] keys, bool mayExpire)
{
    private const string Watcher = "A watcher", KeyReader = "The key's reader", RingReader = "The ring's reader";

    private readonly Dictionary<string, string> _cursors = [];
    private readonly Dictionary<(string Observer, string Key), long> _reflected = [];

    public static string[] Names => [Watcher, KeyReader, RingReader];

    /// <summary>Whether they read on without a pause, so that only the cluster can delay a change.</summary>
    public bool AreEager { get; set; }

    /// <summary>They run until the cluster ends.</summary>
    public void Start()
    {
        _ = RepeatAsync("", () => ReadAsync(RingReader, ""));
        _ = RepeatAsync(FeedAudit.SharedKey, ReadAsOwnerAsync);
        foreach (string key in keys)
        {
            _ = RepeatAsync(key, () => WatchAsync(key), isWatch: true);
            _ = RepeatAsync(key, () => ReadAsync(KeyReader, key));
        }
    }

    private async Task RepeatAsync(string key, Func<Task> observe, bool isWatch = false)
    {
        while (audit.Failure is null)
        {
            try
            {
                await observe().ConfigureAwait(true);
            }
            catch (DikeCursorException) when (isWatch && WasRecovered(key))
            {
                // A forced recovery may lose commands, so it ends the partition's watches even when it loses none.
                run.Cluster.NoteFault("end a watch");
            }
            catch (DikeCursorException error) when (mayExpire && error.Problem == DikeCursorProblem.Expired)
            {
                run.Cluster.NoteFault("expire a cursor");
                _cursors.Remove(key);
            }
            catch (DikeException error) when (error.IsTransient)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), run.Time).ConfigureAwait(true);
            }
#pragma warning disable CA1031 // Nothing awaits an observer, so the audit reports what ends it.
            catch (Exception error)
#pragma warning restore CA1031
            {
                audit.Failure ??= $"An observer of '{key}' has failed: {error}";
            }
        }
    }

    private bool WasRecovered(string key) =>
        run.Cluster.Rings.Any(ring => run.Cluster.Agreement.WasForced(run.Cluster.LogOf(ring.Partitions[ring.PartitionOf(key)].Group)));

    private async Task WatchAsync(string key)
    {
        bool isFirst = true;
        await foreach (Written value in run.Client.Diary(key).WatchLatestAsync().ConfigureAwait(true))
        {
            audit.SawValue(Watcher, key, value, mustBeNew: !isFirst);
            isFirst = false;
            if (await BreaksOffAsync().ConfigureAwait(true))
            {
                return;
            }
        }
    }

    private async Task ReadAsync(string observer, string key)
    {
        IDikeEventFeed<IDiary> feed = key.Length == 0 ? run.Client.DiaryEvents() : run.Client.DiaryEvents(key);
        if (!_cursors.TryGetValue(key, out string? cursor) && (mayExpire || key.Length > 0))
        {
            _cursors[key] = cursor = await (key.Length == 0 ? StartRingOverAsync(feed) : StartOverAsync(observer, key)).ConfigureAwait(true);
        }

        await foreach (DikeEvent one in feed.ReadAsync(cursor).ConfigureAwait(true))
        {
            if (key.Length > 0 || one.Sequence > _reflected.GetValueOrDefault((observer, one.Key)))
            {
                audit.SawEvent(observer, one);
            }

            _cursors[key] = one.Cursor;
            if (await BreaksOffAsync().ConfigureAwait(true))
            {
                return;
            }
        }
    }

    /// <summary>Reads as an HTTP stream does: from the key's last deletion to its next one.</summary>
    private async Task ReadAsOwnerAsync()
    {
        OwnerFeed feed = ((IOwnedEvents)run.Client.DiaryEvents(FeedAudit.SharedKey)).OfOwner!;
        string? start = await feed.FindStartAsync(cursor: null, CancellationToken.None).ConfigureAwait(true);
        int? before = mayExpire && start is null ? null : 0;
        await foreach (DikeEventBatch batch in feed.ReadBatchesAsync(start, CancellationToken.None).ConfigureAwait(true))
        {
            foreach (Written value in batch.Events.Select(one => (Written)one.Data!))
            {
                audit.SawAsOwner(value, before);
                before = value.Number;
            }
        }
    }

    private async Task<string> StartRingOverAsync(IDikeEventFeed<IDiary> feed)
    {
        string cursor = await feed.GetCursorAsync().ConfigureAwait(true);
        await Task.WhenAll(keys.Select(key => StartOverAsync(RingReader, key))).ConfigureAwait(true);
        return cursor;
    }

    private async Task<string> StartOverAsync(string observer, string key)
    {
        DikeFeedStart<Written> start = await run.Client.DiaryEvents(key).StartFromAsync(diary => diary.LatestAsync()).ConfigureAwait(true);
        audit.SawValue(observer, key, start.Value, mustBeNew: false);
        _reflected[(observer, key)] = start.Sequence;
        return start.Cursor;
    }

    private async Task<bool> BreaksOffAsync()
    {
        if (!AreEager && run.Random.Next(15) == 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(run.Random.Next(3000)), run.Time).ConfigureAwait(true);
        }

        return !AreEager && run.Random.Next(15) == 0;
    }
}
