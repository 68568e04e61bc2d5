using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>How long events stay when no consumer needs them. Until a leader has logged it, it is default, and all stay.</summary>
internal readonly record struct Retention(long Ticks, long Bytes)
{
    public static Retention Read(ref WireReader reader) => new(reader.Int64(), reader.Int64());

    public void Write(WireWriter writer)
    {
        writer.Int64(Ticks);
        writer.Int64(Bytes);
    }
}

/// <summary>What an <see cref="EventLog"/> has besides its events. See its properties of the same names.</summary>
internal sealed record FeedHead(long Last, long Trimmed, Retention Retention, ImmutableArray<ConsumerPosition> Consumers)
{
    public static FeedHead Read(ref WireReader reader) => new(
        reader.Int64(),
        reader.Int64(),
        Retention.Read(ref reader),
        reader.List(ConsumerPosition.Read));

    public void Write(WireWriter writer)
    {
        writer.Int64(Last);
        writer.Int64(Trimmed);
        Retention.Write(writer);
        writer.List(Consumers, consumer => consumer.Write(writer));
    }
}
