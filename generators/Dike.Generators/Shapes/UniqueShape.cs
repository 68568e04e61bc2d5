using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Shapes;

/// <summary>One member of a unique rule.</summary>
/// <param name="Path">As the attribute has it.</param>
/// <param name="Type">Its scalar or enum, without null.</param>
/// <param name="Suffix">What reads it from the state's member, such as <c>?.Email</c>.</param>
internal sealed record UniqueMemberShape(string Path, ITypeSymbol Type, string Suffix);

/// <summary>A unique rule that a machine declares.</summary>
/// <param name="Attribute">Its <c>[DikeUnique]</c>.</param>
/// <param name="Name">Its name.</param>
/// <param name="Members">In the attribute's order.</param>
/// <param name="Problem">What is wrong and what to do; null if it is valid.</param>
internal sealed record UniqueShape(AttributeData Attribute, string Name, ImmutableArray<UniqueMemberShape> Members, string? Problem)
{
    private const int MostMembers = 8;
    private const int MostRules = 8;
    private const int LongestName = 64;

    public UniqueOptions Options => UniqueOptions.Of(Attribute);

    /// <summary>The name as the look-ups have it.</summary>
    public static string TitleOf(string name) => char.ToUpperInvariant(name[0]) + name.Substring(1);

    /// <summary>In ordinal order of names. A machine with a fault of its own has none.</summary>
    public static List<UniqueShape> Find(MachineShape machine)
    {
        List<UniqueShape> rules = [];
        foreach (AttributeData attribute in DeclaredAttributes.OfMachine(machine.Type, KnownNames.UniqueAttribute))
        {
            if (machine.Problem == MachineProblem.None && attribute.ConstructorArguments is { Length: 2 } arguments)
            {
                string name = arguments[0].Value as string ?? "";
                string[] paths = arguments[1] is { Kind: TypedConstantKind.Array, IsNull: false } list
                    ? [.. list.Values.Select(path => path.Value as string ?? "")]
                    : [];
                List<UniqueMemberShape> members = [];
                string? problem = FindProblem(machine, name, paths, rules)
                    ?? paths.Select(path => AddMember(machine, path, members)).FirstOrDefault(found => found is not null)
                    ?? UniqueOptions.Of(attribute).FindProblem(members);
                rules.Add(new UniqueShape(attribute, name, [.. members], problem));
            }
        }

        return [.. rules.OrderBy(rule => rule.Name, StringComparer.Ordinal)];
    }

    private static string? FindProblem(MachineShape machine, string name, string[] paths, List<UniqueShape> earlier) => name switch
    {
        _ when machine.Scope != 0 => "a machine with one state per partition has no keys to own values",
        _ when !machine.Snapshots.IsEmpty => "the machine exports its own snapshot; keep the value in a machine whose fields Dike stores",
        _ when !SyntaxFacts.IsValidIdentifier(name) || !WireNames.IsLegal(name) || name.Length > LongestName =>
            "its name becomes part of a method's; choose one such as \"Email\"",
        _ when earlier.Exists(rule => string.Equals(rule.Name, name, StringComparison.OrdinalIgnoreCase)) =>
            "another rule has this name; rename one of them",
        _ when earlier.Count >= MostRules => $"a machine may have {MostRules} unique rules; remove one",
        _ when paths.Length is 0 or > MostMembers || paths.Distinct().Count() < paths.Length =>
            $"it needs 1 to {MostMembers} different members after its name, as in [DikeUnique(\"Email\", nameof(_email))]",
        _ when machine.Handlers.FirstOrDefault(handler => IsLookup(handler.Method.Name, name)) is { } same =>
            $"Dike generates {same.Method.Name}Async for it; rename the rule or that method",
        _ => null,
    };

    private static bool IsLookup(string method, string rule) => method == $"OwnerOf{TitleOf(rule)}" || method == $"DuplicatesOf{TitleOf(rule)}";

    /// <returns>Why the path cannot be unique, or null.</returns>
    private static string? AddMember(MachineShape machine, string path, List<UniqueMemberShape> members)
    {
        TypeClassifier types = machine.Types;
        string[] names = path.Split('.');
        if (machine.State.FirstOrDefault(member => member.Name == names[0]) is not { } root)
        {
            string stored = string.Join(", ", machine.State.Select(member => member.Name));
            return $"{NameOf(machine.Type)} stores no member '{names[0]}'; use one of {stored}, "
                + "and write a nested member with its path, as \"_profile.Email\"";
        }

        if (StoredReads.FindProblem(machine.Type, root.Field.Level, root.Name, types.Compilation) is { } ofRoot)
        {
            return ofRoot;
        }

        TypeShape shape = types.Classify(root.Field.Type);
        string suffix = "";
        foreach (string name in names.Skip(1))
        {
            suffix += shape.Form == TypeForm.Nullable || shape.Type.IsReferenceType ? "?.@" + name : ".@" + name;
            shape = WithoutNull(shape, types);
            ObjectMember? next = shape.Object?.Members.FirstOrDefault(member => member.Name == name);
            if (next is not null && StoredReads.FindProblem((INamedTypeSymbol)shape.Type, next.Level, name, types.Compilation) is { } problem)
            {
                return problem;
            }

            if (next is not { IsReadable: true } || !types.SubclassesOf(shape).IsEmpty)
            {
                return $"'{name}' is no plain, accessible member of a class, record or struct without subclasses; "
                    + "copy the value into a field of the machine, and make that unique";
            }

            shape = types.Classify(next.Type);
        }

        shape = WithoutNull(shape, types);
        members.Add(new UniqueMemberShape(path, shape.Type.WithNullableAnnotation(NullableAnnotation.NotAnnotated), suffix));
        return shape switch
        {
            { Form: TypeForm.Enum } when !types.IsVisibleToCallers(shape.Type) =>
                $"callers cannot access {NameOf(shape.Type)}; make it internal or public",
            { Form: TypeForm.Enum } => null,
            { Form: TypeForm.Scalar } when IsExact(shape.Type) => null,
            { Object.Members: { Length: > 0 } parts } => $"'{path}' is an object; name one of its members, as \"{path}.{parts[0].Name}\"",
            _ => $"'{path}' has the type {NameOf(shape.Type)}; use a string, integer, bool, enum, Guid, date or time, and one key for each value",
        };
    }

    private static TypeShape WithoutNull(TypeShape shape, TypeClassifier types) =>
        shape.Form == TypeForm.Nullable ? types.Classify(shape.Arguments[0]) : shape;

    private static bool IsExact(ITypeSymbol type) =>
        type.Name is "String" or "Boolean" or "Guid" or "DateOnly" or "TimeOnly" or "DateTime" or "DateTimeOffset"
            or "Byte" or "SByte" or "Int16" or "UInt16" or "Int32" or "UInt32" or "Int64" or "UInt64";

    private static string NameOf(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
}
