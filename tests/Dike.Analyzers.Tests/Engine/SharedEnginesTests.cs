using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Tests.Engine;

public sealed class SharedEnginesTests
{
    private readonly CSharpCompilation _project = AnalyzerRun.Compile(Shop.Source("[Command] public int A() => count++;"));

    /// <summary>The next run may have other additional files.</summary>
    [Fact]
    public async Task Engine_IsOneForAllAnalyzersOfARun_AndAnotherInTheNext()
    {
        var seen = new SharedEngines[3];

        await RunAsync(new Witness(engines => seen[0] = engines), new Witness(engines => seen[1] = engines));
        await RunAsync(new Witness(engines => seen[2] = engines));

        Assert.Same(seen[0].Alone, seen[1].Across);
        Assert.NotSame(seen[0].Alone, seen[2].Alone);
    }

    /// <summary>The driver's threads may still hold the compilation when it has answered.</summary>
    [Fact]
    public async Task Engine_DiesWithItsCompilation()
    {
        WeakReference? seen = null;

        await RunAsync(new HandlerDeterminismAnalyzer(), new Witness(engines => seen = new(engines)));
        await Task.Yield();

        Assert.True(SpinWait.SpinUntil(IsCollected, TimeSpan.FromMinutes(1)));

        bool IsCollected()
        {
            GC.Collect();
            return !seen!.IsAlive;
        }
    }

    private async Task RunAsync(params ImmutableArray<DiagnosticAnalyzer> analyzers) =>
        Assert.Empty(await _project.WithAnalyzers(analyzers).GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken));

#pragma warning disable RS1001 // No compiler is to find it.
    private sealed class Witness(Action<SharedEngines> see) : DiagnosticAnalyzer
#pragma warning restore RS1001
    {
        public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [DIKE0001_ClockInHandler.Descriptor];

        public override void Initialize(AnalysisContext context)
        {
            context.EnableConcurrentExecution();
            context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
            context.RegisterCompilationStartAction(start => start.RegisterSemanticModelAction(_ => see(SharedEngines.Of(start.Compilation, start.Options, KnownTypes.TryCreate(start.Compilation)!))));
        }
    }
}
