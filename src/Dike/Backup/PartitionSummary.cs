using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>What a backup holds of one partition, besides its items.</summary>
/// <param name="Group">The number that its chunks carry.</param>
/// <param name="Node">The node that captured it.</param>
/// <param name="Index">No command has had a greater <see cref="CommandContext.Index"/>.</param>
/// <param name="LogTime">No command has had a later time.</param>
/// <param name="Horizon">No session has had a later start.</param>
/// <param name="Version">The active machine version, or 0.</param>
/// <param name="Keys">The number of states.</param>
/// <param name="Timers">The number of timers.</param>
/// <param name="TimerCommands">The wire names of the commands that the timers run.</param>
internal sealed record PartitionSummary(
    int Group, string Node, long Index, long LogTime, long Horizon, int Version, int Keys, int Timers, ImmutableArray<string> TimerCommands)
{
    public long Items => (long)Keys + Timers;

    public static bool IsTime(long ticks) => ticks >= 0 && ticks <= DateTime.MaxValue.Ticks;

    public static PartitionSummary Read(ref WireReader reader)
    {
        var read = new PartitionSummary(
            reader.Int32(),
            reader.String(FrameLimits.MaxNameBytes),
            reader.Int64(),
            reader.Int64(),
            reader.Int64(),
            reader.Int32(),
            reader.Int32(),
            reader.Int32(),
            reader.Strings());
        return read is { Index: >= 0 and < long.MaxValue / 2, Version: >= 0, Keys: >= 0, Timers: >= 0 }
            && IsTime(read.LogTime) && IsTime(read.Horizon)
            ? read
            : throw new InvalidFrameException($"a number of group {read.Group} is out of range");
    }

    public void Write(WireWriter writer)
    {
        writer.Int32(Group);
        writer.String(Node);
        writer.Int64(Index);
        writer.Int64(LogTime);
        writer.Int64(Horizon);
        writer.Int32(Version);
        writer.Int32(Keys);
        writer.Int32(Timers);
        writer.List(TimerCommands, writer.String);
    }
}
