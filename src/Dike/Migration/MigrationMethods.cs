using System.Runtime.InteropServices;

namespace Dike.Migration;

/// <summary>Decides whether a migration method converts a stored member. Its stored name and type decide, so no value is converted twice.</summary>
internal static class MigrationMethods
{
    /// <summary>Null if the member converts without a method.</summary>
    public static Conversion? Plan(LayoutMember from, LayoutMember to, Site site, ConversionPlanner planner)
    {
        MigrationMethod[] pending = [.. Lacking(from, to)];
        MigrationMethod[] past = [.. Lacking(to, from)];
        if (pending.Length + past.Length == 0)
        {
            return null;
        }

        bool isUnchanged = from.Name == to.Name && Match(from.Layout, to.Layout);
        if ((Array.Find(pending, one => Match(from.Layout, one.Parameter))
            ?? Array.Find(pending, one => Match(from.Layout, one.Parameter, [], byTypeName: true))) is { } method)
        {
            return !isUnchanged ? Call(method, planner.Plan(from.Layout, method.Parameter, site), site) : Conversion.Refusing(
                $"{site.Name} is stored with its current name and type, so it is unclear whether {method.Name} has converted it. "
                + $"If not, rename the member and add [RenamedFrom(\"{from.Name}\")]. If so, remove the method or restore its earlier name.");
        }

        // A build that lacks a method is either older, or has dropped it after its work was done.
        bool isRenamedBack = from.OldNames.Contains(to.Name);
        bool isRetyped = !Match(from.Layout, to.Layout);
        bool isOfUser = to.Layout.Type.Contains('{');
        if (Array.Find(past, one => Match(one.Parameter, to.Layout) ? isRenamedBack || isRetyped : isRetyped && !isOfUser) is { } done)
        {
            return Undo(from, to, site.Refusal(
                $"was converted by {done.Name}, which this build cannot reverse. Deploy a build that has that method"));
        }

        return !isRetyped || pending.Length == 0 ? null : Conversion.Refusing(site.Refusal(
            $"is stored as {Site.Spell(from.Layout.Type)}, but the parameter of {pending[0].Name} has another type or other members"));
    }

    /// <summary>The methods of <paramref name="other"/> that the build of <paramref name="member"/> lacks.</summary>
    private static IEnumerable<MigrationMethod> Lacking(LayoutMember member, LayoutMember other) => other.Migrations.Where(method =>
        !member.Migrations.Any(known => known.Name == method.Name && (Match(known.Parameter, method.Parameter)
            || (known.Parameter.Type == method.Parameter.Type && !IsReused(member, known, method)))));

    /// <summary>Whether a method has kept its signature, but its parameter's type now copies what the earlier method returned.</summary>
    private static bool IsReused(LayoutMember member, MigrationMethod known, MigrationMethod method) =>
        Match(member.Layout, method.Parameter) && !Match(member.Layout, known.Parameter);

    private static Conversion Call(MigrationMethod method, Conversion argument, Site site)
    {
        string what = $"The migration method {method.Name} of {site.Name}";
        if (method.Step is not { } step)
        {
            var elsewhere = Conversion.Refusing($"{what} runs only on a node of its own build.");
            elsewhere.Obstacle = null;
            return elsewhere;
        }

        return Conversion.Of((value, output) =>
        {
            var old = new List<byte>(value.Length);
            argument.Run(value, old);
            output.AddRange(step.Run(CollectionsMarshal.AsSpan(old), what, out _));
        });
    }

    private static Conversion Undo(LayoutMember from, LayoutMember to, string refusal)
    {
        // A member that is zero, empty or null, as both builds start it, holds nothing to lose.
        (byte[]? was, byte[]? now) = (from.FindInitial()?.Bytes, to.FindInitial()?.Bytes);
        bool startsBlank = was is not null && now is not null && InitialValue.IsBlank(was) && InitialValue.IsBlank(now);
        var undo = Conversion.Of((value, output) =>
            output.AddRange(startsBlank && value.SequenceEqual(was) ? now! : throw new MigrationException(refusal)));
        undo.Obstacle = refusal;
        return undo;
    }

    private static bool Match(Layout one, Layout other) => Match(one, other, [], byTypeName: false);

    /// <summary>Whether two types have the same members with the same types, in any order.</summary>
    private static bool Match(Layout one, Layout other, HashSet<(Layout, Layout)> seen, bool byTypeName)
    {
        if (!seen.Add((one, other)) || (byTypeName && one.Type[0] == '{' && one.Type == other.Type))
        {
            return true;
        }

        return one.Form == other.Form && one.Kind == other.Kind && (one.Form != LayoutForm.Opaque || one.Type == other.Type)
            && one.Parts.Zip(other.Parts).All(pair => Match(pair.First, pair.Second, seen, byTypeName))
            && All(one.Members, other.Members) && All(one.Cases, other.Cases);

        bool All(LayoutMember[] first, LayoutMember[] second) => first.Length == second.Length
            && first.All(was => second.Any(now => AreOne(was, now) && Match(was.Layout, now.Layout, seen, byTypeName)));

        bool AreOne(LayoutMember was, LayoutMember now) => was.Name == now.Name || (byTypeName && now.OldNames.Contains(was.Name))
            || (one.Form == LayoutForm.Tuple && was.Id == now.Id && (MemberPairs.IsUnnamed(was) || MemberPairs.IsUnnamed(now)));
    }
}
