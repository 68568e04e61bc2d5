using Dike.Wire;

namespace Dike.Backup;

/// <summary>The keys that an operator lists as erased since a backup, and the items that belong to them.</summary>
internal sealed class ErasedKeys
{
    private readonly HashSet<(string Ring, string Key)> _keys = [];
    private readonly Dictionary<int, string> _rings;

    /// <exception cref="DikeConfigurationException">A ring or a key cannot be meant.</exception>
    public ErasedKeys(BackupManifest manifest, IDictionary<string, IReadOnlyCollection<string>> listed)
    {
        _rings = manifest.RingsByGroup();
        foreach ((string name, IReadOnlyCollection<string> keys) in listed)
        {
            if (manifest.IsPartitionScoped(RestoreCheck.RingNamed(manifest, name)))
            {
                throw RestoreCheck.Refusal($"Ring '{name}' has one state for each partition (StateScope.Partition), so it has no keys to erase.");
            }

            foreach (string key in keys)
            {
                if (KeyRing.Invalid(key) is { } fault)
                {
                    throw RestoreCheck.Refusal($"An erased key of ring '{name}' is invalid: {fault}. Correct the list.");
                }

                _keys.Add((name, key));
            }
        }
    }

    public int Count => _keys.Count;

    /// <summary>The same for the same keys, in any order.</summary>
    public ulong Hash => _keys.Aggregate(0UL, (sum, one) => unchecked(sum + KeyTag.Of(one.Ring, one.Key)));

    public int CountIn(string ring) => _keys.Count(one => one.Ring == ring);

    /// <summary>Whether the restore leaves the item out.</summary>
    public bool Owns(int group, ReadOnlySpan<byte> item)
    {
        var reader = new WireReader(item[sizeof(uint)..]);
        var kind = (BackupItemKind)reader.Byte();
        string key = reader.String(KeyRing.MaxKeyBytes);
        switch (kind)
        {
            case BackupItemKind.State or BackupItemKind.Timer or BackupItemKind.TimerWithOrigin:
                return _keys.Contains((_rings[group], key));
            case BackupItemKind.Event:
                return _keys.Contains((_rings[group], StoredEvent.Read(ref reader).Key));
            case BackupItemKind.Outbox:
                // Without its request, another key would wait for a reply for ever.
                var work = WorkItem.Read(ref reader);
                return !work.IsRequestOrReply && IsFor(group, work);
            default:
                return false;
        }
    }

    /// <summary>Whether the work runs on an erased key. A message belongs to its receiver, as it does in an erasure.</summary>
    public bool IsFor(int group, WorkItem work) => _keys.Contains(work.IsMessage ? (work.PeerRing, work.PeerKey) : (_rings[group], work.Key));
}
