using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Shapes;

/// <summary>One member of an index.</summary>
/// <param name="Path">As the definition has it: with brackets after a collection whose items count, and <c>Count</c> for a length.</param>
/// <param name="Type">Its scalar or enum, without null.</param>
/// <param name="MayBeNull">Whether it, or a member on the way to it, is declared so. A collection without items counts as null.</param>
internal sealed record IndexedMember(string Path, ITypeSymbol Type, bool MayBeNull)
{
    public const string Items = "[]";

    public bool IgnoresCase { get; init; }
}

/// <summary>An index that a machine declares.</summary>
/// <param name="Attribute">Its <c>[StateIndex]</c>.</param>
/// <param name="Name">The name of its methods.</param>
/// <param name="Members">In the order of sorting.</param>
/// <param name="Problem">What is wrong and what to do; null if it is valid.</param>
internal sealed record IndexShape(AttributeData Attribute, string Name, ImmutableArray<IndexedMember> Members, string? Problem)
{
    /// <summary>The interfaces of a look-up. They are nested in the one for all partitions, so they take no name from the user.</summary>
    public const string Matches = "IMatches";
    public const string Range = "IRange";

    private const int MostMembers = 8;
    private const int MostIndexes = 32;

    public static bool IsAttribute(ITypeSymbol? type) => type is not null && SymbolNames.Is(type, KnownNames.StateIndexAttribute);

    /// <summary>In ordinal order of names. A machine with a fault of its own has none.</summary>
    public static List<IndexShape> Find(MachineShape machine)
    {
        List<IndexShape> indexes = [];
        foreach (AttributeData attribute in DeclaredAttributes.OfMachine(machine.Type, KnownNames.StateIndexAttribute))
        {
            if (machine.Problem == MachineProblem.None && attribute.ConstructorArguments is { Length: 2 } arguments)
            {
                string name = arguments[0].Value as string ?? "";
                string[] paths = StringsOf(arguments[1]);
                string[] folded = StringsOf(attribute.NamedArguments.FirstOrDefault(named => named.Key == "IgnoreCase").Value);
                List<IndexedMember> members = [];
                string? problem = FindProblem(machine, name, paths, indexes)
                    ?? paths.Select(path => AddMember(machine, path, folded.Contains(path), members)).FirstOrDefault(found => found is not null)
                    ?? FindProblem(members, folded.Except(paths).FirstOrDefault());
                indexes.Add(new IndexShape(attribute, name, [.. members], problem));
            }
        }

        return [.. indexes.OrderBy(index => index.Name, StringComparer.Ordinal)];
    }

    private static string? FindProblem(MachineShape machine, string name, string[] paths, List<IndexShape> earlier) => name switch
    {
        _ when machine.Scope != 0 => "a machine with one state per partition has no keys to find; keep a StateSortedDictionary in its state",
        _ when !SyntaxFacts.IsValidIdentifier(name) || !WireNames.IsLegal(name) || name is Matches or Range
            || name.EndsWith("Async", StringComparison.Ordinal) =>
            "its name becomes that of a method; choose one such as \"ByEmail\", which does not end in Async",
        _ when earlier.Exists(index => index.Name == name) => "another index has this name; rename one of them",
        _ when earlier.Count >= MostIndexes => $"a machine may have {MostIndexes} indexes; remove one",
        _ when paths.Length is 0 or > MostMembers || paths.Distinct().Count() < paths.Length =>
            $"it needs 1 to {MostMembers} different members after its name, as in [StateIndex(\"ByEmail\", nameof(_email))]",
        _ => null,
    };

    private static string? FindProblem(List<IndexedMember> members, string? strayFolded) => members switch
    {
        _ when strayFolded is not null => $"IgnoreCase names '{strayFolded}', which is none of its members; spell it as in the list of members",
        _ when members.Find(member => member.IgnoresCase && member.Type.SpecialType != SpecialType.System_String) is { } other =>
            $"IgnoreCase names '{other.Path}', which is no string; remove it there",
        _ when members.Count(member => member.Path.Contains(IndexedMember.Items)) > 1 =>
            "several of its members stand for the items of a collection; keep one, or store the combined values in a collection of their own",
        _ => null,
    };

    private static string[] StringsOf(TypedConstant argument) =>
        argument is { Kind: TypedConstantKind.Array, IsNull: false } ? [.. argument.Values.Select(one => one.Value as string ?? "")] : [];

    /// <returns>Why the path cannot be indexed, or null.</returns>
    private static string? AddMember(MachineShape machine, string path, bool ignoresCase, List<IndexedMember> members)
    {
        var walk = new IndexPathShape(machine, path);
        if (walk.Follow() is { } problem)
        {
            return problem;
        }

        members.Add(walk.Member with { IgnoresCase = ignoresCase });
        return null;
    }
}
