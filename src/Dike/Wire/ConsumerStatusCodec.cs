namespace Dike.Wire;

/// <summary>A <see cref="DikeConsumerStatus"/> in a status page or a list of outbox items.</summary>
internal static class ConsumerStatusCodec
{
    /// <summary>In the state's byte: the fields from <see cref="DikeConsumerStatus.ParkedEvents"/> on follow the others.</summary>
    private const int ExtendedBit = 0x80;

    /// <summary>The time of an event's sequence, or null for 0.</summary>
    public static DateTimeOffset? TimeOf(long sequence) => sequence <= 0 ? null : new(Math.Min(sequence, DateTime.MaxValue.Ticks), TimeSpan.Zero);

    public static DikeConsumerStatus Read(ref WireReader reader)
    {
        (string ring, string name, byte state) = (reader.String(FrameLimits.MaxNameBytes), reader.String(ConsumerOrder.MaxNameLength), reader.Byte());
        var consumer = new DikeConsumerStatus(ring, name, (DikeConsumerState)(state & ~ExtendedBit))
        {
            Partitions = reader.UInt16(),
            IsHeld = reader.Bool(),
            IsAbandoned = reader.Bool(),
            Lag = reader.UInt32(),
            OldestAge = new TimeSpan(reader.Int64()),
            UsagePercent = reader.Int32(),
            LastError = RingOutboxCodec.ReadError(ref reader),
            FailingEvents = reader.List(static (ref one) => new DikeFailingEvent(
                one.Guid(), one.String(KeyRing.MaxKeyBytes), one.String(int.MaxValue), one.Int32(), RingOutboxCodec.ReadError(ref one) ?? "")),
        };
        return state < ExtendedBit ? consumer : consumer with
        {
            ParkedEvents = reader.UInt32(),
            MissedUntil = TimeOf(reader.Int64()),
            TrimmedUntil = TimeOf(reader.Int64()),
            IsReadingStates = reader.Bool(),
            HasOwnStart = reader.Bool(),
            IsUnstarted = reader.Bool(),
        };
    }

    public static void Write(this DikeConsumerStatus consumer, WireWriter writer)
    {
        bool isExtended = consumer != WithoutExtension(consumer);
        writer.String(consumer.Ring);
        writer.String(consumer.Name);
        writer.Byte((byte)((int)consumer.State | (isExtended ? ExtendedBit : 0)));
        writer.UInt16(ushort.CreateSaturating(consumer.Partitions));
        writer.Bool(consumer.IsHeld);
        writer.Bool(consumer.IsAbandoned);
        writer.UInt32(uint.CreateSaturating(consumer.Lag));
        writer.Int64(consumer.OldestAge.Ticks);
        writer.Int32(consumer.UsagePercent);
        RingOutboxCodec.WriteError(writer, consumer.LastError);
        writer.List(consumer.FailingEvents, failing =>
        {
            writer.Guid(failing.Id);
            writer.String(failing.Key);
            writer.String(failing.Type);
            writer.Int32(failing.Attempts);
            RingOutboxCodec.WriteError(writer, failing.Error);
        });
        if (isExtended)
        {
            writer.UInt32(uint.CreateSaturating(consumer.ParkedEvents));
            writer.Int64(consumer.MissedUntil?.UtcTicks ?? 0);
            writer.Int64(consumer.TrimmedUntil?.UtcTicks ?? 0);
            writer.Bool(consumer.IsReadingStates);
            writer.Bool(consumer.HasOwnStart);
            writer.Bool(consumer.IsUnstarted);
        }
    }

    private static DikeConsumerStatus WithoutExtension(DikeConsumerStatus one) =>
        one with { ParkedEvents = 0, MissedUntil = null, TrimmedUntil = null, IsReadingStates = false, HasOwnStart = false, IsUnstarted = false };
}
