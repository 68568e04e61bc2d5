using Dike.Node.Directory;
using Dike.Node.Planning;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

internal abstract record ScalingInput : ShardInput;

internal sealed record ClusterOrderReceived(IAnswerSink Sink, ClusterOrder Order) : ScalingInput
{
    public CallTicket Ticket => new(Sink, Order.Correlation);

    public CallResult Done(long slot, byte[]? value = null) => new(Order.Correlation, CallStatus.Done, Outcome.Applied, slot, "", "", value);

    public CallResult Refused(string code, string reason) => new(Order.Correlation, CallStatus.Rejected, Outcome.Refused, 0, code, reason, default);

    /// <summary>Answers the order once its step in the directory has ended.</summary>
    public void Answer(CallResult step, CallResult ifCommitted) => Sink.Answer(step.Status switch
    {
        CallStatus.Done => ifCommitted,
        CallStatus.Rejected or CallStatus.SessionExpired => Groups.Answer.NoQuorum(Ticket, "The directory has changed meanwhile."),
        _ => step with { Correlation = Order.Correlation },
    });
}

/// <summary>A node that is not in the layout wants to be. Only the directory's leader acts on it.</summary>
internal sealed record ClaimReceived(NodeClaim Claim) : ScalingInput;

internal sealed record NoteReceived(int Member, long Link, NodeNote Note) : ScalingInput;

/// <summary>A peer sends its map; or, with none, asks for this node's.</summary>
internal sealed record MapReceived(int Member, long Link, ClusterMap? Map) : ScalingInput;
