namespace Dike.Client;

/// <summary>
/// Lets commands and look-ups share one scan for the crowded claims of a rule. The scan outlives a caller's deadline, so no key stays locked for
/// it, and the caller's next try finds the claim settled. One for each client; thread-safe.
/// </summary>
internal sealed class CrowdScans
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(int Ring, string Rule), TaskCompletionSource> _running = [];

    /// <summary>Starts a scan unless one is running, and waits for its end. It may have failed.</summary>
    /// <exception cref="DikeUnavailableException">It has not ended by the deadline.</exception>
    public async Task WaitAsync(UniqueCalls calls, RingRoute ring, string rule)
    {
        var own = new TaskCompletionSource();
        TaskCompletionSource scan;
        lock (_lock)
        {
            _running.TryAdd((ring.Origin, rule), own);
            scan = _running[(ring.Origin, rule)];
        }

        if (scan == own)
        {
            _ = RunAsync(calls.Shell, ring, rule, own);
        }

        while (!scan.Task.IsCompleted && !calls.IsCanceled)
        {
            await calls.PauseAsync($"Many keys had this value of '{rule}', and ring '{ring.Name}' is being searched for them. Try again.")
                .ConfigureAwait(false);
        }
    }

    private async Task RunAsync(ClientShell shell, RingRoute ring, string rule, TaskCompletionSource end)
    {
        try
        {
            var calls = new UniqueCalls(shell, shell.Settings.Timeout, CancellationToken.None);
            await new DuplicateSearch(calls, ring, rule).SettleCrowdsAsync().ConfigureAwait(false);
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException or ObjectDisposedException)
        {
            // Each waiter then scans for its own value, and gets the error itself if the cause lasts.
        }
        finally
        {
            lock (_lock)
            {
                _running.Remove((ring.Origin, rule));
            }

            end.SetResult();
        }
    }
}
