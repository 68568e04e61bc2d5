using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>Which snapshot.</summary>
/// <param name="Group">Whose it is.</param>
/// <param name="Slot">Its slot.</param>
internal readonly record struct SnapshotName(GroupId Group, Slot Slot);

/// <summary>
/// Which snapshots are kept and where: each in a file of its own (loose) or in one pack. Touches no file. Owned by <see cref="SnapshotFiles"/>, under its lock: to read thousands of names anew for
/// each of thousands of groups would hold up a start.
/// </summary>
internal sealed class SnapshotIndex
{
    // The newest first.
    private readonly Dictionary<GroupId, ImmutableArray<Slot>> _slots = [];
    private readonly Dictionary<SnapshotName, PackedSnapshot> _packed = [];
    private readonly List<SnapshotPack> _packs = [];
    private readonly List<SnapshotName> _candidates = [];
    private readonly Dictionary<SnapshotName, Slot> _bases = [];

    /// <summary>The loose ones that are not known to be too large for a pack, the oldest first.</summary>
    public IReadOnlyList<SnapshotName> Candidates => _candidates;

    public IReadOnlyList<SnapshotPack> Packs => _packs;

    public IEnumerable<SnapshotName> All => _slots.OrderBy(group => group.Key.Value).SelectMany(group => group.Value.Reverse().Select(slot => new SnapshotName(group.Key, slot)));

    public ImmutableArray<Slot> SlotsOf(GroupId group) => _slots.GetValueOrDefault(group, []);

    public bool Contains(SnapshotName name) => SlotsOf(name.Group).Contains(name.Slot);

    /// <summary>Null if it is loose, or not there.</summary>
    public PackedSnapshot? FindPacked(SnapshotName name) => _packed.GetValueOrDefault(name);

    /// <summary>The slot of its base, or null unless it is a patch.</summary>
    public Slot? BaseOf(SnapshotName name) => _bases.TryGetValue(name, out Slot slot) ? slot : null;

    /// <summary>The snapshots of a group that are not among some, nor needed as their bases. The newest is first.</summary>
    public List<SnapshotName> Besides(GroupId group, IEnumerable<Slot> kept)
    {
        HashSet<Slot> needed = [.. kept];
        List<SnapshotName> others = [];
        foreach (SnapshotName name in SlotsOf(group).Select(slot => new SnapshotName(group, slot)))
        {
            if (!needed.Contains(name.Slot))
            {
                others.Add(name);
            }
            else if (BaseOf(name) is { } slot)
            {
                needed.Add(slot);
            }
        }

        return others;
    }

    /// <summary>It is a patch from now on, which no pack takes.</summary>
    public void AddPatch(SnapshotName name, Slot baseSlot)
    {
        Add(name);
        _bases.Add(name, baseSlot);
    }

    /// <summary>It is in a file of its own from now on, wherever one of its name was.</summary>
    public void AddLoose(SnapshotName name, bool mayBePacked)
    {
        Add(name);
        if (mayBePacked)
        {
            _candidates.Add(name);
        }
    }

    /// <summary>These entries of a pack are there from now on, wherever those of their names were.</summary>
    public void AddPack(SnapshotPack pack, IEnumerable<PackedSnapshot> entries)
    {
        _packs.Add(pack);
        foreach (PackedSnapshot entry in entries)
        {
            Add(entry.Name);
            _packed.Add(entry.Name, entry);
            pack.LiveBytes += entry.Footer.Snapshot.Bytes;
        }

        Invariant.Require(pack.LiveBytes <= pack.Bytes, $"{pack.LiveBytes} of {pack.Bytes} bytes in '{pack.Path}'");
    }

    /// <summary>It stays where it is for as long as it is kept.</summary>
    public void Pin(SnapshotName name)
    {
        _candidates.Remove(name);
        FindPacked(name)?.Pack.IsDamaged = true;
    }

    public void Remove(SnapshotName name)
    {
        _slots[name.Group] = SlotsOf(name.Group).Remove(name.Slot);
        _bases.Remove(name);
        if (_packed.Remove(name, out PackedSnapshot? entry))
        {
            entry.Pack.LiveBytes -= entry.Footer.Snapshot.Bytes;
            Invariant.Require(entry.Pack.LiveBytes >= 0, $"{entry.Pack.LiveBytes} bytes in '{entry.Pack.Path}'");
        }
        else
        {
            _candidates.Remove(name);
        }
    }

    /// <summary>Takes the packs in which nothing is kept any more.</summary>
    public List<SnapshotPack> TakeEmpty()
    {
        List<SnapshotPack> empty = _packs.FindAll(static pack => pack.LiveBytes == 0);
        _packs.RemoveAll(static pack => pack.LiveBytes == 0);
        return empty;
    }

    private void Add(SnapshotName name)
    {
        if (Contains(name))
        {
            Remove(name);
        }

        _slots[name.Group] = [.. SlotsOf(name.Group).Append(name.Slot).OrderDescending()];
    }
}
