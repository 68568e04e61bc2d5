namespace Dike.Wire;

/// <summary>A <see cref="DikeConsumerStatus"/> in a status page or a list of outbox items.</summary>
internal static class ConsumerStatusCodec
{
    public static DikeConsumerStatus Read(ref WireReader reader) =>
        new(reader.String(FrameLimits.MaxNameBytes), reader.String(ConsumerOrder.MaxNameLength), (DikeConsumerState)reader.Byte())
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

    public static void Write(this DikeConsumerStatus consumer, WireWriter writer)
    {
        writer.String(consumer.Ring);
        writer.String(consumer.Name);
        writer.Byte((byte)consumer.State);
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
    }
}
