namespace Dike;

/// <summary>How far an effect has got. The default stands for no progress yet.</summary>
/// <param name="Position">A number of the effect's choice, such as the next row; otherwise 0.</param>
/// <param name="Cursor">A string of its choice, such as a service's token for the next page; otherwise null.</param>
public readonly record struct DikeHeartbeat(long Position, string? Cursor = null)
{
    /// <summary>Heartbeats go through the log, so they stay small.</summary>
    internal const int MaxCursorLength = 4_096;
}
