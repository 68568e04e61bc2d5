using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Inspection;

/// <summary>A node's answer to <see cref="GetActivity"/>. Each call counts on one node, so the reports of a cluster add up.</summary>
internal sealed record ActivityReport(bool HasData, long HeapBytes, ImmutableArray<ReplicaUsage> Replicas, ImmutableArray<RingReport> Rings)
{
    public static ActivityReport Read(ref WireReader reader) =>
        new(reader.Bool(), reader.Int64(), reader.List(ReplicaUsage.Read), reader.List(RingReport.Read));

    public void Write(WireWriter writer)
    {
        writer.Bool(HasData);
        writer.Int64(HeapBytes);
        writer.List(Replicas, replica => replica.Write(writer));
        writer.List(Rings, ring => ring.Write(writer));
    }
}

/// <summary>What one replica holds at an applied slot. The bytes are estimates. Keys is -1 for the one state of a partition.</summary>
internal readonly record struct ReplicaUsage(int Group, long Applied, long Keys, long Timers, long MemoryBytes, long DiskBytes)
{
    public static ReplicaUsage Read(ref WireReader reader) =>
        new(reader.Int32(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64());

    public void Write(WireWriter writer)
    {
        writer.Int32(Group);
        Array.ForEach([Applied, Keys, Timers, MemoryBytes, DiskBytes], writer.Int64);
    }
}

/// <summary>Latest has the latencies of clients' calls in the last few seconds.</summary>
internal sealed record RingReport(
    string Ring, DurationBuckets Latest, ImmutableArray<MethodReport> Methods, ImmutableArray<BusyKey> Keys, ImmutableArray<ThrownReport> Thrown)
{
    public static RingReport Read(ref WireReader reader) => new(
        reader.String(FrameLimits.MaxNameBytes),
        DurationBuckets.Read(ref reader),
        reader.List(MethodReport.Read),
        reader.List(BusyKey.Read),
        reader.List(ThrownReport.Read));

    public void Write(WireWriter writer)
    {
        writer.String(Ring);
        Latest.Write(writer);
        writer.List(Methods, method => method.Write(writer));
        writer.List(Keys, key => key.Write(writer));
        writer.List(Thrown, thrown => thrown.Write(writer));
    }
}

/// <summary>Ordinals of the wire.</summary>
internal enum HandlerKind : byte
{
    Command = 1,
    Query = 2,
    Transaction = 3,
    Effect = 4,
    Consumer = 5,
}

/// <summary>Recent and Latency cover the last minute. The other counts begin with the node's start.</summary>
internal sealed record MethodReport(string Name, HandlerKind Kind, long Calls, long Rejected, long Failed, long Recent, DurationBuckets Latency)
{
    public static MethodReport Read(ref WireReader reader) => new(
        reader.String(int.MaxValue),
        (HandlerKind)reader.Byte(),
        reader.Int64(),
        reader.Int64(),
        reader.Int64(),
        reader.Int64(),
        DurationBuckets.Read(ref reader));

    public void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.Byte((byte)Kind);
        Array.ForEach([Calls, Rejected, Failed, Recent], writer.Int64);
        Latency.Write(writer);
    }
}

/// <summary>A key has had at least so many calls in the last minute.</summary>
internal sealed record BusyKey(string Key, long Calls)
{
    public static BusyKey Read(ref WireReader reader) => new(reader.String(int.MaxValue), reader.Int64());

    public void Write(WireWriter writer)
    {
        writer.String(Key);
        writer.Int64(Calls);
    }
}

/// <summary>How often a method has thrown one type of exception, and the last case. Key and Text are empty unless data is shown.</summary>
internal sealed record ThrownReport(string Method, string Type, string Key, string Text, long Count, long UnixMs)
{
    public static ThrownReport Read(ref WireReader reader)
    {
        return new(Next(ref reader), Next(ref reader), Next(ref reader), Next(ref reader), reader.Int64(), reader.Int64());

        static string Next(ref WireReader from) => from.String(int.MaxValue);
    }

    public void Write(WireWriter writer)
    {
        Array.ForEach([Method, Type, Key, Text], writer.String);
        writer.Int64(Count);
        writer.Int64(UnixMs);
    }
}
