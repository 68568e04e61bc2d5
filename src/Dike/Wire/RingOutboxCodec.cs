namespace Dike.Wire;

/// <summary>A <see cref="RingOutbox"/> in a status page or a list of outbox items.</summary>
internal static class RingOutboxCodec
{
    private const int MaxErrorBytes = 1024;

    public static RingOutbox Read(ref WireReader reader) =>
        new(reader.String(FrameLimits.MaxNameBytes), reader.UInt32(), reader.UInt32(), reader.UInt32())
        {
            PausedPartitions = reader.UInt16(),
            UsagePercent = reader.Int32(),
            OldestAge = new TimeSpan(reader.Int64()),
            LastError = ReadError(ref reader),
        };

    public static void Write(this RingOutbox totals, WireWriter writer)
    {
        writer.String(totals.Ring);
        writer.UInt32(uint.CreateSaturating(totals.Messages));
        writer.UInt32(uint.CreateSaturating(totals.Effects));
        writer.UInt32(uint.CreateSaturating(totals.DeadLetters));
        writer.UInt16(ushort.CreateSaturating(totals.PausedPartitions));
        writer.Int32(totals.UsagePercent);
        writer.Int64(totals.OldestAge.Ticks);
        WriteError(writer, totals.LastError);
    }

    public static string? ReadError(ref WireReader reader) => reader.String(MaxErrorBytes) is { Length: > 0 } error ? error : null;

    public static void WriteError(WireWriter writer, string? error) => writer.String(FrameLimits.Shorten(error ?? "", MaxErrorBytes));
}
