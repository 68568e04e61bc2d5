using Dike.Analyzers.Rules;
using Dike.Compatibility;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Contracts;

/// <summary>What the contract files of one compilation say.</summary>
internal sealed class ContractRecord
{
    private readonly Compilation _compilation;
    private readonly KnownTypes _types;
    private readonly Lazy<MachineNames> _names;

    public ContractRecord(Compilation compilation, KnownTypes types, AnalyzerOptions options, CancellationToken cancellation)
    {
        (_compilation, _types) = (compilation, types);
        _names = new(() => new(types, _compilation));
        Files = [.. options.AdditionalFiles.Where(file => RecordedIds.IsContractFile(file.Path)).Select(file => (file.Path, file.GetText(cancellation) ?? SourceText.From("")))];
        Contracts = RecordedIds.Read(Files.Select(file => (file.Path, file.Text.ToString())));
    }

    public (string Path, SourceText Text)[] Files { get; }

    public ContractSet Contracts { get; }

    /// <summary>Null for what is no machine, and for a faulty one: that has its one diagnostic, and would only seem to be removed. Of two machines with one name nobody knows whose lines they are.</summary>
    public MachineContract? Hold(INamedTypeSymbol type, CancellationToken cancellation) =>
        _types.MachineAttribute(type) is { } attribute
        && MachineShape.Of(type, attribute, _compilation) is { Problem: MachineProblem.None } machine
        && machine.Handlers.All(handler => handler.Problem == HandlerProblem.None)
        && machine.Events.All(declared => declared.Problem is null)
        && _names.Value.NamesakeOf(machine) is null
            ? new MachineContract(machine, Contracts, _compilation, cancellation)
            : null;
}
