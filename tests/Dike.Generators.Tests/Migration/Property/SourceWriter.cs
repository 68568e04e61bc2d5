namespace Dike.Generators.Tests.Migration.Property;

/// <summary>Writes a build as C#. Its method <c>Fill{n}</c> gives the state that the data of build n must have here.</summary>
internal sealed class SourceWriter(Build[] builds, int index, int seed)
{
    private Member Root => builds[index].Root;

    public string Members()
    {
        Member[] ordered = [.. Root.Parts.OrderBy(member => member.Now.Name, StringComparer.Ordinal)];
        string parameters = string.Join(", ", ordered.Select(member => $"{AttributesOf(member)} {TypeOf(member)} {member.Now.Name} = default"));
        return string.Join('\n', [
            .. Root.Parts.Select(member => $"{AttributesOf(member)} {TypeOf(member)} {member.Now.Name};"),
            $"[Command] public T{Root.Id}? Put({parameters}) => null;",
            $"[Effect] static Task Mail({parameters}) => null!;",
            .. Root.All.Select(DeclarationOf),
            .. Root.All.Where(owner => owner.HasMembers).SelectMany(owner => owner.Parts.SelectMany(member => MethodsOf(owner, member))),
            .. builds.Select((_, source) => $"void Fill{source}() {{ "
                + string.Concat(Root.Parts.Select(member => $"{member.Now.Name} = {ValueOf(member, source, path: 1)}; ")) + "}"),
        ]);
    }

    private static string TypeOf(Member member) => member.Shape switch
    {
        Shape.Number => member.Now.Type,
        Shape.Text => "string?",
        Shape.Enum => $"T{member.Id}",
        Shape.Record => $"T{member.Id}?",
        Shape.List => $"List<T{member.Id}>?",
        Shape.Map => $"Dictionary<string, T{member.Id}>?",
    };

    private static string AttributesOf(Member member) => string.Concat([
        .. member.Forms.Select(form => form.Name).Except([member.Now.Name]).Select(name => $"[RenamedFrom(\"{name}\")]"),
        .. member.Forms.Where(form => member.Shape == Shape.Number && form.HasUnitOf(member.Now)).Select(form => form.Type).Except([member.Now.Type])
            .Select(type => $"[SameUnitAs(typeof({type}))]"),
    ]);

    private static string DeclarationOf(Member member) => member switch
    {
        { Shape: Shape.Enum } => $"{(member.IsFlags ? "[Flags]" : "")} public enum T{member.Id} {{ "
            + string.Concat(member.Parts.Select((value, at) => $"{AttributesOf(value)} {value.Now.Name} = {(member.IsFlags ? 1 << at : at)}, "))
            + "}",
        { HasMembers: true } =>
            $"public record T{member.Id}({string.Join(", ", member.Parts.Select(one => $"{AttributesOf(one)} {TypeOf(one)} {one.Now.Name}"))});",
        _ => "",
    };

    /// <summary>The methods are named after the member, so a rename also renames them. They have a From only where the build needs one.</summary>
    private IEnumerable<string> MethodsOf(Member owner, Member member)
    {
        Form now = member.Now;
        IGrouping<(string Type, int Scale), Form>[] earlier =
            [.. member.Forms.Where(form => !member.IsUndeclared && !form.HasUnitOf(now)).GroupBy(form => (form.Type, form.Scale))];
        string[] calls = [$"typeof(T{owner.Id}), ", .. owner == Root ? ["\"Put\", ", "\"Mail\", "] : Array.Empty<string>()];
        foreach (IGrouping<(string Type, int Scale), Form> forms in earlier)
        {
            ((string type, int scale), string name) = (forms.Key, $"{now.Name}_{forms.Key.Type}{forms.Key.Scale}");
            bool needsFrom = earlier.Count(other => other.Key.Type == type) > 1
                || member.Forms.Any(form => form.Type == type && form.HasUnitOf(now) && type != now.Type);
            string[] froms = needsFrom ? [.. forms.Select(form => $", From = \"{form.Name}\"").Distinct()] : [""];
            string Attributes(IEnumerable<string> places, string rest) =>
                string.Concat(places.SelectMany(_ => froms, (place, from) => $"[Migrate({place}\"{now.Name}\"{from}{rest})]"));

            yield return $"{Attributes(owner == Root ? [.. calls, ""] : calls, "")} static {now.Type} From_{name}({type} old) => "
                + $"old * {now.Scale / scale}{(now.IsEuros ? " / 100m" : "")};";
            yield return $"{Attributes(calls, ", Reverse = true")} static {type} To_{name}({now.Type} value) => "
                + $"({type})(value{(now.IsEuros ? " * 100" : "")} / {now.Scale / scale});";
        }
    }

    /// <summary>The model: a value depends only on the member's identity, and a member that its first build lacks is blank.</summary>
    private string ValueOf(Member member, int source, int path)
    {
        if (builds[source].Root.All.All(known => known.Id != member.Id))
        {
            return "default";
        }

        int amount = new Random((seed * 7919) + (member.Id * 31) + path).Next(1, 2000);
        string Item(int at) => $"new({string.Join(", ", member.Parts.Select(part => ValueOf(part, source, (3 * path) + at)))})";
        return member.Shape switch
        {
            Shape.Number => $"{amount * member.Now.Scale}{(member.Now.IsEuros ? " / 100m" : "")}",
            Shape.Text => $"\"{amount}\"",
            Shape.Enum => $"T{member.Id}.{member.Parts.OrderBy(value => value.Id).ElementAt(amount % 4).Now.Name}",
            Shape.Record => Item(0),
            Shape.List => $"[{Item(0)}, {Item(1)}]",
            Shape.Map => $"new() {{ [\"b\"] = {Item(0)}, [\"a\"] = {Item(1)} }}",
        };
    }
}
