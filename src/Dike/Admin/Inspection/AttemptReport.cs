using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Inspection;

/// <summary>What a leader knows of a pending effect. A list of them answers <see cref="ScanKind.InspectAttempts"/>.</summary>
/// <param name="EffectId">Its id.</param>
/// <param name="Attempts">How many have begun, or wait for a place.</param>
/// <param name="MaxAttempts">0 without a limit.</param>
/// <param name="IsRunning">Whether an attempt runs, or waits for a place.</param>
/// <param name="NextAt">When the next attempt is due. Null unless it waits for that time.</param>
/// <param name="GiveUpAt">A failure from this time on is the last. Null for never.</param>
/// <param name="Heartbeat">Its progress in words, or null.</param>
/// <param name="Error">Why the last attempt has failed, or null.</param>
internal sealed record AttemptReport(
    Guid EffectId, int Attempts, int MaxAttempts, bool IsRunning, DateTimeOffset? NextAt, DateTimeOffset? GiveUpAt, string? Heartbeat, string? Error)
{
    /// <summary>The most effects of a key that one answer has.</summary>
    public const int MostItems = 100;

    public static ImmutableArray<AttemptReport> ReadAll(ref WireReader reader) => reader.List(static (ref one) => new AttemptReport(
        one.Guid(), one.Int32(), one.Int32(), one.Bool(), ReadTime(ref one), ReadTime(ref one), ReadText(ref one), ReadText(ref one)));

    public static void WriteAll(WireWriter writer, ImmutableArray<AttemptReport> reports) => writer.List(reports, one =>
    {
        writer.Guid(one.EffectId);
        writer.Int32(one.Attempts);
        writer.Int32(one.MaxAttempts);
        writer.Bool(one.IsRunning);
        Write(writer, one.NextAt);
        Write(writer, one.GiveUpAt);
        Write(writer, one.Heartbeat);
        Write(writer, one.Error);
    });

    public static DateTimeOffset TimeOf(long ticks) => new(Math.Clamp(ticks, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero);

    private static DateTimeOffset? ReadTime(ref WireReader reader) => reader.Bool() ? TimeOf(reader.Int64()) : null;

    private static string? ReadText(ref WireReader reader) => reader.Bool() ? reader.String(int.MaxValue) : null;

    private static void Write(WireWriter writer, DateTimeOffset? time)
    {
        writer.Bool(time is not null);
        if (time is { UtcTicks: var ticks })
        {
            writer.Int64(ticks);
        }
    }

    private static void Write(WireWriter writer, string? text)
    {
        writer.Bool(text is not null);
        if (text is not null)
        {
            writer.String(text);
        }
    }
}
