using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dike.Node.Groups.Timers;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Groups;

/// <summary>A command that has succeeded, with all that its handler saw.</summary>
/// <param name="Slot">Its slot.</param>
/// <param name="Entry">The command.</param>
/// <param name="Stretch">What its context had in common with others.</param>
/// <param name="Findings">What it learnt from its context.</param>
internal readonly record struct PastCommand(Slot Slot, LogEntry Entry, BatchStretch Stretch, CommandFindings? Findings);

/// <summary>Slots of a batch that are applied one after the other under one version.</summary>
/// <param name="Batch">The batch.</param>
/// <param name="First">The first of them.</param>
/// <param name="Version">The active version.</param>
/// <param name="LogTime">The log time in ticks, which may be ahead of the batch's own.</param>
/// <param name="Seed">The seed of their random numbers.</param>
internal readonly record struct BatchStretch(EntryBatch Batch, Slot First, int Version, long LogTime, ulong Seed);

/// <summary>Where a command is among the <see cref="PastCommands"/>.</summary>
/// <param name="Slot">The low bits of its slot.</param>
/// <param name="Offset">Its <see cref="LogEntry.Offset"/>, or the complement of its timer's place among those that have fired.</param>
internal readonly record struct CommandPlace(int Slot, int Offset);

/// <summary>
/// The commands of the last slots. The log is in memory anyway, so of most nothing has to be noted but where they stand in it. Owned by the <see cref="UndoPoints"/>.
/// </summary>
internal sealed class PastCommands
{
    private const int FindingBytes = 32;

    private readonly List<BatchStretch> _stretches = [];

    // What the log does not say. A timer stands in a struct, because an array of a class checks the type of whatever it is given.
    private readonly Dictionary<Slot, CommandFindings> _findings = [];
    private ValueTuple<PendingTimer>[] _timers = [];
    private int _timerCount;

    /// <summary>How many slots it spans.</summary>
    public long Slots => _stretches.Count == 0 ? 0 : _stretches[^1].Batch.Last.Value + 1 - _stretches[0].First.Value;

    /// <summary>How many bytes of arguments and tickets it keeps alive, about.</summary>
    public long Bytes { get; private set; }

    /// <summary>The next commands are of this stretch.</summary>
    public void Enter(in BatchStretch stretch)
    {
        Invariant.Require(_stretches.Count == 0 || stretch.First > _stretches[^1].First, $"slot {stretch.First} behind {Slots} slots");
        _stretches.Add(stretch);
        Bytes += stretch.Batch.Payload.Length;
    }

    /// <summary>Where the command that runs at a slot notes one thing more that it has learnt.</summary>
    public CommandFindings NoteFinding(Slot slot)
    {
        Invariant.Require(_stretches.Count > 0 && slot >= _stretches[^1].First, $"slot {slot} in {Slots} slots");
        Bytes += FindingBytes;
        return CollectionsMarshal.GetValueRefOrAddDefault(_findings, slot, out _) ??= new();
    }

    /// <summary>Keeps a timer whose command has run, until <see cref="Clear"/>. An assert here would double what that costs.</summary>
    /// <returns>What stands for it as <see cref="CommandPlace.Offset"/>.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Keep(PendingTimer timer)
    {
        Bytes += timer.Arguments.Length;
        int count = _timerCount++;
        if (count == _timers.Length)
        {
            Array.Resize(ref _timers, Math.Max(4, 2 * count));
        }

        _timers[count].Item1 = timer;
        return ~count;
    }

    public PastCommand At(GroupId group, CommandPlace place)
    {
        Slot slot = _stretches[0].First + unchecked(place.Slot - (int)_stretches[0].First.Value);
        int found = CollectionsMarshal.AsSpan(_stretches).BinarySearch(new Wanted(slot));
        BatchStretch stretch = _stretches[found >= 0 ? found : Math.Max(0, ~found - 1)];
        Invariant.Require(stretch.First <= slot && slot <= stretch.Batch.Last, $"slot {slot} in {Slots} slots from {_stretches[0].First}");
        LogEntry entry = place.Offset < 0 ? _timers[~place.Offset].Item1.ToCommand(group, slot, default) : BatchCodec.CommandAt(stretch.Batch.Payload, place.Offset);
        return new PastCommand(slot, entry, stretch, _findings.GetValueOrDefault(slot));
    }

    public void Clear()
    {
        _stretches.Clear();
        _findings.Clear();
        Array.Clear(_timers, 0, _timerCount);
        (Bytes, _timerCount) = (0, 0);
    }

    private readonly struct Wanted(Slot slot) : IComparable<BatchStretch>
    {
        public int CompareTo(BatchStretch other) => slot.Value.CompareTo(other.First.Value);
    }
}
