using System.Runtime.InteropServices;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// What follows from a step of the replica, in the one order that is right: apply, answer, leadership, snapshots, reads. Called by the
/// <see cref="LogCore"/> after every input; owns nothing but what it is doing.
/// </summary>
internal sealed class Progress(
    Replica replica, ApplyLoop loop, GroupMembers members, Leadership leadership, GroupSnapshots snapshots, List<RingCore> rings)
{
    private readonly List<AppliedCommand> _applied = [];
    private bool _isFit = true;

    public required AwakeRings Awake { get; init; }

    public required GroupDeploy Deploy { get; init; }

    public required StoreMove Move { get; init; }

    public required SkipPoll Skips { get; init; }

    public required UnfinishedVote Unfinished { get; init; }

    /// <summary>Whether this replica may lead as far as its node is concerned.</summary>
    public bool MayLead { get; set; } = true;

    /// <summary>Whether it may lead as far as its state is concerned. Where all replicas are quarantined, one must lead to log the skip.</summary>
    public bool IsFit => (loop.StoppedReason is null && Deploy.MayLead) || (Skips.IsAgreed && loop.StalledReason is null);

    /// <summary>
    /// Takes over what a step of the replica brought. Decided batches first: a command decided in the step that ends the leadership has its true answer.
    /// Then the leadership, then reads, which need both.
    /// </summary>
    /// <param name="now">The time.</param>
    /// <param name="outputs">What is to be done.</param>
    /// <param name="wasReplaced">Whether the step has replaced the state.</param>
    public void Absorb(Moment now, GroupOutputs outputs, bool wasReplaced = false)
    {
        Effects effects = outputs.Paxos;
        foreach (EntryBatch batch in effects.Decided)
        {
            loop.Take(batch);
        }

        effects.Decided.Clear();
        Invariant.Require(loop.Taken == replica.Decided, $"taken {loop.Taken}, decided {replica.Decided}");
        bool appliesFirst = wasReplaced || effects.ConfigurationChanged || leadership.HasChanged;
        if (!outputs.AppliesLater || appliesFirst)
        {
            ApplyAndAnswer(outputs);
        }

        if (appliesFirst && outputs.NeedsShard && !loop.IsCurrent)
        {
            Invariant.Require(!wasReplaced, "the state was replaced outside its shard");
            outputs.IsSuspended = true;
            return;
        }

        Invariant.Require(
            loop.AppliedRing.Applied == replica.Decided || !loop.IsCurrent, $"applied {loop.AppliedRing.Applied}, decided {replica.Decided}");
        FollowLeadership(outputs);
        if (loop.AwaitsDisk && leadership.HasCaughtUp(loop.AppliedRing.Applied))
        {
            loop.CaughtUp();
        }

        snapshots.Absorb(outputs);
        AbsorbReads(now, outputs);
        if (wasReplaced)
        {
            Recheck(outputs);
        }
    }

    /// <summary>Answers the queries that can be answered. A read that no ring takes is of one that has left.</summary>
    public void AbsorbReads(Moment now, GroupOutputs outputs)
    {
        Effects effects = outputs.Paxos;
        foreach (RingCore ring in Awake)
        {
            if (ring.Reader.Waiting + effects.ReadsReady.Count + effects.ReadsRefused.Count > 0)
            {
                ring.Reader.Absorb(now, ring.Of(outputs));
            }
        }

        effects.ReadsRefused.Clear();
        effects.ReadsReady.Clear();
    }

    /// <summary>A turn ends: snapshots go on. The one behind a new version is made up for if it was left out, since a quiet group has no next one.</summary>
    public void EndTurn(GroupOutputs outputs)
    {
        if (outputs.NeedsShard)
        {
            // The shard ends the turn again, after it has applied and answered.
            return;
        }

        foreach (RingCore ring in Awake)
        {
            ActiveVersion version = ring.AppliedRing.Version;
            if (!outputs.AppliesLater && version.OwesSnapshot(replica.Snapshot?.Slot ?? Slot.None) && snapshots.Obstacle(isForced: false) is null)
            {
                version.MadeUp();
                snapshots.TakeNow(outputs);
            }
        }

        snapshots.EndTurn(leadership, outputs);
        if (!outputs.AppliesLater && leadership.IsCutOff)
        {
            // This replica hears of a new leader only when the partition heals. Its callers must not wait that long.
            Refer(includesQueries: true, outputs);
        }
    }

    /// <summary>A message of another replica's surroundings, to whom it concerns. What follows from it is taken over by <see cref="Absorb"/>.</summary>
    /// <exception cref="GroupHaltedException">It shows that this replica differs from the others.</exception>
    public void Receive(ReplicaId from, GroupMessage message, GroupOutputs outputs)
    {
        switch (message)
        {
            case Invite invite:
                members.OnInvite(from, invite, outputs.Paxos);
                break;
            case HashReport report:
                loop.Reported(from, report, outputs);
                break;
            case TrailReport trail:
                loop.Trace.Receive(from, trail);
                break;
            case DeployReport deploy:
                Deploy.Peers.Receive(from, deploy);
                break;
            case SnapshotBlockAsked asked:
                snapshots.Receive(from, asked, outputs);
                break;
            case RecordsAsked asked:
                snapshots.Receive(from, asked, outputs);
                break;
            case RecordPage page:
                snapshots.Receive(from, page);
                break;
            case SnapshotNeeded needed:
                Move.Receive(needed);
                break;
            case LogCutAsked cut:
                Move.Demand.Receive(cut);
                break;
            case SkipAsked skip:
                Skips.Receive(from, skip, outputs);
                break;
            case SkipAnswered answer:
                Skips.Receive(from, answer);
                break;
            case SlotReport stuck:
                Unfinished.Receive(from, stuck, outputs);
                break;
            case SnapshotBlocks blocks:
                snapshots.Receive(from, blocks, outputs);
                break;
        }
    }

    private void ApplyAndAnswer(GroupOutputs outputs)
    {
        _applied.Clear();
        if (outputs.Paxos.ConfigurationChanged)
        {
            loop.MembersAre(members.Here, members.Current);
        }

        loop.Advance(_applied, outputs);
        Unfinished.Follow(outputs);
        members.Report(outputs);
        (int group, Responder? responder) = (0, rings[0].Responder);
        foreach (ref readonly AppliedCommand applied in CollectionsMarshal.AsSpan(_applied))
        {
            if (applied.Group != group)
            {
                (group, responder) = (applied.Group, ResponderOf(applied.Group));
            }

            responder?.Deliver(applied, outputs);
        }

        FollowStop(outputs);
    }

    private void FollowStop(GroupOutputs outputs)
    {
        Deploy.FollowGate();
        string? stopped = loop.StoppedReason ?? Deploy.Status?.Text ?? (loop.IsFrozen ? "This node is stopping" : null);
        leadership.NeedsOperator = (loop.StalledReason ?? loop.QuarantineReason) is not null || Deploy.Status?.Stage == DeployStage.Refused;
        if (stopped != leadership.StoppedReason || IsFit != _isFit)
        {
            // Who waits here would wait for something that is never applied here.
            (leadership.StoppedReason, _isFit) = (stopped, IsFit);
            replica.SetMayLead(MayLead && _isFit, outputs.Paxos);
            Refer(includesQueries: Deploy.IsWaiting || loop.IsFrozen, outputs);
        }
    }

    private void FollowLeadership(GroupOutputs outputs)
    {
        if (!leadership.EndsEpoch())
        {
            return;
        }

        rings.ForEach(static ring => ring.Proposer.Versions.EndEpoch());
        Refer(includesQueries: false, outputs);
    }

    /// <summary>Null while the ring rests, or this node's map lacks it. Nobody waits for it here then.</summary>
    private Responder? ResponderOf(int group)
    {
        foreach (RingCore ring in Awake)
        {
            if ((ring.AppliedRing.Ring?.Group ?? 0) == group)
            {
                return ring.Responder;
            }
        }

        return null;
    }

    private void Recheck(GroupOutputs outputs)
    {
        foreach (RingCore ring in rings)
        {
            ring.Responder.Recheck(outputs);
        }
    }

    private void Refer(bool includesQueries, GroupOutputs outputs)
    {
        foreach (RingCore ring in rings)
        {
            ring.Redirects.EpochEnded(outputs);
            if (includesQueries)
            {
                ring.Reader.ReferAll(outputs);
            }
        }
    }
}
