using System.Collections.Immutable;
using Dike.Analyzers.Contracts;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>Hosts the contract rules: holds the contract of each machine against what the project's contract files say. The bodies of handlers are left to <see cref="HintAnalyzer"/>.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ContractAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        DIKE0000_AnalyzerFailed.Descriptor,
        DIKE0020_ContractNotRecorded.Descriptor, DIKE0021_ContractBroken.Descriptor, DIKE0022_ContractExtended.Descriptor,
        DIKE0024_ContractFileFaulty.Descriptor, DIKE0029_TrialImportChanged.Descriptor, DIKE0070_InitialValueMayChange.Descriptor, DIKE0071_InitialValueNotDeterministic.Descriptor,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, OnStart));
    }

    private static void OnStart(CompilationStartAnalysisContext start)
    {
        if (KnownTypes.TryCreate(start.Compilation) is not { } types)
        {
            return;
        }

        var record = new ContractRecord(start.Compilation, types, start.Options, start.CancellationToken);
        if (types.MachinesIn(start.Compilation.Assembly.GlobalNamespace).Any())
        {
            var engines = SharedEngines.Of(start.Compilation, start.Options, types);
            start.RegisterSymbolAction(symbol => OnType(symbol, record, engines), SymbolKind.NamedType);
        }

        if (record.Files.Length > 0)
        {
            start.RegisterCompilationEndAction(end =>
            {
                HashSet<string> machines = [.. types.MachinesIn(end.Compilation.Assembly.GlobalNamespace).Select(type => SymbolNames.WireNameOf(type, types.MachineAttribute(type)!))];
                foreach (Diagnostic fault in record.Files.SelectMany(file => DIKE0024_ContractFileFaulty.Check(file.Path, file.Text, record.Contracts, machines)))
                {
                    end.ReportDiagnostic(fault);
                }
            });
        }
    }

    private static void OnType(SymbolAnalysisContext context, ContractRecord record, SharedEngines engines)
    {
        if (record.Hold((INamedTypeSymbol)context.Symbol, context.CancellationToken) is not { } contract)
        {
            return;
        }

        foreach (ContractLine line in contract.Present.Lines)
        {
            if (contract.Values.MakerOf(line) is { } maker && DIKE0071_InitialValueNotDeterministic.Check(
                contract.Machine.WireName, line.Name, maker, engines.Across.With(context.CancellationToken), new(context.Options.AnalyzerConfigOptionsProvider.GetOptions(maker.Owner.Location.SourceTree!))) is { } fault)
            {
                context.ReportDiagnostic(fault);
            }
        }

        contract.ChangesOfData().ToList().ForEach(context.ReportDiagnostic);
    }
}
