using Dike.Node.Shards;

namespace Dike.Node.Runtime;

/// <summary>One thread for each apply shard. A platform without threads gets each round back after a delay instead.</summary>
internal sealed class ShardThreads(string node, DikeNodeOptions options, ShardQueue queue)
{
    [ThreadStatic]
    private static bool s_isShard;

    private readonly TaskCompletionSource _abandoned = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Worker[] _workers = [];
    private EndlessWatch[] _watches = [];

    /// <summary>Whether a thread is in a handler that never ends. What that thread could still touch must not be closed.</summary>
    public bool IsAbandoned => _abandoned.Task.IsCompleted;

    public void Start(IReadOnlyList<ApplyShard> shards)
    {
        int looksPerSample = (int)Math.Ceiling(TimeSpan.FromMilliseconds(500) / options.HeartbeatInterval);
        _watches = [.. shards.Select(shard => new EndlessWatch(shard.Running, options.Limits.MaxHandlerTime, looksPerSample))];
        _workers = [.. shards.Select(shard => new Worker($"Dike shard {shard.Index} {node}", shard, queue))];
    }

    /// <summary>Tells the loop of a handler that has used up its time. Call it once per heartbeat interval, from one thread.</summary>
    public void LookForEndless()
    {
        foreach (EndlessWatch watch in _watches)
        {
            if (watch.Look() is var (running, number))
            {
                queue.Post(new HandlerIsEndless(running, number, options.Limits.MaxHandlerTime, () => _abandoned.TrySetResult()));
            }
        }
    }

    /// <summary>Called within a turn. See <see cref="WakeBefore"/> for when the thread starts.</summary>
    public void Post(ApplyShard shard)
    {
        if (options.Platform.HasThreads)
        {
            _workers[shard.Index].IsDue = true;
        }
        else
        {
            _ = ReturnLaterAsync(shard);
        }
    }

    /// <summary>
    /// Wraps the journal write that follows each turn. A shard that wakes only then finds the loop free, and can send its answers itself.
    /// It never writes the journal, or its next round would wait for the disk.
    /// </summary>
    public Func<bool, bool> WakeBefore(Func<bool, bool> write) => mayWrite =>
    {
        Array.ForEach(_workers, static worker => worker.Wake());
        return write(mayWrite && !s_isShard);
    };

    /// <summary>Waits for the rounds that run, unless one never ends.</summary>
    public Task EndAsync() => Task.WhenAny(Task.WhenAll(_workers.Select(worker => worker.EndAsync())), _abandoned.Task);

    private async Task ReturnLaterAsync(ApplyShard shard)
    {
        await Task.Delay(options.SimulatedRoundTime!(), options.Platform.Time).ConfigureAwait(false);
        queue.Post(new RoundEnded(shard));
        queue.Wake();
    }

    private sealed class Worker
    {
        private readonly object _gate = new();
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private bool _isEnding;

        public Worker(string name, ApplyShard shard, ShardQueue queue) => DeepStack.Start(name, () => Run(shard, queue));

        public bool IsDue { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public void Wake()
        {
            if (IsDue)
            {
                lock (_gate)
                {
                    Monitor.Pulse(_gate);
                }
            }
        }

        public Task EndAsync()
        {
            lock (_gate)
            {
                _isEnding = true;
                Monitor.Pulse(_gate);
            }

            return _ended.Task;
        }

        private void Run(ApplyShard shard, ShardQueue queue)
        {
            s_isShard = true;
            var ended = new RoundEnded(shard);
            while (Wait())
            {
                shard.Run();
                queue.PostQuietly(ended);
                queue.Work();
            }

            _ended.SetResult();
        }

        private bool Wait()
        {
            lock (_gate)
            {
                while (!IsDue && !_isEnding)
                {
                    Monitor.Wait(_gate);
                }

                IsDue = false;
                return !_isEnding;
            }
        }
    }
}
