namespace Dike.Testing.Workloads;

internal enum CallKind
{
    Transaction,
    Count,
    AppendLater,
    AppendAndCompute,
    Append,
}

/// <summary>One call to logbooks. With an idempotency key it may be sent any number of times.</summary>
internal sealed record LogbookCall(int Entry, CallKind Kind, string[] Keys, int DelayMs)
{
    public string? IdempotencyKey { get; init; }

    public TimeSpan? Retention { get; init; }

    /// <summary>The user to whom the key of a plain command belongs.</summary>
    public UInt128? Owner { get; init; }

    /// <summary>A further ring that its transaction writes to.</summary>
    public string? OtherRing { get; init; }

    /// <summary>Sends it in place of the run's client.</summary>
    public IDikeClient? Client { get; init; }

    /// <summary>For a call that may find no ring.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Takes the place out of a key's result.</summary>
    public Func<string, int, int> ToPlace { get; init; } = static (_, result) => result;

    /// <returns>How many entries each of its keys has with it.</returns>
    public async Task<int[]> SendAsync(IDikeClient client, TimeSpan? timeout = null)
    {
        var options = new DikeCallOptions { IdempotencyKey = IdempotencyKey, IdempotencyRetention = Retention, Timeout = timeout ?? Timeout };
        if (Kind != CallKind.Transaction && !Shelves.IsLogbook(Keys[0]))
        {
            return [await Shelves.SendAsync(client, this, options).ConfigureAwait(true)];
        }

        ILogbook book = client.Logbook(Keys[0], options with { IdempotencyOwner = Owner });
        int[] results = Kind switch
        {
            CallKind.Transaction => await TransactAsync(client, options).ConfigureAwait(true),
            CallKind.Count => [await book.CountAsync().ConfigureAwait(true)],
            CallKind.AppendLater => [await book.AppendLaterAsync(Entry, DelayMs).ConfigureAwait(true)],
            CallKind.AppendAndCompute => [await book.AppendAndComputeAsync(Entry).ConfigureAwait(true)],
            CallKind.Append => [await book.AppendAsync(Entry).ConfigureAwait(true)],
        };
        return [.. Keys.Zip(results, ToPlace)];
    }

    private async Task<int[]> TransactAsync(IDikeClient client, DikeCallOptions options) =>
    [
        .. (await client.TransactAsync(
            transaction =>
            {
                var counts = Keys.Select(key => Shelves.Append(transaction, key, Entry)).ToList();
                if (OtherRing is not null)
                {
                    transaction.Logbook(Keys[0], OtherRing).Append(Entry);
                }

                return counts;
            },
            options).ConfigureAwait(true)).Select(count => count.Value),
    ];
}
