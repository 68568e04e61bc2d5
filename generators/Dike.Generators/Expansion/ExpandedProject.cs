using System.Runtime.CompilerServices;
using Dike.Generators.Shapes;
using Dike.Generators.Workflows;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Expansion;

/// <summary>
/// A project with the members that Dike adds to its machines. Generators do not see generated code, so they read this compilation instead,
/// and treat those members like the user's. It has no generated bodies, so a new release of Dike changes no code hash.
/// </summary>
internal sealed class ExpandedProject
{
    // Machines are parsed in parallel. Without the Lazy, every thread would expand the whole project.
    private static readonly ConditionalWeakTable<Compilation, Lazy<ExpandedProject>> Projects = new();
    private static readonly ConditionalWeakTable<SyntaxTree, TypeDeclarationSyntax[]> Candidates = new();

    private readonly Dictionary<string, (WorkflowShape Workflow, StepShape[] Steps)> _workflows = [];
    private readonly Dictionary<string, LifetimeShape> _expiring;

    private ExpandedProject(Compilation source)
    {
        MachineShape[] machines = [.. CandidatesIn(source)];
        _expiring = machines.Select(machine => new LifetimeShape(machine)).Where(lifetime => lifetime.Expires)
            .ToDictionary(lifetime => SymbolNames.MetadataNameOf(lifetime.Machine));
        WorkflowShape[] workflows =
        [
            .. from type in machines.Select(machine => machine.Type)
               where WorkflowShape.MethodsOf(type).Any()
               let workflow = new WorkflowShape(type, source)
               where !workflow.FindProblems().Any()
               select workflow,
        ];

        // One workflow may await the generated commands of another, so those come first.
        Compilation outlined = With(source, workflows.Select(workflow => Write(workflow, [], access: null)));
        var helpers = new SharedHelpers(source.SyntaxTrees, outlined);
        foreach (string name in workflows.Select(workflow => SymbolNames.MetadataNameOf(workflow.Machine)))
        {
            var workflow = new WorkflowShape(outlined.Assembly.GetTypeByMetadataName(name)!, outlined);
            _workflows[name] = (workflow, WorkflowSteps.Of(workflow, helpers, outlined));
        }

        SharedSteps = [.. SharedStepMethods.Write(helpers, outlined, hasBodies: true)];
        Compilation = With(source, _workflows.Values.Select(one => Write(one.Workflow, one.Steps, access: null))
            .Concat(SharedStepMethods.Write(helpers, outlined, hasBodies: false))
            .Concat(_expiring.Values.Select(lifetime => ExpiryMembers.Write(lifetime, hasBodies: false))));
    }

    public Compilation Compilation { get; }

    /// <summary>The file with the steps of generic helpers, if any has some.</summary>
    public string[] SharedSteps { get; }

    public static ExpandedProject Of(Compilation source) => Projects.GetValue(source, static key => new(() => new ExpandedProject(key))).Value;

    /// <summary>By syntax alone. What is added to such a class depends on bodies and on other machines, so its model is never kept.</summary>
    public static bool MayExpand(INamedTypeSymbol type) =>
        type.DeclaringSyntaxReferences.Any(part => Candidates.GetValue(part.SyntaxTree, Find).Any(found => found.Span == part.Span));

    /// <summary>The steps that a machine's workflow uses; null if it has none that is valid.</summary>
    public IEnumerable<StepShape>? StepsOf(INamedTypeSymbol machine) =>
        _workflows.TryGetValue(SymbolNames.MetadataNameOf(machine), out var found) ? found.Steps.Where(step => step.IsUsed) : null;

    /// <summary>The file with a machine's added members; empty if it gets none.</summary>
    public string SourceOf(INamedTypeSymbol machine, string accessOfClient)
    {
        string name = SymbolNames.MetadataNameOf(machine);
        if (_expiring.TryGetValue(name, out LifetimeShape? lifetime))
        {
            return ExpiryMembers.Write(lifetime, hasBodies: true);
        }

        return _workflows.TryGetValue(name, out var found) ? Write(found.Workflow, found.Steps, accessOfClient) : "";
    }

    private static IEnumerable<MachineShape> CandidatesIn(Compilation source) =>
        from type in source.SyntaxTrees
            .SelectMany(tree => Candidates.GetValue(tree, Find).Select(type => source.GetSemanticModel(tree).GetDeclaredSymbol(type)))
            .Distinct(SymbolEqualityComparer.Default).OfType<INamedTypeSymbol>()
        let mark = SymbolNames.FindAttribute(type, KnownNames.StateMachineAttribute)
        where mark is not null
        let machine = MachineShape.Of(type, mark, source)
        where machine is { CanBeExtended: true, TakenName: null }
        select machine;

    private static TypeDeclarationSyntax[] Find(SyntaxTree file) =>
    [
        .. file.GetRoot().DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
            .OfType<TypeDeclarationSyntax>()
            .Where(type => type.AttributeLists.ToString().Contains("ExpireAfter")
                || type.Members.Any(member => member is MethodDeclarationSyntax && member.AttributeLists.ToString().Contains(WorkflowShape.Prefix))),
    ];

    private static Compilation With(Compilation source, IEnumerable<string> files) => files.Aggregate(
        source, (all, text) => all.AddSyntaxTrees(CSharpSyntaxTree.ParseText(text, (CSharpParseOptions)source.SyntaxTrees.First().Options)));

    /// <summary>Without the access of the client, which is known only once the machine is parsed, it writes no bodies.</summary>
    private static string Write(WorkflowShape workflow, StepShape[] steps, string? access)
    {
        var writer = new MemberWriter(workflow.Machine, hasBodies: access is not null);
        var members = new WorkflowMembers(workflow, Array.FindAll(steps, step => step.IsUsed), writer);
        members.Write();
        new WorkflowExtensions(workflow, writer).Write(steps, access ?? "internal");
        members.WriteStateProperty();
        return writer.Code.End();
    }
}
