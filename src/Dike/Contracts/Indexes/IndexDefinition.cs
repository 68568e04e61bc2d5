using Dike.Compatibility;

namespace Dike;

/// <summary>One member of an index.</summary>
/// <param name="Path">The names that lead to it from the state, joined by dots. <see cref="Items"/> follows that of a collection.</param>
/// <param name="Scalar">Its type, or an enum's integer.</param>
/// <param name="Values">An enum's values as <c>Name=1</c>; null for another type.</param>
/// <param name="IgnoresCase">Whether its strings are folded.</param>
internal sealed record IndexMember(string Path, string Scalar, string[]? Values, bool IgnoresCase)
{
    public const string Items = "[]";

    /// <summary>Follows the path of a member that ignores case.</summary>
    public const string Folded = "~";

    /// <summary>The path as callers name it.</summary>
    public string Name => Path.Replace(Items, "", StringComparison.Ordinal);

    /// <summary>An enum may have gained values. After any other change, a caller's number could stand for another value.</summary>
    public bool Agrees(IndexMember other) =>
        (Path, Scalar, IgnoresCase, Values is null) == (other.Path, other.Scalar, other.IgnoresCase, other.Values is null)
        && (Values is null || !Values.Except(other.Values!).Any() || !other.Values!.Except(Values).Any());
}

/// <summary>A <see cref="StateIndexAttribute"/> as one build declares it. See <see cref="SchemaNote.Index"/> for the text.</summary>
internal sealed class IndexDefinition(string name, string text)
{
    public string Name => name;

    public string Text => text;

    public IndexMember[] Members { get; } =
    [
        .. from member in text.Split(' ')
           let parts = member.Split(':')
           let path = parts[0].Replace(IndexMember.Folded, "", StringComparison.Ordinal)
           select new IndexMember(path, parts.ElementAtOrDefault(1) ?? "", parts.ElementAtOrDefault(2)?.Split(','), path != parts[0]),
    ];

    /// <summary>The place of the member that has a value for each item of a collection, or -1.</summary>
    public int Collection { get; } = Array.FindIndex(text.Split(' '), member => member.Contains(IndexMember.Items, StringComparison.Ordinal));

    /// <summary>Whether a plain range would misread it, because it has a collection or ignores case.</summary>
    public bool NeedsSelection => Collection >= 0 || text.Contains(IndexMember.Folded, StringComparison.Ordinal);

    public static IndexDefinition[] AllIn(string notes, string machine) =>
        [.. SchemaNote.AllIn(notes, machine).Where(one => one.Kind == SchemaNote.Index).Select(one => new IndexDefinition(one.Place, one.Value))];

    /// <summary>Whether a range that another build has made from its own text means the same here.</summary>
    public bool Agrees(string other) => other == text
        || (new IndexDefinition(name, other).Members is var members && members.Length == Members.Length
            && Members.Zip(members).All(pair => pair.First.Agrees(pair.Second)));

    public override string ToString() =>
        $"{name}({string.Join(", ", Members.Select(member => member.IgnoresCase ? $"{member.Path} in any case" : member.Path))})";
}
