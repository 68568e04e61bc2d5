namespace Dike.Workflows;

/// <summary>How an effect, a command or a child workflow has ended.</summary>
/// <param name="Id">That of its step.</param>
/// <param name="Code">The code of a rejection, or null.</param>
/// <param name="Error">Null if it has succeeded.</param>
/// <param name="Value">Null if it has none.</param>
/// <param name="HadNoEffect">See <see cref="StoredStep.HadNoEffect"/>.</param>
internal readonly record struct CallOutcome(Guid Id, string? Code, string? Error, object? Value, bool HadNoEffect);
