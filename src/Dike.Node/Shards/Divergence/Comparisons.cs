using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>The comparisons of replicas that this node leads at the moment, and its answers to those of others. Owned by the shard.</summary>
internal sealed class Comparisons(NodePlaces places, int self, List<PeerOutbox> outboxes)
{
    /// <summary>More at once are refused: each waits for its slowest member.</summary>
    private const int MaxOpen = 256;

    private readonly List<ReplicaComparison> _open = [];

    /// <summary>Begins a comparison, or answers at once that this node cannot.</summary>
    public void Begin(IAnswerSink sink, CompareReplicas request, GroupHost? host, in Moment now)
    {
        if (host is null || host.IsHalted)
        {
            sink.Answer(new ReplicasCompared(
                request.Correlation, CallStatus.UnknownGroup, $"Node '{places[self]}' runs no replica of group {request.Group}.", []));
            return;
        }

        if (_open.Count >= MaxOpen)
        {
            sink.Answer(new ReplicasCompared(request.Correlation, CallStatus.Overloaded, $"{MaxOpen} comparisons are open already.", []));
            return;
        }

        // The number only has to differ from those of other comparisons of the group, on whichever node they were begun.
        ulong checkId = now.Entropy ^ ((ulong)request.Correlation << 16) ^ (ulong)request.Group;
        bool isLeader = false;
        host.Step((core, id, _, _) => isLeader = core.Log.RequestStateCheck(id), checkId, now);
        if (isLeader)
        {
            (ConfigurationId, Ballot?) epoch = (host.Core.Log.Members.Configuration, host.Core.Log.LeadsIn);
            GroupDescription group = host.Description with { Members = [.. host.Core.Log.Members.Current.Select(GroupMember.Of)] };
            _open.Add(new ReplicaComparison(checkId, group, sink, request, now.MonotonicMs)
            {
                Log = host.Log,
                IsOvertaken = () => host.IsHalted || (host.Summary.Configuration, host.Summary.LeadsIn) != epoch,
                IsDown = node => !host.IsBusy && !host.IsHalted
                    && host.Core.Log.Members.Current.Any(member => member.Node == node && !host.Core.Log.Leadership.IsUp(member.Id)),
            });
        }
        else
        {
            sink.Answer(new ReplicasCompared(request.Correlation, CallStatus.NotLeader, host.Core.Log.Leadership.LeaderNode ?? "", []));
        }
    }

    /// <summary>This node's replica has hashed its state at the slot of a check; if the check is one of ours, the others are asked for theirs.</summary>
    public void Hashed(GroupHost host, in StateCheckResult result)
    {
        ulong checkId = result.CheckId;
        ReplicaComparison? comparison = _open.Find(open => open.CheckId == checkId && open.Log == host);
        if (comparison is not null)
        {
            comparison.Add(places[self], result.Slot, result.StateHash);
            Ask(comparison);
            Close(comparison, comparison.IsComplete);
        }
    }

    public void Answered(int member, StateCheckAnswer answer)
    {
        ReplicaComparison? comparison = _open.Find(open => open.CheckId == answer.CheckId && open.Group.Group.Value == answer.Group);
        string node = places[member];
        if (comparison is not null && comparison.Group.Members.Any(candidate => candidate.Node == node))
        {
            comparison.Add(node, answer.Slot, answer.StateHash);
            Close(comparison, comparison.IsComplete);
        }
    }

    /// <summary>Answers another member's question if this replica has applied the slot; otherwise it will ask again.</summary>
    public void Reply(int member, StateCheckQuestion question, GroupHost? host)
    {
        if (host is { IsHalted: false } && host.Core.AppliedRing.Log.Checks.Find(question.CheckId) is { } found)
        {
            var answer = new StateCheckAnswer(question.Group, question.CheckId, found.Slot, found.StateHash);
            outboxes[member].Send(FrameKind.StateCheck, answer.Write);
        }
    }

    /// <summary>Asks again whoever has not answered, and ends what is over its time.</summary>
    public void Tick(long nowMs)
    {
        for (int index = _open.Count - 1; index >= 0; index--)
        {
            ReplicaComparison comparison = _open[index];
            Ask(comparison);
            Close(comparison, comparison.IsOverdue(nowMs) || comparison.IsOvertaken());
        }
    }

    public void Abandon(object owner) => _open.RemoveAll(comparison => comparison.IsAskedBy(owner));

    private void Ask(ReplicaComparison comparison)
    {
        var question = new StateCheckQuestion(comparison.Group.Group.Value, comparison.CheckId);
        foreach (GroupMember member in comparison.Group.Members)
        {
            int place = places.IndexOf(member.Node);
            if (place >= 0 && place != self && !comparison.Has(member.Node))
            {
                outboxes[place].Send(FrameKind.ReadStateCheck, question.Write);
            }
        }
    }

    private void Close(ReplicaComparison comparison, bool isOver)
    {
        if (isOver)
        {
            _open.Remove(comparison);
            comparison.Finish();
        }
    }
}
