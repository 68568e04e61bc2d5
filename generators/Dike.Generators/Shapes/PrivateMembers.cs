using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>
/// The private fields of a type in another project, as the list behind the read-only view of an entity. One may be a cache that a query fills, which only the check of its code shows,
/// so they are written only of a project that has Dike. That also keeps the insides of a stranger's package out of snapshots.
/// </summary>
internal static class PrivateMembers
{
    /// <summary>Null if all are added; otherwise why not.</summary>
    /// <param name="members">Those of the level that generated code can read.</param>
    /// <param name="level">A type of another project, or one of its base classes.</param>
    /// <param name="problem">What is wrong without them.</param>
    /// <param name="compilation">The machine's.</param>
    public static string? AddTo(List<ObjectMember> members, INamedTypeSymbol level, string problem, Compilation compilation)
    {
        LevelField[] hidden = WholeTypes.IsSeen(level) ? [.. WholeTypes.FieldsOf(level, compilation).Where(field => !field.IsTransient && !members.Exists(member => member.Name == field.Name))] : [];
        if (hidden.Length == 0 || Array.Exists(hidden, field => field.Symbol.IsFixedSizeBuffer || field.Symbol.RefKind != RefKind.None || field.Name.Contains('.')))
        {
            return problem;
        }

        if (!WholeTypes.IsChecked(level, compilation))
        {
            return $"{problem}; {WholeTypes.HowToCheck(level)}";
        }

        members.AddRange(hidden.Select(field =>
            new ObjectMember(field.Symbol, field.Type, IsSettable: false, IsRequired: false, Field: null) { Name = field.Name, Level = level, IsReadable = false, ForeignField = field.Symbol.Name }));
        return null;
    }
}
