namespace Dike.Migration;

/// <summary>Decides which stored member each member of the target continues.</summary>
internal static class MemberPairs
{
    /// <summary>The target's members with the same name, or else those that a rename in either build links to it.</summary>
    public static LayoutMember[] Successors(LayoutMember stored, LayoutMember[] from, LayoutMember[] to) =>
        Array.Find(to, member => member.Name == stored.Name) is { } same ? [same] :
        [
            .. to.Where(member => member.OldNames.Contains(stored.Name)
                || (stored.OldNames.Contains(member.Name) && !from.Any(other => other.Name == member.Name))),
        ];

    /// <summary>For each member of the target, the index of the stored one, or -1.</summary>
    public static int[] Of(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        int[] sources = [.. to.Members.Select(member => Array.FindIndex(from.Members, stored => stored.Name == member.Name))];
        Pair((stored, member) => Successors(stored, from.Members, to.Members).Contains(member));
        if (to.Form is LayoutForm.Tuple or LayoutForm.Arguments)
        {
            Pair((stored, member) => stored.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase));
            Pair((stored, member) => to.Form == LayoutForm.Tuple && site.Links(stored.Name, member.Name));
        }

        (LayoutMember Was, LayoutMember Now)[] byId =
        [
            .. from.Members.Where((stored, index) => !sources.Contains(index) && !planner.IsRemoved(from, to, stored))
                .Join(to.Members.Where((_, index) => sources[index] < 0), was => was.Id, now => now.Id, (was, now) => (was, now)),
        ];
        bool hasMoved = to.Members.Where((member, index) => sources[index] >= 0 && from.Members[sources[index]].Id != member.Id).Any();
        if (!hasMoved && from.Form == to.Form && AreRenames(byId, from, to, planner))
        {
            Pair((stored, member) => byId.Contains((stored, member)));
        }

        return sources;

        // A pair counts only if neither of the two has another candidate.
        void Pair(Func<LayoutMember, LayoutMember, bool> belong)
        {
            (int Source, int Target)[] pairs =
            [
                .. Enumerable.Range(0, from.Members.Length).Except(sources).SelectMany(source => Enumerable.Range(0, sources.Length)
                    .Where(target => sources[target] < 0 && belong(from.Members[source], to.Members[target])).Select(target => (source, target))),
            ];
            foreach ((int source, int target) in pairs.Where(pair => pairs.Count(one => one.Source == pair.Source || one.Target == pair.Target) == 1))
            {
                sources[target] = source;
            }
        }
    }

    public static bool IsUnnamed(LayoutMember element) => element.Name == FormattableString.Invariant($"Item{element.Id}");

    /// <summary>Whether members with equal ids and different names are the same members.</summary>
    private static bool AreRenames((LayoutMember Was, LayoutMember Now)[] pairs, Layout from, Layout to, ConversionPlanner planner)
    {
        (bool? was, bool? now) = (planner.From.IsRecorded, planner.To.IsRecorded);
        return to.Form switch
        {
            // An element without a name has only its position.
            _ when planner.IsStrict => to.Form == LayoutForm.Tuple && from.Members.Length == to.Members.Length
                && pairs.All(pair => IsUnnamed(pair.Was) || IsUnnamed(pair.Now)),

            // From int cents to decimal euros, the number must not stay.
            _ when pairs.Any(pair => !IsUnnamed(pair.Was) && !IsUnnamed(pair.Now) && IsRetyped(pair.Was.Layout.Type, pair.Now.Layout.Type)) => false,
            LayoutForm.Arguments => true,
            LayoutForm.Tuple => from.Members.Length == to.Members.Length
                && (now == true || CannotSwap([.. pairs.Where(pair => !IsUnnamed(pair.Was) && !IsUnnamed(pair.Now))])),
            _ when pairs.Any(pair => planner.WasRemoved(from, to, pair.Now)) => false,
            _ when pairs.Any(pair => pair.Was.IsUnrecorded || pair.Now.IsUnrecorded) => false,
            _ when planner.TrustsIds && CannotSwap(pairs) => true,

            // Ids in the order of the names may come from a first recording after the rename, which proves nothing.
            _ => (was == true && now == true) || IsArranged(to) || (planner.TrustsIds && IsArranged(from)),
        };
    }

    /// <summary>A type of the user's may only have been renamed, and its members are matched by name anyway.</summary>
    private static bool IsRetyped(string was, string now) => was != now && !was.Contains('{', StringComparison.Ordinal);

    private static bool CannotSwap((LayoutMember Was, LayoutMember Now)[] pairs) => pairs.Length < 2
        || (pairs.All(pair => pair.Was.Layout.Type == pair.Now.Layout.Type)
            && pairs.DistinctBy(pair => pair.Now.Layout.Type).Count() == pairs.Length);

    /// <summary>Whether the first recorded members are out of the order of their names, which takes an edit of the contract file.</summary>
    private static bool IsArranged(Layout layout)
    {
        string[] names = [.. layout.Members.Where(member => !member.IsAppended).Select(member => member.Name)];
        return !names.SequenceEqual(names.Order(StringComparer.Ordinal));
    }
}
