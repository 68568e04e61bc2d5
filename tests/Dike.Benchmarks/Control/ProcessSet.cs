namespace Dike.Benchmarks.Control;

/// <summary>All processes of a benchmark; they end with it. Thread-safe but for the end.</summary>
/// <param name="limit">When they end in any case.</param>
internal sealed class ProcessSet(TimeSpan limit) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly List<ChildProcess> _processes = [];

    /// <summary>Starts one.</summary>
    /// <param name="name">How messages call it.</param>
    /// <param name="arguments">The verb and its arguments.</param>
    public ChildProcess Start(string name, params string[] arguments) => StartLibrary(null, name, arguments);

    /// <summary>Starts one of another program, or of this one if <paramref name="library"/> is null.</summary>
    public ChildProcess StartLibrary(string? library, string name, params string[] arguments)
    {
        ChildProcess process = ChildProcess.Start(name, [.. arguments, .. ChildVerbs.Limit(limit)], library);
        lock (_lock)
        {
            _processes.Add(process);
        }

        return process;
    }

    /// <summary>Ends one before the others, and returns when it is gone.</summary>
    public async Task EndAsync(ChildProcess process)
    {
        lock (_lock)
        {
            _processes.Remove(process);
        }

        await process.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        // All at once: none should live long enough to complain about the end of another.
        _processes.ForEach(process => process.Kill());
        foreach (ChildProcess process in _processes)
        {
            await process.DisposeAsync();
        }
    }
}
