using System.Collections.Immutable;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// One replica's part in moving its group from build to build. Replicas of another build wait, and load snapshots. Once they are a majority,
/// the leader copies its state to them, pauses for the rest, and logs the switch. Nothing here is replicated. Owned by the <see cref="LogCore"/>.
/// </summary>
#pragma warning disable CA1001 // A copy holds only subscriptions to the tables of its group, and goes with them.
internal sealed class GroupDeploy
#pragma warning restore CA1001
{
    private readonly Replica _replica;
    private readonly ApplyLoop _loop;
    private readonly GroupSnapshots _snapshots;
    private readonly Leadership _leadership;
    private readonly Standby _standby;
    private readonly SwitchPause _pause;
    private readonly GroupStart _start;
    private readonly GroupOptions _options;
    private HandoverCopy? _copy;
    private int _untilSnapshot;

    // Whether this deploy pauses for a whole snapshot, because of a key that is too large for a set.
    private bool _avoidsSets;

    public GroupDeploy(Replica replica, ApplyLoop loop, GroupSnapshots snapshots, Leadership leadership, GroupOptions options, GroupStart start)
    {
        (_replica, _loop, _snapshots, _leadership, _start, _options) = (replica, loop, snapshots, leadership, start, options);
        Peers = new DeployPeers(replica, leadership);
        _pause = new SwitchPause(options.Switches ?? InFlightBudget.Unlimited);
        _standby = new Standby(replica, loop, snapshots, leadership, Peers)
        {
            StartedClean = start.Stop is not null && replica.Snapshot is not null,
            IsSuperseded = options.Barrier?.IsRescue == true,
        };
        Takeover = new Takeover(replica, loop, snapshots, leadership, Peers, _standby, options) { AcceptsReplay = start.AcceptsReplay };
    }

    /// <summary>Lets running effects and consumers end before the pause, in which their results cannot be logged. True once they have.</summary>
    public required Func<bool> TryDrain { get; init; }

    /// <summary>Whether this replica is still building its indexes, for which look-ups would wait after the switch.</summary>
    public required Func<bool> IsIndexing { get; init; }

    public required Proposer Proposer { get; init; }

    public DeployPeers Peers { get; }

    public Takeover Takeover { get; }

    /// <summary>Null while this build applies the log.</summary>
    public DeployStatus? Status { get; private set; }

    /// <summary>The group's revision, as far as this replica has the log.</summary>
    public Revision? Latest => _loop.Gate.Latest.Revision;

    public bool IsWaiting => !_loop.Gate.IsOpen;

    /// <inheritdoc cref="RevisionGate.IsCrossing"/>
    public bool IsCrossing => _loop.Gate.IsCrossing;

    public bool IsBusy => IsWaiting || !Peers.IsIdle || Takeover.IsBlocking || _copy is not null;

    /// <summary>Whether this leader takes no commands, because it hands its state over.</summary>
    public bool IsPaused => _pause.Successor != 0;

    /// <summary>Null unless this leader copies its state to another build while it serves.</summary>
    public CopyPace? Pace => _copy?.Pace;

    /// <inheritdoc cref="Standby.IsFollowingSets"/>
    public bool IsFollowingSets => _standby.IsFollowingSets;

    /// <summary>Where no member applies the log, a waiting one must lead, or the switch is never decided.</summary>
    public bool MayLead => !IsWaiting || (Peers.Own is not null && !Peers.HasApplier && (Peers.HasHeardAll || Takeover.HasSettled));

    /// <summary>Until a replica has heard from a leader, a switch that it does not know may still void what it has replayed.</summary>
    public bool HasFinalResults => Latest is null || (_loop.Gate.HasOwnState && _leadership.HasPassedStart(Applied));

    /// <summary>What the node's next start may rely on if it stops cleanly now.</summary>
    public CleanStop? Stop => Active.Build.Own is null ? null
        : _leadership.HasPassedStart(Applied) ? new CleanStop(Applied, Revision: 0)
        : _start.Stop is { } earlier && earlier.Applied < Applied ? earlier with { Applied = Applied }
        : _start.Stop;

    private Slot Applied => _loop.AppliedRing.Applied;

    private ActiveRevision Active => _loop.AppliedRing.Tables.Revision;

    private Slot Saved => _replica.Snapshot?.Slot ?? Slot.None;

    /// <summary>The end of what a snapshot must cover for a switch, once all that was proposed is applied.</summary>
    private Slot? Final => Applied == _replica.Last ? _loop.LastWork : null;

    /// <inheritdoc cref="Standby.Refresh"/>
    public void Refresh() => _standby.Refresh();

    /// <summary>Why the group must not get these members, or null: a move never removes the last replica that applies the log.</summary>
    public string? Refuse(ImmutableArray<Member> next) =>
        ReplacesLostMembers(next) ? null
        : IsWaiting || IsPaused ? "the group is switching to another build"
        : Peers.IsIdle || next.Any(member => _leadership.IsUp(member.Id) && Peers.Of(member.Id) is null or { Role: DeployRole.Applies }) ? null
        : "none of the new members runs the group's build; finish the deploy on its current members first";

    public void Tick()
    {
        if (IsBusy)
        {
            Peers.Tick();
            _standby.Tick();
            _pause.Tick();
            _copy?.Tick();
            _untilSnapshot = Math.Max(0, _untilSnapshot - 1);
            Takeover.Tick();
        }
    }

    /// <summary>Follows the gate at once, so that a replica that has met another build's entry serves no further call.</summary>
    public void FollowGate()
    {
        _standby.IsSuperseded |= !IsWaiting && (Active.Current is not null || _leadership.HasPassedStart(Applied));
        Status = IsWaiting ? Status ?? DeployStatus.Switching : null;
    }

    /// <summary>Does what is due at the end of a turn.</summary>
    /// <returns>The switch that this leader should propose now, or null.</returns>
    public RevisionChange? Advance(Moment now, GroupOutputs outputs)
    {
        bool serves = _leadership.CanServe && _leadership.HasCaughtUp(Applied);
        HandOver(serves && Peers.Successors() is [var first, ..] all && first.Build != Latest?.Id ? all : [], now, outputs);
        if (IsWaiting)
        {
            _standby.Advance(outputs);
        }
        else if (serves)
        {
            Donate(outputs);
        }

        Peers.Publish(MakeReport(), outputs);
        Takeover.Advance(outputs);
        if (Takeover.Plan is not null)
        {
            // The plan follows from the reports, and changes this one.
            Peers.Publish(MakeReport(), outputs);
        }

        Status = IsWaiting ? FindStatus() : null;
        Takeover.Follow(Status);
        if (!_replica.IsLeader || _replica.Last != _loop.Taken)
        {
            return null;
        }

        return Takeover.IsCleared ? Takeover.Plan
            : IsWaiting || !IsPaused || Final is null ? null
            : SwitchRule.Decide([.. Peers.Members], _replica.Members.Length, Takeover.Position, hasWaited: false, trial: null);
    }

    public void Halt()
    {
        _pause.End();
        EndCopy();
        Takeover.Halt();
    }

    /// <param name="successors">The waiting majority, or none.</param>
    /// <param name="now">The time.</param>
    /// <param name="outputs">What is to be done.</param>
    private void HandOver(DeployReport[] successors, Moment now, GroupOutputs outputs)
    {
        ulong successor = successors is [var first, ..] ? first.Build : 0;
        if (_copy is not null && (_copy.Successor != successor || _copy.IsBroken || _pause.IsResting))
        {
            _avoidsSets = _copy.HasSentLargeKey;
            _pause.End();
            EndCopy();
        }

        _avoidsSets &= !Peers.IsIdle;

        // The first set would be as large as a tiny state, whose snapshot needs fewer rounds.
        long stateBytes = _snapshots.StateBytes + _replica.LogBytes;
        RecordTable tables = _loop.AppliedRing.Tables;
        long storedBytes = tables.All.Sum(static table => table.States.StoredBytes);
        bool copies = tables.Level >= FeatureLevels.Splits && !_avoidsSets
            && Math.Max(stateBytes, storedBytes) > _options.LastSetBytes / CopyPace.TinyShare;
        if (_copy is null && copies && successor != 0 && !IsPaused && !_pause.IsResting && _loop.AppliedLog.IsBetweenBatches)
        {
            // A deploy cancels a split, whose copy may not have heard of that yet.
            Array.ForEach([.. tables.All], static table => table.Tracker?.Dispose());
            long bytes = Math.Max(_snapshots.StateBytes, storedBytes);
            _copy = new HandoverCopy(_replica, _loop, Proposer, _options, successor, bytes);
            outputs.CopyRound = new CopyRound(tables.All.Sum(static table => table.States.Count), bytes, SlowsWriters: false);
        }

        _copy?.Follow(successors.Select(one => one.Applied).OrderDescending().ElementAt(Quorum.Of(_replica.Members.Length) - 1), outputs);
        if (_copy is { MeetsHugeKey: true })
        {
            _avoidsSets = true;
            EndCopy();
        }

        bool mayPause = IsPaused || !copies || _avoidsSets || Pace is { IsClose: true };
        _pause.Follow(mayPause ? successor : 0, _copy?.NextBytes ?? stateBytes, TryDrain);
        _copy?.Send(IsPaused, now, outputs);
    }

    private void EndCopy()
    {
        _copy?.Dispose();
        _copy = null;
    }

    /// <summary>Takes the snapshot that waiting replicas need. One that fails is not tried again at once.</summary>
    private void Donate(GroupOutputs outputs)
    {
        bool isFinal = IsPaused && _copy is null;
        Slot? needed = isFinal ? Final : Peers.Others.Max(other => (Slot?)other.Report.Needs);
        _untilSnapshot = needed > Saved ? _untilSnapshot : 0;
        if (needed > Saved && needed <= Applied && _untilSnapshot == 0 && (isFinal || !_snapshots.KeepsLog) && !outputs.Defer()
            && _snapshots.TakeNow(outputs) is null)
        {
            _untilSnapshot = Takeover.SettleTicks;
        }
    }

    private DeployReport MakeReport()
    {
        bool isBusy = _loop.StoppedReason is not null || _loop.IsFrozen || _replica.Role == ReplicaRole.Retired;
        var report = new DeployReport(isBusy ? DeployRole.Busy : DeployRole.Applies, _loop.Gate.Own?.Id ?? 0) { Snapshot = _replica.Snapshot };
        if (!IsWaiting || isBusy)
        {
            return report with
            {
                Successor = _copy is null && Final <= Saved ? _pause.Successor : 0,
                CopyBase = _copy?.Base ?? Slot.None,
                Quarantined = isBusy ? _loop.Accused : Slot.None,
            };
        }

        // The leader must not pause for a replica that is still far behind.
        bool isBehind = Peers.HasApplier
            && (!_leadership.HasPassedStart(_loop.Taken) || !_standby.HasTried || _standby.IsBehindSwitch || _standby.LacksSpace);

        // A replica that is busy with the copy must keep its role, or the leader would end that copy.
        bool hasOtherWork = !_loop.IsAtGate && _standby.CopyBase == Slot.None;
        bool isUnready = _snapshots.IsUnderWay || !_loop.IsAtGate || (IsFollowingSets && IsIndexing());
        return report with
        {
            Role = isBehind || hasOtherWork ? DeployRole.Busy : Active.Refusal is null ? DeployRole.Waits : DeployRole.Refuses,
            Applied = isUnready ? Slot.None : Applied,
            LastChange = _loop.Gate.Latest.Since,
            Needs = _standby.Needs,
            MigratedHash = Active.MigratedHash,
            IsClean = Stop is { } stop && stop.Applied <= Applied && stop.Covers(_loop.Gate.Needed),
            AcceptsReplay = Takeover.Trial.Verdict is { IsAcceptable: true } && Takeover.AcceptsReplay,
            Quarantined = _loop.Accused,
            IsHeld = Takeover.Plan is null || Takeover.Hold is not null,
            Revision = _standby.HasMajority ? _loop.Gate.Own : null,
        };
    }

    private DeployStatus FindStatus()
    {
        DeployReport own = Peers.Own!;
        if (own.Role == DeployRole.Refuses && !_standby.IsSuperseded && (Peers.HasApplier || Takeover.HasSettled))
        {
            return DeployStatus.CannotMigrate(Active);
        }

        if (own is { Role: DeployRole.Waits, Applied.Value: > 0 }
            && Peers.Successors().Any(one => (one.Build, one.Applied) == (own.Build, own.Applied) && one.MigratedHash != own.MigratedHash))
        {
            return DeployStatus.MigratesDifferently(_loop.Gate);
        }

        if (!Peers.HasApplier)
        {
            return !Takeover.HasSettled ? DeployStatus.Switching : own.Role == DeployRole.Refuses ? FindRefusal() : Takeover.FindStatus();
        }

        if (own.Role == DeployRole.Busy || !Peers.HasHeardAll || (own.Role != DeployRole.Refuses && _standby.HasMajority))
        {
            return IsFollowingSets ? DeployStatus.Converting : DeployStatus.Switching;
        }

        // A member that cannot be reached may complete the majority of this build, so only the members that apply tell who may stop.
        bool hasSpare = Peers.Members.Count(one => one.Role == DeployRole.Applies) > 1 || _replica.Role != ReplicaRole.Voter;
        return hasSpare ? DeployStatus.Standby : DeployStatus.NoSpare;
    }

    private DeployStatus FindRefusal() =>
        Takeover.Barrier is { IsRescue: true } ? DeployStatus.SwitchedAlready(_loop.Gate) : DeployStatus.CannotMigrate(Active);

    /// <summary>A node that has lost its disk may run the only build that applies the log, and can hand the state over only as a member.</summary>
    private bool ReplacesLostMembers(ImmutableArray<Member> next)
    {
        Member[] leaving = [.. _replica.Members.ExceptBy(next.Select(member => member.Id), member => member.Id)];
        return Takeover.HasSettled && leaving.Length > 0 && !leaving.Any(member => _leadership.IsUp(member.Id));
    }
}
