using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>How far a log is applied, which all its rings share. Only the <see cref="AppliedLog"/> advances it.</summary>
internal abstract class LogProgress(SnapshotSchedule schedule, LogConfiguration founding)
{
    /// <summary>The last applied slot.</summary>
    public Slot Applied { get; protected set; }

    /// <summary>Whether no batch is half applied.</summary>
    public bool IsBetweenBatches => Applied >= BatchEnd;

    /// <summary>The greatest log time of the applied batches, in ticks of UTC. Never goes back, across leaders too.</summary>
    public long LogTime { get; protected set; }

    public ResultChain Chain { get; protected set; } = new();

    public SlotTrail Trail { get; } = new();

    /// <summary>The configuration in which the next slot is decided.</summary>
    public LogConfiguration Configuration { get; protected set; } = founding;

    public SnapshotSchedule Schedule => schedule;

    public StateChecks Checks { get; } = new();

    /// <summary>The checkpoints that were passed and not taken yet.</summary>
    public List<Checkpoint> Passed { get; } = [];

    /// <summary>
    /// Slots whose commands count as rejected. Known before they are applied, or the replica that applied one halts.
    /// </summary>
    public SkippedSlots Skipped { get; } = new();

    public FailedAllocation Allocation { get; } = new();

    /// <summary>
    /// This replica has proposed no entry up to this slot. An earlier replica of this process may have, before the group moved away and back.
    /// </summary>
    public long InheritedThrough { get; set; }

    /// <summary>The last slot of the batch that was begun last.</summary>
    protected Slot BatchEnd { get; set; }
}
