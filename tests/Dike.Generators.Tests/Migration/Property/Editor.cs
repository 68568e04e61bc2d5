using System.Collections.Immutable;

namespace Dike.Generators.Tests.Migration.Property;

/// <summary>Draws a type, and the edits that a team makes to it. A forgetful edit is always the last.</summary>
internal sealed class Editor(int seed)
{
    private readonly Random _random = new(seed);
    private int _ids;

    public Build[] Draw(int count)
    {
        List<Build> builds = [new(DrawMember(Shape.Record, depth: 0), [], "first")];
        while (builds.Count < count)
        {
            bool forgets = builds.Count == count - 1 && seed % 2 == 0;
            if ((forgets ? Forget(builds[^1]) : Edit(builds[^1])) is { } next)
            {
                builds.Add(next);
            }
        }

        return [.. builds];
    }

    private static Member With(Member member, Form form) => member with { Forms = member.Forms.Add(form) };

    private static Build Change(Build build, string edit, Member member, Func<Member, Member> change) =>
        build with { Root = build.Root.Replace(member.Id, change), Edit = edit };

    /// <summary>Members are written in the order of their names, so a rename also moves them.</summary>
    private string DrawName() => $"{(char)('a' + _random.Next(26))}{++_ids}";

    private T Pick<T>(IEnumerable<T> all) => _random.GetItems<T>([.. all], 1)[0];

    private Member DrawMember(Shape shape, int depth)
    {
        var member = new Member(++_ids, shape, [new Form(DrawName(), "int")], []);
        IEnumerable<Member> parts = shape == Shape.Enum ? Enumerable.Range(0, 4).Select(_ => DrawMember(Shape.Text, depth))
            : member.HasMembers
                ? Enumerable.Range(0, _random.Next(3, 5)).Select(index => DrawMember(index < 2 ? Shape.Number : DrawShape(depth), depth + 1))
            : [];
        return member with { Parts = [.. parts] };
    }

    private Shape DrawShape(int depth) => (Shape)_random.Next(1, depth < 2 ? 6 : 3);

    private Build? Edit(Build build)
    {
        Member member = Pick(build.Root.All.Skip(1));
        Member owner = Pick(build.Root.All.Where(one => one.HasMembers));
        bool isWhole = member is { Shape: Shape.Number, Now.Type: not "decimal" };
        return _random.Next(11) switch
        {
            0 or 1 => Change(build, "rename", member, one => With(one, one.Now with { Name = DrawName() })),
            2 when isWhole && member.Now.Type == "int" => Change(build, "widen", member, one => With(one, one.Now with { Type = "long" })),
            3 when isWhole => Change(build, "to decimal", member, one => With(one, one.Now with { Type = "decimal" })),
            4 when isWhole => Change(build, "to euros", member, one => With(one, one.Now with { Type = "decimal", IsEuros = true })),
            5 or 6 when isWhole => Change(build, "rescale", member, one => With(one, one.Now with { Name = DrawName(), Scale = one.Now.Scale * 10 })),
            7 => Change(build, "add", owner, one => one with { Parts = one.Parts.Add(DrawMember(Pick([Shape.Number, Shape.Text]), 0)) }),
            8 when owner.Parts.Count > 3 => Remove(build, owner, owner.Parts[^1]),
            9 when member.Shape == Shape.Enum =>
                Change(build, "renumber", member, one => one with { Parts = one.Parts.Reverse(), IsFlags = _random.Next(2) == 0 }),
            10 when member.Shape == Shape.Enum => Change(build, "rename value", Pick(member.Parts), one => With(one, new Form(DrawName(), ""))),
            _ => null,
        };
    }

    private static Build Remove(Build build, Member owner, Member member)
    {
        string[] prefixes = owner == build.Root ? ["", "Put.", "Mail.", $"T{owner.Id}."] : [$"T{owner.Id}."];
        ImmutableList<string> removed =
            build.Removed.AddRange(member.Forms.Select(form => form.Name).Distinct().SelectMany(_ => prefixes, (name, prefix) => prefix + name));
        return Change(build, "remove", owner, one => one with { Parts = one.Parts.Remove(member) }) with { Removed = removed };
    }

    private Build? Forget(Build build)
    {
        Member member = Pick(build.Root.All.Skip(1));
        return _random.Next(4) switch
        {
            0 => Change(build, "forget rename", member, Anew),
            1 when member is { Shape: Shape.Number, Now.Type: not "decimal", Forms.Count: 1 } => Change(
                build, "forget unit", member, one => With(one, one.Now with { Type = "decimal", IsEuros = true }) with { IsUndeclared = true }),
            2 when member.Shape == Shape.Enum => Change(build, "forget value", Pick(member.Parts), Anew),
            3 => Change(build, "forget swap", build.Root, one => one with { Parts = [Anew(one.Parts[1]), Anew(one.Parts[0]), .. one.Parts.Skip(2)] }),
            _ => null,
        };

        Member Anew(Member one) => one with { Forms = [one.Now with { Name = DrawName() }] };
    }
}
