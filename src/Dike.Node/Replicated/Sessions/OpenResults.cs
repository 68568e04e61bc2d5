using System.Runtime.InteropServices;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The results of one session that its caller may still ask for, in the order of their sequences. Nearly all come at the end and leave at the front, with hundreds between: neither moves the
/// others. Owned by the <see cref="Session"/>.
/// </summary>
internal sealed class OpenResults
{
    private readonly List<(ulong Sequence, StoredResult Result)> _items = [];

    // So many at the front have left.
    private int _gone;

    public SessionMemory Memory { get; } = new();

    public int Count => _items.Count - _gone;

    /// <summary>Valid until the next change.</summary>
    public ReadOnlySpan<(ulong Sequence, StoredResult Result)> All => CollectionsMarshal.AsSpan(_items)[_gone..];

    public StoredResult? Find(ulong sequence) => IndexOf(sequence) is >= 0 and int index ? All[index].Result : null;

    /// <summary>False if the sequence has a result already.</summary>
    public bool TryAdd(ulong sequence, StoredResult result)
    {
        int index = IndexOf(sequence);
        if (index < 0)
        {
            _items.Insert(_gone + ~index, (sequence, result));
            Memory.Add(result.MemoryBytes);
        }

        return index < 0;
    }

    public void Replace(ulong sequence, StoredResult result)
    {
        int index = IndexOf(sequence);
        Invariant.Require(index >= 0, $"sequence {sequence} among {Count}");
        Memory.Add(result.MemoryBytes - _items[_gone + index].Result.MemoryBytes);
        _items[_gone + index] = (sequence, result);
    }

    public void DropThrough(ulong sequence)
    {
        while (_gone < _items.Count && _items[_gone].Sequence <= sequence)
        {
            Memory.Add(-_items[_gone].Result.MemoryBytes);
            _items[_gone++] = default;
        }

        if (_gone >= Count)
        {
            _items.RemoveRange(0, _gone);
            _gone = 0;
        }

        Invariant.Require(Count == 0 || All[0].Sequence > sequence, $"{Count} left behind {sequence}");
    }

    /// <summary>Drops what a release covers. The list shrinks, because the session may get no further command.</summary>
    public void Drop(SessionRelease release)
    {
        _items.RemoveRange(0, _gone);
        _gone = 0;
        Memory.Add(-_items.Where(item => release.Covers(item.Sequence)).Sum(item => item.Result.MemoryBytes));
        _items.RemoveAll(item => release.Covers(item.Sequence));
        _items.TrimExcess();
    }

    /// <summary>Its place, or the complement of the place that it would get.</summary>
    private int IndexOf(ulong sequence) => Count == 0 || _items[^1].Sequence < sequence ? ~Count : All.BinarySearch(new Wanted(sequence));

    private readonly struct Wanted(ulong sequence) : IComparable<(ulong Sequence, StoredResult Result)>
    {
        public int CompareTo((ulong Sequence, StoredResult Result) other) => sequence.CompareTo(other.Sequence);
    }
}
