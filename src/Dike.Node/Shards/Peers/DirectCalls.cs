using Dike.Node.Groups;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>A peer has sent a <see cref="Call"/> or a <see cref="CallResult"/> over its link.</summary>
internal sealed record DirectFrameReceived(int Member, long Link, Frame Frame) : ShardInput;

/// <summary>
/// Carries calls between groups over the links between nodes, where they share the writes of consensus. Each is sent once, to the leader that this
/// node knows, and ends exactly once. Owned by the shard.
/// </summary>
internal sealed class DirectCalls(ShardSetup setup, NodeControl control) : IAnswerSink
{
    private static readonly StoredResult NoAnswer = StoredResult.Aborted(Slot.None, "no leader has answered");

    private readonly Dictionary<long, Sent> _sent = [];
    private readonly Dictionary<int, PeerSink> _sinks = [];
    private long _correlation;
    private long _nowMs;

    /// <summary>Calls to the groups of this node, and the ends of calls. The shard takes them within the turn.</summary>
    public Queue<ShardInput> Inputs { get; } = new();

    public void BeginTurn(in Moment now, bool isTick)
    {
        // A random start, so that a late answer to an earlier process of this node matches no call.
        (_nowMs, _correlation) = (now.MonotonicMs, _correlation != 0 ? _correlation : (long)(now.Entropy >> 2));
        if (isTick && _sent.Count > 0)
        {
            Array.ForEach([.. _sent.Where(one => IsLost(one.Value)).Select(one => one.Key)], correlation => End(correlation, NoAnswer));
        }
    }

    public void Send(GroupId from, TransactionCall said)
    {
        int group = GroupOf(said.To.Ring, said.Claim?.IdempotencyKey ?? said.To.Key);
        CommandId id = said.Claim is null ? SystemCommands.SessionlessIdOf(said.Message) : Sessionless.IdOfClaim(said.Id);
        string? leader = group > 0 ? control.LeaderOf(group) : null;
        var call = new Call(
            ++_correlation, group, said.To.Machine, TransactionPart.Tag, IsQuery: false, Consistency.Linearizable,
            id, AnsweredUpTo: 0, Attempt: 1, said.DirectTimeoutMs, said.To.Key, said.Encode())
        {
            Extras = setup.GroupOptions.Telemetry?.TraceOf(from.Value, said.Origin) is { } trace ? new() { Trace = trace } : said.Claim,
        };
        _sent.Add(call.Correlation, new Sent(from, said, group, leader, _nowMs + said.DirectTimeoutMs));
        if (leader == setup.Identity.Name)
        {
            Inputs.Enqueue(new CallReceived(new CallTicket(this, call.Correlation), call));
        }
        else if (leader is null || control.Places.IndexOf(leader) is not (>= 0 and int place) || !control.Outboxes[place].TrySend(call))
        {
            End(call.Correlation, NoAnswer);
        }
    }

    /// <summary>
    /// Hands a delivery to its target if this node leads that, as it does for results and within a shared log. Otherwise, and if the target
    /// does not take it, a client finds the leader and retries. A delivery that arrives twice changes nothing.
    /// </summary>
    public void Send(GroupId from, DeliveryCall said)
    {
        int group = said.Delivery.Group;
        if (control.LeaderOf(group) != setup.Identity.Name)
        {
            setup.CallGroup(from, said);
            return;
        }

        var call = new Call(
            ++_correlation, group, said.To.Machine, TransactionPart.Tag, IsQuery: false, Consistency.Linearizable,
            SystemCommands.SessionlessIdOf(said.Delivery), AnsweredUpTo: 0, Attempt: 1, TransactionJob.PatienceMs, said.To.Key, said.Encode());
        _sent.Add(call.Correlation, new Sent(from, said, group, setup.Identity.Name, _nowMs + call.TimeoutMs));
        Inputs.Enqueue(new CallReceived(new CallTicket(this, call.Correlation), call));
    }

    public void Receive(DirectFrameReceived input)
    {
        if (input.Frame is not Call call)
        {
            Answer(input.Frame);
            return;
        }

        PeerSink sink = _sinks.GetValueOrDefault(input.Member) ?? (_sinks[input.Member] = new PeerSink(control.Outboxes[input.Member]));
        var ticket = new CallTicket(sink, call.Correlation);
        if (call.Purpose == CallPurpose.GroupDecision || control.Liveness.HasSameBuild(input.Member))
        {
            Inputs.Enqueue(new CallReceived(ticket, call));
        }
        else
        {
            sink.Answer(Groups.Answer.ContractMismatch(ticket, "Only a client converts commands for another build."));
        }
    }

    public void Answer(Frame answer)
    {
        var result = (CallResult)answer;
        End(result.Correlation, result.Status == CallStatus.Done || StoredResult.IsRefusal(result.Status)
            ? new StoredResult(result.Status, result.Slot, result.Code, result.Message, result.Value, false)
            : NoAnswer);
    }

    private bool IsLost(Sent sent) => sent.DeadlineMs <= _nowMs || control.LeaderOf(sent.Group) != sent.Leader;

    private void End(long correlation, StoredResult result)
    {
        if (!_sent.Remove(correlation, out Sent sent))
        {
            return;
        }

        if (sent.Call is DeliveryCall && result.Status != CallStatus.Done)
        {
            setup.CallGroup(sent.From, sent.Call);
        }
        else
        {
            Inputs.Enqueue(new GroupCallEnded(sent.From, sent.Call, result));
        }
    }

    /// <summary>0 if this node knows no such ring.</summary>
    private int GroupOf(string name, string key)
    {
        foreach (RingRoute ring in control.Routes.Rings)
        {
            if (ring.Name == name)
            {
                return ring.Partitions[ring.PartitionOf(key)].Group;
            }
        }

        return 0;
    }

    private readonly record struct Sent(GroupId From, GroupCall Call, int Group, string? Leader, long DeadlineMs);

    private sealed class PeerSink(PeerOutbox outbox) : IAnswerSink
    {
        public void Answer(Frame answer) => outbox.TrySend(answer);
    }
}
