using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>How a unique rule compares its members.</summary>
/// <param name="IgnoresCase">Its <c>IgnoreCase</c>.</param>
/// <param name="Folded">The paths in its <c>IgnoreCaseOf</c>.</param>
/// <param name="Counted">The paths in its <c>CountEmpty</c>.</param>
internal sealed record UniqueOptions(bool IgnoresCase, string[] Folded, string[] Counted)
{
    private const string FoldedName = "IgnoreCaseOf";
    private const string CountedName = "CountEmpty";

    public static UniqueOptions Of(AttributeData rule) => new(
        rule.NamedArguments.Any(argument => argument is { Key: "IgnoreCase", Value.Value: true }),
        PathsOf(rule, FoldedName),
        PathsOf(rule, CountedName));

    /// <summary>What is wrong and what to do, or null.</summary>
    public string? FindProblem(List<UniqueMemberShape> members)
    {
        if (IgnoresCase && Folded.Length > 0)
        {
            return $"IgnoreCase covers all members, and {FoldedName} only some; remove one of the two";
        }

        if (members.Find(member => Folded.Contains(member.Path) && member.Type.SpecialType != SpecialType.System_String) is { } other)
        {
            return $"{FoldedName} names '{other.Path}', which is no string; remove it there";
        }

        return FindStray(FoldedName, Folded, members) ?? FindStray(CountedName, Counted, members);
    }

    private static string? FindStray(string option, string[] paths, List<UniqueMemberShape> members) =>
        paths.Except(members.Select(member => member.Path)).FirstOrDefault() is { } stray
            ? $"{option} names '{stray}', which is none of its members; spell it as in the list of members"
            : null;

    private static string[] PathsOf(AttributeData rule, string option) =>
    [
        .. from argument in rule.NamedArguments
           where argument.Key == option && argument.Value is { Kind: TypedConstantKind.Array, IsNull: false }
           from path in argument.Value.Values
           select path.Value as string ?? "",
    ];
}
