using Dike.Client;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike;

/// <summary>What a client may be told. Checked once, when the client is made; later changes have no effect.</summary>
public sealed class DikeClientOptions
{
    /// <summary>Addresses of some nodes as <c>host:port</c>. <see cref="DikeClient.ConnectAsync"/> adds them to its own. Default: none.</summary>
    public IList<string> Endpoints { get; } = [];

    /// <summary>The longest a call may wait for its answer. Greater than zero, at most one hour. Default: 5 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The most calls in flight; further ones wait, up to <see cref="MaxQueuedBytes"/>. 1 to 1,048,576. Default: 4096.</summary>
    public int MaxInFlight { get; set; } = 4096;

    /// <summary>
    /// The memory for calls that wait to be sent. Each counts as its arguments plus 1 KiB. Further calls fail with
    /// <see cref="DikeOverloadedException"/> at once. 0 to 1 GiB, where 0 turns the queue off. Default: 64 MiB.
    /// </summary>
    public int MaxQueuedBytes { get; set; } = CallQueue.DefaultBytes;

    /// <summary>The most open watches and event feeds. They do not count as calls in flight. 1 to 1,048,576. Default: 16,384.</summary>
    public int MaxWatches { get; set; } = WatchLimit.Default;

    /// <summary>The largest frame sent or accepted, in bytes; a call with its arguments must fit. 1 KiB to 256 MiB. Default: 16 MiB.</summary>
    public int MaxFrameBytes { get; set; } = 16 << 20;

    /// <summary>
    /// The name of the cluster to speak to; nodes of another one are refused. At most 256 bytes of UTF-8. Default: null, the cluster of the first node
    /// that answers.
    /// </summary>
    public string? ClusterName { get; set; }

    /// <summary>
    /// The nodes' <c>Dike:Cluster:Secret</c>, or several separated by commas. It turns TLS on, and gives full control of the cluster.
    /// A <see cref="Token"/> or a certificate in <see cref="Tls"/> decides the role instead. Default: none.
    /// </summary>
    public string? Secret { get; set; }

    /// <summary>The cluster's CA and this client's certificate. Default: none, so a client without a secret speaks plaintext.</summary>
    public DikeTlsOptions Tls { get; } = new();

    /// <summary>A secret that the nodes list under <c>Dike:Access:Tokens</c>. Needs <see cref="Tls"/>. It is trimmed. Default: none.</summary>
    public string? Token { get; set => field = value?.Trim(); }

    /// <summary>Where diagnostics go. Default: nowhere.</summary>
    public ILoggerFactory LoggerFactory { get; set; } = NullLoggerFactory.Instance;

    /// <summary>The clock of deadlines and pauses. Default: the system's.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    internal bool HasTls => Secret is not null || Tls.IsEnabled;
}
