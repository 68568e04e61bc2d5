using System.Buffers.Binary;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>Finds in a backup's states the two times that <see cref="DikeKeyExpiry{T}"/> keeps: of the last use, and of the expiry timer.</summary>
internal sealed class IdleTimes
{
    public const string Member = "_dikeExpiry";

    private readonly Dictionary<int, (string Ring, LayoutMember[] Before)> _groups = [];

    public IdleTimes(BackupManifest manifest)
    {
        foreach ((ManifestRing ring, MachineSchema schema, PartitionSummary[] partitions) in manifest.Writers())
        {
            LayoutMember[] members = new LayoutReader(schema, schema).State().Members;
            int index = Array.FindIndex(members, member => member.Name == Member);
            foreach (PartitionSummary partition in index < 0 ? [] : partitions)
            {
                _groups[partition.Group] = (ring.Name, members[..index]);
            }
        }
    }

    public bool IsEmpty => _groups.Count == 0;

    public bool Covers(int group) => _groups.ContainsKey(group);

    /// <summary>Whether the item is a state that has expired by <paramref name="now"/>. Null if its times cannot be found.</summary>
    public bool? IsOverdue(int group, Span<byte> item, long period, long now)
    {
        if (!TryFind(group, item, out Span<byte> times))
        {
            return null;
        }

        if (times.IsEmpty)
        {
            return false;
        }

        // A key has no timer until its first command after ExpireAfter was added, and a shortened period waits for the old timer.
        long usedAt = BinaryPrimitives.ReadInt64LittleEndian(times);
        long dueAt = BinaryPrimitives.ReadInt64LittleEndian(times[sizeof(long)..]);
        return dueAt > 0 && dueAt <= now && usedAt <= now - period;
    }

    /// <summary>Makes <paramref name="now"/> the last use. The timer stays: when it runs, it sets itself for the rest of the period.</summary>
    /// <exception cref="DikeConfigurationException">The times cannot be found.</exception>
    public void Restart(int group, Span<byte> item, long now)
    {
        if (!TryFind(group, item, out Span<byte> times))
        {
            throw RestoreCheck.Refusal(
                $"The idle times of ring '{_groups[group].Ring}' cannot be restarted, because only your build can read its [MemoryPackable] "
                + "values. To keep the keys, restore into a build with a longer ExpireAfter.");
        }

        if (!times.IsEmpty && BinaryPrimitives.ReadInt64LittleEndian(times) is > 0 and long usedAt)
        {
            BinaryPrimitives.WriteInt64LittleEndian(times, Math.Max(usedAt, now));
        }
    }

    /// <summary>The times are empty if the item has none.</summary>
    private bool TryFind(int group, Span<byte> item, out Span<byte> times)
    {
        times = [];
        var reader = new WireReader(item[sizeof(uint)..]);
        if (!_groups.TryGetValue(group, out (string Ring, LayoutMember[] Before) layout) || (BackupItemKind)reader.Byte() != BackupItemKind.State)
        {
            return true;
        }

        // The key, and the state's format byte.
        _ = reader.Span();
        _ = reader.Byte();
        Span<byte> rest = item[^reader.Remaining..];
        try
        {
            // Appended members at the end are left out while they have their initial values.
            for (int index = 0; index < layout.Before.Length && !rest.IsEmpty; index++)
            {
                rest = rest[layout.Before[index].Layout.Measure(rest)..];
            }
        }
        catch (MigrationException)
        {
            return false;
        }

        if (rest.Length >= 2 * sizeof(long))
        {
            times = rest[..(2 * sizeof(long))];
        }

        return true;
    }
}
