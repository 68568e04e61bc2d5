using System.Globalization;

namespace Dike.Compatibility;

/// <summary>Something that a workflow uses, under the words by which a refusal names it.</summary>
/// <param name="Label">Such as <c>the constant Fee</c>.</param>
/// <param name="Hash">Of its code or value. Histories store it.</param>
/// <param name="MustMatch">Whether it is a library that is no package, so that a change of it is an edit.</param>
internal sealed record OutlineMark(string Label, uint Hash, bool MustMatch = false);

/// <summary>A workflow's code with each patch either taken or skipped.</summary>
/// <param name="Hash">Of the project's own source. Histories store it.</param>
/// <param name="Libraries">The code that it reaches in each library.</param>
internal sealed record OutlineVariant(ulong Hash, List<OutlineMark> Libraries);

/// <summary>The identity of a workflow's method without what cannot change its steps, such as names of locals and log lines.</summary>
/// <param name="Method">The method's name.</param>
/// <param name="Patches">The names that it passes to <c>Patched</c>.</param>
/// <param name="Variants">Bit n of an index tells whether that variant takes patch n.</param>
/// <param name="Marks">The helpers, types and constants that it uses.</param>
internal sealed record WorkflowOutline(string Method, string[] Patches, List<OutlineVariant> Variants, List<OutlineMark> Marks)
{
    /// <summary>Each patch doubles the variants, which an instance stores until it reaches the patch.</summary>
    public const int MaxPatches = 6;

    private const int MaxPatchName = 100;

    /// <summary>The stored string begins with this, so tools find it without loading the assembly.</summary>
    public static string HeaderOf(string machine) => $"Dike.Outlines.1 {machine}\n";

    public static bool IsPatchName(string name) =>
        name.Length is > 0 and <= MaxPatchName && name.All(letter => letter < 128 && (char.IsLetterOrDigit(letter) || letter is '-' or '_' or '.'));

    public static string CodeOf(ulong hash) => hash.ToString("x16", CultureInfo.InvariantCulture);

    public static string Format(string machine, IEnumerable<WorkflowOutline> outlines) =>
        HeaderOf(machine) + string.Join("\n", outlines.SelectMany(outline => outline.ToLines()));

    public static List<WorkflowOutline> Parse(string stored)
    {
        List<WorkflowOutline> outlines = [];
        foreach (string[] cells in stored.Split('\n').Skip(1).Select(line => line.Split('\t')))
        {
            if (cells[0] == "method")
            {
                outlines.Add(new(cells[1], [.. cells.Skip(2)], [], []));
                continue;
            }

            WorkflowOutline outline = outlines.Last();
            ulong hash = ulong.Parse(cells[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            if (cells[0] == "variant")
            {
                outline.Variants.Add(new(hash, []));
            }
            else
            {
                List<OutlineMark> marks = cells[0] == "mark" ? outline.Marks : outline.Variants.Last().Libraries;
                marks.Add(new(cells[2], (uint)hash, cells[0] == "project"));
            }
        }

        return outlines;
    }

    /// <summary>Whether a variant takes a patch. Null if the method lacks that patch.</summary>
    public bool? Takes(int variant, string patch) => Array.IndexOf(Patches, patch) is >= 0 and int bit ? (variant & (1 << bit)) != 0 : null;

    private static string LineOf(string kind, OutlineMark mark) => $"{kind}\t{mark.Hash.ToString("x", CultureInfo.InvariantCulture)}\t{mark.Label}";

    private IEnumerable<string> ToLines() =>
    [
        string.Join("\t", Patches.Prepend(Method).Prepend("method")),
        .. Variants.SelectMany(variant =>
            variant.Libraries.Select(one => LineOf(one.MustMatch ? "project" : "package", one)).Prepend("variant\t" + CodeOf(variant.Hash))),
        .. Marks.Select(mark => LineOf("mark", mark)),
    ];
}
