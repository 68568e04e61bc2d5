using Dike.Wire;

namespace Dike.Backup;

/// <summary>How far a group is restored.</summary>
/// <param name="Id">The backup that it loads or has loaded; 0 for none.</param>
/// <param name="IsClosed">Whether it serves no client.</param>
/// <param name="HasData">Whether it has states, timers or open transactions.</param>
/// <param name="Offset">How many bytes of its items it has taken.</param>
/// <param name="Failure">Why it takes no more, or empty.</param>
internal sealed record RestoreStatus(ulong Id, bool IsClosed, bool HasData, long Offset, string Failure)
{
    /// <summary>Whether its effects are paused. Sent only to a client that knows outboxes.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Whether its machine has effects or consumers. Likewise.</summary>
    public bool HasEffects { get; init; }

    public static RestoreStatus Read(ref WireReader reader) =>
        new(reader.UInt64(), reader.Bool(), reader.Bool(), reader.Int64(), reader.String(FrameLimits.MaxMessageBytes))
        {
            IsPaused = reader.Remaining > 0 && reader.Bool(),
            HasEffects = reader.Remaining > 0 && reader.Bool(),
        };

    public void Write(WireWriter writer)
    {
        writer.UInt64(Id);
        writer.Bool(IsClosed);
        writer.Bool(HasData);
        writer.Int64(Offset);
        writer.String(FrameLimits.Shorten(Failure, FrameLimits.MaxMessageBytes));
        if (IsPaused || HasEffects)
        {
            writer.Bool(IsPaused);
            writer.Bool(HasEffects);
        }
    }
}
