using System.Collections.Immutable;
using System.Diagnostics;
using Basic.Reference.Assemblies;
using Dike.Analyzers;
using Dike.Benchmarks.Figures;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Benchmarks.Analysis;

/// <summary>Types in the file of one machine as in an editor, which keeps its analyzers and asks them about that file after each keystroke, and sees what stays in memory.</summary>
internal sealed class EditRuns(int machines)
{
    public static readonly string[] Libraries = [typeof(Reply).Assembly.Location, typeof(MemoryPack.MemoryPackReader).Assembly.Location];

    private readonly ImmutableArray<DiagnosticAnalyzer> _analyzers = [new HandlerDeterminismAnalyzer(), new MachineShapeAnalyzer(), new ContractAnalyzer()];
    private readonly List<WeakReference> _analyzed = [];
    private CSharpCompilation _project = CSharpCompilation.Create(
        "Shop",
        AnalyzedProject.Files(machines).Select(file => CSharpSyntaxTree.ParseText(file)),
        [.. Net100.References.All, .. Libraries.Select(path => MetadataReference.CreateFromFile(path))],
        new(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));

    public IEnumerable<Figure> Measure(int edits)
    {
        // The compiler's own pools fill first.
        Type(edits / 2);
        long before = HeapAtRest();
        ImmutableArray<double> times = Type(edits);
        long after = HeapAtRest();
        return
        [
            Figure.Of("dike", "edit_ms", machines, times), Figure.Of("dike", "heap_before_mb", machines, [before / 1e6]), Figure.Of("dike", "heap_after_mb", machines, [after / 1e6]),
            Figure.Of("dike", "compilations_alive", machines, [_analyzed.Count(compilation => compilation.IsAlive)]),
        ];
    }

    /// <summary>The driver's threads may still hold the last compilation when it has answered. One that is kept for good outlasts the wait, and is counted.</summary>
    private long HeapAtRest()
    {
        SpinWait.SpinUntil(
            () =>
            {
                GC.Collect();
                return !_analyzed.Exists(compilation => compilation.IsAlive);
            },
            TimeSpan.FromSeconds(5));
        return GC.GetTotalMemory(forceFullCollection: true);
    }

    private ImmutableArray<double> Type(int edits) => [.. Enumerable.Range(0, edits).Select(_ => Type())];

    private double Type()
    {
        SyntaxTree before = _project.SyntaxTrees.Last(tree => tree.ToString().Contains("[StateMachine]", StringComparison.Ordinal));
        SyntaxTree file = CSharpSyntaxTree.ParseText(before + " ");
        _project = _project.ReplaceSyntaxTree(before, file);
        long start = Stopwatch.GetTimestamp();
        ImmutableArray<Diagnostic> said = _project.WithAnalyzers(_analyzers.Add(new Witness(_analyzed)))
            .GetAnalyzerSemanticDiagnosticsAsync(_project.GetSemanticModel(file), null, CancellationToken.None).GetAwaiter().GetResult();
        return said.Any(one => one.Id == "DIKE0001") ? Stopwatch.GetElapsedTime(start).TotalMilliseconds : throw new BenchmarkException($"The clock was not found: {string.Join(' ', said)}");
    }

    /// <summary>Analyzers are given a copy of the compilation, and that is what they could keep alive.</summary>
#pragma warning disable RS1001, RS2008 // No compiler is to find it, and it is never released.
    private sealed class Witness(List<WeakReference> analyzed) : DiagnosticAnalyzer
    {
        public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [new("WITNESS", "Never said", "Never said", "Benchmark", DiagnosticSeverity.Warning, isEnabledByDefault: true)];

        public override void Initialize(AnalysisContext context)
        {
            context.EnableConcurrentExecution();
            context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
            context.RegisterSemanticModelAction(file => analyzed.Add(new WeakReference(file.SemanticModel.Compilation)));
        }
    }
#pragma warning restore RS1001, RS2008
}
