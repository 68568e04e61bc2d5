namespace Dike.Node.Hosting;

/// <summary>
/// Bounds how long a stopping host keeps its node waiting. A web server waits 30 s for open requests, Docker kills after 10 s, and the next
/// build needs the snapshots of a clean stop. Thread-safe.
/// </summary>
internal sealed class StopCountdown(TimeSpan delay, TimeProvider time)
{
    private readonly TaskCompletionSource<long> _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The rest of the delay. Negative once it has passed.</summary>
    public TimeSpan Left => _begun.Task.IsCompleted ? delay - time.GetElapsedTime(_begun.Task.Result) : delay;

    /// <summary>The host has begun to stop. Only the first call counts.</summary>
    public void Begin() => _begun.TrySetResult(time.GetTimestamp());

    /// <summary>The host stops the node itself, so the steps that are left are dropped.</summary>
    public void End()
    {
        _ended.TrySetResult();
        Begin();
    }

    /// <param name="cancelWaits">Runs halfway, so that services that stop after the web server still find the node running.</param>
    /// <param name="stopNode">Runs when the delay has passed.</param>
    /// <param name="stopping">Begins the countdown.</param>
    public async Task RunAsync(Action cancelWaits, Action stopNode, CancellationToken stopping)
    {
        // A token sets its handle before it runs its callbacks, and applications block in those to delay their stop.
        RegisteredWaitHandle wait = ThreadPool.RegisterWaitForSingleObject(stopping.WaitHandle, (_, _) => Begin(), null, Timeout.Infinite, true);
        await _begun.Task.ConfigureAwait(false);
        wait.Unregister(null);
        foreach (Action step in (Action[])[cancelWaits, stopNode])
        {
            await _ended.Task.WaitAsync(delay / 2, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_ended.Task.IsCompleted)
            {
                return;
            }

            step();
        }
    }
}
