using System.CommandLine;
using Dike.Benchmarks.Analysis;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.Generated;

/// <summary>What the command line asks for.</summary>
/// <param name="Runs">How many runs count.</param>
/// <param name="WarmSeconds">How long the same runs before, until the runtime has optimized it.</param>
/// <param name="Machines">The sizes of the projects that are compiled; null for the codecs.</param>
/// <param name="Projects">Which projects the analyzers are measured on; null for the other verbs.</param>
/// <param name="Edits">After how many keystrokes the analyzers' heap is measured again; null for the other verbs.</param>
internal sealed record GeneratedOptions(int Runs, double WarmSeconds, int[]? Machines, string[]? Projects, int? Edits);

/// <summary>The verbs that measure the generator, what it makes, and the analyzers.</summary>
internal static class GeneratedVerbs
{
    public static Command Generator() => Make(
        new Command("generator", "Measures the generator, from nothing and after a keystroke, beside MemoryPack's on the same types and one that does nothing."),
        CommandLine.Numbers("--machines", "How many machines of 20 commands the project has, one series each", 10_000, [1, 20, 100, 1000]),
        warmSeconds: 90,
        GeneratorRuns.Measure);

    public static Command Codec() => Make(
        new Command("codec", "Measures generated codecs beside MemoryPack's, and what a command pays for being undoable, and for failing."),
        null,
        warmSeconds: 1,
        options => CodecRuns.Measure(options).Concat(UndoRuns.Measure(options)).Concat(FailureRuns.Measure(options)));

    public static Command Analyzers() => Make(
        new Command("analyzers", "Measures a compile with and without the analyzers, beside one that does nothing and BannedApiAnalyzers, and the heap after many edits."),
        CommandLine.Numbers("--machines", "How many machines of 20 handlers the project has, one series each", 100, [5]),
        warmSeconds: 10,
        options => CompileRuns.Measure(options).Concat(options.Machines!.Where(_ => options.Projects!.Contains("edits")).SelectMany(machines => new EditRuns(machines).Measure(options.Edits!.Value))),
        normalRuns: 15,
        Choice("--projects", "What is measured.", [.. CompileRuns.Projects, "edits"]),
        CommandLine.Number("--edits", "After how many keystrokes the heap is measured again", 2, 10_000, 100));

    private static Option<string[]> Choice(string name, string description, string[] all) =>
        new Option<string[]>(name) { Description = description, AllowMultipleArgumentsPerToken = true, DefaultValueFactory = _ => all }.AcceptOnlyFromAmong(all);

    private static Command Make(
        Command command,
        Option<int[]>? machines,
        double warmSeconds,
        Func<GeneratedOptions, IEnumerable<Figure>> measure,
        int normalRuns = 9,
        Option<string[]>? projects = null,
        Option<int>? edits = null)
    {
        Option<int> runs = CommandLine.Number("--runs", "How many runs a series has", 1, 1000, normalRuns);
        Option<double> warm = CommandLine.Number("--warm-seconds", "How long it runs before anything counts", 0, 600, warmSeconds);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        foreach (Option option in new Option?[] { machines, projects, edits, runs, warm, json }.OfType<Option>())
        {
            command.Add(option);
        }

        command.SetAction(parsed =>
        {
            var options = new GeneratedOptions(
                parsed.GetValue(runs),
                parsed.GetValue(warm),
                machines is null ? null : parsed.GetValue(machines),
                projects is null ? null : parsed.GetValue(projects),
                edits is null ? null : parsed.GetValue(edits));
            var report = Report.Make(options, DocumentJson.Default.GeneratedOptions, parsed.GetValue(json));
            foreach (Figure figure in measure(options))
            {
                report.Add(figure);
            }

            report.Close();
            return ExitCode.Done;
        });
        return command;
    }
}
