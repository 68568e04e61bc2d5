using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Guards;

/// <summary>
/// Goes through one command and shows that each reply which may be a rejection is given before anything may have been written. In doubt it has been. An exception is always undone, so its paths do not count.
/// </summary>
internal sealed class GuardWalk(Reads reads, BodyLocator bodies)
{
    /// <summary>Bounds the depth of the walk, and ends it where helpers that give the reply call each other.</summary>
    private const int MostSteps = 1_000;

    private int _steps;
    private int _jumpsBehindWrites;
    private bool _rejectsEarly;
    private bool _isInDoubt;

    /// <summary>Whether a command may reject, and only before its first write.</summary>
    public static bool IsGuarded(IMethodSymbol command, BodyLocator bodies, CancellationToken cancellation)
    {
        command = (IMethodSymbol)command.Definition();
        if (!command.DeclaringSyntaxReferences.Any(reference => MayReject(reference.GetSyntax(cancellation))))
        {
            return false;
        }

        var walk = new GuardWalk(new Reads(command, bodies, cancellation), bodies);
        walk.Enter(Reads.BodyOf(bodies.OperationsOf(command, cancellation)), isWritten: false);
        return walk is { _rejectsEarly: true, _isInDoubt: false };
    }

    /// <summary>By its looks, which spares binding the commands that have nothing to gain.</summary>
    private static bool MayReject(SyntaxNode command) => command.DescendantNodes(node => node is not AnonymousFunctionExpressionSyntax)
        .Select(node => (node as ReturnStatementSyntax)?.Expression ?? (node as ArrowExpressionClauseSyntax)?.Expression)
        .Any(value => value is not null && !(value.GetFirstToken() is { ValueText: "Reply" } first && IsAccepting(first.GetNextToken().GetNextToken().ValueText) && value is not ConditionalExpressionSyntax));

    private static bool IsAccepting(string memberOfReply) => memberOfReply is "Done" or "With" or "From" or "Defer";

    private static bool IsAccepting(IOperation reply) => reply.Symbol() is { IsStatic: true } member && member.ContainingType.Is(KnownNames.Reply) && IsAccepting(member.Name);

    /// <summary>A body whose returns give the reply. Without <c>goto</c>, only loops lead back.</summary>
    private void Enter(IBlockOperation? body, bool isWritten)
    {
        _isInDoubt |= body is null || body.Descendants().Any(inner => inner is IBranchOperation { BranchKind: BranchKind.GoTo } or IInvalidOperation { Parent: IBranchOperation });
        Run(body, isWritten);
    }

    private bool IsOver() => _isInDoubt |= ++_steps > MostSteps;

    /// <returns>Whether something may have been written on a path that goes on behind the statement.</returns>
    private bool Run(IOperation? statement, bool isWritten)
    {
        if (statement is null || IsOver())
        {
            return isWritten;
        }

        switch (statement)
        {
            case IBlockOperation block:
                return Run(block.Operations, isWritten);
            case IConditionalOperation choice:
                (bool ifTrue, bool ifFalse) = Test(choice.Condition, isWritten);
                return Run(choice.WhenTrue, ifTrue) | Run(choice.WhenFalse, ifFalse);
            case ISwitchOperation choice:
                bool atCase = After(isWritten, [choice.Value, .. choice.Cases.SelectMany(section => section.Clauses)]);
                choice.Cases.ToList().ForEach(section => Run(section.Body, atCase));
                return After(isWritten, [choice]);
            case IReturnOperation { ReturnedValue: { } reply }:
                Answer(reply, isWritten);
                return false;
            case IThrowOperation:
            case ILoopOperation loop when !isWritten && WritesOnlyToReturn(loop):
                return false;
            default:
                // A loop, a try: whatever it writes may come before each of its returns.
                isWritten = After(isWritten, [statement]);
                _jumpsBehindWrites += isWritten && statement.DescendantsAndSelf().OfType<IBranchOperation>().Any() ? 1 : 0;
                foreach (IReturnOperation exit in statement.Descendants().OfType<IReturnOperation>().Where(exit => exit.Function() == statement.Function()))
                {
                    Run(exit, isWritten);
                }

                return isWritten;
        }
    }

    private bool Run(IEnumerable<IOperation> statements, bool isWritten) => statements.Aggregate(isWritten, (before, statement) => Run(statement, before));

    /// <summary><c>foreach (var one in all) { if (one.Id == id) { one.Close(); return Reply.Done; } }</c></summary>
    private bool WritesOnlyToReturn(ILoopOperation loop)
    {
        int jumps = _jumpsBehindWrites;
        return reads.OnlyReads(loop, except: loop.Body) && !Run(loop.Body, isWritten: false) && jumps == _jumpsBehindWrites;
    }

    private bool After(bool isWritten, IOperation?[] operations) => isWritten || !operations.OfType<IOperation>().All(reads.OnlyReads);

    /// <summary>Whether something may have been written if a condition holds, and if it does not.</summary>
    private (bool IfTrue, bool IfFalse) Test(IOperation condition, bool isWritten)
    {
        switch (condition)
        {
            case not null when isWritten || IsOver():
                return (true, true);
            case IUnaryOperation { OperatorKind: UnaryOperatorKind.Not, OperatorMethod: null } not:
                (bool ifFalse, bool ifTrue) = Test(not.Operand, isWritten);
                return (ifTrue, ifFalse);
            case IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd or BinaryOperatorKind.ConditionalOr, OperatorMethod: null } both:
                bool isAnd = both.OperatorKind == BinaryOperatorKind.ConditionalAnd;
                (bool IfTrue, bool IfFalse) left = Test(both.LeftOperand, isWritten), right = Test(both.RightOperand, isAnd ? left.IfTrue : left.IfFalse);
                return isAnd ? (right.IfTrue, left.IfFalse || right.IfFalse) : (left.IfTrue || right.IfTrue, right.IfFalse);
            case IInvocationOperation call when reads.WritesOnlyIfTrue(call):
                return (true, false);
            default:
                isWritten = After(isWritten, [condition]);
                return (isWritten, isWritten);
        }
    }

    private void Answer(IOperation reply, bool isWritten)
    {
        switch (reply)
        {
            case not null when IsOver() || IsAccepting(reply):
            case IThrowOperation:
            case ILocalReferenceOperation variable when HoldsAcceptance(variable):
            case IConversionOperation { OperatorMethod.OriginalDefinition: { } method } when FrameworkReads.IsOfReply(method) && method.Parameters[0].Type is ITypeParameterSymbol:
                break;
            case IConversionOperation conversion when conversion.OperatorMethod is { } method ? FrameworkReads.IsOfReply(method) : conversion.Operand.Type is not IDynamicTypeSymbol:
                Answer(conversion.Operand, isWritten);
                break;
            case IConditionalOperation choice:
                (bool ifTrue, bool ifFalse) = Test(choice.Condition, isWritten);
                Answer(choice.WhenTrue, ifTrue);
                Answer(choice.WhenFalse!, ifFalse);
                break;
            case ISwitchExpressionOperation choice:
                bool atArm = After(isWritten, [choice.Value, .. choice.Arms.SelectMany(arm => new[] { arm.Pattern, arm.Guard })]);
                choice.Arms.ToList().ForEach(arm => Answer(arm.Value, atArm));
                break;
            case IInvocationOperation { TargetMethod.Name: "Then", Instance: { } before } then when FrameworkReads.IsOfReply(then.TargetMethod):
                Answer(before, After(isWritten, [.. then.Arguments]));
                break;
            case IInvocationOperation call when reads.Follow(call.TargetMethod, call) is { } body:
                Enter(body, After(isWritten, [.. call.ChildOperations]));
                break;
            default:
                _rejectsEarly = true;
                _isInDoubt |= After(isWritten, [reply]);
                break;
        }
    }

    /// <summary><c>var later = Reply.Defer(out var ticket); waiting.Add(ticket); return later;</c></summary>
    private bool HoldsAcceptance(ILocalReferenceOperation variable) => bodies.UsesOf(variable.Local, variable) is var uses
        && uses.First() is IVariableDeclaratorOperation { Initializer: { } first } && IsAccepting(first.Value) && uses.Skip(1).All(use => use.Parent is IReturnOperation && use.Function() == first.Function());
}
