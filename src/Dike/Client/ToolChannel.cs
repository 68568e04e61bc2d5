using Dike.Wire;

namespace Dike.Client;

/// <summary>A partition of a ring.</summary>
internal readonly record struct RingPartition(string Ring, int Partition)
{
    public static RingPartition[] AllOf(IEnumerable<RingRoute> rings) =>
        [.. rings.SelectMany(ring => ring.Partitions.Select((_, index) => new RingPartition(ring.Name, index)))];

    public override string ToString() => FormattableString.Invariant($"partition {Partition} of ring '{Ring}'");
}

/// <summary>What tools that visit every partition need of a client.</summary>
internal sealed class ToolChannel(ClientShell shell, TimeProvider time, TimeSpan? timeout = null)
{
    private const int MaxAtOnce = 256;

    public ClientSettings Settings => shell.Settings;

    public TimeSpan Timeout => timeout ?? Settings.Timeout;

    public TimeProvider Time => time;

    public ClientShell Shell => shell;

    public static ToolChannel Of(IDikeAdmin admin) =>
        (admin as AdminClient)?.Tools ?? throw new ArgumentException("Use a client that Dike has made, not a substitute.", nameof(admin));

    /// <inheritdoc cref="ClientCore.Contract"/>
    public Migration.MachineSchema? Contract(string machine) => shell.Contract(machine);

    /// <summary>Random, and never 0.</summary>
    public ulong NewId() => shell.Platform.NextId() | 1;

    public async Task<CallResult> CallAsync(CallRequest request, CancellationToken cancellationToken) =>
        (CallResult)await shell.CallAsync(request, cancellationToken).ConfigureAwait(false);

    /// <summary>Runs a bounded number of calls at once. After a failure it starts no more, and throws when the running ones have ended.</summary>
    public async Task<TResult[]> ForEachAsync<T, TResult>(IReadOnlyList<T> items, Func<T, Task<TResult>> call)
    {
        var results = new TResult[items.Count];
        int taken = -1;
        int workers = Math.Min(items.Count, Math.Clamp(Settings.MaxInFlight / 2, 1, MaxAtOnce));
        await Task.WhenAll(Enumerable.Range(0, workers).Select(_ => WorkAsync())).ConfigureAwait(false);
        return results;

        async Task WorkAsync()
        {
            try
            {
                while (Interlocked.Increment(ref taken) is int index && index < items.Count)
                {
                    results[index] = await call(items[index]).ConfigureAwait(false);
                }
            }
            finally
            {
                Interlocked.Exchange(ref taken, items.Count);
            }
        }
    }
}
