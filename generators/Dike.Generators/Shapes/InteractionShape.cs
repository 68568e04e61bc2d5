using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>What a workflow offers its callers on request: state, updates, signals that start it, and the reuse of its key.</summary>
internal sealed class InteractionShape(WorkflowShape workflow)
{
    /// <summary>In the order of their declaration.</summary>
    public IFieldSymbol[] State { get; } = [.. StateOf(workflow.Machine)];

    public (string Name, ITypeSymbol Request, ITypeSymbol Reply)[] Updates { get; } =
        [.. UpdatesOf(workflow.Machine).OrderBy(update => update.Name, StringComparer.Ordinal)];

    public (string Name, ITypeSymbol Type)[] StartingSignals { get; } =
    [
        .. from signal in workflow.Signals
           where DeclaredAttributes.OfMachine(workflow.Machine, KnownNames.AwaitsAttribute).Exists(mark => Starts(mark, signal.Type))
           select signal,
    ];

    /// <summary>The ordinal of <c>DikeWorkflowReuse</c>.</summary>
    public int Reuse => SymbolNames.NamedArgument(SymbolNames.FindAttribute(workflow.Current, KnownNames.WorkflowAttribute)!, "Reuse", 0);

    /// <summary>The generated members that the class must leave free.</summary>
    public IEnumerable<string> Names =>
        from one in new (string Name, bool IsNeeded)[]
        {
            ("Update", Updates.Length > 0), ("SignalOrStart", StartingSignals.Length > 0), ("Outcome", Reuse != 0),
        }
        where one.IsNeeded
        select one.Name;

    public static IEnumerable<IFieldSymbol> StateOf(INamedTypeSymbol machine) =>
        machine.GetMembers().OfType<IFieldSymbol>().Where(field => SymbolNames.HasAttribute(field, KnownNames.WorkflowStateAttribute));

    public static IEnumerable<(string Name, ITypeSymbol Request, ITypeSymbol Reply)> UpdatesOf(ITypeSymbol machine) =>
        from attribute in DeclaredAttributes.OfMachine(machine, KnownNames.UpdateAttribute)
        let request = attribute.AttributeClass!.TypeArguments[0].WithNullableAnnotation(NullableAnnotation.NotAnnotated)
        let reply = attribute.AttributeClass!.TypeArguments[1]
        select (SymbolNames.NamedArgument(attribute, "Name", request.Name), request, reply);

    /// <summary>The name of a field in the tuple of several: <c>_status</c> becomes <c>Status</c>.</summary>
    public static string ElementOf(IFieldSymbol field) =>
        field.Name.TrimStart('_') is { Length: > 0 } name ? char.ToUpperInvariant(name[0]) + name.Substring(1) : "";

    /// <param name="findProblemOfType">Checks that a type, which the first argument names, can be stored and sent.</param>
    public IEnumerable<(ISymbol At, string? Problem)> FindProblems(Func<string, ITypeSymbol, string?> findProblemOfType) =>
    [
        .. State.Select(field => ((ISymbol)field, FindProblem(field) ?? findProblemOfType($"its state {field.Name}", field.Type))),
        .. Updates.Select(update => ((ISymbol)workflow.Current, FindProblem(update.Name, update.Request)
            ?? findProblemOfType($"the update {update.Name}", update.Request)
            ?? findProblemOfType($"the reply to {update.Name}", update.Reply))),
        (workflow.Current, FindProblemOfStarts()),
    ];

    private static bool Starts(AttributeData awaits, ITypeSymbol signal) =>
        SymbolEqualityComparer.Default.Equals(awaits.AttributeClass!.TypeArguments[0], signal) && SymbolNames.NamedArgument(awaits, "Starts", false);

    private string? FindProblem(IFieldSymbol field) => field switch
    {
        { IsStatic: true } or { IsReadOnly: true } or { IsImplicitlyDeclared: true } =>
            $"flow.State sets {field.Name}; make that a field which is neither static nor readonly",
        _ when DeclaredAttributes.IsTransient(field) => $"its state {field.Name} must be stored; remove [Transient]",
        _ when State.Length > 1
            && (!SyntaxFacts.IsValidIdentifier(ElementOf(field)) || State.Count(other => ElementOf(other) == ElementOf(field)) > 1) =>
            $"{field.Name} needs a name of its own in flow.State; rename it",
        _ when field.Locations[0].SourceTree != State[0].Locations[0].SourceTree =>
            "the fields of flow.State count in their order; declare them in one file",
        _ => null,
    };

    private string? FindProblem(string name, ITypeSymbol request)
    {
        int namesakes = Updates.Count(other => other.Name == name || SymbolEqualityComparer.Default.Equals(other.Request, request));
        return SyntaxFacts.IsValidIdentifier(name) && namesakes == 1
            ? null
            : $"the update {request.Name} needs one [DikeUpdate], with a Name of its own that could be a class's";
    }

    private string? FindProblemOfStarts()
    {
        if (Reuse is < 0 or > 2)
        {
            return "Reuse is Never, AfterEnd or AfterCancel";
        }

        if (StartingSignals.Length > 0 && WorkflowShape.InputOf(workflow.Current).Any(input => input.Name == "signal"))
        {
            return "SignalOrStart needs the name 'signal'; rename that parameter";
        }

        return Reuse != 0 && workflow.KeepFor is not null && SetsSchedule()
            ? "KeepFor would delete the key and its schedule; remove it, because each run replaces the one before"
            : null;
    }

    private bool SetsSchedule() => workflow.Machine.DeclaringSyntaxReferences.SelectMany(part => part.GetSyntax().DescendantNodes()).Any(node =>
        node is InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Every" } } call
        && call.ArgumentList.Arguments.FirstOrDefault()?.Expression is ThisExpressionSyntax);
}
