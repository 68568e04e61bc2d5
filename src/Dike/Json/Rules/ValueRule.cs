namespace Dike.Json;

/// <summary>One validation attribute of a parameter or member. Thread-safe.</summary>
/// <param name="Message">Why a value is refused.</param>
/// <param name="Accepts">Tests a value that is not null.</param>
internal sealed record ValueRule(string Message, Func<RuleValue, bool> Accepts)
{
    public bool AcceptsNull { get; init; } = true;

    /// <summary>Whether it matches a regular expression, which can take long.</summary>
    public bool IsPattern { get; init; }
}
