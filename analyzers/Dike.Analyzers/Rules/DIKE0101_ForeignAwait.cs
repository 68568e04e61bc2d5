using Dike.Analyzers.Faults;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0101_ForeignAwait
{
    public const string Id = "DIKE0101";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Workflow awaits something else than a step",
        "A workflow cannot replay this await: {0}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A workflow awaits only a WorkflowTask, and only in methods that return one. Nothing else is recorded in its history.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>Checks an await, which stands in a method, local function or lambda.</summary>
    public static Diagnostic? Check(IAwaitOperation awaiting, IMethodSymbol within)
    {
        string? advice = (WorkflowShape.IsTask(within.ReturnType), WorkflowShape.IsTask(awaiting.Operation.Type)) switch
        {
            _ when awaiting.Operation.Type is null or IErrorTypeSymbol => null,
            (true, false) when awaiting.Operation is IInvocationOperation call && EffectShapes.IsEffect(call.TargetMethod) =>
                $"write await flow.Start().{call.TargetMethod.Name}(...)",
            (true, false) => WorkflowAdvice.Replacing((awaiting.Operation as IInvocationOperation)?.TargetMethod.Name),
            (false, true) when within.MethodKind == MethodKind.AnonymousFunction =>
                "give the lambda a return type, as in async WorkflowTask (x) => ...",
            (false, true) => $"let {within.Name} return WorkflowTask or WorkflowTask<T>",
            _ => null,
        };
        return advice is null ? null : Diagnostic.Create(Descriptor, awaiting.Syntax.GetLocation(), advice);
    }
}
