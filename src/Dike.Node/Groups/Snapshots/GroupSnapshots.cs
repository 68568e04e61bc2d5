using System.Collections.Immutable;
using System.IO.Hashing;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// The snapshots of one replica: takes them at their slots, has them made durable, has the log cut behind them, gives blocks to others, fetches and installs what this
/// replica lacks. One is on its way to the store at a time, and none is sent there before the log says that the last one stands: the store keeps two, so the one that
/// the log starts behind is always there. Owned by the <see cref="LogCore"/>.
/// </summary>
internal sealed class GroupSnapshots(Replica replica, ApplyLoop loop, SnapshotInfo? recovered, GroupId group, MachineType type, GroupOptions options)
    : IApplySnapshots
{
    /// <summary>Larger snapshots are not believed in: what is kept of their blocks would have to be made room for at once.</summary>
    private const long MaxBytes = 1L << 40;

    private readonly AppliedRing _applier = loop.AppliedRing;

    // Twice as long as a follower or a learner ever waits before it asks again for what it lacks.
    private readonly Laggards _laggards = new(2 * options.Paxos.ElectionTimeoutTicks);

    // What the store keeps, newest first.
    private List<SnapshotInfo> _saved = recovered is null ? [] : [recovered];

    // Those whose nodes are up. Each may have what is fetched: snapshots are due at the same slots.
    private readonly SortedSet<ReplicaId> _peers = [];
    private readonly SnapshotTaker _taker = new(replica, loop, group, type, options);
    private readonly PostponedLoads _postponed = new();
    private readonly RecordReads _reads = new(type.Disk);
    private SnapshotFetch? _fetch;
    private SaveSnapshot? _saving;

    // The last copy of all records. A replica in memory cannot fetch only changes, so one that had to start over needs the log kept.
    private (ReplicaId To, Slot Slot, bool IsRepeated) _copy;

    // What the others are told when the snapshot that is being saved is durable; null if it comes from one of them.
    private Checkpoint? _untold;
    private long _standsAt;

    // How long the log was when the disk had no space for a snapshot; to try again at once would only write the same bytes again.
    private long _logBytesWhenFull;

    // Whether a periodic snapshot was left out although the log is long enough for one.
    private bool _isWanted;

    public SnapshotSpacing Spacing { get; } = new(replica, loop.AppliedRing, type);

    /// <summary>If the snapshot that the log starts behind has a <see cref="SnapshotHead"/>, its format. Otherwise a lower number.</summary>
    public byte Format { get; set; }

    /// <summary>Whether the node stops or a deploy is under way.</summary>
    public Func<bool> IsHandingOver { get; set; } = static () => false;

    /// <summary>About what a whole copy of the last snapshot takes.</summary>
    public long StateBytes => (replica.Snapshot?.Bytes ?? 0) + _applier.Tables.DiskBytes;

    /// <summary>Whether ticks are needed: something is written, fetched or given.</summary>
    public bool IsBusy => _taker.IsBusy || _fetch is { IsAbandoned: false } or { IsComplete: true } || _laggards.Any || _postponed.Any
        || _isWanted;

    /// <summary>How many blocks of a snapshot are in memory because the store has not written them yet; for whoever looks on.</summary>
    public int BlocksInMemory => _taker.BlocksInMemory + (_fetch?.BlocksInMemory ?? 0);

    /// <inheritdoc cref="SnapshotWriter.BytesAside"/>
    public long BytesAside => _taker.BytesAside;

    /// <summary>How many payload bytes of log in memory a snapshot would free; 0 if none can be taken now, or if it would be larger than that.</summary>
    public long SpareLogBytes => replica.LogBytes > Math.Max(replica.Snapshot?.Bytes ?? 0, 2 * _logBytesWhenFull) && Obstacle(isForced: false) is null ? replica.Memory.BytesInMemory : 0;

    /// <summary>Whether a snapshot is being written or saved, or the log is not cut behind it yet.</summary>
    public bool IsUnderWay => _taker.IsBusy || _saving is not null || _standsAt > 0;

    /// <summary>Whether the last snapshot is saved, and the journal has yet to sync the record that names it.</summary>
    public bool AwaitsJournal => _standsAt > 0;

    /// <summary>Why the last snapshot failed. Null once another is saved.</summary>
    public SnapshotFailure? Failure => _taker.Failure;

    /// <summary>Whether a snapshot is being fetched or loaded.</summary>
    public bool IsFetching => _fetch is { IsAbandoned: false } or { IsComplete: true } || _saving?.Machine is not null;

    /// <summary>Whether a deploy or a stop asks for a snapshot of a shared log. The rings that it does not concern are not written again.</summary>
    private bool WantsPatch => type is SharedLogType && _applier.Tables.Level >= FeatureLevels.SnapshotPatches
        && (IsHandingOver() || !loop.Gate.IsOpen || loop.Gate.Latest.Since > replica.Snapshot?.Slot);

    /// <summary>The slot up to which another replica's snapshot brings nothing that the log does not.</summary>
    private Slot Reach => loop.Gate.IsOpen || loop.StalledReason is not null ? replica.Decided : _applier.Applied;

    /// <summary>Whether another replica needs the log, and it is not too long yet to be kept: a snapshot would cut it.</summary>
    public bool KeepsLog => _laggards.Any
        && replica.LogBytes < Math.Max(options.MaxBytesKeptForLaggards, _copy.IsRepeated ? StateBytes : replica.Snapshot?.Bytes ?? 0);

    /// <summary>
    /// A snapshot is due behind the batch that was just applied. If one is being written or saved, or another replica needs the log that it would cut, this one is left out; when
    /// the next is due does not depend on it. One that still waits for its turn makes room for this one, which does not wait: the log is long enough.
    /// </summary>
    public void Take(GroupOutputs outputs)
    {
        bool isEarly = !_applier.Log.Schedule.WasAsked && !Spacing.IsOverdue;
        _isWanted = isEarly && Spacing.IsReached;
        if (isEarly)
        {
            return;
        }

        bool isLate = _taker.IsWaiting;
        if (isLate)
        {
            _taker.Abandon(outputs);
        }

        if (!IsUnderWay && !KeepsLog && _applier.Configuration.IsKnown && loop.Gate.HasOwnState)
        {
            Begin(mayWait: !isLate && !_laggards.Any && !_applier.Tables.IsOnDisk, outputs);
        }
    }

    /// <summary>Whether a leader should ask for a snapshot in the log now; see <see cref="SnapshotSpacing"/>. True only once.</summary>
    public bool TakeWish()
    {
        bool isWanted = _isWanted && Spacing.IsReached && !IsUnderWay && !KeepsLog;
        _isWanted = false;
        return isWanted;
    }

    /// <summary>Why no snapshot can be taken now, or null.</summary>
    /// <param name="isForced">Whether the log may be cut although another replica needs it.</param>
    public string? Obstacle(bool isForced) =>
        KeepsLog && !isForced ? $"The log is kept for replicas that are being brought up to date ({_laggards})."
        : IsUnderWay ? "Another snapshot is on its way; ask again when it is saved."
        : !_applier.Configuration.IsKnown ? "This replica does not know yet in which configuration its log is."
        : !loop.Gate.HasOwnState ? "This replica waits for a deploy, and gets its snapshots from the other members."
        : !_applier.Log.IsBetweenBatches ? $"Slot {_applier.Applied} lies within a batch; ask again when the batch is applied."
        : _applier.Applied <= (replica.Snapshot?.Slot ?? Slot.None) ? $"There is a snapshot of slot {_applier.Applied} already."
        : null;

    /// <summary>Somebody wants a snapshot now, whoever's turn it is, and whoever needs the log. When the next one is due does not depend on it: that is said in the snapshot itself.</summary>
    /// <returns>Why none is taken, or null: it is being written.</returns>
    public string? TakeNow(GroupOutputs outputs)
    {
        if (_taker.IsWaiting)
        {
            _taker.EndWait();
        }

        string? obstacle = Obstacle(isForced: true);
        if (obstacle is null)
        {
            Begin(mayWait: false, outputs);
            loop.AppliedLog.ReleaseLog(isFinal: true);
        }

        return obstacle;
    }

    /// <summary>The store's answer to an empty write brings the next turn. A quiet group would otherwise have only one a tick.</summary>
    public void AskForTurn(GroupOutputs outputs) =>
        outputs.SnapshotRequests.Add(new WriteSnapshotBlocks(new DraftHandle(options.SnapshotBlockBytes), []));

    /// <summary>The group has halted: what is half written or half fetched only takes space.</summary>
    public void Drop(GroupOutputs outputs)
    {
        _taker.Drop(outputs);
        _fetch?.Drop(outputs);
    }

    /// <summary>A turn ends: writes the next piece, if it is this replica's turn among the members.</summary>
    public void EndTurn(Leadership leadership, GroupOutputs outputs)
    {
        if (outputs.AppliesLater)
        {
            return;
        }

        if (_taker.IsWaiting && _taker.HasTurn(leadership))
        {
            // Another replica may have come meanwhile that needs the log.
            if (KeepsLog)
            {
                _taker.Abandon(outputs);
            }
            else
            {
                _taker.EndWait();
            }
        }

        _taker.Continue(outputs);
        if (_saving is null && _standsAt == 0 && _taker.End() is var (request, checkpoint))
        {
            if (request.Info.Slot > (replica.Snapshot?.Slot ?? Slot.None))
            {
                _untold = checkpoint;
                request.Frozen?.Save(request.Info);
                Save(request, outputs);
            }
            else
            {
                // One that was fetched was on its way to the store meanwhile, and stands further on.
                _applier.Log.Passed.Add(checkpoint);
                request.Frozen?.Release();
                outputs.SnapshotRequests.Add(new DropSnapshot(request.Draft));
            }
        }
    }

    /// <summary>Takes over what a step of the replica wants.</summary>
    public void Absorb(GroupOutputs outputs)
    {
        SnapshotFetch? before = _fetch;
        foreach (SnapshotWanted wanted in outputs.Paxos.SnapshotsWanted)
        {
            Want(wanted);
        }

        if (_fetch != before)
        {
            before?.Drop(outputs);
        }

        outputs.Paxos.SnapshotsWanted.Clear();
        _fetch?.Ask(outputs);
    }

    /// <summary>Fetches a snapshot of slots that are decided here, and that this build may not apply.</summary>
    public void Fetch(ReplicaId from, SnapshotInfo snapshot, GroupOutputs outputs)
    {
        Invariant.Require(snapshot.Slot <= replica.Decided, $"snapshot {snapshot}, decided {replica.Decided}");
        outputs.Paxos.SnapshotsWanted.Add(new SnapshotWanted(from, snapshot));
        Absorb(outputs);
    }

    /// <summary>The store has done what this replica asked for.</summary>
    /// <returns>True if the state was replaced.</returns>
    /// <exception cref="GroupHaltedException">It was to be, and cannot be.</exception>
    public bool Receive(SnapshotAnswer answer, GroupOutputs outputs)
    {
        switch (answer)
        {
            case SnapshotBlocksWritten written:
                _taker.Written(written.Draft);
                FetchWritten(written, outputs);
                return false;
            case LoadedSnapshot { Failure: { } failure } loaded:
                throw new GroupHaltedException(loaded.Snapshot.Slot, $"this replica's own snapshot is damaged: {failure.Message}. Re-seed the replica from another member's snapshot.", failure);
            case LoadedSnapshot loaded:
                loaded.State?.Tables.Release();
                return false;
            case LoadLacksSpace load:
                _postponed.Add();
                outputs.SnapshotNotices.Add($"This replica waits for space to load its snapshot. {load.Shortage.Message}");
                return false;
            case SnapshotBlocksRead read:
                Answer(read.Request, read.Blocks, outputs);
                return false;
            case RecordsRead read:
                outputs.GroupSends.Add((read.To, read.Message));
                _reads.End(read);
                return false;
            case RecordsWritten written:
                FetchWritten(written, outputs);
                return false;
            default:
                return Saved((SavedSnapshot)answer, outputs);
        }
    }

    /// <summary>A snapshot is durable, or cannot be used.</summary>
    private bool Saved(SavedSnapshot saved, GroupOutputs outputs)
    {
        (SnapshotInfo info, RestoredState? restored, Exception? failure) = saved;
        Invariant.Require(_saving?.Info.Slot == info.Slot, $"saved {info}, saving {_saving?.Info}");
        byte format = restored?.Format ?? (_saving!.Frozen is null ? default : ContentFormat.Head);
        _saving = null;
        if (_untold is { } own)
        {
            // Others may restore this state one day. A wrong one that gives right answers would show nowhere else. And the next member may write now.
            _applier.Log.Passed.Add(own);
            _untold = null;
        }

        if (failure is InvalidFrameException or LogDamagedException)
        {
            // A donor's fault, a build that cannot read it, or a disk that does not give back what it was given; this replica stays as it was and fetches anew when a snapshot is offered again.
            outputs.SnapshotNotices.Add($"The snapshot {info} that was fetched cannot be used: {failure.Message}.");
            return false;
        }

        if (failure is DiskFullException)
        {
            // The log stays as long as it is, until the next one is due or fetched.
            _logBytesWhenFull = replica.LogBytes;
            _taker.Failure = new(WithRemedy(failure), Slot.None);
            outputs.SnapshotNotices.Add(failure.Message);
            return false;
        }

        if (failure is not null)
        {
            throw new GroupHaltedException(info.Slot, $"the snapshot {info} that was fetched cannot be loaded: {failure.GetType()}: {failure.Message}", failure);
        }

        _logBytesWhenFull = 0;
        _taker.Failure = null;
        _saved = [info, .. _saved.Take(ISnapshotStore.Kept - 1)];

        bool isInstalled = restored is not null && replica.SnapshotInstalled(info, outputs.Paxos);
        if (!isInstalled)
        {
            // Also one that was fetched and that the log has overtaken: it must stand in the log, or the store would drop the one that does for the next.
            replica.SnapshotTaken(info, outputs.Paxos);
            isInstalled = restored is not null && info.Slot > Reach;
        }

        if (isInstalled)
        {
            _taker.Abandon(outputs);
            loop.Install(restored!, outputs);
        }
        else
        {
            restored?.Tables.Release();
        }

        Format = replica.Snapshot == info ? format : Format;
        _standsAt = outputs.Paxos.Writes.Where(write => write is SnapshotWrite).Select(write => write.Number).DefaultIfEmpty().Max();
        return isInstalled;
    }

    private static string WithRemedy(Exception shortage) =>
        shortage.InnerException is LogDamagedException ? shortage.Message : $"{shortage.Message} Free some space, then run 'dike snapshot'.";

    /// <summary>Writes are synced: if the log's word about the last snapshot is among them, the next one may go to the store.</summary>
    public void Synced(long writeNumber)
    {
        if (writeNumber >= _standsAt)
        {
            _standsAt = 0;
        }
    }

    /// <inheritdoc cref="Laggards.Answered"/>
    public void Answered(ReplicaId from, PeerMessage message, GroupOutputs outputs) => _laggards.Answered(from, message, outputs.Paxos.SendsNow);

    /// <summary>Another replica asks for blocks.</summary>
    public void Receive(ReplicaId from, SnapshotBlockAsked asked, GroupOutputs outputs)
    {
        SnapshotInfo? info = _saved.Find(saved => saved.Slot == asked.Slot && saved.ContentHash == asked.ContentHash);
        if (info is null || (long)asked.First * options.SnapshotBlockBytes >= info.Bytes)
        {
            outputs.GroupSends.Add((from, new SnapshotBlocks(asked.Slot, asked.ContentHash, asked.First, [])));
        }
        else
        {
            // Who asks in vain gets nothing here that it would lose.
            _laggards.Asked(from);
            int count = Math.Min(asked.Count, options.SnapshotWindowBlocks);
            outputs.SnapshotRequests.Add(new ReadSnapshotBlocks(from, asked.Slot, asked.ContentHash, asked.First, count));
        }
    }

    /// <summary>Loads this replica's own snapshot, for the dry run of a deploy.</summary>
    public void ReadOwn(SnapshotInfo snapshot, GroupOutputs outputs) => outputs.SnapshotRequests.Add(new LoadSnapshot(snapshot, type));

    /// <summary>The store has read what another replica asked for.</summary>
    private void Answer(ReadSnapshotBlocks request, IReadOnlyList<ReadOnlyMemory<byte>> blocks, GroupOutputs outputs)
    {
        if (blocks.Count == 0 && replica.Snapshot?.Slot == request.Slot)
        {
            // The log starts behind it, so it is there and cannot be read: this replica's next start would find no state either. Where none can be taken now, the next who asks brings it about.
            TakeNow(outputs);
        }

        ImmutableArray<SnapshotBlock> checkedBlocks = [.. blocks.Select(block => new SnapshotBlock(XxHash3.HashToUInt64(block.Span), block))];
        outputs.GroupSends.Add((request.To, new SnapshotBlocks(request.Slot, request.ContentHash, request.First, checkedBlocks)));
    }

    /// <summary>Blocks have come.</summary>
    public void Receive(ReplicaId from, SnapshotBlocks blocks, GroupOutputs outputs)
    {
        _fetch?.Receive(from, blocks);
        Finish(outputs);
    }

    /// <summary>Another replica asks for the records of a head.</summary>
    public void Receive(ReplicaId from, RecordsAsked asked, GroupOutputs outputs)
    {
        _laggards.Asked(from);
        _copy = asked.Since != Slot.None ? default : (from, asked.Slot, _copy.To == from && (_copy.IsRepeated || _copy.Slot < asked.Slot));
        if (_reads.Begin(from, asked) is { } read)
        {
            outputs.SnapshotRequests.Add(read);
        }
    }

    public void Receive(ReplicaId from, RecordPage page) => _fetch?.Receive(from, page);

    public void PeerChanged(ReplicaId peer, bool isUp)
    {
        if (isUp && _peers.Add(peer))
        {
            _fetch?.AddDonor(peer);
        }
        else if (!isUp)
        {
            _peers.Remove(peer);
            _fetch?.RemoveDonor(peer);
            _laggards.Remove(peer);
            _reads.Forget(peer);
        }
    }

    public void Tick(GroupOutputs outputs)
    {
        _taker.Tick();
        _laggards.Tick();
        if (_postponed.Tick())
        {
            ReadOwn(replica.Snapshot!, outputs);
        }

        if (_fetch is not null && _fetch.Info.Slot <= Reach)
        {
            _fetch.Drop(outputs);
            _fetch = null;
        }

        _fetch?.Tick();
        Finish(outputs);
    }

    private void Begin(bool mayWait, GroupOutputs outputs)
    {
        // A stop, a deploy or an operator may force a snapshot of a short log. That says nothing about the load.
        if (_laggards.Any && !KeepsLog)
        {
            outputs.SnapshotNotices.Add(
                $"The log has grown to {replica.LogBytes} bytes while replicas are being brought up to date ({_laggards}), so it is compacted now. "
                + "They may need the new snapshot. If this repeats, commands arrive faster than those replicas catch up.");
        }

        _taker.Begin(mayWait, WantsPatch);
    }

    private void Want(SnapshotWanted wanted)
    {
        // Until fetched records are saved, the next fetch would start from older ones and copy the same changes again.
        bool isOnItsWay = _saving?.Info == wanted.Snapshot || _saving?.Machine?.Disk is not null;
        if (wanted.Snapshot.Slot <= Reach || wanted.Snapshot.Bytes is < 1 or > MaxBytes || isOnItsWay)
        {
            return;
        }

        // A newer one is not better while the older one still comes: a donor that takes snapshots faster than they are sent would starve this replica.
        if (_fetch is null || (_fetch.IsAbandoned && _fetch.Info != wanted.Snapshot))
        {
            _fetch = new SnapshotFetch(
                wanted.Snapshot, options.SnapshotBlockBytes, options.SnapshotWindowBlocks, options.Paxos.ElectionTimeoutTicks, WantsPatch)
            {
                // A move can wait. A member that lags leaves its group one failure from an outage.
                BytesPerTick = replica.Members.Any(member => member.Node == replica.Self.Node) ? null : options.MoveBytesPerTick,
            };

            // Who has not got it says so, and is asked no more.
            Array.ForEach([.. _peers], _fetch.AddDonor);
        }

        if (_fetch.Info == wanted.Snapshot)
        {
            _fetch.AddDonor(wanted.From);
        }
    }

    /// <summary>Has a snapshot that is complete loaded and made durable, once the store is free.</summary>
    private void Finish(GroupOutputs outputs)
    {
        // One that the log has overtaken is dropped by the next tick.
        if (_fetch is not { IsComplete: true } fetch || fetch.Info.Slot <= Reach || _saving is not null || _standsAt > 0)
        {
            return;
        }

        _fetch = null;
        Save(new SaveSnapshot(fetch.Draft, fetch.Info, [], type), outputs);
    }

    private void FetchWritten(SnapshotBlocksWritten written, GroupOutputs outputs)
    {
        if (_fetch?.Draft != written.Draft)
        {
            return;
        }

        if (written.Failure is { } failure)
        {
            // It is fetched anew when one is offered again: there may be space by then.
            outputs.SnapshotNotices.Add(failure.Message);
            _fetch = null;
            return;
        }

        if (written.IsHead)
        {
            _fetch.ExpectRecords(type);
        }

        _fetch.Written(written.Resumed);
        Finish(outputs);
    }

    private void FetchWritten(RecordsWritten written, GroupOutputs outputs)
    {
        if (_fetch?.Draft == written.Draft && written.Failure is { } failure)
        {
            outputs.SnapshotNotices.Add($"The snapshot {_fetch.Info} that was fetched cannot be used: {failure.Message.TrimEnd('.')}.");
            _taker.Failure = failure is DiskFullException ? new(failure.Message, Slot.None) : _taker.Failure;
            _fetch = null;
        }
        else if (_fetch?.Draft == written.Draft)
        {
            _fetch.Written(written);
            Finish(outputs);
        }
    }

    private void Save(SaveSnapshot request, GroupOutputs outputs)
    {
        Invariant.Require(_saving is null && _standsAt == 0, $"saving {_saving?.Info}, the last stands at write {_standsAt}");
        _saving = request with { Rest = [] };
        outputs.SnapshotRequests.Add(request);
    }
}
