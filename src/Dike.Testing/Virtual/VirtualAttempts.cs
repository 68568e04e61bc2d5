namespace Dike.Testing.Virtual;

/// <summary>Runs the user's code of effects on the loop, and knows which attempts the nodes still wait for.</summary>
internal sealed class VirtualAttempts(EventLoop loop)
{
    private readonly LinkedList<TimeSpan> _starts = [];

    /// <summary>How long the youngest attempt has run, or null if none runs.</summary>
    public TimeSpan? Age => loop.Elapsed - _starts.Last?.Value;

    public Task RunAsync(VirtualProcess process, Func<Task> attempt, CancellationToken abandoned) => process.RunAsync(() =>
    {
        var ended = new TaskCompletionSource();
        LinkedListNode<TimeSpan> start = _starts.AddLast(loop.Elapsed);
        abandoned.Register(End);
        EventLoop.RunUnder(new AttemptContext(loop, abandoned), () => _ = FollowAsync());
        return ended.Task;

        void End() => start.List?.Remove(start);

        async Task FollowAsync()
        {
            await attempt().ConfigureAwait(true);
            if (!abandoned.IsCancellationRequested)
            {
                // In an event of its own, because the node must not continue under the attempt's context.
                process.Post(TimeSpan.Zero, (Action)End + ended.SetResult);
            }
            else
            {
                // The node only counts these, which any thread may do.
                EventLoop.RunUnder(null, ended.SetResult);
            }
        }
    });

    /// <summary>It outlives a killed process, because the fake service that an attempt has called is no part of that process.</summary>
    private sealed class AttemptContext(EventLoop loop, CancellationToken abandoned) : SynchronizationContext
    {
        public override SynchronizationContext CreateCopy() => this;

        public override void Post(SendOrPostCallback d, object? state)
        {
            // A cancelled Task.Delay can continue on the thread pool. No node waits for the rest, so it must not disturb the loop.
            if (abandoned.IsCancellationRequested && !loop.IsCurrentThread)
            {
                base.Post(d, state);
            }
            else
            {
                loop.Add(TimeSpan.Zero, () => EventLoop.RunUnder(this, () => d(state)));
            }
        }
    }
}
