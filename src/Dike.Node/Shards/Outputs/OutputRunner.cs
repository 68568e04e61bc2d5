using Dike.Compatibility;
using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Groups.Divergence;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Workflows;
using Dike.Storage;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Shards;

/// <summary>
/// What a group's turn wants done outside the shard and nobody on the shard waits for: reply delegates, calls to other groups, marks, snapshots, lines for whoever operates the node. What comes of
/// it is an input of a later turn. Owned by the shard.
/// </summary>
internal sealed class OutputRunner(ShardSetup setup, DirectCalls? direct = null)
{
    private readonly MarkGate _marks = new(setup.Marks);
    private readonly HandlerFailureLog _failures = new(setup.Identity.Name, setup.Logger);
    private readonly OutboxOutputs _outbox = new(setup);
    private readonly HashSet<GroupId> _stalled = [];
    private Action<GroupHost>? _runWork;

    /// <summary>Precedes all other outputs of a log.</summary>
    public void NoteFinished(GroupHost host)
    {
        Slot applied = host.Core.AppliedRing.Applied;
        setup.Finished.Note(host.Description.Group, applied, host.Core.Log.Leadership.HasPassedStart(applied));
    }

    public void Run(GroupHost host)
    {
        GroupOutputs outputs = host.Outputs;
        RunWork(host);
        foreach (GroupHost ring in host.Hosted)
        {
            if (ring.Outputs.IsUsed)
            {
                RunWork(ring);
            }
        }

        host.Leaving.ForEach(_runWork ??= RunWork);
        host.Leaving.Clear();
        RunOfLog(host, outputs);
    }

    /// <summary>What is done under a ring's name, so that its end finds the way back.</summary>
    private void RunWork(GroupHost host)
    {
        GroupOutputs outputs = host.Outputs;
        foreach (HandlerLog log in outputs.Logs)
        {
            setup.WriteLog(host.Description.Ring, log);
        }

        foreach (ReplyWork work in outputs.Replies)
        {
            host.RunningReplies += work.Computation is null ? 0 : 1;
            setup.Replies.Run(host.Description.Group, work);
        }

        foreach (GroupCall call in outputs.Calls)
        {
            if (direct is not null && call is TransactionCall { DirectTimeoutMs: > 0 } said)
            {
                direct.Send(host.Description.Group, said);
            }
            else if (direct is not null && call is DeliveryCall { Lane.IsLocal: true } delivery)
            {
                direct.Send(host.Description.Group, delivery);
            }
            else
            {
                setup.CallGroup(host.Description.Group, call);
            }
        }

        _outbox.Run(host);
        LogWork(host, outputs);
    }

    private void RunOfLog(GroupHost host, GroupOutputs outputs)
    {
        foreach (ApplyMark mark in outputs.Marks)
        {
            if (mark.Attempt == ApplyGuard.Vouched)
            {
                setup.Finished.Note(host.Description.Group, mark.To, coversEarlierRuns: false);
            }

            _marks.Want(host, mark);
        }

        if (outputs.Unfinished is { } unfinished)
        {
            NodeLog.CommandUnfinished(setup.Logger, setup.Identity.Name, host.Description.Group.Value, unfinished);
            host.Unfinished = (unfinished, host.Core.Log.SteppedAtMs);
        }

        _marks.Update(host);
        foreach (SnapshotRequest request in outputs.SnapshotRequests)
        {
            bool isUrgent = host.Core.Log.Deploy is { IsPaused: true } or { Status.Stage: DeployStage.Switching }
                || host.Core.Log.OutputGate is not null
                || host.Core.AppliedRing.Tables.All.Any(static table => table.Seal is not null);
            setup.Snapshots.Run(host.Description.Group, isUrgent ? request with { IsUrgent = true } : request);
        }

        foreach (LogWrite write in outputs.Paxos.Writes)
        {
            if (write is RepairWrite { Batch: var batch })
            {
                NodeLog.EntriesRepaired(setup.Logger, setup.Identity.Name, batch.First.Value, batch.Last.Value, host.Description.Group.Value);
            }
        }

        if (outputs.Paxos.IsLossyRestart)
        {
            NodeMetrics.LossyRestarts.Add(1, NodeMetrics.Node(setup.Identity.Name));
            NodeLog.LossyRestart(setup.Logger, setup.Identity.Name, host.Description.Group.Value, host.Description.Ring, host.Description.Partition,
                host.Core.Log.Replica.Decided.Value);
        }

        host.SnapshotFailure = host.Core.Log.Snapshots.Failure?.Text;
        Log(host, outputs);
        LogDeploy(host, outputs.Switch);
    }

    private void LogDeploy(GroupHost host, RevisionChange? change)
    {
        (string node, GroupDescription group) = (setup.Identity.Name, host.Description);
        if (change?.Kind == RevisionChangeKind.Replay && host.Outputs.RisksResults)
        {
            DeployLog.Replays(setup.Logger, node, group.Ring, group.Partition, change.Base.Value, change.To.Id);
        }
        else if (change is not null)
        {
            DeployLog.Switches(setup.Logger, node, group.Ring, group.Partition, change.To.Id);
        }

        if (host.Outputs.CopyRound is { } round)
        {
            string calls = round.SlowsWriters ? "Commands are slowed, because they outrun the copy" : "Calls continue";
            DeployLog.Copies(setup.Logger, node, group.Ring, group.Partition, round.Records, round.Bytes, calls);
        }

        if (host.Outputs.DroppedCalls > 0)
        {
            DeployLog.DropsCalls(setup.Logger, node, group.Ring, group.Partition, host.Outputs.DroppedCalls);
        }

        if (host.Core.Log.Deploy.Status is { Stage: DeployStage.Refused } refusal && refusal != host.Deploy)
        {
            DeployLog.Refused(setup.Logger, node, group.Ring, group.Partition, refusal.Text);
        }

        host.Deploy = host.Core.Log.Deploy.Status;
    }

    private void LogWork(GroupHost host, GroupOutputs outputs)
    {
        foreach (string stuck in outputs.StuckTransactions)
        {
            NodeLog.TransactionStuck(setup.Logger, setup.Identity.Name, host.Description.Group.Value, stuck);
        }

        foreach (FailedHandler failed in outputs.FailedHandlers)
        {
            _failures.Write(failed, host.Description.Ring, host.Core.View.SteppedAtMs);
            host.Core.AppliedRing.Activity?.Exceptions.Add(failed.Machine.Find(failed.Method)?.Name ?? "(export)", failed.Key, failed.Error);
        }

        foreach (FailedTimer timer in outputs.FailedTimers)
        {
            if (timer.Command == GeneratedCommands.Failed && timer.Reason.Contains(nameof(WorkflowFailedException), StringComparison.Ordinal))
            {
                continue; // Its exception was logged as the failure of the workflow.
            }

            NodeLog.TimerFailed(setup.Logger, setup.Identity.Name, host.Core.Machine, timer.Command, timer.Key, timer.Slot, host.Description.Group.Value, timer.Reason);
        }
    }

    private void Log(GroupHost host, GroupOutputs outputs)
    {
        if (outputs.Quarantined is { } reason)
        {
            NodeLog.SlotQuarantined(setup.Logger, setup.Identity.Name, host.Description.Group.Value, host.Description.Ring, host.Description.Partition, reason);
        }

        if (host.Core.Log.Loop.StalledReason is { } lack && _stalled.Add(host.Description.Group))
        {
            setup.OnStalled(lack);
            NodeLog.ReplicaStalled(setup.Logger, setup.Identity.Name, host.Description.Group.Value, host.Description.Ring, host.Description.Partition, lack);
        }

        foreach (string notice in outputs.SnapshotNotices)
        {
            NodeLog.SnapshotNotice(setup.Logger, setup.Identity.Name, host.Description.Group.Value, notice);
        }

        foreach (Difference difference in outputs.Differences)
        {
            string node = host.Core.Log.Members.Current.Where(member => member.Id == difference.Member).Select(member => member.Node)
                .FirstOrDefault("none any more");
            if (difference.IsOutvoted)
            {
                NodeLog.MemberDiffers(setup.Logger, setup.Identity.Name, host.Description.Group.Value, difference.Member.Value, node, difference.Evidence);
            }
            else
            {
                NodeLog.MembersDisagree(setup.Logger, setup.Identity.Name, host.Description.Group.Value, difference.Member.Value, node, difference.Evidence);
            }
        }
    }

    /// <summary>The group has other members now.</summary>
    public void NoteMembers(GroupHost host)
    {
        if (setup.Logger.IsEnabled(LogLevel.Debug))
        {
            GroupMembers members = host.Core.Log.Members;
            string names = string.Join(", ", members.Current.Select(member => $"{member.Node} ({member.Id})"));
            NodeLog.MembersChanged(setup.Logger, setup.Identity.Name, host.Description.Group.Value, members.Configuration.Value, names, members.Here.Id.Value, members.Role);
        }
    }

    /// <summary>A group has halted. One whose state was found to be wrong must stay so: whoever starts the node again has not made it right.</summary>
    public void Halted(GroupHost host, Exception error)
    {
        NodeLog.GroupHalted(setup.Logger, setup.Identity.Name, host.Description.Group.Value, host.Description.Ring, host.Description.Partition, error);
        if (error is GroupHaltedException { IsRefuted: true })
        {
            setup.Marks.SaveRefutation(host.Description.Group, error.Message);
        }
    }
}
