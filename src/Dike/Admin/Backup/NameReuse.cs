using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Backup;

/// <summary>
/// Looks for a member that was renamed after a backup, and whose earlier name a later build gave to another member. Conversion goes by name,
/// so the new member would get the value, and the renamed one its initial value. By names alone, that looks like one added member.
/// Ids from contract files tell the two apart, because a rename keeps the id.
/// </summary>
internal sealed class NameReuse
{
    private readonly HashSet<(Layout, Layout)> _seen = [];
    private readonly bool _hasIds;

    public NameReuse(MachineSchema stored, MachineSchema build)
    {
        _hasIds = stored.IsRecorded == true && build.IsRecorded == true;
        if (stored.Sheet.Head is not null && build.Sheet.Head is not null)
        {
            Compare(new LayoutReader(stored, build).State(), new LayoutReader(build, stored).State());
        }
    }

    /// <summary>A reuse that the ids show, or null.</summary>
    public string? Conflict { get; private set; }

    /// <summary>The members that start with their initial values, and of which no id shows that they are new.</summary>
    public List<string> Doubtful { get; } = [];

    /// <summary>Only a member that was appended to a recorded type has an id that does not come from the order of the names.</summary>
    private static bool HasLaterId(LayoutMember member) => member is { IsAppended: true, IsUnrecorded: false };

    private static bool IsComputed(LayoutMember member, Layout owner) =>
        owner.Methods.Any(method => ObjectMethods.Added(method).Any(output => output.Name == member.Name));

    private void Compare(Layout from, Layout to)
    {
        if (!_seen.Add((from, to)))
        {
            return;
        }

        (LayoutMember Was, LayoutMember Now)[] pairs =
            [.. from.Members.SelectMany(was => MemberPairs.Successors(was, from.Members, to.Members), (was, now) => (was, now))];
        IEnumerable<(Layout, Layout)> cases = from.Cases.Join(to.Cases, was => was.Name, now => now.Name, (was, now) => (was.Layout, now.Layout));
        foreach ((Layout was, Layout now) in pairs.Select(pair => (pair.Was.Layout, pair.Now.Layout)).Concat(cases).Concat(from.Parts.Zip(to.Parts)))
        {
            Compare(was, now);
        }

        (LayoutMember Was, LayoutMember Now)[] kept = Array.FindAll(pairs, pair => pair.Was.Name == pair.Now.Name);
        if (to.Form == LayoutForm.Tuple || kept.All(pair => pair.Now.Name == IdleTimes.Member))
        {
            return;
        }

        IEnumerable<LayoutMember> added = to.Members.ExceptBy(pairs.Select(pair => pair.Now.Name), member => member.Name);
        foreach (LayoutMember member in added.Where(member => member.Name != IdleTimes.Member && !IsComputed(member, to)))
        {
            Judge(member, to, kept);
        }
    }

    private void Judge(LayoutMember added, Layout owner, (LayoutMember Was, LayoutMember Now)[] kept)
    {
        string name = SchemaNote.MemberOf(owner.Label, added.Name);
        LayoutMember? reused = Array.Find(kept, pair => pair.Was.Id == added.Id && !pair.Was.IsUnrecorded && HasLaterId(pair.Now)).Now;
        if (_hasIds && reused is not null && !added.IsUnrecorded)
        {
            Conflict ??= $"by the contract files, its {reused.Name} was renamed to {name}, and {reused.Name} is now another member, "
                + "which would get that data";
        }
        else if (!_hasIds || !HasLaterId(added))
        {
            Doubtful.Add(name);
        }
    }
}
