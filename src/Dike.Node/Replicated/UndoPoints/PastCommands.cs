using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A command that has succeeded, with all that its handler saw.</summary>
/// <param name="Slot">Its slot.</param>
/// <param name="Entry">The command.</param>
/// <param name="Stretch">What its context had in common with others.</param>
/// <param name="Findings">What it learnt from its context.</param>
/// <param name="Held">What it ran from, unless that is its own entry.</param>
internal readonly record struct PastCommand(Slot Slot, LogEntry Entry, BatchStretch Stretch, CommandFindings? Findings, HeldCommand? Held);

/// <summary>Slots of a batch that are applied one after the other under one version.</summary>
/// <param name="Batch">The batch.</param>
/// <param name="First">The first of them.</param>
/// <param name="Version">The active version.</param>
/// <param name="LogTime">The log time in ticks, which may be ahead of the batch's own.</param>
/// <param name="Seed">The seed of their random numbers.</param>
/// <param name="Secret">The secret of their ids, if the batch has one.</param>
/// <param name="Settings">The settings that they read, if the batch has any.</param>
internal readonly record struct BatchStretch(
    EntryBatch Batch, Slot First, int Version, long LogTime, ulong Seed, IdSecret? Secret = null, string? Settings = null)
{
    /// <inheritdoc cref="BatchHeader.TimerSalt"/>
    public ulong TimerSalt => Secret is null ? 0 : Seed;
}

/// <summary>
/// The commands of the last slots. The log is in memory anyway, so of most nothing has to be noted, or only where they stand in it. Owned by the <see cref="UndoPoints"/>,
/// and a part of them, which saves each note a step through memory: it must not be copied.
/// </summary>
internal struct PastCommands()
{
    private const int FindingBytes = 32;

    private readonly Dictionary<Slot, CommandFindings> _findings = [];
    private readonly HashSet<Slot> _passed = [];

    // Both by slot from the first on. A held command stands in a struct, because an array of a class checks the type of whatever it is given.
    private Place[] _places = [];
    private ValueTuple<HeldCommand?>[] _held = [];
    private Slot _first;

    // Not a list, whose checks would take as long as all else that a batch pays here.
    private BatchStretch[] _stretches = [];
    private int _count;
    private Slot _latest;

    /// <summary>How many slots it spans.</summary>
    public int Slots { get; private set; }

    /// <summary>How many bytes of arguments and tickets it keeps alive, about.</summary>
    public long Bytes { get; private set; }

    /// <summary>How many slots it would span before this one. In a shared log, those of other rings lie between its batches.</summary>
    public readonly long SlotsBefore(Slot next) => _count == 0 ? 0 : next.Value - _first.Value;

    /// <summary>The next commands are of this stretch.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Enter(in BatchStretch stretch, bool areLinked)
    {
        // A slot whose command was undone is entered again, for its skip.
        Invariant.Require(stretch.First >= _latest, $"slot {stretch.First} after {_latest}");
        if (_count == 0 || _count == _stretches.Length)
        {
            BeginOrGrow(stretch.First);
        }

        // Member by member: the JIT copies a whole struct with a reference into the heap by `rep movs`, which is slow to start.
        _stretches[_count++] = new(stretch.Batch, stretch.First, stretch.Version, stretch.LogTime, stretch.Seed, stretch.Secret, stretch.Settings);
        _latest = stretch.First;
        Bytes += stretch.Batch.Payload.Length;
        Slots = (int)(stretch.Batch.Last.Value + 1 - _first.Value);
        if (areLinked)
        {
            MakeRoomForLinks();
        }
    }

    /// <summary>Commands of the last stretch may be linked from now on.</summary>
    public void MakeRoomForLinks()
    {
        if (Slots > _places.Length)
        {
            Array.Resize(ref _places, Math.Max(Slots, 2 * _places.Length));
        }
    }

    /// <summary>Where the command that runs at a slot notes one thing more that it has learnt.</summary>
    public CommandFindings NoteFinding(Slot slot)
    {
        Invariant.Require(_count > 0 && slot >= _latest, $"slot {slot} in {Slots} slots");
        Bytes += FindingBytes;
        return CollectionsMarshal.GetValueRefOrAddDefault(_findings, slot, out _) ??= new();
    }

    /// <summary>Notes where a command stands, so that it need not be searched for. An assert here would double what that costs.</summary>
    /// <param name="slot">Its slot, which is of the last stretch.</param>
    /// <param name="offset">Its <see cref="LogEntry.Offset"/>, unless it was held.</param>
    /// <param name="before">The number of the one before it on the same machine, or 0.</param>
    /// <returns>Its number: that of its slot, counted from 1.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Link(Slot slot, int offset, int before)
    {
        int index = IndexOf(slot);
        _places[index] = new Place(offset, before);
        return index + 1;
    }

    /// <summary>Keeps a command that has run at a slot of the last stretch and does not stand in its entry.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Hold(Slot slot, HeldCommand held)
    {
        (ValueTuple<HeldCommand?>[] all, int index) = (_held, IndexOf(slot));
        if ((uint)index < (uint)all.Length)
        {
            all[index].Item1 = held;
        }
        else
        {
            GrowAndHold(index, held);
        }
    }

    /// <summary>
    /// Timers with so many bytes of arguments were set, which may be held here later. They are counted here to keep <see cref="Hold"/> short; those that were pending
    /// before these slots took their memory already.
    /// </summary>
    public void Weigh(long timerBytes) => Bytes += timerBytes;

    /// <summary>The command in the entry of a slot has not run there: a search must pass it over.</summary>
    public void Pass(Slot slot)
    {
        Invariant.Require(_count > 0 && slot >= _latest, $"slot {slot} in {Slots} slots");
        _passed.Add(slot);
    }

    /// <summary>The last so many commands in front of a slot whose keys are those of one machine, the oldest first. None of them may have failed.</summary>
    public IEnumerable<PastCommand> Search(int count, Slot end, Predicate<string> isOfMachine, GroupId group)
    {
        var found = new Stack<PastCommand>();
        for (int at = _count - 1; at >= 0 && found.Count < count; end = _stretches[at--].First)
        {
            BatchStretch stretch = _stretches[at];
            if (BatchCodec.HostedGroupOf(stretch.Batch.Payload.Span) is not 0 and int ring && ring != group.Value)
            {
                // Its keys are another ring's, whatever their names.
                continue;
            }

            ArraySegment<LogEntry> entries = BatchCodec.Decode(stretch.Batch.Payload).Entries;
            for (var slot = new Slot(Math.Min(end.Value - 1, stretch.Batch.Last.Value)); slot >= stretch.First && found.Count < count; slot = new Slot(slot.Value - 1))
            {
                LogEntry entry = HeldAt(slot, group, stretch) ?? entries[(int)(slot.Value - stretch.Batch.First.Value)];
                if (entry is { Kind: LogEntryKind.Command, Method: not TransactionPart.Tag } && !_passed.Contains(slot) && isOfMachine(entry.Key))
                {
                    found.Push(new PastCommand(slot, entry, stretch, _findings.GetValueOrDefault(slot), HeldAt(slot)));
                }
            }
        }

        Invariant.Require(found.Count == count, $"{found.Count} of {count} commands in {Slots} slots from {_first}");
        return found;
    }

    /// <summary>The commands of one machine that were linked, up to the one with this number, the oldest first. Each is read when it is asked for: all at once would be megabytes.</summary>
    public IEnumerable<PastCommand> Through(int last, GroupId group)
    {
        Invariant.Require(last <= Slots, $"command {last} in {Slots} slots");
        var found = new Stack<int>();
        for (int number = last; number > 0; number = _places[number - 1].Before)
        {
            found.Push(number - 1);
        }

        foreach (int index in found)
        {
            yield return At(index, group);
        }
    }

    public void Clear()
    {
        Array.Clear(_held, 0, Math.Min(Slots, _held.Length));
        Array.Clear(_stretches, 0, _count);
        _findings.Clear();
        _passed.Clear();
        (Bytes, Slots, _count, _latest) = (0, 0, 0, Slot.None);
    }

    private void BeginOrGrow(Slot first)
    {
        Invariant.Require(_count <= _stretches.Length, $"{_count} stretches in room for {_stretches.Length}");
        _first = _count == 0 ? first : _first;
        if (_count == _stretches.Length)
        {
            Array.Resize(ref _stretches, Math.Max(4, 2 * _count));
        }
    }

    private void GrowAndHold(int index, HeldCommand held)
    {
        Invariant.Require(index >= 0 && index < Slots, $"command {index} in {Slots} slots");
        Array.Resize(ref _held, Math.Max(Slots, 2 * _held.Length));
        _held[index].Item1 = held;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int IndexOf(Slot slot) => (int)(slot.Value - _first.Value);

    private LogEntry? HeldAt(Slot slot, GroupId group, in BatchStretch stretch) => HeldAt(slot)?.ToCommand(group, slot, default, stretch.TimerSalt);

    private HeldCommand? HeldAt(Slot slot) => IndexOf(slot) < _held.Length ? _held[IndexOf(slot)].Item1 : null;

    private PastCommand At(int index, GroupId group)
    {
        Slot slot = _first + index;
        int found = _stretches.AsSpan(0, _count).BinarySearch(new Wanted(slot));
        BatchStretch stretch = _stretches[found >= 0 ? found : Math.Max(0, ~found - 1)];
        Invariant.Require(stretch.First <= slot && slot <= stretch.Batch.Last, $"slot {slot} in {Slots} slots from {_first}");
        LogEntry entry = HeldAt(slot, group, stretch) ?? BatchCodec.CommandAt(stretch.Batch.Payload, _places[index].Offset);
        return new PastCommand(slot, entry, stretch, _findings.GetValueOrDefault(slot), HeldAt(slot));
    }

    /// <param name="Offset">A command's <see cref="LogEntry.Offset"/>.</param>
    /// <param name="Before">The number of the command before it on the same machine, or 0.</param>
    private readonly record struct Place(int Offset, int Before);

    private readonly struct Wanted(Slot slot) : IComparable<BatchStretch>
    {
        public int CompareTo(BatchStretch other) => slot.Value.CompareTo(other.First.Value);
    }
}
