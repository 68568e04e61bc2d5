using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>What can run after what in one body, told by the nesting of its statements. Knows branches, loops and exits, not <c>goto</c>.</summary>
internal static class ControlOrder
{
    /// <param name="first">What has run.</param>
    /// <param name="second">What may run afterwards.</param>
    /// <param name="variable">What both are about: the next turn of a loop that declares it has another one.</param>
    public static bool MayFollow(IOperation first, IOperation second, ISymbol? variable = null)
    {
        if (second.Syntax.Span.End <= first.Syntax.SpanStart && !first.Ancestors().Any(outer => outer.Kind == OperationKind.Loop))
        {
            return false;
        }

        IBranchOperation? jump = null;
        for (IOperation done = first; done.Parent is { } outer; done = outer)
        {
            foreach (IOperation next in jump is null ? After(done, outer) : [])
            {
                if (next.Contains(second) || next.Kind is OperationKind.Return or OperationKind.Throw)
                {
                    return next.Contains(second);
                }

                if ((jump = next as IBranchOperation) is not null)
                {
                    break;
                }
            }

            if (outer == second || (outer is ILoopOperation loop && jump?.BranchKind != BranchKind.Break && loop.Contains(second) && (variable is null || !loop.Body.Declares(variable))))
            {
                return true;
            }

            if (outer.Kind is OperationKind.Return or OperationKind.Throw)
            {
                return false;
            }

            jump = outer is ILoopOperation || (outer is ISwitchOperation && jump?.BranchKind == BranchKind.Break) ? null : jump;
        }

        return false;
    }

    private static IEnumerable<IOperation> After(IOperation done, IOperation outer) =>
        (outer is IConditionalOperation choice && done != choice.Condition) || outer is ILoopOperation || done is ISwitchCaseOperation or ISwitchExpressionArmOperation or ICatchClauseOperation
            ? []
            : outer.ChildOperations.SkipWhile(child => child != done).Skip(1);
}
