using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>A command that has succeeded: with its <see cref="BatchSetting"/>, all that its handler saw.</summary>
/// <param name="Slot">Its slot.</param>
/// <param name="Entry">The command.</param>
/// <param name="Findings">Those of its context.</param>
internal readonly record struct PastCommand(Slot Slot, LogEntry Entry, CommandFindings? Findings);

/// <summary>What the contexts of a batch's commands have in common, up to a change of the version.</summary>
/// <param name="First">The slot of the first that has a context.</param>
/// <param name="Version">The active version.</param>
/// <param name="Time">The log time, which may be ahead of the batch's own.</param>
/// <param name="Seed">The seed of their random numbers.</param>
internal readonly record struct BatchSetting(Slot First, int Version, DateTimeOffset Time, ulong Seed);

/// <summary>Where a command is among the <see cref="PastCommands"/>.</summary>
/// <param name="Slot">The low bits of its slot.</param>
/// <param name="Offset">Its <see cref="LogEntry.Offset"/>, or the complement of its place among those that are kept whole.</param>
internal readonly record struct CommandPlace(int Slot, int Offset);

/// <summary>
/// The commands of the last slots. The log is in memory anyway, so of most nothing has to be noted but where they stand in it. Owned by the <see cref="UndoPoints"/>.
/// </summary>
internal sealed class PastCommands
{
    private const int TicketBytes = 32;

    private readonly List<EntryBatch> _batches = [];
    private readonly List<BatchSetting> _settings = [];

    // Those of which the log does not say all: they have findings, or come from a timer.
    private readonly List<PastCommand> _whole = [];

    // That of the last setting, if it is of the last batch; otherwise 0, which no context has.
    private int _version;

    /// <summary>How many slots it spans.</summary>
    public long Slots => _batches.Count == 0 ? 0 : _batches[^1].Last.Value + 1 - _batches[0].First.Value;

    /// <summary>How many bytes of arguments and tickets it keeps alive, about.</summary>
    public long Bytes { get; private set; }

    /// <summary>The next commands are of this batch.</summary>
    public void Enter(EntryBatch batch)
    {
        Invariant.Require(_batches.Count == 0 || batch.First >= _batches[^1].First, $"{batch} behind {Slots} slots");
        _batches.Add(batch);
        Bytes += batch.Payload.Length;
        _version = 0;
    }

    /// <summary>Keeps a command until <see cref="Clear"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public CommandPlace Keep(in LogEntry entry, Slot slot, CommandContext? context) => new(
        unchecked((int)slot.Value), entry.Offset > 0 && (context is null || (context.Version == _version && context.Findings is null)) ? entry.Offset : KeepMore(entry, slot, context));

    public PastCommand At(CommandPlace place)
    {
        Slot slot = _batches[0].First + unchecked(place.Slot - (int)_batches[0].First.Value);
        int batch = CollectionsMarshal.AsSpan(_batches).BinarySearch(new Wanted(slot));
        Invariant.Require(batch >= 0, $"slot {slot} in {Slots} slots from {_batches[0].First}");
        return place.Offset < 0 ? _whole[~place.Offset] : new PastCommand(slot, BatchCodec.CommandAt(_batches[batch].Payload, place.Offset), null);
    }

    /// <summary>That of a command which had a context.</summary>
    public BatchSetting SettingAt(Slot slot)
    {
        int found = CollectionsMarshal.AsSpan(_settings).BinarySearch(new Wanted(slot));
        Invariant.Require(found != ~0, $"slot {slot} before all {_settings.Count} settings");
        return _settings[found >= 0 ? found : ~found - 1];
    }

    public void Clear()
    {
        _batches.Clear();
        _settings.Clear();
        _whole.Clear();
        (Bytes, _version) = (0, 0);
    }

    private int KeepMore(in LogEntry entry, Slot slot, CommandContext? context)
    {
        if (context is not null && context.Version != _version)
        {
            _settings.Add(new BatchSetting(slot, _version = context.Version, context.Time, context.Seed));
        }

        if (entry.Offset > 0 && context?.Findings is null)
        {
            return entry.Offset;
        }

        _whole.Add(new PastCommand(slot, entry, context?.Findings));
        Bytes += entry.Arguments.Length + (TicketBytes * (context?.Findings?.OpenTickets.Count ?? 0));
        return ~(_whole.Count - 1);
    }

    private readonly struct Wanted(Slot slot) : IComparable<EntryBatch>, IComparable<BatchSetting>
    {
        public int CompareTo(EntryBatch? other) => slot < other!.First ? -1 : slot > other.Last ? 1 : 0;

        public int CompareTo(BatchSetting other) => slot.Value.CompareTo(other.First.Value);
    }
}
