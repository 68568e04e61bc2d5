namespace Dike.Transport;

/// <summary>
/// Threads outside the .NET thread pool, which a host can starve. Work never queues: it gets an idle thread or a new one, and may block.
/// So callers must bound how much they run at once.
/// </summary>
internal static class OwnThreads
{
    private static readonly TimeSpan IdleLifetime = TimeSpan.FromSeconds(10);
    private static readonly Lock Gate = new();
    private static readonly List<Worker> Idle = [];

    public static TaskScheduler Scheduler { get; } = new WorkerScheduler();

    /// <summary>Runs work on a thread that is kept for reuse. The work must not throw.</summary>
    public static void Run(Action work)
    {
        if (TakeIdle() is { } worker)
        {
            worker.Give(work);
        }
        else
        {
            StartWorker(work);
        }
    }

    /// <summary>False if the operating system has no thread left for this process.</summary>
    public static bool TryStart(string name, ThreadStart work)
    {
        try
        {
            new Thread(work) { IsBackground = true, Name = name }.UnsafeStart();
            return true;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }

    private static void StartWorker(Action work)
    {
        if (!TryStart("Dike I/O", new Worker(work).Serve))
        {
            _ = Task.Run(work);
        }
    }

    /// <summary>Takes the most recently used one, so that the threads of a burst expire.</summary>
    private static Worker? TakeIdle()
    {
        lock (Gate)
        {
            if (Idle is not [.., Worker last])
            {
                return null;
            }

            Idle.RemoveAt(Idle.Count - 1);
            return last;
        }
    }

#pragma warning disable CA1001 // A semaphore holds no resource unless its wait handle is used.
    private sealed class Worker(Action first)
#pragma warning restore CA1001
    {
        private readonly SemaphoreSlim _given = new(0);
        private Action? _work = first;

        public void Give(Action work)
        {
            _work = work;
            _given.Release();
        }

        public void Serve()
        {
            do
            {
                _work!();
                _work = null;
            }
            while (WaitForWork());
        }

        private bool WaitForWork()
        {
            lock (Gate)
            {
                Idle.Add(this);
            }

            while (!_given.Wait(IdleLifetime))
            {
                lock (Gate)
                {
                    // Otherwise a caller has just taken this worker, and is about to give it work.
                    if (Idle.Remove(this))
                    {
                        return false;
                    }
                }
            }

            return true;
        }
    }

    private sealed class WorkerScheduler : TaskScheduler
    {
        protected override void QueueTask(Task task) => Run(() => TryExecuteTask(task));

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task>? GetScheduledTasks() => null;
    }
}
