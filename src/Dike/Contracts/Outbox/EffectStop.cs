namespace Dike;

/// <summary>How far an effect is stopped. Ordinals of snapshots and backups, and a greater one includes the lesser.</summary>
internal enum EffectStop : byte
{
    None = 0,

    /// <summary>No further attempt begins.</summary>
    Retries = 1,

    /// <summary>The running attempt also has its token cancelled.</summary>
    Attempt = 2,
}
