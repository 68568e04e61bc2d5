namespace Dike.Generators.Models;

/// <summary>A place in an argument that a client looks at.</summary>
/// <param name="Codec">The name of its codec.</param>
/// <param name="Member">The name of a member; empty for other places.</param>
/// <param name="Index">Its position among the parts of its owner; -1 for a subclass.</param>
/// <param name="RefusesNull">Whether its annotation excludes null.</param>
/// <param name="RefusesSet">Whether it is a member in which a set would arrive as a list.</param>
/// <param name="Check">The name of the check of its own parts; null if it needs none.</param>
internal sealed record CheckedPlace(string Codec, string Member, int Index, bool RefusesNull, bool RefusesSet, string? Check);

/// <summary>The check of one type in arguments. Unlike a codec, it differs between <c>string[]</c> and <c>string?[]</c>.</summary>
internal sealed record ArgumentCheckModel(string Name, string Codec, EquatableArray<CheckedPlace> Places);
