namespace Dike;

/// <summary>Thrown by an effect to give up at once, or by a consumer to park an event, because a retry cannot help.</summary>
/// <remarks>It tells the result command that nothing happened. Do not throw it if the service may have done the work.</remarks>
/// <param name="message">Becomes the <see cref="EffectResult{T}.Error"/>.</param>
/// <param name="inner">The cause, for the node's log.</param>
public sealed class PermanentEffectException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>
    /// Why the service has declined, for code to act on: <c>new("No funds") { Code = "insufficient-funds" }</c>. The first 500 characters become
    /// <see cref="EffectResult.Code"/>, or the code of a workflow's step. Null or empty: none.
    /// </summary>
    public string? Code { get; init; }
}
