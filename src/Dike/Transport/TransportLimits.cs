using Dike.Security;

namespace Dike.Transport;

/// <summary>Limits of a connection.</summary>
internal sealed record TransportLimits
{
    /// <summary>The largest frame accepted or sent, header included. 1 KiB to 256 MiB. Default: 16 MiB.</summary>
    public int MaxFrameBytes { get; init; } = 16 << 20;

    /// <summary>The most bytes that may wait to be sent, heartbeats and bulk not counted. Default: 64 MiB.</summary>
    public long MaxQueuedBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The most bytes of bulk that may wait to be sent, unless a single frame has more. So few that they have arrived before whoever asked for them asks again. Default: 4 MiB.
    /// </summary>
    public long MaxQueuedBulkBytes { get; init; } = 4 << 20;

    /// <summary>
    /// The most bytes that the system may hold for sending; null to leave that to it. What it holds, nothing can overtake, so it delays heartbeats; and a connection
    /// carries no more than this in one round trip. Default: null.
    /// </summary>
    public int? SendBufferBytes { get; init; }

    /// <summary>How long a connection attempt may take. Default: 2 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a closing connection may take to send what is queued and to hear that the other end closed too. Default: 1 s.</summary>
    public TimeSpan CloseTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Whether a connection that has a reader thread also writes without the thread pool. Default: false.</summary>
    public bool AvoidsPool { get; init; }

    /// <summary>The certificates for outgoing and accepted connections. Default: null, plaintext only.</summary>
    public TlsContext? Tls { get; init; }
}
