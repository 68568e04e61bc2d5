namespace Dike.Json;

/// <summary>What a rule sees of a value that is not null.</summary>
/// <param name="Text">A scalar in the invariant culture, or the number of an enum. Null for a collection or an object.</param>
/// <param name="Length">The characters of a scalar, or the items of a collection.</param>
internal readonly record struct RuleValue(string? Text, int Length);
