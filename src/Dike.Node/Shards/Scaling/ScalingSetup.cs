using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Planning;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>What a shard needs to take part in a cluster whose nodes change.</summary>
internal sealed record ScalingSetup
{
    public required MapStore Maps { get; init; }

    public NodeBuilds Builds { get; init; } = new();

    /// <summary>The nodes by which this one has taken its place; null for the founders.</summary>
    public required NodeTable? FirstNodes { get; init; }

    /// <summary>This node, with the address that it has by now.</summary>
    public required Func<NodeClaim> Claim { get; init; }

    /// <summary>False while the map's addresses may be those of a cluster that this one was copied from.</summary>
    public required Func<bool> TrustsAddresses { get; init; }

    /// <summary>Starts an attempt, with or without the files that groups share. Null only where the log cannot purge.</summary>
    public Func<bool, PurgeFiles>? BeginPurge { get; init; }

    public required int MaxMoves { get; init; }

    public required int MaxFrameBytes { get; init; }

    public required long? ReplaceAfterTicks { get; init; }

    /// <summary>The replica counts of the rings that this node's options declare.</summary>
    public required IReadOnlyDictionary<string, int> DeclaredReplicas { get; init; }

    /// <summary>Told when the routes name other nodes or addresses. On the shard's thread.</summary>
    public required Action OnNodesChanged { get; init; }
}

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
