namespace Dike.Transport;

/// <summary>
/// Keeps an async method on one thread of its own. There, <c>WaitPinnedAsync</c> blocks and returns a completed task, so no continuation
/// or timer needs the thread pool. On other threads it is a plain asynchronous wait, so the same method also runs under virtual time.
/// </summary>
/// <remarks>A pinned method that awaits an incomplete task in any other way continues on the pool for good.</remarks>
internal static class PinnedFlow
{
    [ThreadStatic]
    private static bool s_isPinned;

    public static Task RunAsync(Func<Task> flow) =>
        Task.Factory.StartNew(() => PinAsync(flow), CancellationToken.None, TaskCreationOptions.HideScheduler, OwnThreads.Scheduler).Unwrap();

    /// <inheritdoc cref="Task.WaitAsync(TimeSpan, TimeProvider, CancellationToken)"/>
    public static Task WaitPinnedAsync(this Task task, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken = default) =>
        task.WaitAsync(Block(task, timeout, cancellationToken), time, cancellationToken);

    /// <inheritdoc cref="Task.WaitAsync(TimeSpan, TimeProvider, CancellationToken)"/>
    public static Task<T> WaitPinnedAsync<T>(this Task<T> task, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken = default) =>
        task.WaitAsync(Block(task, timeout, cancellationToken), time, cancellationToken);

    public static Task WaitPinnedAsync(this Task task) => task.WaitPinnedAsync(Timeout.InfiniteTimeSpan, TimeProvider.System);

    public static Task DelayAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken) =>
        Task.Delay(Block(new TaskCompletionSource().Task, delay, cancellationToken), time, cancellationToken);

    private static Task PinAsync(Func<Task> flow)
    {
        s_isPinned = true;
        try
        {
            return flow();
        }
        finally
        {
            s_isPinned = false;
        }
    }

    /// <returns>How long is left to wait asynchronously.</returns>
    private static TimeSpan Block(Task task, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!s_isPinned)
        {
            return timeout;
        }

        try
        {
            task.Wait(timeout, cancellationToken);
        }
        catch (Exception error) when (error is AggregateException or OperationCanceledException)
        {
            // The caller's wait of zero reports it.
        }

        return TimeSpan.Zero;
    }
}
