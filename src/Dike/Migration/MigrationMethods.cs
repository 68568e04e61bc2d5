namespace Dike.Migration;

/// <summary>
/// Decides whether a migration method converts a member, parameter or result. Its stored name, its stored type and the methods of the build
/// that stored it decide, so no value is converted twice.
/// </summary>
internal static class MigrationMethods
{
    /// <summary>Null if the member converts without a method.</summary>
    public static Conversion? Plan(LayoutMember from, LayoutMember to, Site site, ConversionPlanner planner)
    {
        if (from.Migrations.Length + to.Migrations.Length == 0)
        {
            return null;
        }

        (MigrationMethod? method, bool isClear) = Choose(from, to, planner.IsStrict);
        if (method is not null)
        {
            return isClear
                ? planner.ForMethod(() => planner.Plan(from.Layout, method.Old, site)).Then(Call(method, planner.To, site, planner))
                : Conversion.Refusing(Unclear(method, from, to, site));
        }

        // A build that lacks a method is either older, or has dropped it after its work was done.
        bool isRetyped = !from.Layout.Matches(to.Layout);
        MigrationMethod? done = from.Name != to.Name || !from.Layout.Resembles(to.Layout) || from.Migrations.Any(IsForTarget)
            ? Choose(to, from, planner.IsStrict).Method
            : null;
        done ??= isRetyped && !to.Layout.Type.Contains('{') ? Lacking(to, from).FirstOrDefault() : null;
        if (done is not null)
        {
            return FindReverse(from, to, done, planner) is { } reverse
                ? Call(reverse, planner.From, site, planner).Then(planner.Plan(reverse.Old, to.Layout, site))
                : Undo(from, to, NeedsReverse(site, done.Name, site.Reversal, planner), done.Name, site);
        }

        planner.Lapses.AddRange(planner.IsStrict ? Lapses(from, to, site, planner) : []);
        return isRetyped && Lacking(from, to).FirstOrDefault(one => Takes(one, from.Name)) is { } other
            ? Conversion.Refusing(site.Refusal(
                $"is stored as {Site.Spell(from.Layout.Type)}, but the parameter of {other.Name} has another type or other members"))
            : null;

        bool IsForTarget(MigrationMethod one) => isRetyped && one.Old.Matches(to.Layout);
    }

    /// <param name="method">The method.</param>
    /// <param name="owner">The build that has it.</param>
    /// <param name="site">For refusals.</param>
    /// <param name="planner">Learns whose code the conversion needs.</param>
    public static Conversion Call(MigrationMethod method, MachineSchema owner, Site site, ConversionPlanner planner)
    {
        planner.Runners.Add(owner);
        string what = $"The migration method {method.Name} of {site.Name}";
        string unread = $"{what} has not read all of its value";
        var call = Conversion.Of((value, output) =>
        {
            MigrationStep step = method.Step ?? throw new MigrationException($"{what} runs only in its own build. Deploy that build.");
            output.AddRange(step.Run(value, what, out int consumed));
            MigrationException.Assert(consumed == value.Length, unread);
        });
        call.Doubt = $"the migration method {method.Name} throws for a stored value, or is not deterministic.";
        return call;
    }

    /// <summary>Refuses to give an earlier build what a method has converted.</summary>
    public static Conversion Undo(LayoutMember from, LayoutMember to, string conflict, string method, Site site)
    {
        string refusal = site.Refusal($"was converted by {method}, which this build cannot reverse. Deploy a build that has that method");

        // A member that is zero, empty or null, as both builds start it, holds nothing to lose.
        (byte[]? was, byte[]? now) = (from.FindInitial()?.Bytes, to.FindInitial()?.Bytes);
        bool startsBlank = was is not null && now is not null && InitialValue.IsBlank(was) && InitialValue.IsBlank(now);
        var undo = Conversion.Of((value, output) =>
            output.AddRange(startsBlank && value.SequenceEqual(was) ? now! : throw new MigrationException(refusal)));
        undo.Obstacle = refusal;
        undo.Conflict = conflict;
        return undo;
    }

    public static string NeedsReverse(Site site, string method, string reversal, ConversionPlanner planner) => planner.Irreversible =
        $"{site.Name} is converted by {method}, and the earlier build needs it converted back. Add beside that method: {reversal}";

    /// <summary>The method of <paramref name="target"/> that takes the stored value, and whether it surely has not run on that value yet.</summary>
    private static (MigrationMethod? Method, bool IsClear) Choose(LayoutMember stored, LayoutMember target, bool isStrict)
    {
        // The stored build has renamed the target's member, so the target's methods are for names before that.
        if (stored.Name != target.Name && !target.OldNames.Contains(stored.Name) && stored.OldNames.Contains(target.Name))
        {
            return default;
        }

        MigrationMethod[] methods =
        [
            .. target.Migrations.Where(one => Takes(one, stored.Name) && (one.From.Length > 0 || !HasRun(one, stored, target)))
                .OrderBy(one => one.From.Length == 0),
        ];
        if ((Array.Find(methods, one => stored.Layout.Matches(one.Old)) ?? Array.Find(methods, one => stored.Layout.Resembles(one.Old)))
            is not { } method)
        {
            return default;
        }

        // A stored value that came out of a method with the same parameter is in the new unit, and the target's method may be that one, edited.
        bool isRetyped = !stored.Layout.Matches(target.Layout);
        bool mayHaveRun = method.From.Length == 0 && stored.Migrations.Any(known =>
            known.Old.Matches(method.Old) && ((isStrict && !isRetyped) || SharesNames(known, stored, target)));
        return (method, !mayHaveRun && (isRetyped || stored.Name != target.Name));
    }

    private static bool Takes(MigrationMethod method, string name) => method.From.Length == 0 || method.From.Contains(name);

    /// <summary>Whether the stored member's build has a method of the target, under any name.</summary>
    private static bool HasRun(MigrationMethod method, LayoutMember stored, LayoutMember target) => stored.Migrations.Any(known =>
    {
        bool? hasSameBody = known.Body.Length == 0 || method.Body.Length == 0 ? null : known.Body == method.Body;
        bool isSame = known.Name == method.Name
            ? hasSameBody != false || (stored.Name == target.Name && stored.Layout.Resembles(target.Layout))
            : hasSameBody == true && (stored.Name == target.Name || SharesNames(known, stored, target));
        return isSame && TakeOneType(stored, known, method);
    });

    /// <summary>Whether the target still takes data under a name that a method of the stored build has converted from.</summary>
    private static bool SharesNames(MigrationMethod known, LayoutMember stored, LayoutMember target) =>
        (known.From.Length > 0 ? known.From : stored.OldNames).Intersect(target.OldNames).Any();

    /// <summary>The methods of <paramref name="other"/> for types that the build of <paramref name="member"/> has no method for.</summary>
    private static IEnumerable<MigrationMethod> Lacking(LayoutMember member, LayoutMember other) =>
        other.Migrations.Where(method => !member.Migrations.Any(known => TakeOneType(member, known, method)));

    private static bool TakeOneType(LayoutMember member, MigrationMethod known, MigrationMethod method) =>
        known.Old.Matches(method.Old) || (known.Old.Type == method.Old.Type && !IsReused(member, known, method));

    /// <summary>Whether a method has kept its signature, but its parameter's type now copies what the earlier method returned.</summary>
    private static bool IsReused(LayoutMember member, MigrationMethod known, MigrationMethod method) =>
        member.Layout.Matches(method.Old) && !member.Layout.Matches(known.Old);

    private static MigrationMethod? FindReverse(LayoutMember from, LayoutMember to, MigrationMethod done, ConversionPlanner planner) => Array.Find(
        planner.IsCall ? from.Reversals : [],
        one => to.Layout.Resembles(one.Old) && (one.From.Contains(to.Name)
            || (one.From.Length == 0 && from.Migrations.Count(forward => forward.Old.Matches(done.Old)) == 1)));

    private static string Unclear(MigrationMethod method, LayoutMember from, LayoutMember to, Site site)
    {
        string earlier = from.Migrations.SelectMany(known => known.From).Concat(from.OldNames).Concat(to.OldNames.Except([from.Name]))
            .FirstOrDefault("the earlier name");
        string ifNot = from.Name == to.Name ? $"rename the member and add [RenamedFrom(\"{from.Name}\")]" : $"add From = \"{from.Name}\" there";
        return $"{site.Name} is stored as {from.Name} with the type that {method.Name} takes, so it is unclear whether that has converted it. "
            + $"If so, add From = \"{earlier}\" to its [Migrate]. If not, {ifNot}.";
    }

    /// <summary>
    /// A backup or directory from before a method has nothing that says so. The last moment to protect it is therefore the deploy whose build
    /// would take that earlier form without the method.
    /// </summary>
    private static IEnumerable<string> Lapses(LayoutMember from, LayoutMember to, Site site, ConversionPlanner planner) =>
        from known in @from.Migrations
        let names = known.From.Length > 0 ? known.From : known.Old.Matches(@from.Layout) ? @from.OldNames : [@from.Name, .. @from.OldNames]
        from name in names.Intersect([to.Name, .. to.OldNames])
        let earlier = new LayoutMember(name, @from.Id, @from.Place, known.Old)
        where Choose(earlier, to, isStrict: true).Method is null && planner.IsSilent(known.Old, to)
        where known.Old.Matches(to.Layout) || !to.Migrations.Any(one => Takes(one, name))
        select $"{site.Name} has no method for {name} as {Site.Spell(known.Old.Type)}, which {known.Name} has converted, so an older "
            + $"backup would be read in the wrong unit. Keep {known.Name}"
            + (name == to.Name ? "; it may throw, to refuse such data." : $", or also delete [RenamedFrom(\"{name}\")].");
}
