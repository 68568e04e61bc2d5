namespace Dike;

/// <summary>A ring in a backup.</summary>
/// <param name="Name">The ring's name.</param>
/// <param name="Machine">The wire name of its machine.</param>
/// <param name="Partitions">The number of partitions in the backup. In a <see cref="DikeRestoreForecast"/>, after the restore.</param>
/// <param name="Replicas">The replicas that each partition had.</param>
/// <param name="Keys">The number of states.</param>
/// <param name="Timers">The number of pending timers.</param>
public sealed record BackupRing(string Name, string Machine, int Partitions, int Replicas, long Keys, long Timers)
{
    /// <summary>The number of pending messages. One that has just arrived may be counted at its sender too; it runs once.</summary>
    public long Messages { get; init; }

    /// <summary>The number of pending effects.</summary>
    public long Effects { get; init; }

    /// <summary>The number of dead letters.</summary>
    public long DeadLetters { get; init; }

    /// <summary>The number of retained events.</summary>
    public long Events { get; init; }
}
