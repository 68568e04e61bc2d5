extern alias Peer;

using System.Diagnostics;
using System.Runtime;
using Basic.Reference.Assemblies;
using Dike.Benchmarks.Figures;
using Dike.Generators;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Benchmarks.Generated;

/// <summary>
/// Runs a generator as an editor does: on a new project, then after a keystroke in the body of an unrelated method, in an unrelated declaration, and in the signature of one command.
/// MemoryPack's gets the same data: a record for the arguments of each command, and one for each state. The <see cref="FloorGenerator"/> gets the machines themselves.
/// </summary>
internal static class GeneratorRuns
{
    private const int Commands = 20;

    private static readonly MetadataReference[] References =
    [
        .. Net100.References.All, MetadataReference.CreateFromFile(typeof(Reply).Assembly.Location), MetadataReference.CreateFromFile(typeof(MemoryPack.MemoryPackReader).Assembly.Location),
    ];

    public static IEnumerable<Figure> Measure(GeneratedOptions options)
    {
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < options.WarmSeconds;)
        {
            RunBoth(machines: 3, runs: 1);
        }

        return options.Machines!.SelectMany(machines => RunBoth(machines, options.Runs));
    }

    private static Figure[] RunBoth(int machines, int runs)
    {
        (RunSet dike, RunSet floor, RunSet peer) = (new("dike", machines), new("floor", machines), new("memorypack", machines));
        for (int run = 0; run < runs; run++)
        {
            dike.Add(Run(new DikeGenerator(), machines, Machine));
            floor.Add(Run(new FloorGenerator(), machines, Machine));
            peer.Add(Run(new Peer::MemoryPack.Generator.MemoryPackGenerator(), machines, Records));
        }

        return [.. dike.Figures(), .. floor.Figures(), .. peer.Figures(), dike.RatioTo(peer, "cold_ms"), dike.RatioTo(peer, "body_ms")];
    }

    private static string Machine(int number) => $$"""
        using Dike;
        namespace Shop{{number}};
        public sealed record Item(string Name, int Count);
        [StateMachine] public sealed partial class Machine{{number}}
        {
            private long sum; private readonly System.Collections.Generic.List<Item> items = [];
            {{Each(command => $"[Command] public Reply<long> Do{command}(long n{command}, string text, Item item) => sum += text.Length;")}}
        }
        """;

    private static string Records(int number) => $"""
        using MemoryPack;
        namespace Shop{number};
        [MemoryPackable] public sealed partial record Item(string Name, int Count);
        [MemoryPackable] public sealed partial record State(long Sum, System.Collections.Generic.List<Item> Items);
        {Each(command => $"[MemoryPackable] public sealed partial record Do{command}(long n{command}, string text, Item item);")}
        """;

    private static int MachinesIn(GeneratorRunResult result) => result.GeneratedSources.Sum(file => file.SourceText.ToString().AsSpan().Count("ClientExtensions\n"));

    private static string Each(Func<int, string> line) => string.Join('\n', Enumerable.Range(0, Commands).Select(line));

    private static OrderedDictionary<string, double> Run(IIncrementalGenerator generator, int machines, Func<int, string> source)
    {
        IEnumerable<string> files = Enumerable.Range(0, machines).Select(source).Prepend("class Other { int F() => 1; }");
        var compilation = CSharpCompilation.Create("Project", files.Select(file => CSharpSyntaxTree.ParseText(file)), References, new(OutputKind.DynamicallyLinkedLibrary));
        GeneratorDriver driver = CSharpGeneratorDriver.Create(generator);
        var measures = new OrderedDictionary<string, double>();
        Time("cold");
        Type("body", file: 0, "1", "12");
        Type("declaration", file: 0, "F", "Fo");
        Type("command", file: 1, "n0", "n0x");
        GeneratorRunResult result = driver.GetRunResult().Results[0];
        int served = (generator as FloorGenerator)?.Found ?? (generator is DikeGenerator ? MachinesIn(result) : result.GeneratedSources.Length);
        return served >= machines && result.Diagnostics.IsEmpty ? measures : throw new BenchmarkException($"{generator} has failed: {result.Diagnostics.FirstOrDefault()}");

        void Type(string name, int file, string before, string after)
        {
            SyntaxTree tree = compilation.SyntaxTrees[file];
            compilation = compilation.ReplaceSyntaxTree(tree, CSharpSyntaxTree.ParseText(tree.ToString().Replace(before, after, StringComparison.Ordinal)));
            Time(name);
        }

        void Time(string name)
        {
            // Otherwise one step pays for moving what the one before has made.
            GC.Collect();
            (long allocated, TimeSpan compiled, long start) = (GC.GetTotalAllocatedBytes(precise: true), JitInfo.GetCompilationTime(), Stopwatch.GetTimestamp());
            driver = driver.RunGenerators(compilation);
            measures[name + "_ms"] = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
            measures[name + "_mb"] = (GC.GetTotalAllocatedBytes(precise: true) - allocated) / 1e6;

            // Unless this is about none, the process was not warm: the runtime has had a core for itself.
            measures[name + "_jit_ms"] = (JitInfo.GetCompilationTime() - compiled).TotalMilliseconds;
        }
    }
}
