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
        LevelField[] hidden = [.. WholeTypes.FieldsOf(level, compilation).Where(field => !field.IsTransient && !members.Exists(member => member.Name == field.Name))];
        if (!WholeTypes.IsSeen(level) || hidden.Length == 0 || Array.Exists(hidden, field => field.Symbol.IsFixedSizeBuffer || field.Symbol.RefKind != RefKind.None || field.Name.Contains('.')))
        {
            return problem;
        }

        if (!IsChecked(level.ContainingAssembly, compilation))
        {
            return $"{problem}; if {level.ContainingAssembly.Name} is a project of yours, let it reference Dike and set DikeFacts to true";
        }

        if (Array.Find(hidden, SeemsToBeAHashCode) is { } hash)
        {
            return $"{problem}, and {hash.Name} seems to be a hash code, which differs on every replica";
        }

        members.AddRange(hidden.Select(field =>
            new ObjectMember(field.Symbol, field.Type, IsSettable: false, IsRequired: false, Field: null) { Name = field.Name, Level = level, IsReadable = false, ForeignField = field.Symbol.Name }));
        return null;
    }

    /// <summary>A build finds the facts that Dike has written into the assembly, an editor the reference.</summary>
    private static bool IsChecked(IAssemblySymbol assembly, Compilation compilation) => compilation.GetMetadataReference(assembly) is CompilationReference project
        ? project.Compilation.GetTypeByMetadataName(KnownNames.StateMachineAttribute) is not null
        : assembly.GetAttributes().Any(attribute => attribute.ConstructorArguments.FirstOrDefault() is { Kind: TypedConstantKind.Primitive, Value: KnownNames.Facts });

    /// <summary>Nobody sees what a hash collection has <c>GetHashCode</c> store.</summary>
    private static bool SeemsToBeAHashCode(LevelField field) => field.Name.IndexOf("hash", StringComparison.OrdinalIgnoreCase) >= 0 && field.Type.ToDisplayString() is "int" or "int?";
}
