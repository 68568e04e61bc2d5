using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>Finds the <see cref="ConversionPlanner.Lapses"/> of an object's members as a whole.</summary>
internal static class ObjectHistory
{
    /// <param name="from">The stored object.</param>
    /// <param name="to">The target.</param>
    /// <param name="sources">See <see cref="MemberPairs.Of"/>.</param>
    /// <param name="planner">Knows what the target deletes.</param>
    public static IEnumerable<string> Lapses(Layout from, Layout to, int[] sources, ConversionPlanner planner)
    {
        LayoutMember[] kept = [.. sources.Where(source => source >= 0).Select(source => from.Members[source])];
        foreach (LayoutMember reused in to.Members.Where((_, index) => sources[index] < 0))
        {
            if (Array.Find(kept, stored => stored.OldNames.Contains(reused.Name)) is { } renamed)
            {
                yield return $"{SchemaNote.MemberOf(to.Label, reused.Name)} has the earlier name of {renamed.Name}, "
                    + "so it would get that data from an older backup. Give it another name.";
            }
        }

        // Older data is safe without the method if it has a member that the target refuses to lose.
        foreach (ObjectMethod method in from.Methods.Where(one => !one.IsReverse))
        {
            string[] outputs = [.. ObjectMethods.Added(method).Select(output => output.Name)];
            string[] names = [.. to.Members.Where((_, index) => sources[index] >= 0 && outputs.Contains(from.Members[sources[index]].Name))
                .Select(member => member.Name)];
            bool isEarlier = new ObjectMethods(to, from, MemberPairs.Of(to, from, new Site("", ""), planner), isCall: false).Due is not [];
            bool isReplaced = to.Methods.Any(one => !one.IsReverse && one.Gives.Members.IntersectBy(names, output => output.Name).Any());
            if (names.Length > 0 && !isEarlier && !isReplaced && method.Takes.Members.All(IsTaken))
            {
                yield return $"{SchemaNote.MemberOf(to.Label, names[0])} lacks the method {method.Method.Name}, so an older backup would "
                    + "get a wrong value for it. Keep that method; it may throw, to refuse such data.";
            }
        }

        bool IsTaken(LayoutMember input) => planner.IsRemoved(from, to, input)
            || MemberPairs.Successors(input, [], to.Members).Any(member => planner.IsSilent(input.Layout, member));
    }
}
