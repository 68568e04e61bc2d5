using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Calls that ask for a message, effect, event, timer or cancellation, and the ways to get them wrong.</summary>
internal static class RequestCalls
{
    /// <returns>Whether the call is not to be followed.</returns>
    public static bool TryJudge(IMethodSymbol method, IOperation call, BodyCollector body)
    {
        if (method.IsStatic && !method.IsOfFramework() && EffectShapes.IsEffect(method))
        {
            body.Add(Fault.EffectCall, Verdict.Error, $"in a command, write context.Start(this).{method.Name}(...)", new Step(method, call.Syntax));
            return true;
        }

        if (FindLoss(method, call, body) is { } advice)
        {
            body.Add(Fault.LostRequest, Verdict.Error, advice, new Step(method, call.Syntax));
        }

        // Facts do not cover generated code, so it would count as unknown.
        return SymbolNames.IsOfSchedule(method) && !method.IsOf(body.Engine.Compilation);
    }

    private static string? FindLoss(IMethodSymbol method, IOperation call, BodyCollector body)
    {
        bool isEvent = EventShape.IsPublish(method);
        if (!(isEvent || SymbolNames.IsSchedule(call.Type)) || !method.ContainingType.Is(KnownNames.CommandContext))
        {
            return null;
        }

        if (!isEvent && call.Parent is IExpressionStatementOperation or IAssignmentOperation { Target: IDiscardOperation })
        {
            return $"{method.Name} alone does nothing, so call {(method.Name == "Start" ? "an effect" : "a command")} on its result";
        }

        if (method.Name is not ("Send" or "Ask")
            && method.TypeArguments.FirstOrDefault() is INamedTypeSymbol target && IsAnotherMachine(target, body))
        {
            return $"{method.Name} throws for another machine, so pass 'this', or send a message with context.Send<{target.Name}>(key)";
        }

        return method.Name != "After" && Endings.After(call, Ending.Unknown, body.Engine) is var endings
            && Endings.AllFail(endings) && endings.Contains(Ending.Rejected)
            ? "the rejection that follows rolls it back, so return a value that reports the failure"
            : null;
    }

    /// <summary>A static helper may serve any machine.</summary>
    private static bool IsAnotherMachine(INamedTypeSymbol target, BodyCollector body) =>
        body.Member is { IsStatic: false, ContainingType: { } own } && !own.IsSame(target) && body.Engine.Types.IsMachine(own);
}
