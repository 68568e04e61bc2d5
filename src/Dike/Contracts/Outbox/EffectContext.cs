using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike;

/// <summary>What one attempt of an effect may use. Declare it as a parameter of the <see cref="EffectAttribute"/> method.</summary>
public sealed class EffectContext
{
    internal EffectContext(IServiceProvider services, Guid id, string key, int attempt, ILogger logger, CancellationToken cancellationToken) =>
        (Services, Id, Key, Attempt, Logger, CancellationToken) = (services, id, key, attempt, logger, cancellationToken);

    /// <summary>A scope of the host's services, disposed after the attempt.</summary>
    public IServiceProvider Services { get; }

    /// <summary>The same across retries, failover and restore. Give it to the service as its idempotency key.</summary>
    public Guid Id { get; }

    /// <summary>The key of the command that started the effect.</summary>
    public string Key { get; }

    /// <summary>From 1. A new leader counts from 1 again, so 1 does not prove that no attempt came before.</summary>
    public int Attempt { get; }

    /// <summary>A logger of the state machine's category.</summary>
    public ILogger Logger { get; }

    /// <summary>
    /// Cancelled at the timeout, when a command cancels the effect, when the node stops leading, and when an operator pauses or discards the effect.
    /// </summary>
    public CancellationToken CancellationToken { get; }

    /// <summary>A context for unit tests of effects.</summary>
    /// <param name="services">The services that the effect asks for.</param>
    /// <param name="id">The effect's id.</param>
    /// <param name="key">The key.</param>
    /// <param name="attempt">The attempt, from 1.</param>
    /// <param name="logger">The logger. Default: one that writes nowhere.</param>
    /// <param name="cancellationToken">The token that the effect sees.</param>
    /// <returns>A context with these values.</returns>
    public static EffectContext ForTest(
        IServiceProvider services,
        Guid id = default,
        string key = "key",
        int attempt = 1,
        ILogger? logger = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(key);
        return new EffectContext(services, id, key, attempt, logger ?? NullLogger.Instance, cancellationToken);
    }
}
