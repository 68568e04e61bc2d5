using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Calls that are wrong for what they mean to Dike: of a command, of reply code, and those whose reply is dropped.</summary>
internal static class HandlerCalls
{
    /// <returns>Whether the call has been given its edge.</returns>
    public static bool TryJudge(IMethodSymbol method, IOperation call, BodyCollector body)
    {
        if (method.Name == "Reject" && method.ContainingType.Is(KnownNames.Reply))
        {
            body.Summary.Rejections.Add(call);
        }

        if (call.Receiver().IsThis() && body.Engine.Types.IsCommand(method) && IsAnotherCommand(method, body.Member) && !(IsReply(call.Type) && IsReturned(call)))
        {
            // Of a plain value nothing is lost; its author may still take the call for a command of its own.
            body.Add(Fault.CommandCall, IsReply(call.Type) ? Verdict.Warning : Verdict.Info, "move what both do into a private method, or schedule it with context.After", new Step(method, call.Syntax));
        }
        else if (IsDropped(call) && IsReply(call.Type))
        {
            body.Add(Fault.DiscardedReply, Verdict.Warning, "return it, or assign it to _ if its outcome is not wanted", new Step(method, call.Syntax));
        }

        if (!body.Engine.Types.IsReplyCode(method))
        {
            return false;
        }

        body.Add(Fault.ReplyRun, Verdict.Error, "hand it to Then or Reply.From", new Step(method, call.Syntax));
        body.AddEdge(body.EdgeOf(method, call) with { IsJudged = true });
        return true;
    }

    private static bool IsReply(ITypeSymbol? type) => type.Is(KnownNames.Reply) || type.Is(KnownNames.ReplyOfT) || type.Is(KnownNames.Rejection);

    private static bool IsReturned(IOperation value) => value.Parent switch
    {
        IConversionOperation or IConditionalOperation or ISwitchExpressionArmOperation or ISwitchExpressionOperation => IsReturned(value.Parent),
        IInvocationOperation { TargetMethod.Name: "Then" } more => more.Instance == value && IsReturned(more),
        _ => value.Parent is IReturnOperation && value.Function() is null,
    };

    /// <summary>A discard says that the outcome is not wanted; that cannot be meant of a delegate that is just added.</summary>
    private static bool IsDropped(IOperation call) => call is IInvocationOperation { TargetMethod.Name: var name }
        && (call.Parent is IExpressionStatementOperation or IConditionalAccessOperation { Parent: IExpressionStatementOperation } || (name == "Then" && call.Parent is IAssignmentOperation { Target: IDiscardOperation }));

    /// <summary>An override that calls its base is one command.</summary>
    private static bool IsAnotherCommand(IMethodSymbol called, ISymbol caller) => !called.IsSame((caller as IMethodSymbol)?.OverriddenMethod);
}
