using System.Buffers;
using System.Runtime.CompilerServices;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>What became of the state that a command has left.</summary>
internal enum Settlement
{
    Done,
    NotExported,
    NotImported,

    /// <summary>Something is in two places that may not be, or the import that would have parted them has failed.</summary>
    Shared,
}

/// <summary>
/// The undo points of the machines that a group has changed last, and the commands since: until the group's first undo, which searches the log, one that succeeds is only counted; from then on it pays for a note of where
/// it stands there. Bounded, because each point is as large as its state. Owned by the <see cref="CommandRunner"/>.
/// </summary>
/// <param name="type">The class of the machines.</param>
/// <param name="notes">Has the clock. Without one, only numbers and bytes bound the commands.</param>
internal sealed class UndoPoints(MachineType type, IHandlerNotes? notes = null)
{
    /// <summary>So many machines have a point, however large they are.</summary>
    public const int LeastPoints = CacheLimits.LeastKeys;

    /// <summary>So many do, as long as their exports take no more than <see cref="MostBytes"/>.</summary>
    public const int MostPoints = 1_024;
    public const int MostBytes = 512 << 10;

    /// <summary>
    /// The points begin anew with the first batch behind so many slots, or behind commands of so many more bytes than the exports have. That is more than lie between two snapshots,
    /// whose exports cost nothing more, as long as key and arguments of a command take up to some 60 bytes.
    /// </summary>
    public const int MostSlots = 131_072;
    public const int MostCommandBytes = 8 << 20;

    /// <summary>
    /// A group that has had an undo may have more, and all groups wait while it runs commands again. So its points begin anew as well when those have taken this long to apply, a tenth of the usual
    /// election timeout, and more for <see cref="ExportBytesPerMicrosecond">large exports</see>. A bound on their number would have quick commands pay for exports which shorten no wait worth speaking of.
    /// </summary>
    public static readonly TimeSpan MostTime = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The same before a group's first undo, half the usual election timeout. Most groups never have one, so only commands of some microseconds pay for this bound;
    /// without it one exception behind commands of a millisecond would stop every node of the group for a minute.
    /// </summary>
    public static readonly TimeSpan MostTimeAtFirst = TimeSpan.FromMilliseconds(250);

    /// <summary>Several times as slow as an export is, so that a large state, whose import takes long in any case, is not exported most of the time.</summary>
    public const int ExportBytesPerMicrosecond = 32;

    /// <summary>A small state is cheap to export, whatever its handlers cost to run again.</summary>
    public const int LeastCommandsPerPoint = 64;

    /// <summary>A byte of a dictionary takes some nanoseconds to export, so a command pays about one.</summary>
    private const int CommandsPerExportByte = 8;

    /// <summary>A buffer above this size is not kept for a much smaller state: one large key would in time make all of them large.</summary>
    private const int SmallBytes = 64 << 10;

    /// <summary>A group that has applied so many slots between two snapshots will need its memory again.</summary>
    private const int BusySlots = 16_384;

    private const long NotEntered = long.MinValue;

    private readonly bool _replays = type.Replays;
    private readonly List<UndoPoint> _points = [];
    private readonly SharedObjects _shared = new();
    private ArrayBufferWriter<byte> _free = new();
    private PastCommands _commands = new();

    // An era ends when the commands so far are given up; the stamp grows then, and whenever a point is taken from its machine.
    private long _era;
    private long _stamp;
    private long _timerBytes;

    // In ticks: a TimeSpan checks each sum for an overflow, and these are made for each batch.
    private long _applied;
    private long _entered = NotEntered;
    private int _next;
    private bool _wasFull;
    private bool _hasUndone;

    /// <summary>How many bytes the buffers of the points take.</summary>
    public long Bytes { get; private set; }

    /// <summary>Why the last export or settlement failed that did.</summary>
    public Exception? Failure { get; private set; }

    private long Now => notes is null ? 0 : notes.Now.Ticks;

    /// <summary>A step is about to change a machine. No rollback can run a step again, so the next command exports the machine anew.</summary>
    public static void Detach(ref KeptMachine kept)
    {
        kept.Credit = 0;
        if (kept.Point?.Machine == kept.Machine)
        {
            kept.Point.Machine = null;
        }
    }

    /// <summary>The next commands are of this stretch.</summary>
    /// <param name="stretch">The stretch.</param>
    /// <param name="timerBytes">The <see cref="TimerTable.BytesEverSet"/> so far.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Enter(in BatchStretch stretch, long timerBytes)
    {
        if (!_replays)
        {
            return;
        }

        // Below the least that any bound can be, none has to be worked out.
        bool isFar = _commands.SlotsBefore(stretch.First) >= MostSlots;
        if (timerBytes != _timerBytes || isFar || _commands.Bytes > MostCommandBytes || _applied > MostTime.Ticks)
        {
            KeepBounds(timerBytes, isFar);
        }

        _commands.Enter(stretch, _hasUndone);
        if (_entered == NotEntered)
        {
            _entered = Now;
        }
    }

    /// <summary>The stretches that were entered have been applied.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Leave()
    {
        if (_entered != NotEntered)
        {
            long now = Now;
            Invariant.Require(now >= _entered, $"{now} after {_entered}");
            (_applied, _entered) = (_applied + (now - _entered), NotEntered);
        }
    }

    /// <summary>Sees to it that a point leads to the machine as it is, with room for one more command. False if that takes an export, which fails or finds what a proof has ruled out.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryPrepare(ref KeptMachine kept) => kept.Credit > _stamp || TryRenew(ref kept);

    /// <summary>
    /// Exports the machine behind a command, which must leave what an import would make: where places have an array in common, the import of the machine takes its place.
    /// Unless that succeeds, the machine and its point stay as they are.
    /// </summary>
    public Settlement Settle(ref KeptMachine kept)
    {
        if (!TryExport(kept.Machine))
        {
            return Settlement.NotExported;
        }

        if (Parted(kept.Machine, mayCopy: true) is not { } machine)
        {
            return Settlement.Shared;
        }

        if (type.Contract.NeedsTrialImport && type.FindImportFault(_free.WrittenSpan) is { } fault)
        {
            Failure = fault;
            return Settlement.NotImported;
        }

        Keep(ref kept, machine);
        return Settlement.Done;
    }

    /// <summary>Whether what commands have left that were not checked has nothing in two places. An import would part them, and nobody would know.</summary>
    public bool IsSound(in KeptMachine kept) => kept.Last == 0 || Parted(kept.Machine, mayCopy: false) is not null;

    /// <summary>Somebody else has just exported a machine. If that has a point, this is its next one.</summary>
    public void Adopt(ref KeptMachine kept, ReadOnlySpan<byte> state)
    {
        Invariant.Require(kept.Last == 0 || _replays, $"command {kept.Last} since an export, where none is run again");
        if (kept.Last != 0 && kept.Point?.Machine == kept.Machine)
        {
            _free.ResetWrittenCount();
            _free.Write(state);
            Keep(ref kept, kept.Machine);
        }
    }

    /// <summary>A command has succeeded on a machine that was prepared for it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(ref KeptMachine kept, in LogEntry entry, HeldCommand? held, Slot slot)
    {
        // The first undo ends an era, so a machine whose commands were only counted is exported before one is linked.
        kept.Last = _hasUndone ? _commands.Link(slot, entry.Offset, kept.Last) : -1;
        kept.Credit--;
        if (held is not null)
        {
            _commands.Hold(slot, held);
        }
    }

    /// <summary>The command of a slot is decided and leaves no trace there: it does not run, or fails without needing an undo.</summary>
    public void Pass(Slot slot)
    {
        if (!_hasUndone && _replays)
        {
            _commands.Pass(slot);
        }
    }

    /// <summary>The commands that lead from its point to the machine of a key that was prepared for the command of a slot, the oldest first.</summary>
    public IEnumerable<PastCommand> CommandsOf(in KeptMachine kept, string key, Slot slot, GroupId group)
    {
        Invariant.Require(LeadsTo(kept), $"credit {kept.Credit} at stamp {_stamp}, era {kept.Point?.Era} of {_era}, room for {kept.Room}");
        return kept.Last >= 0
            ? _commands.Through(kept.Last, group)
            : _commands.Search(kept.Point!.Room - kept.Room, slot, other => other == key || type.Contract.Scope == StateScope.Partition, group);
    }

    /// <summary>Where the command that runs at a slot notes one thing more that it has learnt; null if commands never run again.</summary>
    public CommandFindings? NoteFinding(Slot slot) => _replays ? _commands.NoteFinding(slot) : null;

    /// <summary>A machine was made again from a point, and takes the place of its old one.</summary>
    /// <returns>False if the commands since the point have left what a proof has ruled out.</returns>
    public bool Undone(ref KeptMachine kept, object machine)
    {
        Invariant.Require(kept.Room > 0 && kept.Machine != machine, $"room for {kept.Room} commands");
        kept.Point!.Machine = kept.Machine = machine;

        // Failures come in runs: the next one must not run all those commands once more.
        kept.Credit = kept.Last == 0 ? kept.Credit : 0;
        if (!_hasUndone)
        {
            (_hasUndone, _applied, _entered) = (true, 0, Now);
            _commands.MakeRoomForLinks();
            EndEra();
        }

        // Without proofs this would be an import of the state as it is now, and what a restore rebuilds must not depend on where the point was.
        if (kept.Last != 0 && type.Contract.Undo == UndoKind.Export)
        {
            if (!TryExport(machine) || !IsSound(kept))
            {
                return false;
            }

            Keep(ref kept, type.Import(_free.WrittenSpan));
        }

        return true;
    }

    /// <summary>The log so far is about to be cut: nothing of it is held here any more. Unless the group is busy, it gives up its memory, too.</summary>
    /// <param name="isFinal">Whether the snapshot is out of turn, as that of a group which has gone quiet. No further one may follow.</param>
    public void ReleaseLog(bool isFinal = false)
    {
        bool isBusy = !isFinal && (_wasFull || _commands.Slots >= BusySlots);
        DropCommands();
        if (!isBusy)
        {
            _commands = new PastCommands();
            Trim(0, null);
        }

        _wasFull = false;
    }

    private void KeepBounds(long timerBytes, bool isFar)
    {
        Invariant.Require(timerBytes >= _timerBytes, $"{timerBytes} bytes of timers after {_timerBytes}");
        _commands.Weigh(timerBytes - _timerBytes);
        _timerBytes = timerBytes;
        TimeSpan mostTime = (_hasUndone ? MostTime : MostTimeAtFirst) + TimeSpan.FromMicroseconds(Bytes / ExportBytesPerMicrosecond);
        if (isFar || _commands.Bytes > MostCommandBytes + Bytes || _applied > mostTime.Ticks)
        {
            _wasFull = true;
            DropCommands();
        }
    }

    private bool LeadsTo(in KeptMachine kept) => kept is { Room: > 0, Point: { } point } && point.Machine == kept.Machine && (kept.Last == 0 || point.Era == _era);

    private bool TryRenew(ref KeptMachine kept)
    {
        if (LeadsTo(kept))
        {
            (kept.Credit, kept.Point!.Era) = (_stamp + kept.Room, _era);
            return true;
        }

        bool isExported = TryExport(kept.Machine) && IsSound(kept);
        if (isExported)
        {
            Keep(ref kept, kept.Machine);
        }

        return isExported;
    }

    /// <summary>The machine that was just exported if it has nothing in two places, or else its import where copies may mend that; null where they may not.</summary>
    private object? Parted(object machine, bool mayCopy)
    {
        try
        {
            type.Visit(machine, _shared);
            return !_shared.NeedsCopies ? machine : mayCopy ? type.Import(_free.WrittenSpan) : throw new InvalidOperationException("An array is in two places of the state, or a list is a view.");
        }
        catch (Exception failure) when (!HandlerFailure.IsOfTheProcess(failure))
        {
            Failure = failure;
            return null;
        }
        finally
        {
            _shared.Clear();
        }
    }

    private bool TryExport(object machine)
    {
        if (!type.TryExport(machine, _free, out Exception? failure))
        {
            Failure = failure;
        }

        return failure is null;
    }

    /// <summary>The last export becomes the point of the key, and <paramref name="machine"/>, whose state it is, its machine.</summary>
    private void Keep(ref KeptMachine kept, object machine)
    {
        if (_free.Capacity > SmallBytes && _free.WrittenCount < _free.Capacity / 4)
        {
            var fitting = new ArrayBufferWriter<byte>();
            fitting.Write(_free.WrittenSpan);
            _free = fitting;
        }

        UndoPoint point = kept.Point?.Machine == kept.Machine ? kept.Point : kept.Point = Another();
        Bytes += _free.Capacity - point.Export.Capacity;
        (kept.Machine, point.Machine, point.Export, _free) = (machine, machine, _free, point.Export);
        Trim(MostBytes, point);
        point.Room = (int)Math.Clamp((long)point.Export.WrittenCount * CommandsPerExportByte, LeastCommandsPerPoint, MostSlots);
        (kept.Credit, kept.Last, point.Era) = (_stamp + point.Room, 0, _era);
    }

    private UndoPoint Another()
    {
        if (_points.Count < LeastPoints || (_points.Count < MostPoints && Bytes + _free.Capacity <= MostBytes))
        {
            _points.Add(new UndoPoint());
            return _points[^1];
        }

        int oldest = _next % _points.Count;
        _next = oldest + 1;
        _stamp += KeptMachine.StampStep;
        return _points[oldest];
    }

    private void Trim(long keptBytes, UndoPoint? needed)
    {
        while (_points.Count > LeastPoints && Bytes > keptBytes && _points[^1] != needed)
        {
            Bytes -= _points[^1].Export.Capacity;

            // Keys may name it for good.
            _stamp += KeptMachine.StampStep;
            (_points[^1].Machine, _points[^1].Export) = (null, new ArrayBufferWriter<byte>());
            _points.RemoveAt(_points.Count - 1);
        }

        Invariant.Require(Bytes >= 0 && _points.Count <= MostPoints, $"{_points.Count} points of {Bytes} bytes");
    }

    private void DropCommands()
    {
        _commands.Clear();
        _applied = 0;
        EndEra();
    }

    private void EndEra() => (_era, _stamp) = (_era + 1, _stamp + KeptMachine.StampStep);
}
