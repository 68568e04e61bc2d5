using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// A deploy in which no member applies the log, so that there is no handover. Each replica works out whether its group can switch all the same,
/// and keeps its node's <see cref="IDeployBarrier"/> closed until then.
/// </summary>
internal sealed class Takeover(
    Replica replica, ApplyLoop loop, GroupSnapshots snapshots, Leadership leadership, DeployPeers peers, Standby standby, GroupOptions options)
{
    /// <summary>Reports pass through odd combinations while a switch is decided.</summary>
    public const int SettleTicks = 20;

    /// <summary>How many election timeouts members that are away may take to bring the state, before a replay is offered or done.</summary>
    private const int GraceTimeouts = 10;

    private readonly int _graceTicks = Math.Max(SettleTicks, GraceTimeouts * options.Paxos.ElectionTimeoutTicks);
    private int _stuckTicks;
    private int _awaitedTicks;
    private DeployStatus? _blocks;
    private bool _wantsTrial;

    /// <summary>Whether this node has the setting. A shared log needs it for each machine that has changed and is not dropped.</summary>
    public bool AcceptsReplay
    {
        get => field || (loop.AppliedRing.Type is SharedLogType log
            && loop.Gate.Changed.Select(machine => machine.Type).OfType<MachineType>().ToArray() is [_, ..] types && types.All(log.AcceptsReplay));
        init;
    }

    public IDeployBarrier? Barrier => options.Barrier;

    public TrialRunner Trial { get; } = new(replica, loop, snapshots);

    /// <summary>The entry that the leader can log once no barrier holds it back, or null.</summary>
    public RevisionChange? Plan { get; private set; }

    /// <summary>The status that this node's barrier gives a replica with a plan, or null.</summary>
    public DeployStatus? Hold { get; private set; }

    /// <summary>Whether the nodes of the new build's members are all ready for the plan.</summary>
    public bool IsCleared => Plan is { } plan && Hold is null
        && !peers.Successors().Any(one => one.Build == plan.To.Id && one.Applied == Applied && one.IsHeld);

    /// <summary>Whether the plan may change results that callers have got.</summary>
    public bool RisksResults => Trial.Verdict is not { } trial || !SwitchRule.KeepsResults(trial, [.. peers.Members], replica.Members.Length);

    public bool IsBlocking => _blocks is not null;

    public bool HasSettled => IsOrphaned && _stuckTicks >= SettleTicks;

    public SwitchPosition Position => new(Applied, loop.Taken, loop.Gate.Latest.Since, loop.Gate.IsUniform);

    private Slot Applied => loop.AppliedRing.Applied;

    private Revision Own => loop.Gate.Own!;

    private bool IsOrphaned => !loop.Gate.IsOpen && !peers.HasApplier;

    private bool HasAllReports => peers.Members.Count() == replica.Members.Length;

    private bool IsAccepted => AcceptsReplay || peers.Members.Any(one => one.Build == Own.Id && one.AcceptsReplay);

    /// <summary>A slot that has crashed the previous build here or on another member, or none.</summary>
    private Slot Quarantined =>
        loop.Accused != Slot.None ? loop.Accused : peers.Members.Select(one => one.Quarantined).FirstOrDefault(slot => slot > Applied);

    private bool NeedsReplay => Applied < loop.Taken && !(loop.Gate.IsUniform && HasAllReports && peers.Members.All(one => one.IsClean));

    /// <summary>Closes the barrier before any group has a leader. The gate does not know yet of a revision in an undecided part of the log.</summary>
    public void Expect(RecoveredState recovered)
    {
        BuildRevision build = loop.AppliedRing.Tables.Revision.Build;
        if (!loop.Gate.IsOpen || recovered.Log.Any(batch => RevisionChange.In(batch) is { } change && !build.Applies(change.To)))
        {
            Block(DeployStatus.Switching);
        }
    }

    public void Tick()
    {
        _stuckTicks = IsOrphaned && !snapshots.IsFetching && loop.IsAtGate ? Math.Min(_stuckTicks + 1, _graceTicks) : 0;
        if (leadership.HasQuorum)
        {
            _awaitedTicks = 0;
        }
        else if (IsBlocking && Barrier is { IsAwaited: true })
        {
            _awaitedTicks++;
        }
    }

    /// <summary>Makes the plan from the latest reports.</summary>
    public void Advance(GroupOutputs outputs)
    {
        Plan = null;
        Hold = null;
        if (!IsOrphaned || !loop.IsAtGate || !leadership.HasQuorum || !leadership.HasPassedStart(loop.Taken))
        {
            return;
        }

        bool hasBestState = peers.Members.All(one => !(one.Snapshot?.Slot > Applied));
        bool isLevel = HasAllReports && peers.Members.All(one => one.Applied == Applied);
        _wantsTrial = NeedsReplay && peers.Own?.Role == DeployRole.Waits && hasBestState && (isLevel || _stuckTicks >= _graceTicks);
        if (_wantsTrial)
        {
            Trial.Begin(new TrialScope(Quarantined, IsHotfix: loop.Accused != Slot.None, IsAccepted), outputs);
        }

        // The leader trusts only its own trial, because another member's log may be shorter.
        ReplayVerdict? trial = peers.Of(replica.Leader)?.Build == Own.Id ? Trial.Verdict : null;
        Plan = SwitchRule.Decide([.. peers.Members], replica.Members.Length, Position, _stuckTicks >= _graceTicks, trial);
        if (Plan?.To == Own)
        {
            Block(null);
            Hold = Barrier?.Await();
        }
    }

    /// <summary>Opens or closes the barrier for this replica.</summary>
    public void Follow(DeployStatus? status)
    {
        bool isUndecided = loop.Gate.IsOpen
            ? IsBlocking && !leadership.HasPassedStart(loop.Taken)
            : IsOrphaned && Plan is null && !standby.IsBehindSwitch && (standby.HasMajority || !HasAllReports);

        // No build serves a group without a quorum, so the others do not wait long for it.
        bool counts = replica.Role == ReplicaRole.Voter && _awaitedTicks < _graceTicks;
        Block(isUndecided && counts ? status ?? DeployStatus.Switching : null);
    }

    public void Halt() => Block(null);

    /// <summary>The status of a replica that has <see cref="HasSettled"/>, and can migrate its state.</summary>
    public DeployStatus FindStatus()
    {
        if (Plan is not null || !leadership.HasQuorum)
        {
            return Hold ?? (Plan is null || IsCleared ? DeployStatus.Switching : DeployStatus.HeldByPeer);
        }

        ReplayVerdict? trial = Trial.Verdict;
        if (NeedsReplay && trial is null && (_wantsTrial || _stuckTicks < _graceTicks))
        {
            return DeployStatus.Switching;
        }

        if (NeedsReplay && RisksResults && (trial?.Refusal is not null || !IsAccepted))
        {
            bool isFinal = _stuckTicks >= _graceTicks || peers.Members.Count(one => one.Applied == Applied) == replica.Members.Length;
            string skip = DeployStatus.SkipOf(loop.AppliedRing.Rings.Named.Description, Quarantined);
            return DeployStatus.NeedsOldCode(loop.Gate, trial, isFinal ? DeployStage.Refused : DeployStage.Switching, skip);
        }

        return standby.HasMajority ? DeployStatus.Switching : HasAllReports ? DeployStatus.NoMajority : DeployStatus.NoSpare;
    }

    private void Block(DeployStatus? status)
    {
        if (status != _blocks)
        {
            GroupDescription group = loop.AppliedRing.Rings.Named.Description;
            _blocks = status;
            Barrier?.Set(
                loop.AppliedRing.Description.Group.Value, loop.AppliedRing.Contract.Name, status is null ? null : DeployStatus.HeldBy(group, status));
        }
    }
}
