using System.Collections.Immutable;
using System.Globalization;
using Dike.Compatibility;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>The first block of a backup: its rings, and the builds that exported them.</summary>
internal sealed record BackupManifest(ulong Id, long CreatedAt, TimeSpan Pause, ImmutableArray<NodeBuild> Builds, ImmutableArray<ManifestRing> Rings)
{
    public IEnumerable<PartitionSummary> Partitions => Rings.SelectMany(ring => ring.Partitions);

    /// <summary>The rings that a backup of chosen rings has left out. They end the manifest, and need format 5.</summary>
    public ImmutableArray<string> Omitted { get; init; } = [];

    /// <summary>Whether it needs format 2, which ends the manifest with each partition's number of them.</summary>
    public bool HasIdempotencyKeys => Partitions.Any(partition => partition.IdempotencyKeys > 0);

    /// <summary>Then each partition's <see cref="OutboxSummary"/> follows those numbers.</summary>
    public bool HasOutbox => Partitions.Any(partition => partition.Outbox is not null);

    /// <summary>Likewise its <see cref="EventSummary"/>.</summary>
    public bool HasEvents => Partitions.Any(partition => partition.Events is not null);

    public static string NameOf(ulong id) => id.ToString("x16", CultureInfo.InvariantCulture);

    public static BackupManifest Read(ref WireReader reader)
    {
        var read = new BackupManifest(
            reader.UInt64(), reader.Int64(), new TimeSpan(reader.Int64()), reader.List(NodeBuild.Read), reader.List(ManifestRing.Read));
        bool isValid = read.Id != 0
            && PartitionSummary.IsTime(read.CreatedAt)
            && read.Rings.CountBy(ring => ring.Name).All(count => count.Value == 1)
            && read.Partitions.CountBy(partition => partition.Group).All(count => count.Value == 1)
            && !read.Partitions.ExceptBy(read.Builds.Select(build => build.Node), partition => partition.Node).Any();
        return isValid ? read : throw new InvalidFrameException("the manifest contradicts itself");
    }

    public static BackupManifest ReadWithKeys(ref WireReader reader)
    {
        BackupManifest read = Read(ref reader).ReadForEach(ref reader, partition => partition.ReadIdempotencyKeys);
        read = reader.Remaining > 0 ? read.ReadForEach(ref reader, partition => partition.ReadOutbox) : read;
        return reader.Remaining > 0 ? read with { Omitted = reader.Strings() } : read;
    }

    public Dictionary<int, string> RingsByGroup() =>
        Rings.SelectMany(ring => ring.Partitions, (ring, partition) => (partition.Group, ring.Name)).ToDictionary();

    /// <summary>Each schema that a ring was exported with, and the partitions that have it. A backup during a deploy has several.</summary>
    public IEnumerable<(ManifestRing Ring, MachineSchema Schema, PartitionSummary[] Partitions)> Writers() =>
        from ring in Rings
        from written in ring.Partitions.GroupBy(partition => Builds.First(build => build.Node == partition.Node).Contracts)
        select (ring, MachineSchema.Parse(written.Key, ring.Machine), written.ToArray());

    public bool IsPartitionScoped(ManifestRing ring) =>
        Builds.Any(build => new ContractSet(build.Contracts).Find(ring.Machine)?.Head?.Scope == "partition");

    public void Write(WireWriter writer)
    {
        writer.UInt64(Id);
        writer.Int64(CreatedAt);
        writer.Int64(Pause.Ticks);
        writer.List(Builds, build => build.Write(writer));
        writer.List(Rings, ring => ring.Write(writer));
        bool hasFlags = HasOutbox || HasEvents || !Omitted.IsEmpty || Partitions.Any(one => one.HasFormatBits);
        foreach (PartitionSummary partition in HasIdempotencyKeys || hasFlags ? Partitions : [])
        {
            writer.Int32(partition.IdempotencyKeys);
        }

        foreach (PartitionSummary partition in hasFlags ? Partitions : [])
        {
            partition.WriteOutbox(writer);
        }

        if (!Omitted.IsEmpty)
        {
            writer.List(Omitted, writer.String);
        }
    }

    public BackupInfo ToInfo(long bytes) =>
        new(NameOf(Id), new DateTimeOffset(CreatedAt, TimeSpan.Zero), Pause, bytes, [.. Rings.Select(ring => ring.ToInfo())]);

    private BackupManifest ReadForEach(ref WireReader reader, Func<PartitionSummary, ReadPayload<PartitionSummary>> extend)
    {
        List<ManifestRing> rings = [];
        foreach (ManifestRing ring in Rings)
        {
            List<PartitionSummary> partitions = [];
            foreach (PartitionSummary partition in ring.Partitions)
            {
                partitions.Add(extend(partition)(ref reader));
            }

            rings.Add(ring with { Partitions = [.. partitions] });
        }

        return this with { Rings = [.. rings] };
    }
}

internal sealed record ManifestRing(string Name, string Machine, int Replicas, ImmutableArray<PartitionSummary> Partitions)
{
    /// <summary>The largest legal number of replicas that is not above <paramref name="most"/>.</summary>
    public static int LegalReplicas(int most) => most >= 5 ? 5 : most >= 3 ? 3 : 1;

    public static ManifestRing Read(ref WireReader reader)
    {
        var read = new ManifestRing(
            reader.String(FrameLimits.MaxNameBytes), reader.String(FrameLimits.MaxNameBytes), reader.Int32(), reader.List(PartitionSummary.Read));
        string? fault = FrameLimits.InvalidName(read.Name, "ring name") ?? FrameLimits.InvalidName(read.Machine, "machine name");
        return fault is null && read is { Replicas: 1 or 3 or 5, Partitions.Length: >= 1 and <= FrameLimits.MaxPartitions }
            ? read
            : throw new InvalidFrameException(fault ?? $"ring '{read.Name}' has {read.Partitions.Length} partitions of {read.Replicas} replicas");
    }

    public void Write(WireWriter writer)
    {
        writer.String(Name);
        writer.String(Machine);
        writer.Int32(Replicas);
        writer.List(Partitions, partition => partition.Write(writer));
    }

    public BackupRing ToInfo() =>
        new(Name, Machine, Partitions.Length, Replicas, Partitions.Sum(one => (long)one.Keys), Partitions.Sum(one => (long)one.Timers))
        {
            Messages = Partitions.Sum(one => one.Outbox?.Messages ?? 0L),
            Effects = Partitions.Sum(one => one.Outbox?.Effects ?? 0L),
            DeadLetters = Partitions.Sum(one => one.Outbox?.DeadLetters ?? 0L),
            Events = Partitions.Sum(one => one.Events?.Count ?? 0L),
        };
}
