using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// What this replica has done in its last slots, to name the first command at which it differs from another. It decides nothing, and is not
/// replicated. A mark covers the chain of results, and also what a procedure has passed to its commands.
/// </summary>
internal sealed class SlotTrail
{
    private readonly Queue<(Slot Slot, uint Method, string Key)> _held = new();
    private long _steps;

    public SlotMarks Marks { get; } = new();

    /// <summary>The last short hashes of the states, by the groups of a shared log's rings, or by 0 for a ring with its own log.</summary>
    public (Slot Slot, ImmutableArray<(int Group, uint Hash)> Rings) States { get; set; }

    public void NoteStep(string key, ReadOnlySpan<byte> arguments) =>
        _steps = (long)XxHash3.HashToUInt64(arguments, (long)XxHash3.HashToUInt64(MemoryMarshal.AsBytes(key.AsSpan()), _steps));

    /// <summary>A timer or a message runs a command, which its entry does not name.</summary>
    public void NoteHeld(Slot slot, uint method, string key)
    {
        if (_held.Count == SlotMarks.Capacity)
        {
            _held.Dequeue();
        }

        _held.Enqueue((slot, method, key));
    }

    public void Pass(Slot slot, UInt128 chain)
    {
        Marks.Add(slot, (ushort)((long)(ulong)chain ^ _steps));
        _steps = 0;
    }

    public (uint Method, string Key)? FindHeld(Slot slot) =>
        _held.FirstOrDefault(one => one.Slot == slot) is { Key: not null } held ? (held.Method, held.Key) : null;

    public void DropHeld(Slot through)
    {
        while (_held.TryPeek(out (Slot Slot, uint Method, string Key) first) && first.Slot <= through)
        {
            _held.Dequeue();
        }
    }
}
