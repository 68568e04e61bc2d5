using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// A replica's side of its <see cref="PartitionCopy"/>, while it serves: gives the children a snapshot, and then one change set after the
/// other, the last one under the seal. A replica that is sealed already gives only a snapshot. The node begins and ends the copy.
/// </summary>
internal sealed class SplitCopy(Replica replica, AppliedRing applier, GroupSnapshots snapshots, StoreMove move, GroupOptions options)
{
    private PartitionCopy? _copy;
    private ChangeTracker? _tracker;
    private ChangeSetWriter? _set;

    // Only a later failure of a snapshot is in the way of the split.
    private SnapshotFailure? _earlierFailure;
    private bool _isWaiting;
    private bool _hasTicked;
    private bool _hasFlushed;

    public bool IsBusy => _copy is not null;

    /// <summary>Null until the children get the snapshot.</summary>
    public CopyPace? Pace { get; private set; }

    private Seal? Seal => applier.Tables.Seal is { } seal && seal.Split == _copy!.Split ? seal : null;

    public void Begin(PartitionCopy copy)
    {
        End(_copy);
        (_copy, _earlierFailure) = (copy, snapshots.Failure);
    }

    public void End(PartitionCopy? copy)
    {
        if (copy == _copy)
        {
            StopTracking();
            (_copy, _isWaiting, _hasFlushed) = (null, false, false);
        }
    }

    /// <summary>The ring has left its shared log, so its copy gets nothing more.</summary>
    public void End() => End(_copy);

    public void Receive(CopyContinues answer)
    {
        if (answer.Copy == _copy)
        {
            _isWaiting = false;
            EndRoundIfDone();
        }
    }

    public void Tick()
    {
        Pace?.Tick();
        _hasTicked = true;
    }

    /// <param name="isPauseNear">Whether the ring is about to close, or has closed.</param>
    /// <param name="outputs">What is to be done.</param>
    public void EndTurn(bool isPauseNear, GroupOutputs outputs)
    {
        if (_copy is null || _isWaiting || applier.IsAway || outputs.AppliesLater || outputs.NeedsShard)
        {
            return;
        }

        if (_tracker is { IsBroken: true })
        {
            Drop(failure: null, outputs);
        }
        else if (Pace is null && applier.Tables.Tracker == _tracker)
        {
            // Another tracker is that of a deploy, which cancels the split.
            GiveSnapshot(outputs);
        }
        else if (Pace is not null && (_set is not null || IsSetDue()))
        {
            GiveChanges(isPauseNear, outputs);
        }
    }

    private void GiveSnapshot(GroupOutputs outputs)
    {
        // Once the group is sealed its records do not change, so any later snapshot will do.
        Slot saved = move.HasOwnKind ? replica.Snapshot!.Slot : Slot.None;
        if (Seal is { } seal && saved.Value >= seal.Slot)
        {
            StopTracking();
            Send(new CopySnapshot(_copy!, replica.Snapshot!) { IsUrgent = true }, outputs);
        }
        else if (saved != Slot.None && saved == (_tracker?.Since ?? applier.Applied))
        {
            Track();
            Pace = new CopyPace(options.LastSetBytes);
            Send(new CopySnapshot(_copy!, replica.Snapshot!), outputs);
        }
        else if (_tracker is null || !snapshots.IsUnderWay)
        {
            TakeSnapshot(outputs);
        }
    }

    private void TakeSnapshot(GroupOutputs outputs)
    {
        StopTracking();
        if (snapshots.Failure is { } failure && !ReferenceEquals(failure, _earlierFailure))
        {
            Drop(failure.Text, outputs);
        }
        else if (snapshots.TakeNow(outputs) is null)
        {
            Track();
        }
        else if (_hasTicked && applier.Applied == replica.Snapshot?.Slot)
        {
            _hasTicked = false;
            move.AskForSlot(outputs);
        }
    }

    private void Track()
    {
        if (Seal is null)
        {
            Invariant.Require(applier.Log.IsBetweenBatches, $"a copy begins at slot {applier.Applied}, within a batch");
            _tracker ??= new ChangeTracker(applier);
        }
    }

    /// <summary>A copy that is close follows once a tick, so that the children's snapshots do not get a set for each command.</summary>
    private bool IsSetDue() =>
        applier.Log.IsBetweenBatches && (Seal is not null || !Pace!.IsClose || (_hasTicked && applier.Applied > _tracker!.Since));

    private void GiveChanges(bool isPauseNear, GroupOutputs outputs)
    {
        if (outputs.Defer())
        {
            return;
        }

        _set ??= _tracker!.Cut();
        _hasTicked = false;
        ReadOnlyMemory<byte> piece = _set.Next(options.SnapshotBytesPerTurn);
        if (_set.Failure is not null)
        {
            // If the cause lasts, the snapshot of the next copy fails and names it.
            Drop(failure: null, outputs);
        }
        else if (piece.IsEmpty)
        {
            EndRoundIfDone();
        }
        else
        {
            Send(new CopyChanges(_copy!, piece, Flushes: isPauseNear && !_hasFlushed) { IsUrgent = true }, outputs);
            _hasFlushed |= isPauseNear;
        }
    }

    private void EndRoundIfDone()
    {
        if (_tracker is null || _set is { IsDone: false })
        {
            return;
        }

        _set?.Dispose();
        _set = null;

        // A copy may be close for long, while others are made. One slow round in that time must not slow the writers.
        bool staysClose = Pace!.IsClose && _tracker.Bytes <= options.LastSetBytes;
        Pace.EndRound(staysClose ? 0 : _tracker.Bytes, _tracker.Records);
    }

    private void Send(SnapshotRequest request, GroupOutputs outputs)
    {
        _isWaiting = true;
        outputs.SnapshotRequests.Add(request);
    }

    private void Drop(string? failure, GroupOutputs outputs)
    {
        StopTracking();
        Send(new DropCopy(_copy!, failure), outputs);
    }

    private void StopTracking()
    {
        _set?.Dispose();
        _tracker?.Dispose();
        (_set, _tracker, Pace) = (null, null, null);
    }
}
