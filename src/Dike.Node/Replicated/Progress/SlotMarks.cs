using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Two bytes for each of the last slots of one replica. Replicas that have done the same in a slot have the same mark for it.</summary>
internal sealed class SlotMarks
{
    /// <summary>At least so many are kept until they are dropped, and less than twice as many.</summary>
    public const int Capacity = 4_096;

    private readonly List<ushort> _marks = [];

    /// <summary>The last slot that has had a mark.</summary>
    public Slot Last { get; private set; }

    /// <summary>The slot before the first mark that is kept.</summary>
    public Slot Before => new(Last.Value - _marks.Count);

    /// <summary>A gap, or a step back, drops the earlier ones.</summary>
    public void Add(Slot slot, ushort mark)
    {
        if (slot != Last + 1)
        {
            _marks.Clear();
        }
        else if (_marks.Count == (2 * Capacity) - 1)
        {
            _marks.RemoveRange(0, Capacity - 1);
        }

        _marks.Add(mark);
        Last = slot;
    }

    /// <summary>Those that are kept after one slot and through another.</summary>
    public ReadOnlySpan<ushort> Between(Slot after, Slot through)
    {
        int end = CountThrough(through);
        return CollectionsMarshal.AsSpan(_marks)[Math.Min(CountThrough(after), end)..end];
    }

    public void DropThrough(Slot slot) => _marks.RemoveRange(0, CountThrough(slot));

    private int CountThrough(Slot slot) => (int)Math.Clamp(slot.Value - Before.Value, 0, _marks.Count);
}
