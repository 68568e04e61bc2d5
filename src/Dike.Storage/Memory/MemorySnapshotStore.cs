using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Storage;

/// <summary>Snapshots in memory: the readable reference of what <see cref="ISnapshotStore"/> promises, and a store for tests and for groups that live in memory.</summary>
internal sealed class MemorySnapshotStore : ISnapshotStore
{
    private readonly Lock _gate = new();
    private readonly Dictionary<GroupId, List<(SnapshotInfo Snapshot, ReadOnlyMemory<byte>[] Blocks)>> _groups = [];

    // Of each group the last draft of a known snapshot; one that was disposed has no blocks.
    private readonly Dictionary<GroupId, Draft> _unfinished = [];

    /// <summary>Called before anything is written; what it throws is what happens to the write.</summary>
    internal Action Writing { get; set; } = static () => { };

    /// <inheritdoc/>
    public ISnapshotDraft Begin(GroupId group, int blockBytes, SnapshotInfo? snapshot = null)
    {
        lock (_gate)
        {
            var draft = new Draft(this, group, (snapshot, blockBytes), _unfinished.GetValueOrDefault(group));
            return snapshot is null ? draft : _unfinished[group] = draft;
        }
    }

    /// <inheritdoc/>
    public void DropBehind(GroupId group, Slot slot)
    {
        lock (_gate)
        {
            _groups.GetValueOrDefault(group)?.RemoveAll(entry => entry.Snapshot.Slot > slot);
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<Slot> List(GroupId group)
    {
        lock (_gate)
        {
            return _groups.TryGetValue(group, out List<(SnapshotInfo Snapshot, ReadOnlyMemory<byte>[] Blocks)>? kept) ? [.. kept.Select(entry => entry.Snapshot.Slot)] : [];
        }
    }

    /// <inheritdoc/>
    public ISnapshotReader? Find(GroupId group, Slot slot, UInt128 contentHash)
    {
        lock (_gate)
        {
            List<(SnapshotInfo Snapshot, ReadOnlyMemory<byte>[] Blocks)> kept = _groups.GetValueOrDefault(group) ?? [];
            (SnapshotInfo Snapshot, ReadOnlyMemory<byte>[] Blocks) found = kept.Find(entry => entry.Snapshot.Slot == slot && entry.Snapshot.ContentHash == contentHash);
            return found.Snapshot is null ? null : new Reader(found.Snapshot, found.Blocks);
        }
    }

    private void Add(GroupId group, SnapshotInfo snapshot, ReadOnlyMemory<byte>[] blocks)
    {
        lock (_gate)
        {
            List<(SnapshotInfo Snapshot, ReadOnlyMemory<byte>[] Blocks)> kept = _groups.GetValueOrDefault(group) ?? [];
            kept.RemoveAll(entry => entry.Snapshot.Slot == snapshot.Slot);
            kept.Add((snapshot, blocks));
            kept.Sort((left, right) => right.Snapshot.Slot.CompareTo(left.Snapshot.Slot));
            kept.RemoveRange(Math.Min(kept.Count, ISnapshotStore.Kept), Math.Max(0, kept.Count - ISnapshotStore.Kept));
            _groups[group] = kept;
        }
    }

    private sealed class Reader(SnapshotInfo snapshot, ReadOnlyMemory<byte>[] blocks) : ISnapshotReader
    {
        public SnapshotInfo Snapshot => snapshot;

        public int BlockBytes => blocks[0].Length;

        public int Read(int index, Span<byte> into)
        {
            blocks[index].Span.CopyTo(into);
            return blocks[index].Length;
        }

        public void Dispose()
        {
        }
    }

    private sealed class Draft : ISnapshotDraft
    {
        private readonly MemorySnapshotStore _store;
        private readonly GroupId _group;
        private readonly (SnapshotInfo? Snapshot, int BlockBytes) _plan;
        private ImmutableSortedDictionary<int, ReadOnlyMemory<byte>> _blocks;

        public Draft(MemorySnapshotStore store, GroupId group, (SnapshotInfo?, int) plan, Draft? earlier)
        {
            (_store, _group, _plan) = (store, group, plan);
            _blocks = earlier is not null && earlier._plan == plan ? earlier._blocks : ImmutableSortedDictionary<int, ReadOnlyMemory<byte>>.Empty;
            Resumed = [.. _blocks.Keys];
        }

        public IReadOnlyList<int> Resumed { get; }

        public void Write(int index, ReadOnlySpan<byte> block)
        {
            _store.Writing();
            _blocks = _blocks.SetItem(index, block.ToArray());
        }

        public int Read(int index, Span<byte> into)
        {
            _blocks[index].Span.CopyTo(into);
            return _blocks[index].Length;
        }

        public void Complete(SnapshotInfo snapshot)
        {
            ArgumentNullException.ThrowIfNull(snapshot);
            Invariant.Require(_blocks.Values.Sum(block => (long)block.Length) == snapshot.Bytes, $"{_blocks.Count} blocks of {snapshot}");
            _store.Writing();
            _store.Add(_group, snapshot, [.. _blocks.Values]);
        }

        public void Dispose() => _blocks = _blocks.Clear();
    }
}
