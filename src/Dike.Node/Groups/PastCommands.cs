using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>A command that has succeeded: all that its handler saw.</summary>
/// <param name="Slot">Its slot.</param>
/// <param name="Entry">The command.</param>
/// <param name="Context">Null unless it asked for one.</param>
internal readonly record struct PastCommand(Slot Slot, LogEntry Entry, CommandContext? Context);

/// <summary>Where a command is among the <see cref="PastCommands"/>.</summary>
/// <param name="Slot">The low bits of its slot.</param>
/// <param name="Offset">Its <see cref="LogEntry.Offset"/>, or the complement of its place among those that are kept whole.</param>
internal readonly record struct CommandPlace(int Slot, int Offset);

/// <summary>
/// The commands of the last slots. The log is in memory anyway, so of most nothing has to be noted but where they stand in it. Owned by the <see cref="UndoPoints"/>.
/// </summary>
internal sealed class PastCommands
{
    private readonly List<EntryBatch> _batches = [];

    // Those of which the log does not say all: they have a context, or come from a timer.
    private readonly List<PastCommand> _whole = [];

    /// <summary>How many slots it spans.</summary>
    public long Slots => _batches.Count == 0 ? 0 : _batches[^1].Last.Value + 1 - _batches[0].First.Value;

    /// <summary>How many bytes of arguments and values it keeps alive, about.</summary>
    public long Bytes { get; private set; }

    /// <summary>The next commands are of this batch.</summary>
    public void Enter(EntryBatch batch)
    {
        Invariant.Require(_batches.Count == 0 || batch.First >= _batches[^1].First, $"{batch} behind {Slots} slots");
        _batches.Add(batch);
        Bytes += batch.Payload.Length;
    }

    /// <summary>Keeps a command until <see cref="Clear"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public CommandPlace Keep(in LogEntry entry, Slot slot, CommandContext? context) =>
        new(unchecked((int)slot.Value), context is null && entry.Offset > 0 ? entry.Offset : KeepWhole(entry, slot, context));

    public PastCommand At(CommandPlace place)
    {
        Slot slot = _batches[0].First + unchecked(place.Slot - (int)_batches[0].First.Value);
        int batch = CollectionsMarshal.AsSpan(_batches).BinarySearch(new Wanted(slot));
        Invariant.Require(batch >= 0, $"slot {slot} in {Slots} slots from {_batches[0].First}");
        return place.Offset < 0 ? _whole[~place.Offset] : new PastCommand(slot, BatchCodec.CommandAt(_batches[batch].Payload, place.Offset), null);
    }

    public void Clear()
    {
        _batches.Clear();
        _whole.Clear();
        Bytes = 0;
    }

    private int KeepWhole(in LogEntry entry, Slot slot, CommandContext? context)
    {
        _whole.Add(new PastCommand(slot, entry, context));
        Bytes += entry.Arguments.Length;
        if (context is { Timers.Count: > 0 } or { Completions.Count: > 0 })
        {
            Bytes += context.Timers.Sum(static timer => timer.Arguments.LongLength) + context.Completions.Sum(static completion => completion.Value?.LongLength ?? 0);
        }

        return ~(_whole.Count - 1);
    }

    private readonly struct Wanted(Slot slot) : IComparable<EntryBatch>
    {
        public int CompareTo(EntryBatch? other) => slot < other!.First ? -1 : slot > other.Last ? 1 : 0;
    }
}
