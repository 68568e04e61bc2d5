using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// Takes the snapshots of one replica: captures the state of a slot at once, waits until it is the replica's turn to write it, then writes it piece by piece. Commands go
/// on meanwhile. What is written goes to the store at once, and no more is written than that can take. One at a time. Owned by <see cref="GroupSnapshots"/>.
/// </summary>
internal sealed class SnapshotTaker(Replica replica, ApplyLoop loop, GroupId group, MachineType type, GroupOptions options)
{
    /// <summary>A partition's state without state collections is exported in one piece. Beyond so many bytes, that is worth a warning.</summary>
    private const int LargePieceBytes = 16 << 20;

    private SnapshotWriter? _writer;
    private DraftFeed? _feed;

    // While it is the turn of another member.
    private SnapshotTurn? _turn;

    /// <summary>Whether a state was captured that is not handed out yet.</summary>
    public bool IsBusy => _writer is not null;

    /// <summary>Whether nothing of it is written yet, because it is the turn of another member.</summary>
    public bool IsWaiting => _turn is not null;

    /// <summary>How many blocks the store has not written yet.</summary>
    public int BlocksInMemory => _feed?.InMemory ?? 0;

    /// <inheritdoc cref="SnapshotWriter.BytesAside"/>
    public long BytesAside => _writer?.BytesAside ?? 0;

    /// <inheritdoc cref="GroupSnapshots.Failure"/>
    public SnapshotFailure? Failure { get; set; }

    /// <summary>Captures the state as it is.</summary>
    /// <param name="mayWait">Whether the members write one after the other; otherwise this one writes at once.</param>
    /// <param name="isPatch">Whether the store may write only what differs from the last snapshot.</param>
    public void Begin(bool mayWait, bool isPatch)
    {
        Invariant.Require(!IsBusy, $"a snapshot of slot {_writer?.Slot} is being written");
        long bytesSinceDue = loop.AppliedLog.Schedule.BytesSince;
        _writer = new SnapshotWriter(loop.AppliedRing, group.Value, type.Contract.Name, bytesSinceDue, options.SnapshotBlockBytes);
        loop.AppliedLog.ReleaseLog();
        _feed = new DraftFeed(new DraftHandle(options.SnapshotBlockBytes, isPatch: isPatch));
        _turn = new SnapshotTurn(replica.Members, replica.Self.Id, replica.Leader);
        if (!mayWait || _turn.HasCome)
        {
            EndWait();
        }
    }

    /// <summary>Whether this replica need not wait any more. A member tells the hash of its state when its own snapshot is durable.</summary>
    public bool HasTurn(Leadership leadership)
    {
        Invariant.Require(_writer is not null && _turn is not null, "nothing waits to be written");
        Slot slot = _writer.Slot;
        _turn.Look(member => !leadership.IsUp(member) || loop.HasHashOf(member, slot));
        return _turn.HasCome || _writer.BytesAside > options.MaxSnapshotBytesAside;
    }

    /// <summary>What was captured is written from now on, whoever's turn it is.</summary>
    public void EndWait()
    {
        Invariant.Require(_writer is not null && _turn is not null, "nothing waits to be written");
        _turn = null;
    }

    /// <summary>One tick has passed.</summary>
    public void Tick() => _turn?.Tick();

    /// <summary>Writes the next piece, if it is this replica's turn.</summary>
    public void Continue(GroupOutputs outputs)
    {
        if (IsWaiting || _writer is null || _feed is null)
        {
            return;
        }

        if (_feed.InMemory < options.MaxSnapshotBlocks && (_writer.IsDone || !outputs.Defer()))
        {
            Write(_writer, outputs);
        }

        if (_writer.Failure is { } failure)
        {
            Failure = new($"{failure} Replace that value, then run 'dike snapshot'.", _writer.Slot);
            outputs.SnapshotNotices.Add(failure);
            Abandon(outputs);
            return;
        }

        foreach (DraftBlock block in _writer.TakeBlocks())
        {
            _feed.Add(block);
        }

        _feed.Send(outputs);
    }

    /// <summary>The store has written what it was given of a draft; nothing happens if that is not wanted any more.</summary>
    public void Written(DraftHandle draft)
    {
        if (draft == _feed?.Draft)
        {
            _feed.Written();
        }
    }

    /// <summary>Hands out what is written to its end, but for the last block, with what the replica came to at its slot; null while there is none.</summary>
    public (SaveSnapshot Request, Checkpoint Checkpoint)? End()
    {
        if (IsWaiting || _feed is not { InMemory: 0 } || _writer is not { IsDone: true } writer)
        {
            return null;
        }

        SnapshotInfo info = writer.End();
        loop.AppliedLog.Trail.States = (info.Slot, writer.RingHashes);
        var request = new SaveSnapshot(_feed.Draft, info, writer.TakeBlocks()) { Frozen = writer.Frozen };
        (_writer, _feed) = (null, null);
        return (request, writer.Checkpoint);
    }

    /// <summary>The state that was captured is thrown away: what is left of it would be the state of no slot.</summary>
    public void Abandon(GroupOutputs outputs)
    {
        _writer?.Detach();
        Drop(outputs);
        (_writer, _feed, _turn) = (null, null, null);
    }

    /// <summary>The store forgets what it was given.</summary>
    public void Drop(GroupOutputs outputs)
    {
        _feed?.Drop(outputs);
        _writer?.Frozen?.Release();
    }

    private void Write(SnapshotWriter writer, GroupOutputs outputs)
    {
        (long imageWork, bool wasDone) = (writer.ImageWork, writer.IsDone);
        writer.Continue(options.SnapshotBytesPerTurn);
        if (writer.Frozen is { IsComplete: false } || writer.ImageWork > imageWork)
        {
            // This work may fill no block, and without an answer from the store a quiet group has only one turn a tick.
            outputs.SnapshotRequests.Add(new WriteSnapshotBlocks(new DraftHandle(options.SnapshotBlockBytes), []));
        }

        if (!wasDone && writer is { IsDone: true, LargestPiece: (var machine, > LargePieceBytes and var bytes) })
        {
            outputs.SnapshotNotices.Add(
                $"The state of {machine} takes {bytes} bytes in one piece: commands wait while it is exported. "
                + "Keep it in state collections, or give each key a state of its own.");
        }
    }
}
