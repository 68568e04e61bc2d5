using System.Collections.Immutable;
using Dike.Compatibility;
using Dike.Generators.Emitting;
using Dike.Generators.Expansion;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Dike.Generators.Workflows;
using Microsoft.CodeAnalysis;

namespace Dike.Generators;

/// <summary>
/// Generates what stands between a state machine's class and the runtime: interface, client, accessor, codecs, dispatch and contract.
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

    /// <summary>The step that says which machines go into which file.</summary>
    internal const string FilesStep = "Files";

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        IncrementalValuesProvider<MachineModel> machines = context.CompilationProvider
            .Select(ParsedMachines.Of)
            .SelectMany(static (all, _) => all)
            .WithTrackingName(MachinesStep);
        IncrementalValueProvider<ContractSet> contracts = context.AdditionalTextsProvider
            .Where(static file => RecordedIds.IsContractFile(file.Path))
            .Select(static (file, cancellationToken) => (file.Path, file.GetText(cancellationToken)?.ToString() ?? ""))
            .Collect()
            .Select(static (texts, _) => RecordedIds.Read(texts))
            .WithTrackingName(ContractsStep);
        IncrementalValueProvider<EquatableArray<string>> displaced = machines
            .Select(static (machine, _) => new ClientClaim(machine.Type, machine.Client.Namespace, machine.ClientName))
            .Collect()
            .Select(static (claims, _) => new EquatableArray<string>(ClientNames.Clashes(claims).Select(clash => clash.Machine)));
        IncrementalValueProvider<EquatableArray<string>> taken = machines.SelectMany(static (machine, _) => TakenMethods.By(machine)).Collect()
            .Combine(context.CompilationProvider.Select(static (compilation, _) => TakenMethods.In(compilation)))
            .Select(static (all, _) => new EquatableArray<string>(all.Left.Concat(all.Right)));
        IncrementalValuesProvider<MachineModel> recorded = machines.Combine(taken)
            .Select(static (all, _) => TakenMethods.Apply(all.Left, all.Right))
            .Combine(contracts.Combine(displaced))
            .Select(static (all, _) => RecordedIds.Apply(all.Right.Right.Contains(all.Left.Type) ? MachineParser.StepAside(all.Left) : all.Left, all.Right.Left))
            .WithTrackingName(RecordedStep);
        IncrementalValueProvider<ImmutableArray<MachineModel>> together = recorded.Collect();
        IncrementalValuesProvider<FileModel> files = together.SelectMany(static (all, _) => FileModel.Of(all)).WithTrackingName(FilesStep);
        context.RegisterSourceOutput(files.Select(BeginText), static (output, file) => output.AddSource(file.HintName, file.Text.Value));
        context.RegisterSourceOutput(
            machines.Where(static machine => machine.AddedSource?.Length > 0),
            static (output, machine) => output.AddSource("Members." + machine.HintName, machine.AddedSource!));
        context.RegisterSourceOutput(
            together.SelectMany(static (all, _) => all.Where(machine => machine.NeedsRegistrationStub).Take(1)),
            static (output, _) => output.AddSource(RegistrationEmitter.HintName, RegistrationEmitter.Emit()));
        context.RegisterSourceOutput(
            context.CompilationProvider.SelectMany(static (compilation, _) => AskMethods.Emit(ExpandedProject.Of(compilation).Compilation)),
            static (output, text) => output.AddSource(AskMethods.HintName, text));
        context.RegisterSourceOutput(
            context.CompilationProvider.SelectMany(static (compilation, _) => ExpandedProject.Of(compilation).SharedSteps),
            static (output, text) => output.AddSource(SharedStepMethods.HintName, text));
    }

    /// <summary>
    /// The compiler takes all changed files through this step before it asks for the first text, so they are written on its idle threads. It never waits for one that nobody has begun,
    /// and a failure is thrown again where it asks.
    /// </summary>
    private static (string HintName, Lazy<string> Text) BeginText(FileModel file, CancellationToken cancellationToken)
    {
        var text = new Lazy<string>(() => MachineEmitter.Emit(file));
        _ = Task.Run(() => text.Value, cancellationToken);
        return (file.HintName, text);
    }
}
