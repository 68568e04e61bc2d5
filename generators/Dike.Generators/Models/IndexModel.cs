namespace Dike.Generators.Models;

/// <summary>A valid index.</summary>
/// <param name="Name">The name of its methods.</param>
/// <param name="Definition">The value of its <see cref="Compatibility.SchemaNote.Index"/> note.</param>
/// <param name="IsPublic">Whether the types of all its members are.</param>
/// <param name="Members">In the order of sorting.</param>
internal sealed record IndexModel(string Name, string Definition, bool IsPublic, EquatableArray<IndexMemberModel> Members)
{
    /// <summary>Whether it gets the overloads for several values. Before C# 13, they would make a null argument ambiguous.</summary>
    public bool TakesLists { get; init; }
}

/// <summary>One member of an index, as a parameter.</summary>
/// <param name="Name">The parameter's name, not escaped.</param>
/// <param name="Type">Its type, without null.</param>
/// <param name="MayBeNull">Whether a caller may ask for null.</param>
/// <param name="IsString">Whether a list with nulls and one without have the same type.</param>
internal sealed record IndexMemberModel(string Name, string Type, bool MayBeNull, bool IsString);

/// <summary>How generated code reads the length of an indexed string or collection.</summary>
/// <param name="Path">As the index's definition has it.</param>
/// <param name="Root">The place of its first member in <see cref="MachineModel.State"/>.</param>
/// <param name="Suffix">What reads the length from that member, such as <c>?.Tags?.Count</c>. Null for a value of a fixed size.</param>
internal sealed record IndexedSizeModel(string Path, int Root, string? Suffix);
