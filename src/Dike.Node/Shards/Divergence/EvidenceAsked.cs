using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>An operator asks for the keys of this node's replica. Only reads, and needs no quorum.</summary>
internal sealed record EvidenceAsked(IAnswerSink Sink, ReadEvidence Question) : ShardInput
{
    /// <summary>A halt for another reason may have left a command half applied, and a standby has another build's state.</summary>
    public static bool CanAnswer(GroupHost host) =>
        host is { HaltedBy: null or GroupHaltedException { HasDiverged: true }, Summary.Deploy: null };

    public void Reply(GroupHost? host, int maxBytes, in Moment now)
    {
        ReadOnlyMemory<byte> value = default;
        if (host is null || !CanAnswer(host))
        {
            Send(value);
        }
        else if (host.IsHalted)
        {
            // A halted group is never lent to its shard again.
            Send(Read(host.Core));
        }
        else
        {
            host.StepOnShard((core, _, _) => value = Read(core), now);
            host.WhenFree(_ => Send(value), now);
        }

        ReadOnlyMemory<byte> Read(RingCore core) => core.AppliedRing.Evidence.Read(Question.Key, Question.Offset, maxBytes);
    }

    public void Send(ReadOnlyMemory<byte> value) =>
        Sink.Answer(Answer.Of(new CallTicket(Sink, Question.Correlation), StoredResult.Done(Slot.None, value)));
}
