using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Shapes;

/// <summary>One member of an index.</summary>
/// <param name="Path">As the attribute has it.</param>
/// <param name="Type">Its scalar or enum, without null.</param>
/// <param name="MayBeNull">Whether it, or a member on the way to it, is declared so.</param>
internal sealed record IndexedMember(string Path, ITypeSymbol Type, bool MayBeNull);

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
        foreach (AttributeData attribute in machine.Type.GetAttributes().Where(one => IsAttribute(one.AttributeClass)))
        {
            if (machine.Problem == MachineProblem.None && attribute.ConstructorArguments is { Length: 2 } arguments)
            {
                string name = arguments[0].Value as string ?? "";
                string[] paths = arguments[1] is { Kind: TypedConstantKind.Array, IsNull: false } list
                    ? [.. list.Values.Select(path => path.Value as string ?? "")]
                    : [];
                List<IndexedMember> members = [];
                string? problem = FindProblem(machine, name, paths, indexes)
                    ?? paths.Select(path => AddMember(machine, path, members)).FirstOrDefault(found => found is not null);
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

    /// <returns>Why the path cannot be indexed, or null.</returns>
    private static string? AddMember(MachineShape machine, string path, List<IndexedMember> members)
    {
        TypeClassifier types = machine.Types;
        TypeShape? shape = machine.Snapshots.IsEmpty ? null : types.Classify(machine.Snapshots[0].Type);
        bool mayBeNull = false;
        foreach (string name in path.Split('.'))
        {
            if (shape is not null && (shape.Object is null || !types.SubclassesOf(shape).IsEmpty))
            {
                return $"'{path}' leads through {NameOf(shape.Type)}, which is not a plain class, record or struct without subclasses; "
                    + "copy the value into a field of the machine, and index that";
            }

            (string Name, ITypeSymbol Type)[] stored = shape is null
                ? [.. machine.State.Select(member => (member.Name, member.Field.Type))]
                : [.. shape.Object!.Members.Select(member => (member.Name, member.Type))];
            if (Array.Find(stored, member => member.Name == name).Type is not { } type)
            {
                return $"{NameOf(shape?.Type ?? machine.Type)} stores no member '{name}'; use one of "
                    + $"{string.Join(", ", stored.Select(member => member.Name))}, and write a nested member with its path, as \"_profile.Email\"";
            }

            shape = types.Classify(type);
            mayBeNull |= shape.Form == TypeForm.Nullable
                || type is { IsReferenceType: true, NullableAnnotation: not NullableAnnotation.NotAnnotated };
            shape = shape.Form == TypeForm.Nullable ? types.Classify(shape.Arguments[0]) : shape;
        }

        members.Add(new IndexedMember(path, shape!.Type.WithNullableAnnotation(NullableAnnotation.NotAnnotated), mayBeNull));
        return shape switch
        {
            { Form: TypeForm.Enum } when !types.IsVisibleToCallers(shape.Type) =>
                $"callers cannot access {NameOf(shape.Type)}; make it internal or public",
            { Form: TypeForm.Enum } or { Form: TypeForm.Scalar, Scalar: not ("BigInteger" or "Uri" or "Version" or "JsonElement") } => null,
            { Object.Members: { Length: > 0 } parts } => $"'{path}' is an object; name one of its members, as \"{path}.{parts[0].Name}\"",
            _ => $"'{path}' has the type {NameOf(shape.Type)}; store a string, number, bool, enum, Guid, date or time beside it, and index that",
        };
    }

    private static string NameOf(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
}
