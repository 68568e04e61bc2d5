using Dike.Compatibility;
using Dike.Wire;

namespace Dike.Workflows;

/// <summary>What a history keeps of the <see cref="WorkflowOutline"/> that it last ran on, so that another build can recognize that code.</summary>
/// <param name="Variants">The hashes of the variants that agree with the patches. The first takes each patch that is still ahead.</param>
/// <param name="Marks">The hashes of the outline's marks, libraries and default values, in ascending order.</param>
/// <param name="Patches">The patches that the round has reached, in that order.</param>
internal sealed record CodeStamp(ulong[] Variants, uint[] Marks, (string Name, bool IsTaken)[] Patches)
{
    /// <summary>The hash that the status shows, or null.</summary>
    public string? Code => Variants is [var first, ..] ? WorkflowOutline.CodeOf(first) : null;

    public static CodeStamp Of(WorkflowOutline outline, (string Name, bool IsTaken)[] patches)
    {
        OutlineVariant[] variants = [.. Agreeing(outline, patches).Reverse().Select(index => outline.Variants[index])];
        uint[] marks =
        [
            .. outline.Marks.Select(mark => mark.Hash),
            .. variants.SelectMany(variant => variant.Libraries).SelectMany(library => (uint[])[library.Exact, library.Summary]),
            .. variants.SelectMany(variant => variant.Defaults).SelectMany(one => (uint[])[one.Parameter, one.Value]),
        ];
        return new([.. variants.Select(variant => variant.Hash).Distinct()], [.. marks.Distinct().Order()], patches);
    }

    public static CodeStamp Read(ref WireReader reader)
    {
        ulong[] variants = new ulong[reader.Count(sizeof(ulong))];
        for (int index = 0; index < variants.Length; index++)
        {
            variants[index] = reader.UInt64();
        }

        uint[] marks = new uint[reader.Count(sizeof(uint))];
        for (int index = 0; index < marks.Length; index++)
        {
            marks[index] = reader.UInt32();
        }

        var patches = new (string Name, bool IsTaken)[reader.Count(1)];
        for (int index = 0; index < patches.Length; index++)
        {
            patches[index] = (reader.String(int.MaxValue), reader.Bool());
        }

        return new(variants, marks, patches);
    }

    public void Write(WireWriter writer)
    {
        writer.Int32(Variants.Length);
        foreach (ulong variant in Variants)
        {
            writer.UInt64(variant);
        }

        writer.Int32(Marks.Length);
        foreach (uint mark in Marks)
        {
            writer.UInt32(mark);
        }

        writer.Int32(Patches.Length);
        foreach ((string name, bool isTaken) in Patches)
        {
            writer.String(name);
            writer.Bool(isTaken);
        }
    }

    /// <summary>All that an instance needs once it has ended.</summary>
    public CodeStamp WithOnlyCode() => new([.. Variants.Take(1)], [], []);

    /// <summary>The variants of an outline that have the source which the instance has run. The first takes the fewest patches.</summary>
    public IEnumerable<int> Matching(WorkflowOutline outline) =>
        Agreeing(outline, Patches).Where(index => Variants.Contains(outline.Variants[index].Hash));

    /// <summary>Whether an outline has the instance's code, apart from packages.</summary>
    /// <remarks>No command may ask this, because builds that share a log can differ in which libraries are packages.</remarks>
    public bool IsKeptBy(WorkflowOutline outline) => Matching(outline).Any(index => !ChangesOutside(outline.Variants[index]).Any());

    /// <summary>Names what an outline has that the instance's code did not.</summary>
    public string[] FindChanges(WorkflowOutline outline)
    {
        if (Matching(outline).ToArray() is [var first, ..])
        {
            return [.. ChangesOutside(outline.Variants[first])];
        }

        return
        [
            .. from patch in Patches
               where !outline.Patches.Contains(patch.Name)
               select $"the patch \"{patch.Name}\", which the instance has {(patch.IsTaken ? "taken" : "skipped")} and this code lacks",
            .. from marks in outline.Marks.GroupBy(mark => mark.Label, StringComparer.Ordinal)
               where !marks.All(mark => Marks.Contains(mark.Hash))
               select marks.Key,
        ];
    }

    private static IEnumerable<int> Agreeing(WorkflowOutline outline, (string Name, bool IsTaken)[] patches) =>
        Enumerable.Range(0, outline.Variants.Count).Where(index => patches.All(patch => outline.Takes(index, patch.Name) != !patch.IsTaken));

    /// <summary>What has changed although the source has not.</summary>
    /// <remarks>A library's summary misses some edits, so it counts only if the instance ran on the other configuration.</remarks>
    private IEnumerable<string> ChangesOutside(OutlineVariant variant) =>
    [
        .. from library in variant.Libraries
           where library.MustMatch && !Marks.Contains(library.Exact) && !Marks.Contains(library.OtherSummary)
           select library.Label,
        .. variant.Defaults.Where(one => Marks.Contains(one.Parameter) && !Marks.Contains(one.Value)).Select(one => one.Label),
    ];
}
