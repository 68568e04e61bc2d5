using System.Diagnostics;
using System.Globalization;
using System.Text;
using Basic.Reference.Assemblies;
using Dike.Analyzers;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.Generated;
using Dike.Generators;

namespace Dike.Benchmarks.Analysis;

/// <summary>
/// Compiles one project in turns without analyzers, with Dike's, and with BannedApiAnalyzers on the same catalogue. All of that four times: with the generator alone (<c>bare</c>), beside the
/// analyzers that the SDK runs in every build (<c>sdk</c>), the same as a library whose helpers are all public, so that their facts are written (<c>library</c>), and with
/// <c>[StateMachine]</c> taken away (<c>idle</c>). What an empty file takes, mostly the start of the client, is subtracted.
/// </summary>
internal sealed class CompileRuns
{
    private readonly CompilerServer _compiler;
    private readonly string[] _always;
    private readonly (string Name, string[] Arguments, string Says)[] _systems;

    private CompileRuns(CompilerServer compiler)
    {
        _compiler = compiler;
        IEnumerable<string> references = Net100.ReferenceInfos.All.Select(one => compiler.Write(one.FileName, one.ImageBytes)).Concat(EditRuns.Libraries);
        string config = compiler.Write(".globalconfig", "is_global = true\ndotnet_diagnostic.DIKE0001.severity = warning"u8);
        _always = [.. references.Select(path => $"-r:\"{path}\""), $"-a:\"{typeof(DikeGenerator).Assembly.Location}\"", $"-analyzerconfig:\"{config}\""];
        using var catalogue = new StreamReader(typeof(FactsGenerator).Assembly.GetManifestResourceStream("symbols.tsv")!);
        IEnumerable<string> ids = catalogue.ReadToEnd().Split('\n').Select(line => line.Split('\t')).Where(cells => cells is [_, "error" or "warning", _, "always", _]).Select(cells => cells[2]);
        string banned = compiler.Write("BannedSymbols.txt", Encoding.UTF8.GetBytes(string.Join('\n', ids.Where(id => !id.Contains('*', StringComparison.Ordinal) && id != "T:System.GC"))));
        _systems =
        [
            ("compile", [], ""),
            ("dike", [$"-a:\"{typeof(FactsGenerator).Assembly.Location}\""], "DIKE0001"),
            ("banned", [.. AnalyzersIn("BannedApiAnalyzers"), $"-additionalfile:\"{banned}\""], "RS0030"),
        ];
    }

    public static IEnumerable<Figure> Measure(GeneratedOptions options)
    {
        using var compiler = new CompilerServer();
        var runs = new CompileRuns(compiler);
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < options.WarmSeconds;)
        {
            runs.Run(machines: 1, runs: 1);
        }

        return [.. options.Machines!.SelectMany(machines => runs.Run(machines, options.Runs))];
    }

    private static IEnumerable<string> AnalyzersIn(string folder) =>
        Directory.GetFiles(CompilerServer.FolderOf(folder), $"*{folder}.dll").Where(path => !path.Contains("VisualBasic", StringComparison.Ordinal)).Select(path => $"-a:\"{path}\"");

    private string[] Write(string name, IEnumerable<string> files) => [.. files.Select((text, index) => $"\"{_compiler.Write($"{name}{index}.cs", Encoding.UTF8.GetBytes(text))}\"")];

    private Figure[] Run(int machines, int runs)
    {
        string[] files = Write("Shop", AnalyzedProject.Files(machines));
        (string Name, string[] Arguments)[] projects =
        [
            ("bare_s", files), ("sdk_s", [.. files, .. AnalyzersIn("NetAnalyzers")]),
            ("library_s", [.. Write("Public", AnalyzedProject.Files(machines).Select(text => text.Replace("internal", "public", StringComparison.Ordinal))), .. AnalyzersIn("NetAnalyzers"), "-d:DIKE_FACTS_WITH_MACHINES"]),
            ("idle_s", Write("Idle", AnalyzedProject.Files(machines).Select(text => text.Replace("[StateMachine]", "", StringComparison.Ordinal)))),
        ];
        RunSet[] sets = [.. _systems.Select(system => new RunSet(system.Name, machines))];
        double empty = Enumerable.Range(0, 3).Min(_ => _compiler.Compile([.. _always, .. Write("Empty", [""])], ""));
        for (int run = 0; run < runs; run++)
        {
            OrderedDictionary<string, double>[] seconds = [.. sets.Select(_ => new OrderedDictionary<string, double>())];
            foreach ((string project, string[] sources) in projects)
            {
                // The server keeps getting faster, which would favour whoever comes last.
                foreach (((string name, string[] arguments, string says), OrderedDictionary<string, double> measures) in run % 2 == 0 ? _systems.Zip(seconds) : _systems.Zip(seconds).Reverse())
                {
                    measures[project] = _compiler.Compile([.. _always, .. sources, .. arguments], (name, project) is ("dike", "idle_s") ? "" : says) - empty;
                }
            }

            sets.Zip(seconds).ToList().ForEach(pair => pair.First.Add(pair.Second));
            Console.Error.WriteLine(string.Create(CultureInfo.InvariantCulture, $"Run {run + 1} of {runs} with {machines} machines: {seconds.Sum(measures => measures.Values.Sum()):f0} s"));
        }

        return [.. sets.SelectMany(set => set.Figures()), .. projects.SelectMany(project => _systems.Zip(sets, (system, set) => set.RatioTo(sets[0], project.Name, $"{system.Name}_{project.Name[..^2]}")).Skip(1))];
    }
}
