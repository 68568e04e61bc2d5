using Dike.Storage.Files;

namespace Dike.Storage;

/// <summary>The journal's sizes and times. Checked when a journal is opened.</summary>
internal sealed record WriteAheadLogOptions
{
    private const int MaxSegmentBytes = 1 << 30;

    /// <summary>The length of a new segment in bytes: 16 KiB to 1 GiB, a multiple of 4 KiB. Default 8 MiB. May differ from one start to the next; a larger record gets a segment of its own.</summary>
    public int SegmentBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>
    /// How many bytes the journal's segments may have before groups with old records are asked for a checkpoint. What is really needed is kept in any case. 0 or more. Default 40 MiB:
    /// with the segment that is written meanwhile and two in reserve that is 64 MiB.
    /// </summary>
    public long TargetBytes { get; init; } = 40 * 1024 * 1024;

    /// <summary>How much is written at once when much is queued, in bytes, 4 KiB or more. Default 1 MiB. A single larger record is still written, alone.</summary>
    public int MaxBatchBytes { get; init; } = 1024 * 1024;

    /// <summary>How long nothing must be queued before the journal writes that its last records are synced. Default 100 ms; <see cref="Timeout.InfiniteTimeSpan"/> for never.</summary>
    public TimeSpan IdleMarkDelay { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How often a full disk is tried again.</summary>
    internal TimeSpan FullDiskDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Measures how long a write took, and how long ago that was.</summary>
    internal TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Whether the next segment is prepared at once instead of in the background: for a journal that is simulated in one thread.</summary>
    internal bool PreparesAtOnce { get; init; }

    internal void Check()
    {
        if (SegmentBytes is < 4 * BlockFormat.BlockBytes or > MaxSegmentBytes || SegmentBytes % BlockFormat.BlockBytes != 0)
        {
            throw new ArgumentException(
                $"{nameof(SegmentBytes)} is {SegmentBytes}, expected {4 * BlockFormat.BlockBytes} to {MaxSegmentBytes}, a multiple of {BlockFormat.BlockBytes}.");
        }

        if (TargetBytes < 0)
        {
            throw new ArgumentException($"{nameof(TargetBytes)} is {TargetBytes}, expected 0 or more.");
        }

        if (MaxBatchBytes < BlockFormat.BlockBytes)
        {
            throw new ArgumentException($"{nameof(MaxBatchBytes)} is {MaxBatchBytes}, expected {BlockFormat.BlockBytes} or more.");
        }

        if (IdleMarkDelay <= TimeSpan.Zero && IdleMarkDelay != Timeout.InfiniteTimeSpan)
        {
            throw new ArgumentException($"{nameof(IdleMarkDelay)} is {IdleMarkDelay}, expected more than zero.");
        }
    }
}
