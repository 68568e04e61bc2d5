namespace Dike.Json;

/// <summary>One validation attribute of a parameter or member. Its other properties describe it for OpenAPI. Thread-safe.</summary>
/// <param name="Message">Why a value is refused.</param>
/// <param name="Accepts">Tests a value that is not null.</param>
internal sealed record ValueRule(string Message, Func<RuleValue, bool> Accepts)
{
    public bool AcceptsNull { get; init; } = true;

    /// <summary>Whether it accepts every value but null.</summary>
    public bool IsOnlyForNull { get; init; }

    public (string Value, bool IsExclusive)? Minimum { get; init; }

    public (string Value, bool IsExclusive)? Maximum { get; init; }

    public int? MinLength { get; init; }

    public int? MaxLength { get; init; }

    public string? Pattern { get; init; }

    public string? Format { get; init; }

    /// <summary>Each as a <see cref="RuleValue.Text"/>.</summary>
    public string[]? Allowed { get; init; }

    /// <inheritdoc cref="Allowed"/>
    public string[]? Denied { get; init; }
}
