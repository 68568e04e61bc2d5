using System.Globalization;

namespace Dike.Compatibility;

/// <summary>Something that a workflow uses, under the words by which a refusal names it.</summary>
/// <param name="Label">Such as <c>the constant Fee</c>.</param>
/// <param name="Hash">Of its code or value. Histories store it.</param>
internal sealed record OutlineMark(string Label, uint Hash);

/// <summary>The code that a workflow reaches in one library.</summary>
/// <param name="Label">The words by which a refusal names it.</param>
/// <param name="Exact">The hash of its instructions. Histories store it.</param>
/// <param name="Summary">The hash of what Debug and Release have in common, and of which of them this is. Histories store it.</param>
/// <param name="OtherSummary">The <paramref name="Summary"/> of the same source in the other of these configurations.</param>
/// <param name="MustMatch">Whether the library is no package, so that a change of it is an edit.</param>
internal sealed record LibraryMark(string Label, uint Exact, uint Summary, uint OtherSummary, bool MustMatch);

/// <summary>An optional parameter that a call of a step leaves out. Histories store both hashes. A new one is no edit, and a new value is.</summary>
/// <param name="Label">The words by which a refusal names it.</param>
/// <param name="Parameter">The hash of the step and the parameter's position.</param>
/// <param name="Value">The hash of those and of the default value.</param>
internal sealed record DefaultMark(string Label, uint Parameter, uint Value);

/// <summary>A workflow's code with each patch either taken or skipped.</summary>
/// <param name="Hash">Of the project's own source. Histories store it.</param>
/// <param name="Libraries">The code that it reaches in each library.</param>
/// <param name="Defaults">The default values that it passes to steps.</param>
internal sealed record OutlineVariant(ulong Hash, List<LibraryMark> Libraries, List<DefaultMark> Defaults);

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
            if (cells[0] == "variant")
            {
                outline.Variants.Add(new(HashOf(cells[1]), [], []));
                continue;
            }

            uint[] hashes = [.. cells[1].Split(' ').Select(hash => (uint)HashOf(hash))];
            if (cells[0] == "mark")
            {
                outline.Marks.Add(new(cells[2], hashes[0]));
            }
            else if (cells[0] == "default")
            {
                outline.Variants.Last().Defaults.Add(new(cells[2], hashes[0], hashes[1]));
            }
            else
            {
                outline.Variants.Last().Libraries.Add(new(cells[2], hashes[0], hashes[1], hashes[2], MustMatch: cells[0] == "project"));
            }
        }

        return outlines;
    }

    /// <summary>Whether a variant takes a patch. Null if the method lacks that patch.</summary>
    public bool? Takes(int variant, string patch) => Array.IndexOf(Patches, patch) is >= 0 and int bit ? (variant & (1 << bit)) != 0 : null;

    private static ulong HashOf(string digits) => ulong.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static string LineOf(string kind, string label, params uint[] hashes) =>
        $"{kind}\t{string.Join(" ", hashes.Select(hash => hash.ToString("x", CultureInfo.InvariantCulture)))}\t{label}";

    private static IEnumerable<string> LinesOf(OutlineVariant variant) =>
    [
        "variant\t" + CodeOf(variant.Hash),
        .. variant.Libraries.Select(one => LineOf(one.MustMatch ? "project" : "package", one.Label, one.Exact, one.Summary, one.OtherSummary)),
        .. variant.Defaults.Select(one => LineOf("default", one.Label, one.Parameter, one.Value)),
    ];

    private IEnumerable<string> ToLines() =>
    [
        string.Join("\t", Patches.Prepend(Method).Prepend("method")),
        .. Variants.SelectMany(LinesOf),
        .. Marks.Select(mark => LineOf("mark", mark.Label, mark.Hash)),
    ];
}
