using Dike.Compatibility;

namespace Dike;

/// <summary>One member of an index.</summary>
/// <param name="Path">The names that lead to it from the state, joined by dots.</param>
/// <param name="Scalar">Its type, or an enum's integer.</param>
/// <param name="Values">An enum's values as <c>Name=1</c>; null for another type.</param>
internal sealed record IndexMember(string Path, string Scalar, string[]? Values)
{
    /// <summary>An enum may have gained values. After any other change, a caller's number could stand for another value.</summary>
    public bool Agrees(IndexMember other) => (Path, Scalar, Values is null) == (other.Path, other.Scalar, other.Values is null)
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
           select new IndexMember(parts[0], parts.ElementAtOrDefault(1) ?? "", parts.ElementAtOrDefault(2)?.Split(',')),
    ];

    public static IndexDefinition[] AllIn(string notes, string machine) =>
    [
        // The index of workflows is never taken from the notes of another build, because its values are no members.
        .. from note in SchemaNote.AllIn(notes, machine)
           where note.Kind == SchemaNote.Index && note.Place != WorkflowIndex.Definition.Name
           select new IndexDefinition(note.Place, note.Value),
    ];

    /// <summary>Whether a range that another build has made from its own text means the same here.</summary>
    public bool Agrees(string other) => other == text
        || (new IndexDefinition(name, other).Members is var members && members.Length == Members.Length
            && Members.Zip(members).All(pair => pair.First.Agrees(pair.Second)));

    public override string ToString() => $"{name}({string.Join(", ", Members.Select(member => member.Path))})";
}
