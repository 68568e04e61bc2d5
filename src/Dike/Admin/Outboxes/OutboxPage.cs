using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Outboxes;

/// <summary>The answer to <see cref="ListOutbox"/>: the first of <paramref name="Selected"/> entries.</summary>
internal sealed record OutboxPage(
    RingOutbox Totals, int Selected, ImmutableArray<DikeOutboxEntry> Entries, ImmutableArray<DikeConsumerStatus> Consumers)
{
    public static OutboxPage Read(ref WireReader reader) =>
        new(RingOutboxCodec.Read(ref reader), reader.Int32(), reader.List(ReadEntry), reader.List(ConsumerStatusCodec.Read));

    public static void Write(WireWriter writer, DikeOutboxEntry entry)
    {
        writer.String(entry.Id);
        writer.Byte((byte)entry.Kind);
        writer.String(entry.Ring);
        writer.String(entry.Key);
        writer.String(entry.Method);
        writer.Bool(entry.IsDeadLetter);
        writer.Int64(entry.Age.Ticks);
        writer.Int32(entry.Attempts);
        RingOutboxCodec.WriteError(writer, entry.LastError);
        writer.Bool(entry.EffectId is not null);
        if (entry.EffectId is { } id)
        {
            writer.Guid(id);
            return;
        }

        writer.String(entry.PeerRing!);
        writer.String(entry.PeerKey!);
    }

    public void Write(WireWriter writer)
    {
        Totals.Write(writer);
        writer.Int32(Selected);
        writer.List(Entries, entry => Write(writer, entry));
        writer.List(Consumers, consumer => consumer.Write(writer));
    }

    public static DikeOutboxEntry ReadEntry(ref WireReader reader)
    {
        var entry = new DikeOutboxEntry(Text(ref reader), (OutboxEntryKind)reader.Byte(), Text(ref reader), Text(ref reader), Text(ref reader))
        {
            IsDeadLetter = reader.Bool(),
            Age = new TimeSpan(reader.Int64()),
            Attempts = reader.Int32(),
            LastError = RingOutboxCodec.ReadError(ref reader),
        };
        return reader.Bool() ? entry with { EffectId = reader.Guid() } : entry with { PeerRing = Text(ref reader), PeerKey = Text(ref reader) };

        static string Text(ref WireReader from) => from.String(int.MaxValue);
    }
}
