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
/// Compiles one project in turns without analyzers, with Dike's, with <see cref="FloorAnalyzer"/>, and with BannedApiAnalyzers on the same catalogue: with the generator alone (<c>bare</c>), beside those
/// of the framework, which a project cannot turn off (<c>least</c>), and beside the analyzers that the SDK runs in every build (<c>sdk</c>).
/// With and without Dike's also the latter as a library whose helpers are all public (<c>library</c>), the same asking for the facts of all of them (<c>facts</c>),
/// optimized and with items that can change and all commands marked, so that all of it has to be proven (<c>proofs</c>), with two guards in front of each command (<c>guards</c>),
/// as a library without machines (<c>idle</c>), as a small one (<c>helpers</c>), and as the machines alone, with their helpers in a project whose sources they are given (<c>split</c>).
/// Last, all in one project that is given the sources of a small one, which it does not call (<c>beside</c>), or from which it has the record that its commands take (<c>data</c>).
/// What an empty file takes, mostly the start of the client, is subtracted.
/// </summary>
internal sealed class CompileRuns
{
    public static readonly string[] Projects = ["bare", "least", "sdk", "library", "facts", "proofs", "guards", "idle", "helpers", "split", "beside", "data"];

    private readonly CompilerServer _compiler;
    private readonly string[] _always;
    private readonly (string Name, string[] Arguments, string Says)[] _systems;

    private CompileRuns(CompilerServer compiler)
    {
        _compiler = compiler;
        IEnumerable<string> references = Net100.ReferenceInfos.All.Select(one => compiler.Write(one.FileName, one.ImageBytes)).Concat(EditRuns.Libraries);
        string config = compiler.Write(".globalconfig", "is_global = true\ndotnet_diagnostic.DIKE0001.severity = warning"u8);
        _always = [.. references.Select(path => $"-r:\"{path}\""), $"-a:\"{typeof(DikeGenerator).Assembly.Location}\"", $"-analyzerconfig:\"{config}\"", "-d:DIKE_GUARDS"];
        using var catalogue = new StreamReader(typeof(FactsGenerator).Assembly.GetManifestResourceStream("symbols.tsv")!);
        IEnumerable<string> ids = catalogue.ReadToEnd().Split('\n').Select(line => line.Split('\t')).Where(cells => cells is [_, "error" or "warning", _, "always", _]).Select(cells => cells[2]);
        string banned = compiler.Write("BannedSymbols.txt", Encoding.UTF8.GetBytes(string.Join('\n', ids.Where(id => !id.Contains('*', StringComparison.Ordinal) && id != "T:System.GC"))));
        _systems =
        [
            ("compile", [], ""),
            ("dike", [$"-a:\"{typeof(FactsGenerator).Assembly.Location}\""], "DIKE0001"),
            ("floor", [$"-a:\"{typeof(FloorAnalyzer).Assembly.Location}\""], FloorAnalyzer.Id),
            ("banned", [.. AnalyzersIn("BannedApiAnalyzers"), $"-additionalfile:\"{banned}\""], "RS0030"),
        ];
    }

    public static IEnumerable<Figure> Measure(GeneratedOptions options)
    {
        string[] projects = [.. Projects.Intersect(options.Projects!)];
        if (projects.Length == 0)
        {
            return [];
        }

        using var compiler = new CompilerServer(isSteady: options.WarmSeconds > 0);
        var runs = new CompileRuns(compiler);
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < options.WarmSeconds;)
        {
            Array.ForEach(projects, project => runs.Run(project, machines: 1, runs: 1));
        }

        return [.. options.Machines!.SelectMany(machines => projects.SelectMany(project => runs.Run(project, machines, options.Runs)))];
    }

    private static IEnumerable<string> AnalyzersIn(string folder) =>
        Directory.GetFiles(CompilerServer.FolderOf(folder), $"*{folder}.dll").Where(path => !path.Contains("VisualBasic", StringComparison.Ordinal)).Select(path => $"-a:\"{path}\"");

    private string[] Write(string name, IEnumerable<string> files) => [.. files.Select((text, index) => $"\"{_compiler.Write($"{name}{index}.cs", Encoding.UTF8.GetBytes(text))}\"")];

    private string[] SourcesOf(string project, int machines) => project switch
    {
        "bare" => Write("Shop", AnalyzedProject.Files(machines)),
        "least" => [.. SourcesOf("bare", machines), .. Directory.GetFiles(CompilerServer.FolderOf("Framework"), "*.dll").Select(path => $"-a:\"{path}\"")],
        "sdk" => [.. SourcesOf("bare", machines), .. AnalyzersIn("NetAnalyzers")],
        "library" =>
            [.. Write("Public", AnalyzedProject.Files(machines).Select(text => text.Replace("internal", "public", StringComparison.Ordinal))), .. AnalyzersIn("NetAnalyzers"), "-d:DIKE_FACTS_UNASKED"],
        "facts" => [.. SourcesOf("library", machines), "-d:DIKE_FACTS"],
        "proofs" =>
            [.. Write("Changing", AnalyzedProject.Files(machines).Select(AnalyzedProject.ToBeProven)), .. AnalyzersIn("NetAnalyzers"), "-optimize", "-d:DIKE_PROOFS"],
        "guards" => [.. Write("Guarded", AnalyzedProject.Files(machines).Select(AnalyzedProject.Guarded)), .. AnalyzersIn("NetAnalyzers")],
        "idle" => [.. Write("Idle", AnalyzedProject.Files(machines).Select(AnalyzedProject.WithoutMachines)), .. AnalyzersIn("NetAnalyzers"), "-d:DIKE_FACTS_UNASKED"],
        "split" => [.. Write("Machines", AnalyzedProject.Files(machines).Where(AnalyzedProject.HasMachine).Select(AnalyzedProject.WithoutItem)), .. AnalyzersIn("NetAnalyzers"),
            .. ProjectOf("Rules", AnalyzedProject.Files(machines).Select(text => AnalyzedProject.HasMachine(text) ? AnalyzedProject.ItemOf(text) : AnalyzedProject.WithoutMachines(text)))],
        "beside" => [.. SourcesOf("sdk", machines), .. ProjectOf("Other", AnalyzedProject.Helpers().Select(text => text.Replace("Shop0", "Other", StringComparison.Ordinal)))],
        "data" => [.. Write("Users", AnalyzedProject.Files(machines).Select(AnalyzedProject.WithoutItem)), .. AnalyzersIn("NetAnalyzers"),
            .. ProjectOf("Items", AnalyzedProject.Files(machines).Where(AnalyzedProject.HasMachine).Select(AnalyzedProject.ItemOf))],
        _ => [.. Write("Helpers", AnalyzedProject.Helpers()), .. AnalyzersIn("NetAnalyzers"), "-d:DIKE_FACTS_UNASKED"],
    };

    /// <summary>Compiles helpers alone.</summary>
    /// <returns>What a build gives the compiler of a project that references them.</returns>
    private string[] ProjectOf(string name, IEnumerable<string> helpers)
    {
        string[] files = Write(name, helpers);
        _compiler.Compile([.. _always, .. files, $"-out:{name}.dll"], "");
        IEnumerable<string> references = Net100.ReferenceInfos.All.Select(one => one.FileName).Concat(EditRuns.Libraries).Select(path => Path.GetFileNameWithoutExtension(path));
        string list = _compiler.Write(name + ".DikeSources.txt", Encoding.UTF8.GetBytes(string.Join('\n', files.Select(path => path.Trim('"')).Append($"#references {string.Join('|', references)}"))));
        return [$"-r:{name}.dll", $"-additionalfile:\"{list}\"", .. files.Select(path => $"-additionalfile:{path}")];
    }

    private Figure[] Run(string project, int machines, int runs)
    {
        (string[] sources, string metric) = (SourcesOf(project, machines), project + "_s");
        (string Name, string[] Arguments, string Says)[] systems = project is "bare" or "least" or "sdk" ? _systems : _systems[..2];
        RunSet[] sets = [.. systems.Select(system => new RunSet(system.Name, machines))];
        double empty = Enumerable.Range(0, Math.Min(runs, 3)).Min(_ => _compiler.Compile([.. _always, .. Write("Empty", [""])], ""));
        for (int run = 0; run < runs; run++)
        {
            // The server collects its garbage in a rhythm of its own, which a fixed order would charge to the same system again and again.
            foreach (((_, string[] arguments, string says), RunSet set) in systems.Zip(sets).Shuffle())
            {
                set.Add(new() { [metric] = _compiler.Compile([.. _always, .. sources, .. arguments], project is "idle" or "helpers" ? "" : says) - empty });
            }

            Console.Error.WriteLine(string.Create(CultureInfo.InvariantCulture, $"Run {run + 1} of {runs}: {project} with {machines} machines"));
        }

        return [.. sets.SelectMany(set => set.Figures()), .. systems.Zip(sets, (system, set) => set.RatioTo(sets[0], metric, $"{system.Name}_{project}")).Skip(1)];
    }
}
