using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Analyzers.State;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers;

/// <summary>
/// Hosts the rules about what handlers do: one engine per compilation, every handler, constructor and initializer of a machine, and every converter, explored from its own line.
/// Findings are reported with the file that they are in, never at the end of the compilation, so editors show them while one types.
/// Generated files are followed but not reported in, for nobody could fix them; but a command that is marked as proven must be, wherever it stands: there, at the end.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class HandlerDeterminismAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        DIKE0000_AnalyzerFailed.Descriptor,
        DIKE0150_ReaderNotDeterministic.Descriptor,
        DIKE0079_EntryIsShared.Descriptor, DIKE0084_ConstantIsStored.Descriptor,
        .. ((Fault[])Enum.GetValues(typeof(Fault))).Select(HandlerRules.Of),
        DIKE0008_FaultySetting.Descriptor, DIKE0009_HandlerTooLarge.Descriptor, DIKE0015_StateLeftOut.Descriptor, DIKE0018_UnreplicatedState.Descriptor, DIKE0061_NotProven.Descriptor,
        DIKE0065_ViewIsStored.Descriptor, DIKE0066_HashCodeIsStored.Descriptor, DIKE0067_ExportLosesOrder.Descriptor,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();

        // If one analyzer asks for generated files, the compiler binds their initializers once more for all, on one thread: a twentieth of a compile.
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.ReportDiagnostics);
        context.RegisterCompilationStartAction(GuardedAnalysis.Of(this, OnCompilationStart));
    }

    private static void OnCompilationStart(CompilationStartAnalysisContext context)
    {
        if (KnownTypes.IfMachinesIn(context.Compilation) is { } types)
        {
            var engines = SharedEngines.Of(context.Compilation, context.Options, types);
            DeterminismEngine alone = engines.Alone;
            var checking = new Lazy<Checking>(() => new(engines.Across));
            context.RegisterSemanticModelAction(file => OnFile(file, checking, alone));
            ILookup<SyntaxTree, INamedTypeSymbol> machines = types.MachinesIn(context.Compilation.Assembly.GlobalNamespace).ByFile();

            // An action of its own, which runs also if the other one fails. The files that it was not given are the generated ones.
            var tried = new ConcurrentDictionary<SyntaxTree, bool>();
            context.RegisterSemanticModelAction(file => Unproven(file.SemanticModel.SyntaxTree, file.CancellationToken).ForEach(file.ReportDiagnostic));
            if (machines.SelectMany(part => part).SelectMany(DIKE0061_NotProven.MarkedIn).Any())
            {
                context.RegisterCompilationEndAction(end =>
                    machines.Select(part => part.Key).Where(file => !tried.ContainsKey(file)).SelectMany(file => Unproven(file, end.CancellationToken)).ToList().ForEach(end.ReportDiagnostic));
            }

            List<Diagnostic> Unproven(SyntaxTree file, CancellationToken cancellation)
            {
                tried[file] = true;
                return [.. machines[file].SelectMany(machine => DIKE0061_NotProven.Check(machine, file, alone.With(cancellation)))];
            }
        }

        if (context.Compilation.Assembly.GetAttributes().Any(attribute => Declarations.RowOf(attribute) is not null))
        {
            context.RegisterSemanticModelAction(file => DIKE0008_FaultySetting.Check(file.SemanticModel).ToList().ForEach(file.ReportDiagnostic));
        }
    }

    /// <summary>If other projects cannot be opened, the own code is still checked, because the user may suppress that failure.</summary>
    private static void OnFile(SemanticModelAnalysisContext context, Lazy<Checking> checking, DeterminismEngine alone)
    {
        Checking? opened = null;
        try
        {
            opened = checking.Value;
        }
        finally
        {
            OnFile(context, opened ?? new(alone), alone);
        }
    }

    /// <summary>By file, because in a build the compiler has bound all bodies by then. Actions at the start and end of types would cost a tenth of a compile by themselves.</summary>
    private static void OnFile(SemanticModelAnalysisContext context, Checking checking, DeterminismEngine alone)
    {
        SyntaxTree file = context.SemanticModel.SyntaxTree;
        DeterminismEngine engine = checking.Engine.With(context.CancellationToken);
        engine.Bodies.Keep(context.SemanticModel);
        if (checking.Engine != alone)
        {
            alone.Bodies.Keep(context.SemanticModel);
        }

        IEnumerable<Diagnostic> ofData = checking.Data[file].SelectMany(type => DIKE0065_ViewIsStored.Check(type, engine).Concat(DIKE0066_HashCodeIsStored.Check(type, engine))).Where(fault => fault.Location.SourceTree == file).Distinct();
        ofData = ofData.Concat(checking.Data[file].SelectMany(type => SetsBehindLists.Check(type, engine))
            .Where(set => set.Location.SourceTree == file));
        AnalyzerConfigOptionsProvider settings = context.Options.AnalyzerConfigOptionsProvider;
        IEnumerable<Diagnostic> ofConverters = engine.Types.ConvertingMethods.Where(method => method.Locations[0].SourceTree == file)
            .SelectMany(method => Check(method, new RootCheck(engine, method, new CheckOptions(settings.GetOptions(file))), new(() => false)));
        foreach (Diagnostic fault in checking.Machines[file].SelectMany(machine => Check(machine, file, engine, settings)).Concat(ofData).Concat(ofConverters))
        {
            context.ReportDiagnostic(fault);
        }
    }

    private static IEnumerable<Diagnostic> Check(INamedTypeSymbol machine, SyntaxTree file, DeterminismEngine engine, AnalyzerConfigOptionsProvider settings)
    {
        KnownTypes types = engine.Types;
        var shape = new Lazy<MachineShape?>(() => types.MachineAttribute(machine) is { } attribute ? MachineShape.Of(machine, attribute, engine.Compilation) : null);
        var isUndoCostly = new Lazy<bool>(() => shape.Value is { Problem: MachineProblem.None } sound && UndoKinds.Of(sound, engine.Compilation) != UndoKind.Fields);
        var options = new CheckOptions(settings.GetOptions(file));
        ISymbol[] roots = [.. machine.GetMembers().Where(types.IsRoot).Select(root => root.Definition()).Where(root => root.Locations[0].SourceTree == file)];
        IEnumerable<Diagnostic> ofRoots = roots.SelectMany(root => OfEveryHeir(root, engine, options, isUndoCostly).Where(_ => !IsRefused(root, shape)))
            .Concat(roots.Length > 0 ? DIKE0008_FaultySetting.Check(machine, file, options) : []);
        if (types.MachineAttribute(machine)?.ApplicationSyntaxReference?.SyntaxTree is not { } marked)
        {
            return ofRoots;
        }

        // What an abstract class leaves to its heirs may stand in their export, so each machine answers for all that it is made of.
        var uses = new MemberUses(engine, machine);
        return ofRoots.Concat(file == marked ? OfTypeArguments(machine, engine, options).Concat(OfOtherProjects(machine, file, engine, options)) : []).Concat(DIKE0015_StateLeftOut.Check(machine, uses, engine.Compilation)
            .Concat(engine.Projects.All.Count > 1 || engine.Libraries.HasAnyFacts ? DIKE0066_HashCodeIsStored.OfOtherProjects(shape.Value!, engine) : [])
            .Concat(engine.Projects.All.Count > 1 ? SetsBehindLists.OfOtherProjects(shape.Value!, engine) : [])
            .Concat(DIKE0079_EntryIsShared.Check(shape.Value!, uses, engine))
            .Concat(DIKE0150_ReaderNotDeterministic.Check(shape.Value!, engine, options))
            .Concat(DIKE0084_ConstantIsStored.Check(shape.Value!, engine, options))
            .Concat(DIKE0018_UnreplicatedState.Check(shape.Value!, uses, engine)).Concat(DIKE0067_ExportLosesOrder.Check(machine, uses, engine))
            .Where(fault => file == (machine.Locations.Any(part => part.SourceTree == fault.Location.SourceTree) ? fault.Location.SourceTree : marked)));
    }

    /// <summary>The faults of a root that stand on its own line. In a generic base class those are the ones that it has whatever a machine gives it.</summary>
    private static IEnumerable<Diagnostic> OfEveryHeir(ISymbol root, DeterminismEngine engine, CheckOptions options, Lazy<bool> isUndoCostly)
    {
        IEnumerable<Diagnostic> faults = Check(root, new RootCheck(engine, root, options), isUndoCostly);
        return !root.ContainingType.IsGenericType ? faults : faults.Where(fault => engine.Types.MachinesIn(engine.Compilation.Assembly.GlobalNamespace).All(heir =>
            RootsOfGenericBases(heir, engine).Where(closed => closed.Definition().IsSame(root)).All(closed => AsInherited(closed, heir, engine, options).Any(inherited => IsSame(inherited, fault)))));
    }

    /// <summary>What is wrong with a generic base class only for the type arguments of some machines stands at each of those.</summary>
    private static IEnumerable<Diagnostic> OfTypeArguments(INamedTypeSymbol machine, DeterminismEngine engine, CheckOptions options) =>
        from root in RootsOfGenericBases(machine, engine)
        from fault in AsInherited(root, machine, engine, options)
        where !OfEveryHeir(root.Definition(), engine, options, new(() => false)).Any(own => IsSame(fault, own))
        select fault;

    /// <summary>What a machine inherits from another project is checked with its overrides and type arguments. A report stands in the override if that is in the machine's file.</summary>
    private static IEnumerable<Diagnostic> OfOtherProjects(INamedTypeSymbol machine, SyntaxTree file, DeterminismEngine engine, CheckOptions options) =>
        from root in MachineLevels.MembersOf(machine).Concat(SnapshotShape.MethodsOf(machine)).OfType<IMethodSymbol>().Distinct<IMethodSymbol>(SymbolEqualityComparer.Default)
        where root.MethodKind != MethodKind.Constructor && !root.IsOf(engine.Compilation) && engine.Types.IsRoot(root) && !root.IsAbstract
        from fault in OfOtherProject(root, new RootCheck(engine, root, options, machine), machine, file)
        select fault;

    private static IEnumerable<Diagnostic> OfOtherProject(IMethodSymbol root, RootCheck check, INamedTypeSymbol machine, SyntaxTree file)
    {
        var wording = new PathWording(machine);
        foreach (Finding finding in check.Findings(new(() => false)))
        {
            Location? place = finding.PlacesIn(check.Project).FirstOrDefault();
            Location? heir = place?.SourceTree == file ? null : MachineLocation.Of(machine, root);
            yield return HandlerRules.Say(finding, check.Project, heir ?? place!, wording.NameOf(root), wording.PathOf(finding.Steps.Prepend(new Step(root, null))), heir);
        }

        if (check.Cut is var (option, limit))
        {
            yield return Diagnostic.Create(DIKE0009_HandlerTooLarge.Descriptor, MachineLocation.Of(machine, root), wording.NameOf(root), option, limit);
        }
    }

    private static IEnumerable<ISymbol> RootsOfGenericBases(INamedTypeSymbol machine, DeterminismEngine engine) =>
        MachineLevels.GenericOf(machine).SelectMany(level => level.GetMembers()).Where(member => engine.Types.IsRoot(member.Definition()));

    private static IEnumerable<Diagnostic> AsInherited(ISymbol root, INamedTypeSymbol machine, DeterminismEngine engine, CheckOptions options) =>
        Check(root.Definition(), new RootCheck(engine, root, options, machine), new(() => false), MachineLocation.Of(machine, root));

    private static bool IsSame(Diagnostic inherited, Diagnostic own) => (inherited.Id, inherited.Severity, inherited.AdditionalLocations[0]) == (own.Id, own.Severity, own.Location);

    /// <summary>A member that cannot be state has its one diagnostic for that, whatever its initializer does.</summary>
    private static bool IsRefused(ISymbol root, Lazy<MachineShape?> shape) =>
        root is not IMethodSymbol && shape.Value?.State.Any(member => member.Problem is not null && root.IsSame(member.Field.Declared)) == true;

    private static IEnumerable<Diagnostic> Check(ISymbol root, RootCheck check, Lazy<bool> isUndoCostly, Location? heir = null)
    {
        var wording = new PathWording(root.ContainingType);
        HashSet<(Fault, SyntaxNode?, string)> said = [];
        foreach (Finding finding in check.Findings(isUndoCostly))
        {
            string path = wording.PathOf(finding.Steps.Prepend(new Step(root, null)));
            if (said.Add((finding.Fault, finding.Site, finding.Fault == Fault.Order ? "" : path)))
            {
                // A seeded generator that is kept loses its position in a snapshot.
                yield return HandlerRules.Say(finding.Fault == Fault.Random && root is not IMethodSymbol ? finding with { Verdict = Verdict.Error } : finding, check.Project, root.Locations[0], wording.NameOf(root), path, heir);
            }
        }

        if (check.Cut is var (option, limit))
        {
            yield return Diagnostic.Create(DIKE0009_HandlerTooLarge.Descriptor, heir ?? root.Locations[0], heir is null ? [] : root.Locations.Take(1), wording.NameOf(root), option, limit);
        }
    }

    /// <summary>An engine, and what it is to check in each file, in its own symbols.</summary>
    private sealed class Checking(DeterminismEngine engine)
    {
        public DeterminismEngine Engine { get; } = engine;

        public ILookup<SyntaxTree, INamedTypeSymbol> Machines { get; } = engine.Compilation.Assembly.GlobalNamespace.AllTypes().Where(engine.Types.IsPartOfMachine).ByFile();

        public ILookup<SyntaxTree, INamedTypeSymbol> Data { get; } = engine.States.Written.Where(type => engine.Types.Converters.Find(type) is null).ByFile();
    }
}
