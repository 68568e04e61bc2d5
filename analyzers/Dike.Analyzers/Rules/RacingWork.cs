using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>A task in a race that acts even while nothing awaits it: a step or a helper, but no delay and no wait for a signal.</summary>
/// <param name="Source">Where the task is made.</param>
/// <param name="Holders">The variables through which it reaches the race, the nearest to the race first.</param>
/// <param name="IsGuess">Whether it comes from code that cannot be seen, and so may be a mere wait.</param>
internal sealed record RacingWork(IOperation Source, ImmutableArray<ISymbol> Holders, bool IsGuess)
{
    private const int MostSteps = 16;

    public string Name => Holders.FirstOrDefault()?.Name ?? Source.Syntax.ToString();

    /// <summary>All work that a value may be or hold.</summary>
    public static IEnumerable<RacingWork> In(IOperation tasks) => In(tasks, [], MostSteps);

    private static IEnumerable<RacingWork> In(IOperation? value, ImmutableArray<ISymbol> holders, int steps)
    {
        if (value is null || steps == 0)
        {
            return [];
        }

        IEnumerable<IOperation?>? sources = value switch
        {
            _ when value.Type is { SpecialType: not SpecialType.System_Void } type && !HoldsTasks(type) => [],
            ILocalReferenceOperation or IParameterReferenceOperation when holders.Any(value.Symbol().IsSame) => [],
            ILocalReferenceOperation local => GivenTo(local),
            IParameterReferenceOperation given => PassedAs(given),
            IAnonymousFunctionOperation { Symbol.IsAsync: false } function => function.Returns().Select(exit => exit.ReturnedValue),
            IAnonymousFunctionOperation => null,
            IInvocationOperation call => Behind(call, call.TargetMethod),
            IMethodReferenceOperation group => Behind(group, group.Method),
            IFieldReferenceOperation or IPropertyReferenceOperation when value.Receiver() is not { Type: { } owner } || !HoldsTasks(owner) => null,
            IConditionalOperation choice => [choice.WhenTrue, choice.WhenFalse],
            IAwaitOperation => [],
            _ => value.ChildOperations,
        };
        if (sources is null)
        {
            return [new RacingWork(value, Holding(value, holders), IsGuess: !IsSurelyWork(value))];
        }

        return sources.SelectMany(source => In(source, Holding(value, holders), steps - 1));
    }

    private static ImmutableArray<ISymbol> Holding(IOperation value, ImmutableArray<ISymbol> holders) =>
        value is ILocalReferenceOperation or IParameterReferenceOperation or IFieldReferenceOperation ? holders.Add(value.Symbol()!) : holders;

    private static bool HoldsTasks(ITypeSymbol type) => WorkflowShape.IsTask(type) || type.Parts().Any(HoldsTasks);

    private static bool IsSurelyWork(IOperation value) => value is IAnonymousFunctionOperation
        || (value.Symbol() is IMethodSymbol method && (method.IsAsync || method.Name == "Within" || IsStep(value.Subject()?.Type)));

    private static bool IsStep(ITypeSymbol? receiver) => receiver?.Name is "WorkflowEffects" or "WorkflowTarget";

    /// <summary>What a call's tasks come from; null if it makes work, or cannot be seen.</summary>
    private static IEnumerable<IOperation?>? Behind(IOperation call, IMethodSymbol method)
    {
        if (IsSurelyWork(call))
        {
            return null;
        }

        if (WorkflowShape.IsContext(method.ContainingType))
        {
            return [];
        }

        // WhenAll, WhenAny, LINQ, the methods of collections, and a delegate's Invoke.
        if (WorkflowShape.IsTask(method.ContainingType) || method.IsOfFramework())
        {
            return call.ChildOperations;
        }

        SyntaxNode? declared = method.DeclaringSyntaxReferences.FirstOrDefault(one => one.SyntaxTree == call.Syntax.SyntaxTree)?.GetSyntax();
        IOperation? body = declared is null ? null : call.SemanticModel!.GetOperation(declared);
        return body?.Returns().Select(exit => exit.ReturnedValue);
    }

    /// <summary>All values of a local, and all that is put into it.</summary>
    private static IEnumerable<IOperation?> GivenTo(ILocalReferenceOperation local) =>
        from use in local.Root().Descendants()
        where use.Symbol().IsSame(local.Local) || (use as IVariableDeclaratorOperation)?.Symbol.IsSame(local.Local) == true
        from value in GivenAt(use)
        select value;

    private static IEnumerable<IOperation?> GivenAt(IOperation use) => use switch
    {
        IVariableDeclaratorOperation { Parent: IForEachLoopOperation each } => [each.Collection],
        IVariableDeclaratorOperation declared => [declared.Initializer?.Value],
        { Parent: IInvocationOperation { TargetMethod.Name: "Add" or "AddRange" or "Insert" or "Enqueue" or "Push" or "TryAdd" } add } =>
            add.Arguments,
        { Parent: IArrayElementReferenceOperation or IPropertyReferenceOperation { Property.IsIndexer: true } } =>
            [(use.Parent.Assignment() as IAssignmentOperation)?.Value],
        { Parent: ITupleOperation targets } when targets.Ancestors().OfType<IDeconstructionAssignmentOperation>().FirstOrDefault() is { } several
            && several.Target.Contains(use) =>
            [(several.Value.Unconverted() as ITupleOperation)?.Elements.ElementAtOrDefault(targets.Elements.IndexOf(use)) ?? several.Value],
        _ => [(use.Assignment() as IAssignmentOperation)?.Value],
    };

    /// <summary>The arguments of the calls in the same file; null if there is none.</summary>
    private static IOperation[]? PassedAs(IParameterReferenceOperation use)
    {
        ISymbol method = use.Parameter.ContainingSymbol;
        if (method is IMethodSymbol { MethodKind: MethodKind.AnonymousFunction })
        {
            // A query's source is followed by itself.
            return [];
        }

        IOperation[] arguments =
        [
            .. from call in use.Syntax.SyntaxTree.GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>()
               where call.Expression.DescendantTokens().Any(token => token.ValueText == method.Name)
               from argument in use.SemanticModel!.GetOperation(call).Arguments()
               where argument.Parameter?.OriginalDefinition.IsSame(use.Parameter) == true
               select argument.Value,
        ];
        return arguments.Length == 0 ? null : arguments;
    }
}
