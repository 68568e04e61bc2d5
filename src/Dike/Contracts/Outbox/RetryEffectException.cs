namespace Dike;

/// <summary>Thrown by an effect or a consumer to set the wait before its next attempt, as a <c>Retry-After</c> header asks.</summary>
/// <remarks>An effect gives up at once if the wait would outlast its <see cref="EffectAttribute.GiveUpAfter"/>.</remarks>
/// <param name="after">The wait, of which a year counts at most. With zero or less, the usual retry delay applies.</param>
/// <param name="inner">The cause, for the node's log.</param>
public sealed class RetryEffectException(TimeSpan after, Exception? inner = null) : Exception($"The service asks for a retry after {after}.", inner)
{
    /// <summary>The wait before the next attempt. A new leader does not know it, and tries at once.</summary>
    public TimeSpan After => after;
}
