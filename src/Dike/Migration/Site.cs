using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>The member, parameter or result that a conversion is for, as refusals name it.</summary>
/// <param name="Name">Such as <c>Item.Price</c>.</param>
/// <param name="Advice">The sentence that says how to convert it.</param>
internal sealed record Site(string Name, string Advice)
{
    /// <summary>The declaration of the method that converts it back.</summary>
    public string Reversal { get; private init; } = "";

    /// <summary>What attributes say of the numbers and tuples inside, each as <c>was&gt;now</c> between spaces. A unit names only one side.</summary>
    public string Claims { get; private init; } = " ";

    /// <param name="owner">The target's type or method that has the member.</param>
    /// <param name="from">The member in the source.</param>
    /// <param name="to">The member in the target.</param>
    public Site Enter(Layout owner, LayoutMember from, LayoutMember to)
    {
        string old = Spell(from.Layout.Type, "Old");
        string copy = from.Layout.Type.Contains('{') ? ", where each Old type is a copy of the earlier declaration" : "";
        string name = owner.Form != LayoutForm.Arguments ? SchemaNote.MemberOf(owner.Label, to.Name)
            : to.Name.Length == 0 ? $"The result of {owner.Label}"
            : $"The parameter {to.Name} of {owner.Label}";
        return WithClaims(from, to) with
        {
            Name = name,
            Advice = $"To convert it, add to the machine: {MethodFor(owner, to, old + " old")}{copy}",
            Reversal = $"[Migrate({TargetOf(owner, from)}, Reverse = true)] static {Spell(to.Layout.Type, "Old")} "
                + $"Revert{TitleOf(owner, from)}({Spell(from.Layout.Type)} value) => ...;",
        };
    }

    public Site WithClaims(LayoutMember from, LayoutMember to)
    {
        IEnumerable<string> all = Claims.Split(' ', StringSplitOptions.RemoveEmptyEntries).Union(to.Claims)
            .Union(from.Claims.Select(claim => string.Join('>', claim.Split('>').Reverse())));
        return this with { Claims = " " + string.Concat(all.Order(StringComparer.Ordinal).Select(claim => claim + " ")) };
    }

    public bool KeepsUnit(string from, string to) => Links(from, "") || Links("", to);

    /// <summary>Whether an attribute says that a tuple element was renamed.</summary>
    public bool Links(string was, string now) => Claims.Contains($" {was}>{now} ", StringComparison.Ordinal);

    public static string MethodFor(Layout owner, LayoutMember member, string parameter) =>
        $"[Migrate({TargetOf(owner, member)})] static {Spell(member.Layout.Type)} Migrate{TitleOf(owner, member)}({parameter}) => ...;";

    /// <summary>The declaration of a method that sees the whole earlier object.</summary>
    public static string ObjectMethodFor(Layout owner, IEnumerable<LayoutMember> old, IEnumerable<LayoutMember> added)
    {
        string target = owner.Form == LayoutForm.State ? "" : $"(typeof({Spell(owner.Type)}))";
        return $"record Old{owner.Label}({ListOf(old)}); record New{owner.Label}({ListOf(added)}); "
            + $"[Migrate{target}] static New{owner.Label} Migrate{owner.Label}(Old{owner.Label} old) => ...;";

        static string ListOf(IEnumerable<LayoutMember> members) => string.Join(", ", members.Select(one => $"{Spell(one.Layout.Type)} {one.Name}"));
    }

    /// <summary>The declaration of the method that reverses one for a whole object.</summary>
    public static string ReversalOf(Layout owner, ObjectMethod method) => $"[Migrate(typeof({Spell(owner.Type)}), Reverse = true)] "
        + $"static {Spell(method.Takes.Type)} Revert{owner.Label}({Spell(method.Gives.Type)} value) => ...;";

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

    private static string TargetOf(Layout owner, LayoutMember member) => owner.Form switch
    {
        LayoutForm.State => $"nameof({member.Name})",
        LayoutForm.Arguments => member.Name.Length == 0 ? $"\"{owner.Label}\"" : $"\"{owner.Label}\", \"{member.Name}\"",
        _ => $"typeof({Spell(owner.Type)}), \"{member.Name}\"",
    };

    private static string TitleOf(Layout owner, LayoutMember member) => string.Concat(owner.Label.Where(char.IsLetterOrDigit))
        + string.Concat(member.Name.TrimStart('_').Select((letter, index) => index == 0 ? char.ToUpperInvariant(letter) : letter));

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
