using Microsoft.Extensions.Logging;

namespace Dike.Security;

/// <summary>The TLS state that all connections of a client or node share. Keeps the last good credentials while files are being replaced.</summary>
internal sealed partial class TlsContext : IDisposable
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, string?> _dialProblems = new(StringComparer.Ordinal);
    private readonly CertificateSource _source;
    private readonly string? _node;
    private readonly ILogger _logger;
    private TlsCredentials _current;
    private string? _reloadProblem;
    private volatile Validity[] _validities;
    private (string? Text, DateTime Day) _lastWarning;
    private ITimer? _watch;
    private bool _isDisposed;

    /// <param name="options">Where the certificates are.</param>
    /// <param name="node">The name that the certificate must have, or null for a client.</param>
    /// <param name="logger">Told about reloads and failed handshakes.</param>
    /// <param name="secret">The cluster's secrets, as <see cref="SecretFormat"/> accepts them, or null.</param>
    /// <exception cref="TlsException">The certificates cannot be used.</exception>
    public TlsContext(DikeTlsOptions options, string? node, ILogger logger, string? secret = null)
    {
        _source = new CertificateSource(options, secret is null ? null : new ClusterSecret(secret), node);
        _node = node;
        _logger = new PlainTextLogger(logger);
        try
        {
            // A client has no earlier certificate to keep. The nodes refuse a bad one with the reason, until it is replaced.
            _current = node is null ? _source.Read() : Validate(_source.Read());
            _validities = _current.ReadValidities();
        }
        catch
        {
            _source.Dispose();
            throw;
        }
    }

    /// <summary>False while a node only accepts TLS, because some of its peers cannot yet.</summary>
    public bool DialsTls { get; init; } = true;

    /// <summary>The clock of expiry warnings. Handshakes use the system's.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The time until the certificate or one of its CAs expires; null if nothing expires. Never blocks.</summary>
    public TimeSpan? TimeLeft => _validities is [var first, ..] ? first.NotAfter - Time.GetUtcNow() : null;

    /// <summary>What expires soon or has expired, with the remedy; null if all is well. Never blocks.</summary>
    public string? ExpiryWarning => _validities.Select(validity => validity.Warning(Time.GetUtcNow())).FirstOrDefault(text => text is not null);

    /// <summary>The credentials for a new connection.</summary>
    public TlsCredentials Refresh()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            Poll();
            return _current;
        }
    }

    /// <summary>Reloads and warns from now on, also while no connection is made.</summary>
    public void Watch()
    {
        Poll();
        _watch = Time.CreateTimer(_ => Poll(), null, WatchInterval, WatchInterval);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _watch?.Dispose();
            _source.Dispose();
        }
    }

    /// <summary>Logs why an outgoing handshake failed, unless the last one to that address failed alike. Null means success.</summary>
    public void NoteDial(string address, string? problem)
    {
        lock (_lock)
        {
            _dialProblems.Remove(address, out string? before);
            if (problem is not null && _dialProblems.TryAdd(address, problem) && problem != before)
            {
                DialFailed(_logger, address, problem);
            }
        }
    }

    [LoggerMessage(2700, LogLevel.Information, "TLS certificates were reloaded. Trusted CAs: {Authorities}; own certificate expires: {Expiry:u}")]
    private static partial void Reloaded(ILogger logger, int authorities, DateTime? expiry);

    [LoggerMessage(2701, LogLevel.Warning, "TLS certificates cannot be reloaded, so the previous ones stay in use: {Reason}")]
    private static partial void ReloadFailed(ILogger logger, string reason);

    [LoggerMessage(2702, LogLevel.Warning, "The TLS handshake with {Address} failed: {Reason}")]
    private static partial void DialFailed(ILogger logger, string address, string reason);

    [LoggerMessage(2703, LogLevel.Warning, "TLS: {Warning}")]
    private static partial void Expiring(ILogger logger, string warning);

    private void Poll()
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            Reload();
            DateTime today = Time.GetUtcNow().Date;
            if (ExpiryWarning is { } warning && _lastWarning != (warning, today))
            {
                _lastWarning = (warning, today);
                Expiring(_logger, warning);
            }
        }
    }

    private void Reload()
    {
        try
        {
            TlsCredentials read = _source.Read();
            if (!ReferenceEquals(read, _current))
            {
                _current = Validate(read);
                _validities = read.ReadValidities();
                DateTime? expiry = read.Own?.TargetCertificate.NotAfter.ToUniversalTime();
                Reloaded(_logger, read.Authorities.Count, expiry);
            }

            _reloadProblem = null;
        }
#pragma warning disable CA1031 // A selector is the host's code. Whatever it throws, the last good credentials still work.
        catch (Exception error)
#pragma warning restore CA1031
        {
            if (error.Message != _reloadProblem)
            {
                _reloadProblem = error.Message;
                ReloadFailed(_logger, error.Message);
            }
        }
    }

    private TlsCredentials Validate(TlsCredentials credentials) =>
        (_node is null ? credentials.RefuseAsClient() : credentials.RefuseAsNode(_node)) is { } problem
            ? throw new TlsException(problem)
            : credentials;
}
