using System.Collections.Immutable;

namespace Dike;

/// <summary>What a restore will do. It is made after all checks, and before anything is written.</summary>
public sealed record DikeRestoreForecast
{
    /// <summary>The rings as the restore leaves them, with their new numbers of partitions, replicas, keys and timers.</summary>
    public ImmutableArray<BackupRing> Rings { get; init; } = [];

    /// <summary>How many keys may expire at once or within 5 minutes, because the age of the backup counts as idle time.</summary>
    public long ExpiringKeys { get; init; }

    /// <summary>The rings of the old cluster that the backup lacks.</summary>
    public ImmutableArray<string> MissingRings { get; init; } = [];

    /// <summary>What may lose or corrupt data. The restore then needs <see cref="RestoreOptions.AcceptWarnings"/>.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>Whether there are warnings that are not accepted, so that a real run with these options throws.</summary>
    public bool IsRefused { get; init; }

    /// <summary>The other consequences, such as erased keys that return and calls that repeat.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];
}
