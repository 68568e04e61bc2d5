namespace Dike;

/// <summary>Options for <c>AddDikeProblemDetails</c>.</summary>
public sealed class DikeProblemDetailsOptions
{
    /// <summary>The HTTP status, from 400 to 599, for each of your rejection codes. A code that is not listed gets 422.</summary>
    public IDictionary<string, int> RejectionStatusCodes { get; } = new Dictionary<string, int>(StringComparer.Ordinal);

    /// <summary>
    /// Whether the body has the command's id. The default is true. Set it to false unless you trust every HTTP caller: the id names a
    /// session of this app's client, and any Dike client that knows it can disturb that session.
    /// </summary>
    public bool IncludeCommandId { get; set; } = true;

    /// <summary>Whether an <c>IExceptionHandler</c> of the app sees Dike's exceptions first.</summary>
    internal bool HasEarlierHandler { get; set; }

    /// <summary>What the routes of <c>MapDike</c> use, whose callers are seldom trusted.</summary>
    internal DikeProblemDetailsOptions ForApi()
    {
        var copy = new DikeProblemDetailsOptions { IncludeCommandId = false, RejectionStatusCodes = { ["not-found"] = 404 } };
        foreach ((string code, int status) in RejectionStatusCodes)
        {
            copy.RejectionStatusCodes[code] = status;
        }

        return copy;
    }
}
