using System.Collections.Immutable;

namespace Dike;

/// <summary>What a backup holds.</summary>
/// <param name="Id">Its random id, as the nodes' logs name it.</param>
/// <param name="CreatedAt">When it began, by the client's clock.</param>
/// <param name="TransactionPause">How long transactions across groups were held back for it, as the client measured it.</param>
/// <param name="Bytes">Its length.</param>
/// <param name="Rings">Its rings.</param>
public sealed record BackupInfo(string Id, DateTimeOffset CreatedAt, TimeSpan TransactionPause, long Bytes, ImmutableArray<BackupRing> Rings)
{
    /// <summary>After a restore: the rings whose effects and consumers are paused until an operator resumes them.</summary>
    public ImmutableArray<string> PausedRings { get; init; } = [];

    /// <summary>After a restore or its dry run: what it has said beforehand. Otherwise null.</summary>
    public DikeRestoreForecast? Forecast { get; init; }

    /// <summary>What the operator must know about messages, effects, events and rings that were left out, and what to do.</summary>
    public ImmutableArray<string> Notices { get; init; } = [];
}
