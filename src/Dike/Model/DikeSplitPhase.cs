namespace Dike;

/// <summary>How far the split of a ring is. The values are stored, and never reused.</summary>
public enum DikeSplitPhase
{
    /// <summary>Calls are served, while each replica copies its keys into the new partitions. Then running effects and consumers end.</summary>
    Preparing = 0,

    /// <summary>Commands wait, while the ring ends its transactions and delivers its messages.</summary>
    Draining = 1,

    /// <summary>Commands and queries wait, while each replica copies the last changes.</summary>
    Copying = 2,

    /// <summary>The new partitions serve the ring.</summary>
    Done = 3,

    /// <summary>The old partitions serve the ring again, and nothing has changed.</summary>
    Cancelled = 4,
}
