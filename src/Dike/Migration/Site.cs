using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>The member that a conversion is for, as refusals name it.</summary>
/// <param name="Name">Such as <c>Item.Price</c>.</param>
/// <param name="Advice">The sentence that says how to convert it.</param>
internal sealed record Site(string Name, string Advice)
{
    public static Site OfCall(string name) => new(name, "Keep the earlier signature, and add a method with a new name.");

    public static Site Of(Layout owner, LayoutMember from, LayoutMember to)
    {
        string old = Spell(from.Layout.Type, "Old");
        string copy = from.Layout.Type.Contains('{') ? ", where each Old type is a copy of the earlier declaration" : "";
        return new(SchemaNote.MemberOf(owner.Label, to.Name), $"To convert it, add to the machine: {MethodFor(owner, to, old + " old")}{copy}");
    }

    public static string MethodFor(Layout owner, LayoutMember member, string parameter)
    {
        string target = owner.Form == LayoutForm.State ? $"nameof({member.Name})" : $"typeof({Spell(owner.Type)}), \"{member.Name}\"";
        string name = string.Concat(member.Name.TrimStart('_').Select((letter, index) => index == 0 ? char.ToUpperInvariant(letter) : letter));
        return $"[Migrate({target})] static {Spell(member.Layout.Type)} Migrate{owner.Label}{name}({parameter}) => ...;";
    }

    /// <summary>A type of a contract as C# spells it.</summary>
    public static string Spell(string text, string prefix = "")
    {
        var type = WireType.Parse(text);
        IEnumerable<string> ordered = type.Name == "heap" ? type.Arguments.Reverse() : type.Arguments;
        string arguments = string.Join(", ", ordered.Select(argument => Spell(argument, prefix)));
        return type.Name switch
        {
            _ when type.IsOfUser => text.Contains('<') ? text.Trim('{', '}') : prefix + SchemaNote.ShortNameOf(text),
            "nullable" => arguments + "?",
            "tuple" => $"({arguments})",
            _ => NameOf(type.Name) + (arguments.Length == 0 ? "" : $"<{arguments}>"),
        };
    }

    public string Refusal(string problem) => $"{Name} {problem}. {Advice}";

    private static string NameOf(string name) => name switch
    {
        "list" => "List",
        "stack" => "Stack",
        "memory" => "ReadOnlyMemory",
        "set" => "HashSet",
        "map" => "Dictionary",
        "ordered" => "OrderedDictionary",
        "heap" => "PriorityQueue",
        "Boolean" => "bool",
        "Int32" => "int",
        "Int64" => "long",
        "String" or "Decimal" or "Double" or "Byte" => name.ToLowerInvariant(),
        _ => name,
    };
}
