using Dike.Migration;
using Dike.Wire;

namespace Dike.Client;

/// <summary>What a caller wants, before it is known where it goes.</summary>
internal abstract record CallRequest
{
    /// <summary>How long the caller waits.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>The only kind of frame that answers it.</summary>
    public abstract FrameKind AnswerKind { get; }

    /// <summary>The command id that the caller supplied, or none.</summary>
    public virtual CommandId SuppliedId => CommandId.None;

    public virtual bool HasIdempotencyKey => false;

    public int ArgumentBytes => this is KeyedRequest keyed ? keyed.Arguments.Length : 0;

    public Poll? Poll => (this as KeyedRequest)?.Extras?.Poll;

    /// <summary>Whether it is a poll that starts over at its deadline.</summary>
    public bool AwaitsChange => Poll is { IsFirst: false };

    /// <summary>The outcome if this call has no effect. An earlier call under a supplied id or key may have been applied.</summary>
    public Outcome OutcomeIfUnsent => SuppliedId == CommandId.None && !HasIdempotencyKey ? Outcome.NotApplied : Outcome.Unknown;
}

/// <summary>A command or query for one key. <paramref name="UserId"/>: the id the caller chose, for commands only.</summary>
internal sealed record KeyedRequest(
    string Ring, string Machine, MethodContract Method, Consistency Consistency, string Key, ReadOnlyMemory<byte> Arguments, CommandId? UserId) : CallRequest
{
    // Every call allocates a request, and nearly all have none of these.
    private Details _details = UserId is null ? Details.None : new Details(UserId);

    public CommandId? UserId { get => _details.UserId; init => _details = _details with { UserId = value }; }

    public override FrameKind AnswerKind => FrameKind.CallResult;

    public override CommandId SuppliedId => UserId ?? CommandId.None;

    public override bool HasIdempotencyKey => Extras?.IdempotencyKey is not null;

    public CallExtras? Extras { get; init; }

    public TransactionPlan? Plan { get => _details.Plan; init => _details = _details with { Plan = value }; }

    /// <summary>For a stale query, how old its answer may be; zero if there is no bound.</summary>
    public TimeSpan MaxStaleness
    {
        get => _details.MaxStaleness;
        init => _details = value == MaxStaleness ? _details : _details with { MaxStaleness = value };
    }

    /// <summary>What the caller was built with, to be held against what the node was; null if that is left to the node.</summary>
    public MachineSchema? Schema { get; init; }

    /// <summary>Whether a query's value stays as the node wrote it, and follows the text of the node's schema. For tools without a build.</summary>
    public bool WantsLayout { get; init; }

    /// <summary>Null unless it is one of the queries to all partitions or replicas.</summary>
    public Aim? Aim { get => _details.Aim; init => _details = _details with { Aim = value }; }

    /// <summary>The commands that a transaction is made of; null for other calls.</summary>
    public IReadOnlyList<KeyedRequest>? Commands => Plan?.Commands;

    /// <summary>The rings by which those commands were divided among groups.</summary>
    public IReadOnlyList<RingRoute>? Layout => Plan?.Layout;

    /// <summary>Whether a refusal is an answer like any other, and no exception: one group hands on what another has said.</summary>
    public bool TakesRefusals { get; init; }

    /// <summary>Whether it is one guess at a transaction's earlier form, so that the refusal of a wrong guess is an answer like any other.</summary>
    public bool SkipsOtherForms { get => _details.SkipsOtherForms; init => _details = _details with { SkipsOtherForms = value }; }

    /// <summary>Whether its timeout comes from the client's, and not from the options of this call.</summary>
    public bool HasClientTimeout { get; init; }

    /// <summary>Whether an outbox sends it, which shows a node's reason without the advice for callers, and retries by itself.</summary>
    public bool IsDelivery => CallPurposes.Of(Method.Tag, Arguments.Span) is CallPurpose.Messages or CallPurpose.Results;

    public TransactionStep ToStep() => new(Method.Tag, Key, Arguments);

    private sealed record Details(CommandId? UserId, TransactionPlan? Plan = null, Aim? Aim = null, TimeSpan MaxStaleness = default)
    {
        public static Details None { get; } = new(UserId: null);

        public bool SkipsOtherForms { get; init; }
    }
}

/// <param name="Commands">In the order in which the message has them.</param>
/// <param name="Layout">Null for a call between groups.</param>
/// <param name="Encode">Makes the message again, with the given step for each command.</param>
internal sealed record TransactionPlan(
    IReadOnlyList<KeyedRequest> Commands, IReadOnlyList<RingRoute>? Layout, Func<Func<KeyedRequest, TransactionStep>, ReadOnlyMemory<byte>> Encode);

/// <summary>Where one of the queries to all partitions or replicas goes, and what it wants there.</summary>
/// <param name="Scan">Null for the query's plain value.</param>
/// <param name="Partition">Null for that of the key.</param>
/// <param name="Node">The member that is asked first; the only one for <see cref="ScanKind.Replica"/>.</param>
internal sealed record Aim(Scan? Scan, int? Partition, string? Node)
{
    /// <summary>The ring whose partitions a scan counts. In a ring that has replaced it, the same number would mean other keys.</summary>
    public RingRoute? Ring { get; init; }
}

/// <summary>The routing table, once the client knows a ring of a machine.</summary>
internal sealed record RingRequest(string Ring, string Machine, CommandId? TransactionId = null, bool IsForKey = false) : CallRequest
{
    public override bool HasIdempotencyKey => IsForKey;

    public override CommandId SuppliedId => TransactionId ?? CommandId.None;

    public override FrameKind AnswerKind => FrameKind.Routes;

    /// <summary>The answer has the client's table of that moment. A later table may come from a node that lacks the ring.</summary>
    public RingRoute RingIn(Frame answer) => ((Routes)answer).Table.Rings.First(ring => ring.Name == Ring);
}

/// <summary>The routing table as some node sees it now.</summary>
internal sealed record RoutesRequest : CallRequest
{
    /// <summary>Whether a node's table will do. If not, the client asks the other nodes, until its deadline.</summary>
    public Func<RoutingTable, bool>? Accepts { get; init; }

    public override FrameKind AnswerKind => FrameKind.Routes;
}

/// <summary>Creation of a ring, through any node.</summary>
internal sealed record CreateRingRequest(string Name, string Machine, int Partitions, int Replicas) : CallRequest
{
    public override FrameKind AnswerKind => FrameKind.RingCreated;
}

/// <summary>Comparison of the replicas of one partition, by its leader.</summary>
internal sealed record CompareRequest(string Ring, int Partition) : CallRequest
{
    public override FrameKind AnswerKind => FrameKind.ReplicasCompared;
}

/// <summary>An operator's order about one slot of a group, through any node.</summary>
internal sealed record SlotRequest(int Group, long Slot, SlotAction Action) : CallRequest
{
    public override FrameKind AnswerKind => FrameKind.SlotOrdered;
}

/// <summary>What one node says of itself, and of its replicas from a group on. No other node can answer it.</summary>
internal sealed record StatusRequest(string Node, int FirstGroup) : CallRequest
{
    public override FrameKind AnswerKind => FrameKind.StatusPage;
}
