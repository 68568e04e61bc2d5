using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers;

/// <summary>Hosts the contract rules: makes the contract of each machine just as the generator does, and compares it with what the project's contract files say.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ContractAnalyzer : DiagnosticAnalyzer
{
    /// <summary>The property of a diagnostic that holds the machine's present lines, for the fix.</summary>
    internal const string LinesProperty = "Lines";

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        DIKE0020_ContractNotRecorded.Descriptor, DIKE0021_ContractBroken.Descriptor, DIKE0022_ContractExtended.Descriptor, DIKE0023_BehaviourChanged.Descriptor,
        DIKE0024_ContractFileFaulty.Descriptor, DIKE0029_TrialImportChanged.Descriptor, DIKE0070_InitialValueMayChange.Descriptor, DIKE0071_InitialValueNotDeterministic.Descriptor,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(OnStart);
    }

    private static void OnStart(CompilationStartAnalysisContext start)
    {
        if (KnownTypes.TryCreate(start.Compilation) is not { } types)
        {
            return;
        }

        (string Path, SourceText Text)[] files =
            [.. start.Options.AdditionalFiles.Where(file => RecordedIds.IsContractFile(file.Path)).Select(file => (file.Path, file.GetText(start.CancellationToken) ?? SourceText.From("")))];
        ContractSet recorded = RecordedIds.Read(files.Select(file => (file.Path, file.Text.ToString())));
        if (types.MachinesIn(start.Compilation.Assembly.GlobalNamespace).Any())
        {
            var names = new Lazy<MachineNames>(() => new(types, start.Compilation));
            var engine = new Lazy<DeterminismEngine>(() => new(start.Compilation, types));
            start.RegisterSymbolAction(symbol => OnType(symbol, types, recorded, names, engine), SymbolKind.NamedType);
        }

        if (files.Length > 0)
        {
            start.RegisterCompilationEndAction(end =>
            {
                HashSet<string> machines = [.. types.MachinesIn(end.Compilation.Assembly.GlobalNamespace).Select(type => SymbolNames.WireNameOf(type, types.MachineAttribute(type)!))];
                foreach (Diagnostic fault in files.SelectMany(file => DIKE0024_ContractFileFaulty.Check(file.Path, file.Text, recorded, machines)))
                {
                    end.ReportDiagnostic(fault);
                }
            });
        }
    }

    private static void OnType(SymbolAnalysisContext context, KnownTypes types, ContractSet files, Lazy<MachineNames> names, Lazy<DeterminismEngine> engine)
    {
        var type = (INamedTypeSymbol)context.Symbol;

        // What is faulty has its one diagnostic, and would only seem to be removed. Of two machines with one name nobody knows whose lines they are.
        if (types.MachineAttribute(type) is not { } attribute
            || MachineShape.Of(type, attribute, context.Compilation) is not { Problem: MachineProblem.None } machine
            || machine.Handlers.Any(handler => handler.Problem != HandlerProblem.None)
            || names.Value.NamesakeOf(machine) is not null)
        {
            return;
        }

        var bodies = new BodyHashes(machine);
        ContractSheet bare = LinesOf(RecordedIds.Apply(MachineParser.Parse(machine, context.Compilation, context.CancellationToken), files), context.Compilation);
        var values = new InitialValues(machine, context.Compilation, context.CancellationToken);
        var present = new ContractSheet(
            machine.WireName,
            bare.Lines.Select(values.AddTo).Concat(TupleNames.Of(machine, bare))
                .Concat(machine.Handlers.Select(handler => bare.Find(LineKind.Command, handler.WireName)!.WithBody(bodies.Of(handler.Method, context.CancellationToken)))));
        foreach (ContractLine line in present.Lines)
        {
            if (values.MakerOf(line) is { } maker && DIKE0071_InitialValueNotDeterministic.Check(
                machine.WireName, line.Name, maker, engine.Value.With(context.CancellationToken), new(context.Options.AnalyzerConfigOptionsProvider.GetOptions(maker.Owner.Location.SourceTree!))) is { } fault)
            {
                context.ReportDiagnostic(fault);
            }
        }

        Compare(context, machine, files.Find(machine.WireName), present);
    }

    private static void Compare(SymbolAnalysisContext context, MachineShape machine, ContractSheet? recorded, ContractSheet present)
    {
        IReadOnlyList<ContractChange> changes = ContractDiff.Of(recorded, present, isOlderRecord: true);
        if (changes.Count == 0 && FindLack(recorded!, present) is { } lack)
        {
            changes = [new ContractChange(ChangeVerdict.Compatible, lack, "")];
        }

        // Whoever records a harmless change must not record a break along with it.
        bool isBroken = changes.Any(change => change.Verdict == ChangeVerdict.Incompatible);
        ImmutableDictionary<string, string?> properties = ImmutableDictionary<string, string?>.Empty.Add(LinesProperty, present.ToString());
        foreach (ContractChange change in changes.Where(change => !isBroken || change.Verdict == ChangeVerdict.Incompatible))
        {
            context.ReportDiagnostic(Diagnostic.Create(RuleOf(change, recorded?.Head is not null), LocationOf(change, machine), properties, machine.WireName, change.Text));
        }
    }

    /// <summary>What only contract files hold is missing in one that was made of an assembly.</summary>
    private static string? FindLack(ContractSheet recorded, ContractSheet present) =>
        recorded.Methods.Any(line => line.Body is null) ? "the handlers have bodies, whose hashes the file lacks"
        : present.Lines.Any(line => line.IsMember && line.Member.InitialValue is not null && recorded.Find(line.Kind, line.Name)?.Member.InitialValue is null) ? "appended members have initial values, which the file lacks"
        : present.Lines.Any(line => line.Kind == LineKind.Tuples && recorded.Find(line.Kind, line.Name) is null) ? "the elements of tuples have names, which the file lacks"
        : null;

    /// <summary>Here a type also has the code that other generators have given it, which ours has not seen. That would change the trial import, so its line is taken from what was generated.</summary>
    private static ContractSheet LinesOf(MachineModel model, Compilation compilation)
    {
        ContractSheet own = ContractLines.Of(model);
        INamedTypeSymbol? client = compilation.Assembly.GetTypeByMetadataName(model.Interface.Replace("global::", "").Replace("@", ""));
        return client?.GetMembers("Contract").FirstOrDefault() is IFieldSymbol { ConstantValue: string text } && new ContractSet(text).Find(own.Machine) is { } generated
            ? new ContractSheet(own.Machine, own.Lines.Where(line => line.Kind != LineKind.Trial).Concat(generated.Lines.Where(line => line.Kind == LineKind.Trial)))
            : own;
    }

    private static DiagnosticDescriptor RuleOf(ContractChange change, bool isRecorded) => change.Verdict switch
    {
        ChangeVerdict.Incompatible => DIKE0021_ContractBroken.Descriptor,
        ChangeVerdict.Behaviour when change.IsOfInitialValue => DIKE0070_InitialValueMayChange.Descriptor,
        ChangeVerdict.Behaviour => change.Subject.Length == 0 ? DIKE0029_TrialImportChanged.Descriptor : DIKE0023_BehaviourChanged.Descriptor,
        ChangeVerdict.Compatible or ChangeVerdict.Addition => isRecorded ? DIKE0022_ContractExtended.Descriptor : DIKE0020_ContractNotRecorded.Descriptor,
    };

    private static Location LocationOf(ContractChange change, MachineShape machine)
    {
        IFieldSymbol? field = machine.State.FirstOrDefault(member => member.Name == change.Subject)?.Field;
        ISymbol? subject = machine.Handlers.FirstOrDefault(handler => handler.WireName == change.Subject)?.Method ?? field?.AssociatedSymbol ?? field;
        return subject is null ? MachineLocation.Of(machine) : MachineLocation.Of(machine, subject);
    }
}
