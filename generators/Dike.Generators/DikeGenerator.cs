using Dike.Compatibility;
using Dike.Generators.Emitting;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators;

/// <summary>
/// Generates what stands between a state machine's class and the runtime: interface, client, accessor, codecs, dispatch and contract, one file per machine.
/// It reports nothing: a faulty class gets a stub here and its one diagnostic from the analyzers, which compile the same rules (<c>Shapes</c>).
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class DikeGenerator : IIncrementalGenerator
{
    /// <summary>The name of the step whose output is the machines' models; tests ask whether it was cached.</summary>
    internal const string MachinesStep = "Machines";

    /// <summary>The step that reads the contract files.</summary>
    internal const string ContractsStep = "Contracts";

    /// <summary>The step whose output is the models with the ids of the contract files.</summary>
    internal const string RecordedStep = "Recorded";

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        IncrementalValuesProvider<MachineModel> machines = context.SyntaxProvider
            .ForAttributeWithMetadataName(
                KnownNames.StateMachineAttribute,
                static (node, _) => node is ClassDeclarationSyntax or RecordDeclarationSyntax or StructDeclarationSyntax,
                ParsedMachines.Get)
            .WithTrackingName(MachinesStep);
        IncrementalValueProvider<ContractSet> contracts = context.AdditionalTextsProvider
            .Where(static file => RecordedIds.IsContractFile(file.Path))
            .Select(static (file, cancellationToken) => (file.Path, file.GetText(cancellationToken)?.ToString() ?? ""))
            .Collect()
            .Select(static (files, _) => RecordedIds.Read(files))
            .WithTrackingName(ContractsStep);
        IncrementalValueProvider<EquatableArray<string>> displaced = machines
            .Select(static (machine, _) => new ClientClaim(machine.Type, machine.Client.Namespace, machine.ClientName))
            .Collect()
            .Select(static (claims, _) => new EquatableArray<string>(ClientNames.Clashes(claims).Select(clash => clash.Machine)));
        IncrementalValuesProvider<MachineModel> recorded = machines.Combine(contracts.Combine(displaced))
            .Select(static (all, _) => RecordedIds.Apply(all.Right.Right.Contains(all.Left.Type) ? MachineParser.StepAside(all.Left) : all.Left, all.Right.Left))
            .WithTrackingName(RecordedStep);
        context.RegisterSourceOutput(recorded, static (output, machine) => output.AddSource(machine.HintName, MachineEmitter.Emit(machine)));
    }
}
