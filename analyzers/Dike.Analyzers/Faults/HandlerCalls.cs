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
            (Verdict verdict, string advice) = JudgeCommand(call, body);
            body.Add(Fault.CommandCall, verdict, advice, new Step(method, call.Syntax));
        }
        else if (IsReply(call.Type) && IsDropped(call, body))
        {
            body.Add(Fault.DiscardedReply, Verdict.Error, "return it, or assign it to _ if its outcome is not wanted", new Step(method, call.Syntax));
        }

        if (!body.Engine.Types.IsReplyCode(method))
        {
            return false;
        }

        body.Add(Fault.ReplyRun, Verdict.Error, "hand it to Then or Reply.From", new Step(method, call.Syntax));
        body.AddEdge(body.EdgeOf(method, call) with { IsJudged = true });
        return true;
    }

    private static (Verdict Verdict, string Advice) JudgeCommand(IOperation call, BodyCollector body)
    {
        const string Advice = "move what both do into a private method, or schedule it with context.After";
        if (!IsReply(call.Type))
        {
            // Of a plain value nothing is lost; its author may still take the call for a command of its own.
            return (Verdict.Info, Advice);
        }

        // Code that looks at the reply may handle its rejection.
        return IsDropped(call, body) ? (Verdict.Error, "its rejection is lost; return its reply, or " + Advice) : (Verdict.Warning, Advice);
    }

    private static bool IsReply(ITypeSymbol? type) => type.Is(KnownNames.Reply) || type.Is(KnownNames.ReplyOfT) || type.Is(KnownNames.Rejection);

    private static bool IsReturned(IOperation value) => value.Parent switch
    {
        IConversionOperation or IConditionalOperation or ISwitchExpressionArmOperation or ISwitchExpressionOperation => IsReturned(value.Parent),
        IInvocationOperation { TargetMethod.Name: "Then" } more => more.Instance == value && IsReturned(more),
        _ => value.Parent is IReturnOperation && value.Function() is null,
    };

    /// <summary>A discard says that the outcome is not wanted; that cannot be meant of a delegate that is just added.</summary>
    private static bool IsDropped(IOperation call, BodyCollector body) => call is IInvocationOperation { TargetMethod.Name: var name }
        && (call.Parent is IExpressionStatementOperation or IConditionalAccessOperation { Parent: IExpressionStatementOperation }
            || (name == "Then" && call.Parent is IAssignmentOperation { Target: IDiscardOperation })
            || IsNeverRead(call, body));

    private static bool IsNeverRead(IOperation reply, BodyCollector body)
    {
        IOperation? user = reply.Parent is IConversionOperation conversion ? conversion.Parent : reply.Parent;
        ILocalSymbol? local = user switch
        {
            IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declared } => declared.Symbol,
            ISimpleAssignmentOperation { Target: ILocalReferenceOperation target, Parent: IExpressionStatementOperation } => target.Local,
            _ => null,
        };
        return local is { Name: not "_" }
            && body.Aliases.Variables.UsesOf(local, reply).All(use => use is IVariableDeclaratorOperation || use.IsOverwritten());
    }

    /// <summary>An override that calls its base is one command.</summary>
    private static bool IsAnotherCommand(IMethodSymbol called, ISymbol caller) => !called.IsSame((caller as IMethodSymbol)?.OverriddenMethod);
}
