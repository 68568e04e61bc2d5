using Dike.Node;

namespace Dike.Testing.Simulation;

/// <summary>The clocks, random numbers and scheduler of a simulated process. Its links and disk do not go through the platform.</summary>
/// <param name="clock">The node's clocks, with their faults.</param>
/// <param name="random">The run's random numbers.</param>
/// <param name="schedule">Runs background work later in virtual time.</param>
internal sealed class SimulatedPlatform(NodeClock clock, DeterministicRandom random, Action<Action> schedule) : NodePlatform(new WallClock(clock))
{
    public override bool HasThreads => false;

    public override long MonotonicMs => clock.MonotonicMs;

    public override TaskScheduler Scheduler { get; } = new EventScheduler(schedule);

    public override ulong NextRandom() => random.NextUInt64();

    public override ulong NextId() => NextRandom();

    public override UInt128 NextSecret() => new(NextRandom(), NextRandom());

    private sealed class WallClock(NodeClock clock) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(clock.UtcTicks, TimeSpan.Zero);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            throw new NotSupportedException("A real timer would make the run unrepeatable. Use the shard's ticks.");
    }

    private sealed class EventScheduler(Action<Action> schedule) : TaskScheduler
    {
        protected override void QueueTask(Task task) => schedule(() => TryExecuteTask(task));

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }
}
