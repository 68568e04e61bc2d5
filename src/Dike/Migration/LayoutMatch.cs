namespace Dike.Migration;

/// <summary>Compares the structure of two types; see <see cref="Layout.Matches"/>.</summary>
internal static class LayoutMatch
{
    public static bool Of(Layout one, Layout other, HashSet<(Layout, Layout)> seen, bool byTypeName)
    {
        if (!seen.Add((one, other)) || (byTypeName && one.Type[0] == '{' && one.Type == other.Type))
        {
            return true;
        }

        return one.Form == other.Form && one.Kind == other.Kind && (one.Form != LayoutForm.Opaque || one.Type == other.Type)
            && one.Parts.Zip(other.Parts).All(pair => Of(pair.First, pair.Second, seen, byTypeName))
            && All(one.Members, other.Members) && All(one.Cases, other.Cases);

        bool All(LayoutMember[] first, LayoutMember[] second) => first.Length == second.Length
            && first.All(was => second.Any(now => AreOne(was, now) && Of(was.Layout, now.Layout, seen, byTypeName)));

        bool AreOne(LayoutMember was, LayoutMember now) => was.Name == now.Name || (byTypeName && now.OldNames.Contains(was.Name))
            || (one.Form == LayoutForm.Tuple && was.Id == now.Id && (MemberPairs.IsUnnamed(was) || MemberPairs.IsUnnamed(now)));
    }
}
