namespace Dike.Generators.Models;

/// <summary>A valid unique rule.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Definition">The value of its <see cref="Compatibility.SchemaNote.Unique"/> note.</param>
/// <param name="IsPublic">Whether the types of all its members are.</param>
/// <param name="Members">In the attribute's order.</param>
internal sealed record UniqueModel(string Name, string Definition, bool IsPublic, EquatableArray<UniqueMemberModel> Members);

/// <summary>One member of a unique rule.</summary>
/// <param name="Parameter">Its name in the look-up, not escaped.</param>
/// <param name="Type">Its type, without null.</param>
/// <param name="Root">The place of the state's member that leads to it.</param>
/// <param name="Suffix">What reads it from there.</param>
internal sealed record UniqueMemberModel(string Parameter, string Type, int Root, string Suffix);
