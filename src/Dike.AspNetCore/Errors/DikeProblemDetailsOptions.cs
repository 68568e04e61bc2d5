namespace Dike;

/// <summary>Options for <c>AddDikeProblemDetails</c>.</summary>
public sealed class DikeProblemDetailsOptions
{
    /// <summary>The HTTP status, from 400 to 599, for each of your rejection codes. A code that is not listed gets 422.</summary>
    public IDictionary<string, int> RejectionStatusCodes { get; } = new Dictionary<string, int>(StringComparer.Ordinal);

    /// <summary>Whether an <c>IExceptionHandler</c> of the app sees Dike's exceptions first.</summary>
    internal bool HasEarlierHandler { get; set; }

    /// <summary>What the routes of <c>MapDike</c> use, whose callers are seldom trusted.</summary>
    internal DikeProblemDetailsOptions ForApi()
    {
        var copy = new DikeProblemDetailsOptions { RejectionStatusCodes = { ["not-found"] = 404, [IllegalKeys.Code] = 400 } };
        foreach ((string code, int status) in RejectionStatusCodes)
        {
            copy.RejectionStatusCodes[code] = status;
        }

        return copy;
    }
}
