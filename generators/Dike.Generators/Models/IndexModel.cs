namespace Dike.Generators.Models;

/// <summary>A valid index.</summary>
/// <param name="Name">The name of its methods.</param>
/// <param name="Definition">The value of its <see cref="Compatibility.SchemaNote.Index"/> note.</param>
/// <param name="IsPublic">Whether the types of all its members are.</param>
/// <param name="Members">In the order of sorting.</param>
internal sealed record IndexModel(string Name, string Definition, bool IsPublic, EquatableArray<IndexMemberModel> Members);

/// <summary>One member of an index, as a parameter.</summary>
/// <param name="Name">The parameter's name, not escaped.</param>
/// <param name="Type">Its type, without null.</param>
/// <param name="MayBeNull">Whether a caller may ask for null.</param>
internal sealed record IndexMemberModel(string Name, string Type, bool MayBeNull);
