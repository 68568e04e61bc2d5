using System.Collections.Immutable;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// One replica's part in moving its group from build to build. Replicas of another build wait, and load snapshots. Once they are a majority,
/// the leader pauses, gives them its final state, and logs the switch. Nothing here is replicated. Owned by the <see cref="GroupCore"/>.
/// </summary>
internal sealed class GroupDeploy
{
    /// <summary>How many election timeouts members that are away may take to bring the state, before a replay is offered or done.</summary>
    private const int GraceTimeouts = 10;

    /// <summary>Reports pass through odd combinations while a switch is decided.</summary>
    private const int SettleTicks = 20;

    private readonly Replica _replica;
    private readonly ApplyLoop _loop;
    private readonly GroupSnapshots _snapshots;
    private readonly Leadership _leadership;
    private readonly Standby _standby;
    private readonly SwitchPause _pause;
    private readonly GroupStart _start;
    private readonly int _graceTicks;
    private int _stuckTicks;
    private int _untilSnapshot;

    public GroupDeploy(Replica replica, ApplyLoop loop, GroupSnapshots snapshots, Leadership leadership, GroupOptions options, GroupStart start)
    {
        (_replica, _loop, _snapshots, _leadership, _start) = (replica, loop, snapshots, leadership, start);
        _graceTicks = Math.Max(SettleTicks, GraceTimeouts * options.Paxos.ElectionTimeoutTicks);
        Peers = new DeployPeers(replica, leadership);
        _pause = new SwitchPause(options.Switches ?? InFlightBudget.Unlimited);
        _standby = new Standby(replica, loop, snapshots, leadership, Peers)
        {
            StartedClean = start.Stop is not null && replica.Snapshot is not null,
        };
    }

    public DeployPeers Peers { get; }

    /// <summary>Null while this build applies the log.</summary>
    public DeployStatus? Status { get; private set; }

    /// <summary>The group's revision, as far as this replica has the log.</summary>
    public Revision? Latest => _loop.Gate.Latest.Revision;

    public bool IsWaiting => !_loop.Gate.IsOpen;

    /// <inheritdoc cref="RevisionGate.IsCrossing"/>
    public bool IsCrossing => _loop.Gate.IsCrossing;

    public bool IsBusy => IsWaiting || !Peers.IsIdle;

    /// <summary>Whether this leader takes no commands, because it hands its state over.</summary>
    public bool IsPaused => _pause.Successor != 0;

    /// <summary>Where no member applies the log, a waiting one must lead, or the switch is never decided.</summary>
    public bool MayLead => !IsWaiting || (Peers.Own is not null && !Peers.HasApplier && (Peers.HasHeardAll || _stuckTicks >= SettleTicks));

    /// <summary>Until a replica has heard from a leader, a switch that it does not know may still void what it has replayed.</summary>
    public bool HasFinalResults => Latest is null || (_loop.Gate.HasOwnState && _leadership.HasPassedStart(Applied));

    /// <summary>What the node's next start may rely on if it stops cleanly now.</summary>
    public CleanStop? Stop => Active.Build.Own is null ? null
        : _leadership.HasPassedStart(Applied) ? new CleanStop(Applied, Revision: 0)
        : _start.Stop is { } earlier && earlier.Applied < Applied ? earlier with { Applied = Applied }
        : _start.Stop;

    private Slot Applied => _loop.Applier.Applied;

    private ActiveRevision Active => _loop.Applier.Tables.Revision;

    private Slot Saved => _replica.Snapshot?.Slot ?? Slot.None;

    /// <summary>The end of what a snapshot must cover for a switch, once all that was proposed is applied.</summary>
    private Slot? Final => Applied == _replica.Last ? _loop.LastWork : null;

    /// <inheritdoc cref="Standby.Refresh"/>
    public void Refresh() => _standby.Refresh();

    /// <summary>Why the group must not get these members, or null: a move never removes the last replica that applies the log.</summary>
    public string? Refuse(ImmutableArray<Member> next) =>
        IsWaiting || IsPaused ? "the group is switching to another build"
        : Peers.IsIdle || next.Any(member => _leadership.IsUp(member.Id) && Peers.Of(member.Id) is null or { Role: DeployRole.Applies }) ? null
        : "none of the new members runs the group's build; finish the deploy on its current members first";

    public void Tick()
    {
        if (IsBusy)
        {
            Peers.Tick();
            _standby.Tick();
            _pause.Tick();
            _untilSnapshot = Math.Max(0, _untilSnapshot - 1);
            _stuckTicks = IsWaiting && !Peers.HasApplier && !_snapshots.IsFetching && _loop.IsAtGate ? Math.Min(_stuckTicks + 1, _graceTicks) : 0;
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
    public RevisionChange? Advance(GroupOutputs outputs)
    {
        bool serves = _leadership.CanServe && _leadership.HasCaughtUp(Applied);
        ulong successor = serves && Peers.Successors() is [var first, ..] && first.Build != Latest?.Id ? first.Build : 0;
        _pause.Follow(successor, _snapshots.StateBytes + _replica.LogBytes);
        if (IsWaiting)
        {
            _standby.Advance(outputs);
        }
        else if (serves)
        {
            Donate(outputs);
        }

        Peers.Publish(MakeReport(), outputs);
        Status = IsWaiting ? FindStatus() : null;
        bool mayDecide = _replica.IsLeader && _replica.Last == _loop.Taken && (IsWaiting ? _loop.IsAtGate : IsPaused && Final is not null);
        var position = new SwitchPosition(Applied, _replica.Last, _loop.Gate.Latest.Since, _loop.Gate.IsUniform);
        return mayDecide ? SwitchRule.Decide([.. Peers.Members], _replica.Members.Length, position, _stuckTicks >= _graceTicks) : null;
    }

    public void Halt() => _pause.End();

    /// <summary>Takes the snapshot that waiting replicas need. One that fails is not tried again at once.</summary>
    private void Donate(GroupOutputs outputs)
    {
        Slot? needed = IsPaused ? Final : Peers.Others.Max(other => (Slot?)other.Report.Needs);
        _untilSnapshot = needed > Saved ? _untilSnapshot : 0;
        if (needed > Saved && needed <= Applied && _untilSnapshot == 0 && (IsPaused || !_snapshots.KeepsLog) && !outputs.Defer()
            && _snapshots.TakeNow(outputs) is null)
        {
            _untilSnapshot = SettleTicks;
        }
    }

    private DeployReport MakeReport()
    {
        bool isBusy = _loop.StoppedReason is not null || _loop.IsFrozen || _replica.Role == ReplicaRole.Retired;
        var report = new DeployReport(isBusy ? DeployRole.Busy : DeployRole.Applies, Active.Build.Own?.Id ?? 0) { Snapshot = _replica.Snapshot };
        if (!IsWaiting || isBusy)
        {
            return report with { Successor = Final <= Saved ? _pause.Successor : 0 };
        }

        // The leader must not pause for a replica that is still far behind.
        bool isBehind = Peers.HasApplier
            && (!_leadership.HasPassedStart(_loop.Taken) || !_standby.HasTried || _standby.IsBehindSwitch || _standby.LacksSpace);
        return report with
        {
            Role = isBehind || !_loop.IsAtGate ? DeployRole.Busy : Active.Refusal is null ? DeployRole.Waits : DeployRole.Refuses,
            Applied = _snapshots.IsUnderWay ? Slot.None : Applied,
            LastChange = _loop.Gate.Latest.Since,
            Needs = _standby.Needs,
            MigratedHash = Active.MigratedHash,
            IsClean = Stop is { } stop && stop.Applied <= Applied && stop.Covers(_loop.Gate.Needed),
            AcceptsReplay = _start.AcceptsReplay,
            Revision = _standby.HasMajority ? Active.Build.Own : null,
        };
    }

    private DeployStatus FindStatus()
    {
        DeployReport own = Peers.Own!;
        if (own.Role == DeployRole.Refuses && !_standby.IsSuperseded && (Peers.HasApplier || _stuckTicks >= SettleTicks))
        {
            return DeployStatus.CannotMigrate(Active);
        }

        if (own is { Role: DeployRole.Waits, Applied.Value: > 0 }
            && Peers.Successors().Any(one => (one.Build, one.Applied) == (own.Build, own.Applied) && one.MigratedHash != own.MigratedHash))
        {
            return DeployStatus.MigratesDifferently(Active.Build.Own!);
        }

        if (!Peers.HasApplier)
        {
            return _stuckTicks < SettleTicks ? DeployStatus.Switching : FindStuck(own);
        }

        bool isReady = own.Role != DeployRole.Busy && Peers.HasHeardAll && (own.Role == DeployRole.Refuses || !_standby.HasMajority);
        return isReady ? DeployStatus.Standby : DeployStatus.Switching;
    }

    private DeployStatus FindStuck(DeployReport own)
    {
        bool isFinal = _stuckTicks >= _graceTicks || Peers.Members.Count(one => one.Applied == Applied) == _replica.Members.Length;
        bool isClean = _loop.Gate.IsUniform && Peers.Members.Count(one => one.IsClean) == _replica.Members.Length;
        return own.Role == DeployRole.Refuses ? DeployStatus.CannotMigrate(Active)
            : !_leadership.HasQuorum ? DeployStatus.Switching
            : Applied < _loop.Taken && !isClean && !own.AcceptsReplay
                ? DeployStatus.NeedsOldCode(_loop.Gate.Rescuer!, Active.Build.Own!, isFinal ? DeployStage.Refused : DeployStage.Switching)
            : Peers.Successors().Length == 0 ? DeployStatus.NoMajority
            : DeployStatus.Switching;
    }
}
