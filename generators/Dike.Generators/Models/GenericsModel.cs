namespace Dike.Generators.Models;

/// <summary>Type parameters as source text; both parts are empty if there are none.</summary>
/// <param name="Parameters">With their angle brackets.</param>
/// <param name="Constraints">All clauses, each behind a space.</param>
internal sealed record GenericsModel(string Parameters, string Constraints)
{
    public static GenericsModel None { get; } = new("", "");
}
