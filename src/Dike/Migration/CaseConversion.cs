namespace Dike.Migration;

/// <summary>Converts a value of a class or union by the name of its run-time class.</summary>
internal static class CaseConversion
{
    /// <param name="from">A class or a union.</param>
    /// <param name="to">The target.</param>
    /// <param name="plain">Converts a value of the declared class itself.</param>
    /// <param name="site">For refusals.</param>
    /// <param name="planner">Plans the classes.</param>
    public static Conversion Plan(Layout from, Layout to, Conversion plain, Site site, ConversionPlanner planner)
    {
        LayoutMember?[] targets = [.. from.Cases.Select(stored => Find(stored, from, to, planner.IsStrict))];
        byte[][] tags = [.. targets.Select(target => HeaderOf((int)((target?.Id ?? 0) % (ushort.MaxValue + 1))))];
        Conversion[] cases =
        [
            .. from.Cases.Zip(targets, (was, now) => now is not null ? planner.Plan(was.Layout, now.Layout, site) : Conversion.Refusing(
                $"{site.Name} holds a {was.Layout.Label}, which is no subclass of {to.Label} in this build. "
                + $"Keep that class, or add [RenamedFrom(\"{was.Layout.Label}\")] to its replacement.")),
        ];
        foreach (Conversion lost in cases.Where((_, index) => targets[index] is null && !to.Cases.Except(targets).Any()))
        {
            // No class can be its replacement, so it is an addition of one build.
            lost.Conflict = null;
        }

        var conversion = new Conversion { Rewrite = Rewrite, Changes = from.Cases.Zip(targets).Any(pair => pair.First.Id != pair.Second?.Id) };
        conversion.Parts.AddRange([plain, .. cases]);
        return conversion;

        void Rewrite(ReadOnlySpan<byte> value, List<byte> output)
        {
            if (from.IsPlain(value))
            {
                plain.Run(value, output);
                return;
            }

            int index = from.CaseOf(value, out int header);
            output.AddRange(tags[index].AsSpan());
            cases[index].Run(value[header..], output);
        }
    }

    private static byte[] HeaderOf(int tag) => tag < Layout.WideTag ? [(byte)tag] : [Layout.WideTag, (byte)tag, (byte)(tag >> 8)];

    private static LayoutMember? Find(LayoutMember stored, Layout from, Layout to, bool isStrict)
    {
        LayoutMember[] added = [.. to.Cases.Where(one => !from.Cases.Any(was => was.Name == one.Name))];
        string name = stored.Layout.Label;
        return Only(to.Cases, one => one.Name == stored.Name)
            ?? Only(to.Cases, one => one.OldNames.Contains(name))
            ?? Only(added, one => stored.OldNames.Contains(one.Layout.Label))

            // Two names have one tag where a contract file or [MemoryPackUnion] says so, or where a tag was reused.
            ?? Only(added, one => one.Id == stored.Id && !isStrict)
            ?? Only(added, one => one.Layout.Label == name && from.Cases.Count(was => was.Layout.Label == name) == 1);
    }

    private static LayoutMember? Only(LayoutMember[] cases, Predicate<LayoutMember> test) => Array.FindAll(cases, test) is [{ } only] ? only : null;
}
