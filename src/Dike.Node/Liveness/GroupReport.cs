using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Liveness;

/// <summary>The groups that a node leads, and those it has halted: for those it does not count as alive; and whether it can store commands.</summary>
/// <param name="Led">In the order of their numbers.</param>
/// <param name="Halted">Group numbers, ascending.</param>
internal sealed record GroupReport(ImmutableArray<LedGroup> Led, ImmutableArray<int> Halted)
{
    public static GroupReport Empty { get; } = new([], []);

    /// <summary>Whether its disk is full: it votes and answers queries, and takes no entries.</summary>
    public bool IsFull { get; init; }

    /// <summary>It shares a byte with <see cref="IsFull"/>, and is always none below <see cref="FeatureLevels.Revisions"/>.</summary>
    public MemoryPressure Memory { get; init; }

    public bool IsSame(GroupReport other) => IsFull == other.IsFull && Memory == other.Memory
        && Led.AsSpan().SequenceEqual(other.Led.AsSpan()) && Halted.AsSpan().SequenceEqual(other.Halted.AsSpan());

    /// <summary>What the node says of a group that it leads, or null if it does not lead it.</summary>
    public LedGroup? FindLed(int group)
    {
        (int low, int high) = (0, Led.Length - 1);
        while (low <= high)
        {
            int middle = low + ((high - low) / 2);
            if (Led[middle].Group == group)
            {
                return Led[middle];
            }

            (low, high) = Led[middle].Group < group ? (middle + 1, high) : (low, middle - 1);
        }

        return null;
    }

    public void Write(WireWriter writer)
    {
        writer.UInt32((uint)Led.Length);
        foreach (LedGroup led in Led)
        {
            writer.Int32(led.Group);
            writer.UInt32(led.Configuration.Value);
            writer.UInt32(led.Leader.Value);
        }

        writer.UInt32((uint)Halted.Length);
        foreach (int group in Halted)
        {
            writer.Int32(group);
        }

        writer.Byte((byte)(((int)Memory << 1) | (IsFull ? 1 : 0)));
    }

    /// <exception cref="InvalidFrameException">The bytes are no report.</exception>
    public static GroupReport Read(ref WireReader reader)
    {
        var report = new GroupReport(ReadLed(ref reader), ReadHalted(ref reader));
        byte flags = reader.Byte();
        return (MemoryPressure)(flags >> 1) is <= MemoryPressure.Critical and var memory
            ? report with { IsFull = (flags & 1) != 0, Memory = memory }
            : throw new InvalidFrameException($"a report has the flags {flags}, expected 0 to 7");
    }

    private static ImmutableArray<LedGroup> ReadLed(ref WireReader reader)
    {
        int count = reader.Count(3 * sizeof(int));
        ImmutableArray<LedGroup>.Builder groups = ImmutableArray.CreateBuilder<LedGroup>(count);
        for (int index = 0; index < count; index++)
        {
            int group = After(index == 0 ? -1 : groups[index - 1].Group, reader.Int32());
            var led = new LedGroup(group, new ConfigurationId(reader.UInt32()), new ReplicaId(reader.UInt32()));
            bool isPossible = led.Configuration.Value > 0 && led.Leader != ReplicaId.None;
            groups.Add(isPossible ? led : throw new InvalidFrameException($"group {group} is led by replica {led.Leader} in configuration {led.Configuration}, both start at 1"));
        }

        return groups.MoveToImmutable();
    }

    private static ImmutableArray<int> ReadHalted(ref WireReader reader)
    {
        int count = reader.Count(sizeof(int));
        ImmutableArray<int>.Builder groups = ImmutableArray.CreateBuilder<int>(count);
        for (int index = 0; index < count; index++)
        {
            groups.Add(After(index == 0 ? -1 : groups[index - 1], reader.Int32()));
        }

        return groups.MoveToImmutable();
    }

    /// <summary>Lists are searched by halves: one out of order would hide groups that are in it.</summary>
    private static int After(int before, int group) =>
        group > before ? group : throw new InvalidFrameException($"group {group} stands behind group {before} in a report, expected ascending numbers from 0");
}
