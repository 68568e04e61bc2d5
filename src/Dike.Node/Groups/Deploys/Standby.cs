using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>A replica whose build does not apply the log. It votes, and follows the group by the others' snapshots and change sets.</summary>
internal sealed class Standby(Replica replica, ApplyLoop loop, GroupSnapshots snapshots, Leadership leadership, DeployPeers peers)
{
    /// <summary>A log that is not applied stays in memory, so one that outgrows this and the snapshot is cut.</summary>
    private const long LongLogBytes = 4 << 20;

    /// <summary>What a migration refuses may go away: a timer runs, or a command clears a member.</summary>
    private const int RetryTicks = 200;

    private const int RefetchTicks = 20;

    /// <summary>The most of a change set that a turn converts, where no clock ends it earlier.</summary>
    private const int SlicesPerTurn = 128;

    /// <summary>The leader needs this replica's votes, which wait for the end of the turn.</summary>
    private static readonly TimeSpan TimePerTurn = TimeSpan.FromMilliseconds(5);

    private Slot _needs;
    private Slot _fetched;
    private int _sinceFetched;
    private Slot? _trial;

    /// <summary>Whether it has served in this run, so that the deploy leads away from its build.</summary>
    public bool IsSuperseded { get; set; }

    /// <summary>Whether its node's last clean stop has left a recent snapshot.</summary>
    public bool StartedClean { get; init; }

    /// <summary>The slot that the next snapshot must cover; none if it needs no snapshot.</summary>
    public Slot Needs => _needs > AppliedRing.Applied && !IsFollowingSets ? _needs : Slot.None;

    /// <summary>Whether the leader's change sets fit its state. It loads no snapshot then, because the pause would have to wait for that.</summary>
    public bool IsFollowingSets => Active is { IsForeign: true, Refusal: null } && CopyBase != Slot.None && CopyBase <= AppliedRing.Applied;

    /// <inheritdoc cref="DeployReport.CopyBase"/>
    public Slot CopyBase => peers.Of(replica.Leader)?.CopyBase ?? Slot.None;

    /// <summary>Whether it has tried its migration on a recent state, or need not.</summary>
    public bool HasTried => IsSuperseded || StartedClean || _trial <= AppliedRing.Applied;

    /// <summary>Whether the group has switched to this build, and only the state is missing here.</summary>
    public bool IsBehindSwitch => Active.Build.Applies(loop.Gate.Latest.Revision!);

    /// <summary>Whether it could not store the last snapshot, so that the leader would pause in vain.</summary>
    public bool LacksSpace => snapshots.Failure is { Unexportable.Value: 0 } && AppliedRing.Applied < loop.LastWork;

    public bool HasMajority => peers.IsMajority(peers.Members.Count(report => report.Build == loop.Gate.Own!.Id));

    private AppliedRing AppliedRing => loop.AppliedRing;

    private ActiveRevision Active => AppliedRing.Tables.Revision;

    /// <summary>Asks for a snapshot of all that is decided.</summary>
    public void Refresh() => _needs = Needs == Slot.None ? loop.LastWork : _needs;

    public void Tick() => _sinceFetched = Math.Min(_sinceFetched + 1, RetryTicks);

    /// <summary>Converts a part of a change set, or fetches the best snapshot on offer if that is of use.</summary>
    public void Advance(GroupOutputs outputs)
    {
        if (loop.Gate.Sets.HasWork && !outputs.Defer())
        {
            ReadSets(outputs);
        }

        if (!loop.IsAtGate || snapshots.IsFetching || (IsFollowingSets && !IsBehindSwitch))
        {
            return;
        }

        NoteNeeds();
        (ReplicaId from, DeployReport? best) = peers.Others.Where(other => IsUseful(other.Report)).DefaultIfEmpty()
            .MaxBy(other => other.Report?.Snapshot!.Slot);
        if (best?.Snapshot is { } snapshot && (snapshot.Slot != _fetched || _sinceFetched >= RefetchTicks))
        {
            (_fetched, _sinceFetched) = (snapshot.Slot, 0);
            snapshots.Fetch(from, snapshot, outputs);
        }
    }

    private void ReadSets(GroupOutputs outputs)
    {
        TimeSpan end = AppliedRing.Now + TimePerTurn;
        for (int slices = 0; slices < SlicesPerTurn && AppliedRing.Now < end && loop.Gate.Sets.HasWork; slices++)
        {
            if (loop.Gate.Sets.ReadSlice() is { } state)
            {
                loop.Install(state, outputs);
            }
        }

        snapshots.AskForTurn(outputs);
    }

    private void NoteNeeds()
    {
        if (IsBehindSwitch)
        {
            _needs = loop.Gate.Latest.Since;
        }
        else if (CopyBase > AppliedRing.Applied && Active.Refusal is null && !LacksSpace)
        {
            _needs = CopyBase;
        }
        else if (leadership.HasPassedStart(loop.Taken))
        {
            _trial ??= loop.LastWork;
            bool retries = (Active.Refusal is not null || LacksSpace) && _sinceFetched >= RetryTicks && (!IsSuperseded || HasMajority);
            if (!HasTried || retries || replica.LogBytes > Math.Max(LongLogBytes, replica.Snapshot?.Bytes ?? 0))
            {
                Refresh();
            }
        }
    }

    private bool IsUseful(DeployReport offer) => offer.Snapshot?.Slot is { } slot && slot > AppliedRing.Applied && slot <= loop.Taken
        && ((Needs != Slot.None && slot >= Needs) || offer.Successor == loop.Gate.Own!.Id || (peers.HasHeardAll && !peers.HasApplier));
}
