namespace Dike.Client;

/// <summary>Counts a client's watches. Each keeps its place between polls, so a new watch cannot displace it. Thread-safe.</summary>
internal sealed class WatchLimit(int limit)
{
    public const int Default = 16_384;

    private int _count;

    /// <exception cref="DikeOverloadedException">The limit is reached.</exception>
    public Lease Take()
    {
        if (Interlocked.Increment(ref _count) > limit)
        {
            Interlocked.Decrement(ref _count);
            throw Fail.TooManyWatches(limit);
        }

        return new Lease(this);
    }

    /// <summary>Dispose it once.</summary>
    internal readonly struct Lease(WatchLimit owner) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref owner._count);
    }
}
