using System.Collections.Immutable;
using Dike.Compatibility;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Workflows;

/// <summary>An effect, command or workflow that a workflow can await.</summary>
/// <param name="Name">As histories store it.</param>
/// <param name="Alias">The method by which the workflow calls it.</param>
/// <param name="Target">The machine that has it.</param>
/// <param name="Handler">The effect, or the command that is sent.</param>
/// <param name="Parameters">What the workflow passes.</param>
/// <param name="Value">Null if it has none.</param>
internal sealed record StepShape(
    string Name, string Alias, INamedTypeSymbol Target, HandlerShape Handler, IParameterSymbol[] Parameters, ITypeSymbol? Value)
{
    public bool IsChild => Handler.WireName == GeneratedCommands.RunAsChild;

    /// <summary>Whether the class names it. The others are only there for the editor to offer, and add nothing to the machine.</summary>
    public bool IsUsed { get; init; }

    public bool IsCompensation { get; init; }

    public uint Shape { get; init; }

    public bool HasPlainArguments { get; init; }
}

/// <summary>Finds the steps of a workflow. Its calls cannot be bound before they are generated, so names decide, and too many do no harm.</summary>
internal static class WorkflowSteps
{
    public static StepShape[] Of(WorkflowShape workflow, SharedHelpers helpers, Compilation compilation)
    {
        IEnumerable<SyntaxNode> code = workflow.Machine.DeclaringSyntaxReferences.Select(part => part.GetSyntax());
        SyntaxNode[] nodes = [.. code.Concat(helpers.Of(workflow.Machine)).SelectMany(part => part.DescendantNodes())];
        HashSet<string> used = [.. nodes.OfType<SimpleNameSyntax>().Select(name => name.Identifier.ValueText)];
        HashSet<string> compensation = new Compensation(workflow.Machine).FindNames();
        var kinds = new UndoKinds(new TypeClassifier(compilation, workflow.Machine), compilation);
        return
        [
            .. EffectsOf(workflow, compilation).Concat(AskedIn(nodes, compilation))
                .OrderBy(step => step.Name, StringComparer.Ordinal)
                .Select(step => step with
                {
                    IsUsed = used.Contains(step.Alias),
                    IsCompensation = compensation.Contains(step.Alias),
                    Shape = ShapeOf(step, new TypeClassifier(compilation, workflow.Machine)),
                    HasPlainArguments = step.Parameters.All(parameter => kinds.IsPlain(parameter.Type)),
                }),
        ];
    }

    /// <summary>The commands and workflows of the machines that some code asks.</summary>
    public static IEnumerable<StepShape> AskedIn(IEnumerable<SyntaxNode> nodes, Compilation compilation)
    {
        IEnumerable<INamedTypeSymbol> targets = nodes.OfType<GenericNameSyntax>().Where(name => name.Identifier.ValueText == "Ask")
            .Select(name => compilation.GetSemanticModel(name.SyntaxTree).GetTypeInfo(name.TypeArgumentList.Arguments[0]).Type)
            .Distinct(SymbolEqualityComparer.Default).OfType<INamedTypeSymbol>();
        return targets.SelectMany(target => CommandsOf(target, compilation));
    }

    private static ImmutableArray<HandlerShape> HandlersOf(INamedTypeSymbol machine, Compilation compilation) =>
        new HandlerShapes(new TypeClassifier(compilation, machine), machine).Find();

    private static IEnumerable<StepShape> EffectsOf(WorkflowShape workflow, Compilation compilation) =>
        from effect in HandlersOf(workflow.Machine, compilation)
        where effect.Problem == HandlerProblem.None && workflow.Effects.Contains(effect.Method, SymbolEqualityComparer.Default)
        let value = WorkflowShape.ValueOf(effect.Method.ReturnType)
        select new StepShape("effect " + effect.WireName, effect.Method.Name, workflow.Machine, effect, [.. effect.WireParameters], value);

    private static IEnumerable<StepShape> CommandsOf(INamedTypeSymbol target, Compilation compilation)
    {
        if (SymbolNames.FindAttribute(target, KnownNames.StateMachineAttribute) is not { } mark)
        {
            yield break;
        }

        string machine = SymbolNames.WireNameOf(target, mark);
        foreach (HandlerShape command in HandlersOf(target, compilation).Where(one => one is { IsCommand: true, Problem: HandlerProblem.None }))
        {
            string name = command.Method.Name;
            if (command.WireName == GeneratedCommands.RunAsChild
                && target.GetMembers(WorkflowShape.CommandOf("workflow " + machine)).FirstOrDefault() is IMethodSymbol answer)
            {
                ITypeSymbol? result = WorkflowShape.ValueOf(answer.Parameters.Last().Type);
                string alias = name.Substring(GeneratedCommands.RunAsChild.Length);
                yield return new StepShape("workflow " + machine, alias, target, command, [.. command.WireParameters.Skip(2)], result);
            }
            else if (!(command.IsInternal && SymbolNames.HasAttribute(command.Method, KnownNames.GeneratedCode))
                && SymbolNames.IsSeenByBuilds(command.Method, compilation.Assembly))
            {
                yield return new StepShape($"ask {machine}.{command.WireName}", name, target, command, [.. command.WireParameters], command.Result);
            }
        }
    }

    /// <summary>Changes with whatever changes the bytes of equal arguments. Histories store it.</summary>
    private static uint ShapeOf(StepShape step, TypeClassifier types)
    {
        TypeShape[] shapes = [.. types.Reach(step.Parameters.Select(parameter => parameter.Type))];
        if (shapes.Any(shape => shape.Form is TypeForm.Packable or TypeForm.Unsupported))
        {
            return 0;
        }

        IEnumerable<string> parts =
            from shape in shapes
            let values = shape.Type.GetMembers().OfType<IFieldSymbol>().Where(one => shape.Form == TypeForm.Enum && one.HasConstantValue)
            let members = shape.Object?.Members.Select(one => one.Name) ?? values.Select(one => one.Name + DefaultValues.Literal(one.ConstantValue!))
            select string.Join(" ", shape.Arguments.Prepend(shape.Type).Select(TypeNames.ForMethod).Concat(members));
        IEnumerable<string> parameters = step.Parameters.Select(parameter => $"{parameter.Name} {TypeNames.ForMethod(parameter.Type)}");
        return WireNames.TagOf(string.Join("\n", parameters.Concat(parts.OrderBy(part => part, StringComparer.Ordinal)))) | 1;
    }
}
