namespace Dike;

/// <summary>What a caller may choose per call. Options not set fall back to the client's.</summary>
public sealed record DikeCallOptions
{
    /// <summary>How long to wait at most; the smaller of this and the client's timeout counts. Greater than zero. Default: the client's.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Replaces the client's timeout for this call or transaction, so that it can wait longer, as for a deferred reply. <see cref="Timeout"/>
    /// still shortens it. Greater than zero, at most one hour. Default: the client's timeout.
    /// </summary>
    public TimeSpan? MaxWait { get; init; }

    /// <summary>What queries may be answered from. Default: what the query's attribute says.</summary>
    public Consistency? Consistency { get; init; }

    /// <summary>
    /// How old the answer of a stale query may be at most: the answering replica asks the leader how far the log is decided, once per bound, and shares that among its callers.
    /// At least one millisecond. Ignored by linearizable queries. Default: no bound.
    /// </summary>
    public TimeSpan? MaxStaleness { get; init; }

    /// <summary>
    /// The id under which to send the next command, so that a retry after the caller's own restart is not applied twice. Default: a new one per command.
    /// Give it again only with the same key, method and arguments: a group that knows it from another command refuses with the code <c>command-id-reused</c>.
    /// </summary>
    public CommandId? CommandId { get; init; }

    /// <summary>
    /// Names a command or transaction, so that a repeat from any process gets the first result and runs nothing. Nodes keep it for
    /// <c>Dike:Limits:IdempotencyRetention</c>, 24 hours by default. Other arguments are rejected with the code <c>idempotency-key-reused</c>.
    /// 1 to 512 bytes of UTF-8. Replaces <see cref="CommandId"/>; queries ignore it. Default: none.
    /// </summary>
    /// <remarks>Its scope is a command's ring and key, or the ring of a transaction's first command.</remarks>
    public string? IdempotencyKey { get; init; }

    /// <summary>
    /// How long nodes keep a new <see cref="IdempotencyKey"/>. After that, the same key runs again. A shorter time leaves room for more keys.
    /// From one minute, or the call's timeout if that is longer, up to the nodes' <c>Dike:Limits:IdempotencyRetention</c>. Default: that setting.
    /// </summary>
    public TimeSpan? IdempotencyRetention { get; init; }

    /// <summary>The ring to call, where a machine has several. Default: the ring with the machine's wire name.</summary>
    public string? Ring { get; init; }

    /// <summary>Whether a query over all keys leaves out those for which it rejects. Default: false, so a rejection fails its partition.</summary>
    public bool SkipRejectedKeys { get; init; }

    /// <summary>The hash of the user to whom the <see cref="IdempotencyKey"/> of a plain command belongs, or null if all callers share it.</summary>
    internal UInt128? IdempotencyOwner { get; init; }
}
