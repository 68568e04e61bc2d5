using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike;

/// <summary>What one attempt of an effect may use. Declare it as a parameter of the <see cref="EffectAttribute"/> method.</summary>
public sealed class EffectContext
{
    internal EffectContext(
        IServiceProvider services, Guid id, string key, int attempt, ILogger logger, EffectPulse pulse, CancellationToken cancellationToken)
    {
        (Services, Id, Key, Attempt, Logger, CancellationToken) = (services, id, key, attempt, logger, cancellationToken);
        Pulse = pulse;
    }

    /// <summary>A scope of the host's services, disposed after the attempt.</summary>
    public IServiceProvider Services { get; }

    /// <summary>The same across retries, failover and restore. Give it to the service as its idempotency key.</summary>
    public Guid Id { get; }

    /// <summary>The key of the command that started the effect.</summary>
    public string Key { get; }

    /// <summary>From 1. Without <c>MaxAttempts</c>, a new leader can repeat a number, so 1 does not prove that no attempt came before.</summary>
    public int Attempt { get; }

    /// <summary>A logger of the state machine's category.</summary>
    public ILogger Logger { get; }

    /// <summary>
    /// Cancelled at the timeout, when a command cancels the effect, when the node stops leading, and when an operator pauses or discards the effect.
    /// </summary>
    public CancellationToken CancellationToken { get; }

    /// <summary>The progress that this attempt or an earlier one has last reported. Continue from there.</summary>
    /// <remarks>After a change of leader it can be about a second old, so the work after it must be safe to repeat.</remarks>
    public DikeHeartbeat LastHeartbeat => Pulse.Last;

    internal EffectPulse Pulse { get; }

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
        return new EffectContext(services, id, key, attempt, logger ?? NullLogger.Instance, new EffectPulse(default), cancellationToken);
    }

    /// <summary>Says that the attempt still works, which restarts its <see cref="EffectAttribute.HeartbeatTimeout"/>. It does not wait.</summary>
    public void Heartbeat() => Pulse.Beat(null);

    /// <summary>Says that the attempt still works, and how far it has got. The next attempt finds that in <see cref="LastHeartbeat"/>.</summary>
    /// <param name="position">A number of your choice, such as the next row.</param>
    /// <param name="cursor">A string of your choice, of up to 4,096 characters.</param>
    /// <exception cref="ArgumentException">The string is too long, or has a lone surrogate.</exception>
    public void Heartbeat(long position, string? cursor = null)
    {
        if (cursor is not null && (cursor.Length > DikeHeartbeat.MaxCursorLength || !SurvivesUtf8(cursor)))
        {
            throw new ArgumentException("A heartbeat's cursor can have 4,096 characters, and no lone surrogate. It was not stored.", nameof(cursor));
        }

        Pulse.Beat(new DikeHeartbeat(position, cursor));
    }

    /// <inheritdoc cref="Heartbeat(long, string?)"/>
    public void Heartbeat(string? cursor) => Heartbeat(0, cursor);

    private static bool SurvivesUtf8(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) == text;
}
