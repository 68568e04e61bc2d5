using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What an effect stores about its attempts. Most have none. Needs <see cref="FeatureLevels.EffectControl"/>.</summary>
/// <param name="Options">Those of its call.</param>
/// <param name="Attempts">How many attempts have begun. Without <c>MaxAttempts</c>, how many have failed.</param>
/// <param name="Heartbeat">The last one that a leader has saved.</param>
internal sealed record EffectControl(DikeEffectOptions Options, int Attempts = 0, DikeHeartbeat Heartbeat = default)
{
    public static EffectControl None { get; } = new(new DikeEffectOptions());

    /// <exception cref="InvalidFrameException">An option is out of its range.</exception>
    public static EffectControl Read(ref WireReader reader)
    {
        try
        {
            var options = new DikeEffectOptions
            {
                MaxAttempts = reader.Bool() ? reader.Int32() : null,
                Timeout = reader.Bool() ? new TimeSpan(reader.Int64()) : null,
                GiveUpAfter = reader.Bool() ? new TimeSpan(reader.Int64()) : null,
            };
            return new EffectControl(options, reader.Int32(), ReadHeartbeat(ref reader));
        }
        catch (ArgumentOutOfRangeException error)
        {
            throw new InvalidFrameException($"an effect has an invalid option: {error.Message}");
        }
    }

    public static DikeHeartbeat ReadHeartbeat(ref WireReader reader) => new(reader.Int64(), reader.Bool() ? reader.String(int.MaxValue) : null);

    public static void Write(WireWriter writer, DikeHeartbeat heartbeat)
    {
        writer.Int64(heartbeat.Position);
        writer.Bool(heartbeat.Cursor is not null);
        if (heartbeat.Cursor is not null)
        {
            writer.String(heartbeat.Cursor);
        }
    }

    public void Write(WireWriter writer)
    {
        writer.Bool(Options.MaxAttempts is not null);
        if (Options.MaxAttempts is { } most)
        {
            writer.Int32(most);
        }

        Write(writer, Options.Timeout);
        Write(writer, Options.GiveUpAfter);
        writer.Int32(Attempts);
        Write(writer, Heartbeat);
    }

    private static void Write(WireWriter writer, TimeSpan? time)
    {
        writer.Bool(time is not null);
        if (time is { Ticks: var ticks })
        {
            writer.Int64(ticks);
        }
    }
}
