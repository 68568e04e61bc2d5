using Dike.Wire;

namespace Dike.Client;

/// <summary>Runs one query on chosen keys, with one call to each of their partitions unless keys or values are too large.</summary>
/// <param name="shell">The client.</param>
/// <param name="request">The query, with its arguments and options.</param>
/// <param name="decode">Reads a value.</param>
/// <param name="cancellationToken">Stops the waiting.</param>
internal sealed class ManyKeyRead<T>(
    ClientShell shell, KeyedRequest request, Func<ReadOnlyMemory<byte>, T> decode, CancellationToken cancellationToken)
{
    /// <summary>The most bytes of keys in one call. With the largest arguments, it still fits a node's smallest frame.</summary>
    private const int MostKeyBytes = 28 << 10;

    /// <summary>The most calls at once, which leaves room for the client's other callers.</summary>
    private const int Window = 64;

    private readonly PartitionCalls _calls = new(shell);

    /// <exception cref="ArgumentException">A key is null or invalid.</exception>
    public static string[] Check(IEnumerable<string> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        string[] all = [.. keys];
        for (int index = 0; index < all.Length; index++)
        {
            if ((all[index] is { } key ? KeyRing.Invalid(key) : "A key must not be null.") is { } fault)
            {
                throw PageErrors.Mark(Fail.BadKey($"The key at index {index} is not valid. {fault} Nothing was sent.", nameof(keys)));
            }
        }

        return all;
    }

    public async Task<IReadOnlyList<DikeKeyResult<T>>> RunAsync(string[] keys)
    {
        if (keys.Length == 0)
        {
            return [];
        }

        string[] distinct = [.. keys.Distinct()];
        Dictionary<string, DikeKeyResult<T>> results =
            await _calls.ReadRingAsync(request, ring => ReadRingAsync(ring, distinct), cancellationToken).ConfigureAwait(false);
        return Array.ConvertAll(keys, key => results[key]);
    }

    private static string[] NextKeysOf(Share share)
    {
        int bytes = 0;
        return [.. share.Keys.Skip(share.Results.Count).Take(Scan.MostKeys).TakeWhile(key => (bytes += ChosenKeys.BytesOf(key)) <= MostKeyBytes)];
    }

    /// <summary>A failed partition fails all of it, or a caller that skips keys without a value would take an outage for missing keys.</summary>
    private async Task<Dictionary<string, DikeKeyResult<T>>> ReadRingAsync(RingRoute ring, string[] keys)
    {
        Share[] shares = [.. keys.GroupBy(key => ring.PartitionOf(key)).Select(group => new Share(group.Key, [.. group]))];
        await ForEachAsync(shares, share => ReadTogetherAsync(ring, share)).ConfigureAwait(false);

        (Share Share, string Key)[] left = [.. shares.SelectMany(share => share.Keys.Skip(share.Results.Count).Select(key => (share, key)))];
        DikeKeyResult<T>?[] singles = new DikeKeyResult<T>?[left.Length];
        await ForEachAsync([.. left.Index()], async one =>
        {
            if (!Array.Exists(shares, share => share.Error is not null))
            {
                singles[one.Index] = await ReadAloneAsync(one.Item.Share, one.Item.Key).ConfigureAwait(false);
            }
        }).ConfigureAwait(false);

        var errors = new SortedDictionary<int, DikeException>(
            shares.Where(share => share.Error is not null).ToDictionary(share => share.Partition, share => share.Error!));
        if (errors.Count > 0)
        {
            throw Fail.ScanFailed(ring, errors);
        }

        return shares.SelectMany(share => share.Results).Concat(singles!).ToDictionary(result => result!.Key, result => result!);
    }

    /// <summary>It leaves the remaining keys to single calls if an answer does not fit a frame.</summary>
    private async Task ReadTogetherAsync(RingRoute ring, Share share)
    {
        try
        {
            while (share.Results.Count < share.Keys.Length)
            {
                string[] asked = NextKeysOf(share);
                var aim = new Aim(new Scan(ScanKind.ChosenKeys) { Keys = new(asked) }, share.Partition, null) { Ring = ring };
                CallResult answer = await _calls.AskAsync(request, aim, cancellationToken).ConfigureAwait(false);
                List<KeyOutcome> outcomes = KeyOutcome.ReadAll(answer.Value.Span);
                WireFormat.Require(outcomes.Count > 0 && outcomes.Count <= asked.Length);
                share.Results.AddRange(outcomes.Select((outcome, index) => ResultOf(asked[index], outcome, answer.Slot)));
            }
        }
        catch (DikeException error)
        {
            share.Error = error is ReplyFailedException ? null : error;
        }
    }

    private async Task<DikeKeyResult<T>?> ReadAloneAsync(Share share, string key)
    {
        try
        {
            var answer = (CallResult)await shell.CallAsync(request with { Key = key }, cancellationToken).ConfigureAwait(false);
            return new(key, decode(answer.Value), null);
        }
        catch (DikeException error) when (error is CommandRejectedException or CommandFailedException or ReplyFailedException)
        {
            return new(key, default!, error);
        }
        catch (DikeException error)
        {
            share.Error = error;
            return null;
        }
    }

    private DikeKeyResult<T> ResultOf(string key, KeyOutcome outcome, long slot) => outcome.Status == CallStatus.Done
        ? new(key, decode(outcome.Value), null)
        : new(key, default!, Fail.OfKey(request with { Key = key }, outcome, slot));

    private Task ForEachAsync<TItem>(TItem[] items, Func<TItem, Task> read)
    {
        int taken = -1;
        int workers = Math.Min(items.Length, Math.Clamp(shell.Settings.MaxInFlight / 2, 1, Window));
        return Task.WhenAll(Enumerable.Range(0, workers).Select(async _ =>
        {
            while (Interlocked.Increment(ref taken) is int index && index < items.Length)
            {
                await read(items[index]).ConfigureAwait(false);
            }
        }));
    }

    /// <summary>The keys of one partition, and the results of the first of them.</summary>
    private sealed record Share(int Partition, string[] Keys)
    {
        public List<DikeKeyResult<T>> Results { get; } = [];

        public DikeException? Error { get; set; }
    }
}
