using Dike.Wire;

namespace Dike.Node.Backups;

/// <summary>What a node knows of its scheduled backups. The scheduler writes it, and any thread may read it.</summary>
/// <remarks>Only the first sight of a backup uses the wall clock. From then on it ages by the monotonic one.</remarks>
internal sealed class BackupCondition(TimeSpan every, TimeProvider time)
{
    private static readonly TimeSpan Slack = TimeSpan.FromMinutes(1);

    private readonly long _start = time.GetTimestamp();
    private volatile Sighting? _newest;
    private TimeSpan? _listedAt;
    private long _expectedSince = time.GetTimestamp();

    public bool IsRunning { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why this node's last attempt failed, or null.</summary>
    public string? Error { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public string? NewestName => _newest?.File.Name;

    public TimeSpan? Age => _newest?.TakenAt is { } takenAt ? Uptime - takenAt : null;

    /// <summary>The age, or how long a first backup has been missing, so that one alert covers both.</summary>
    public TimeSpan Exposure => Age ?? time.GetElapsedTime(Volatile.Read(ref _expectedSince));

    public bool IsDue => Age is not { } age || age >= every;

    public DikeBackupStatus Status => new(Age, IsRunning);

    public string Summary => Age is { } age ? $"The last good backup is {TimeSpan.FromSeconds((long)age.TotalSeconds)} old." : "No backup is known.";

    public string? Warning => Error switch
    {
        { } error => $"A scheduled backup failed, and is retried. {Summary} Check Dike:Backups:Location.{NodeNotices.BeforeError}{error}",
        _ when Exposure > (2 * every) + Slack => $"A scheduled backup is overdue. {Summary} Look for event 2806 in the nodes' logs.",
        _ => null,
    };

    private TimeSpan Uptime => time.GetElapsedTime(_start);

    public void NoteNothingToBackUp() => Volatile.Write(ref _expectedSince, time.GetTimestamp());

    public void NoteListing(StoredBackup? newest)
    {
        if (newest?.Name != NewestName)
        {
            _newest = newest is null ? null : new Sighting(newest, Uptime - AgeAtFirstSight(newest));
        }

        _listedAt = Uptime;
    }

    /// <summary>Null if the backup is dated in the future, which must not postpone the next one.</summary>
    private TimeSpan? AgeAtFirstSight(StoredBackup file)
    {
        TimeSpan age = time.GetUtcNow() - file.CreatedAt;
        if (_listedAt is { } listedAt && file.Number > (_newest?.File.Number ?? 0))
        {
            // It has appeared since the last listing. Nodes whose clocks differ would otherwise find each other's backups due at once.
            return new TimeSpan(Math.Clamp(age.Ticks, 0, (Uptime - listedAt + (every / 2)).Ticks));
        }

        return age < -Slack ? null : age.Duration();
    }

    private sealed record Sighting(StoredBackup File, TimeSpan? TakenAt);
}
