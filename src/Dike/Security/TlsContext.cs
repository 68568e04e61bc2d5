using Microsoft.Extensions.Logging;

namespace Dike.Security;

/// <summary>The TLS state that all connections of a client or node share. Keeps the last good credentials while files are being replaced.</summary>
internal sealed partial class TlsContext
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, string?> _dialProblems = new(StringComparer.Ordinal);
    private readonly CertificateSource _source;
    private readonly string? _node;
    private readonly ILogger _logger;
    private TlsCredentials _current;
    private string? _reloadProblem;

    /// <param name="options">Where the certificates are.</param>
    /// <param name="node">The name that the certificate must have, or null for a client.</param>
    /// <param name="logger">Told about reloads and failed handshakes.</param>
    /// <exception cref="TlsException">The certificates cannot be used.</exception>
    public TlsContext(DikeTlsOptions options, string? node, ILogger logger)
    {
        _source = new CertificateSource(options);
        _node = node;
        _logger = new PlainTextLogger(logger);
        _current = Validate(_source.Read());
    }

    /// <summary>False while a node only accepts TLS, because some of its peers cannot yet.</summary>
    public bool DialsTls { get; init; } = true;

    /// <summary>The credentials for a new connection.</summary>
    public TlsCredentials Refresh()
    {
        lock (_lock)
        {
            try
            {
                TlsCredentials read = _source.Read();
                if (!ReferenceEquals(read, _current))
                {
                    _current = Validate(read);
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

            return _current;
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

    private TlsCredentials Validate(TlsCredentials credentials) =>
        _node is not null && credentials.RefuseAsNode(_node) is { } problem ? throw new TlsException(problem) : credentials;
}
