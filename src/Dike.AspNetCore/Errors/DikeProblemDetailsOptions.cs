namespace Dike;

/// <summary>Options for <c>AddDikeProblemDetails</c>.</summary>
public sealed class DikeProblemDetailsOptions
{
    /// <summary>The HTTP status, from 400 to 599, for each of your rejection codes. A code that is not listed gets 422.</summary>
    public IDictionary<string, int> RejectionStatusCodes { get; } = new Dictionary<string, int>(StringComparer.Ordinal);
}
