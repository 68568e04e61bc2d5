using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>
/// Works out how a body can end once an operation in it has run. An ending is a constant that it returns, or an <see cref="Ending"/>.
/// In doubt a path ends as <see cref="Ending.Unknown"/>. One instance per question.
/// </summary>
internal sealed class Endings
{
    private readonly KnownValues _values;
    private readonly HashSet<object> _found = [];
    private readonly HashSet<ILabelSymbol> _jumps = new(SymbolEqualityComparer.Default);

    private Endings(KnownValues values) => _values = values;

    public static bool IsRejection(IOperation value) => value is IConversionOperation conversion ? IsRejection(conversion.Operand)
        : value.Type.Is(KnownNames.Rejection) || (value.Symbol() is { Name: "Reject" } made && made.ContainingType.Is(KnownNames.Reply));

    /// <summary>Whether each of the endings rolls the command back.</summary>
    public static bool AllFail(HashSet<object> endings) => endings.Count > 0 && endings.All(ending => ending is Ending.Rejected or Ending.Thrown);

    /// <param name="start">What has run.</param>
    /// <param name="result">What has come of it.</param>
    /// <param name="engine">The engine.</param>
    public static HashSet<object> After(IOperation start, object result, DeterminismEngine engine)
    {
        var values = new KnownValues(engine);
        var endings = new Endings(values);
        values.Assume(start, result);
        bool goesOn = result is not Ending.Thrown || endings.End(Ending.Thrown);

        // A lambda is taken to run where it stands.
        IOperation done = start.Ancestors().TakeWhile(outer => outer is not ILocalFunctionOperation)
            .LastOrDefault(outer => outer is IAnonymousFunctionOperation) ?? start;
        for (; done is not ILocalFunctionOperation && done.Parent is { } outer; done = outer)
        {
            goesOn = endings.Leave(done, outer, goesOn);
        }

        return endings.Finish(done, goesOn);
    }

    /// <summary>The endings of a whole body.</summary>
    public static HashSet<object> Of(IOperation body, KnownValues values)
    {
        var endings = new Endings(values);
        return endings.Finish(body, endings.RunAll(body.ChildOperations));
    }

    private static IEnumerable<IOperation> InOwnFunction(IOperation statement) =>
        statement.Descendants().Where(step => step.Function() == statement.Function());

    /// <summary>The compiler has proven that no path reaches the end of a body that returns a value.</summary>
    private HashSet<object> Finish(IOperation body, bool goesOn)
    {
        if (_jumps.Count > 0 || (goesOn && !body.Returns().Any(exit => exit is { Kind: OperationKind.Return, ReturnedValue: not null })))
        {
            _found.Add(Ending.Unknown);
        }

        return _found;
    }

    /// <returns>Whether a path goes on behind <paramref name="outer"/>.</returns>
    private bool Leave(IOperation done, IOperation outer, bool goesOn)
    {
        switch (outer)
        {
            case IReturnOperation or IThrowOperation or IExpressionStatementOperation or IVariableDeclarationGroupOperation:
            case IConditionalOperation { Type: null } test when test.Condition == done:
            case ISwitchOperation selection when selection.Value == done:
                return goesOn && Run(outer);
            case IConditionalOperation or ISwitchExpressionOperation:
                _values.Choose(outer, done);
                return goesOn;
            case IBlockOperation or ISwitchCaseOperation:
                return goesOn && RunAll(outer.ChildOperations.SkipWhile(step => step != done).Skip(1));
            case ISwitchOperation selection:
                return _jumps.Remove(selection.ExitLabel) || goesOn;
            case ILoopOperation loop:
                bool turnsAgain = _jumps.Remove(loop.ContinueLabel) || goesOn;
                _values.EndTurn();
                return _jumps.Remove(loop.ExitLabel) | (turnsAgain && Run(loop));
            case ITryOperation attempt when attempt.Body == done:
                _values.Forget(attempt);
                return attempt.Catches.Aggregate(goesOn, (any, handler) => Run(handler.Handler) || any);
            case ITryOperation attempt when attempt.Finally == done:
                return End(Ending.Unknown);
            default:
                return goesOn;
        }
    }

    private bool End(object ending)
    {
        _found.Add(ending);
        return false;
    }

    private bool RunAll(IEnumerable<IOperation> statements) => statements.All(Run);

    /// <returns>Whether a path goes on behind it.</returns>
    private bool Run(IOperation? statement)
    {
        switch (statement)
        {
            case null or ILocalFunctionOperation:
                return true;
            case IBlockOperation block:
                return RunAll(block.Operations);
            case IReturnOperation exit:
                return End(exit.Kind == OperationKind.Return ? _values.Of(exit.ReturnedValue) : Ending.Unknown);
            case IThrowOperation:
                return End(Ending.Thrown);
            case IBranchOperation jump:
                _jumps.Add(jump.Target);
                return false;
            case IExpressionStatementOperation or IVariableDeclarationGroupOperation:
                return _values.Run(statement) || End(Ending.Thrown);
            case IConditionalOperation test when _values.Of(test.Condition) is bool holds:
                return Run(holds ? test.WhenTrue : test.WhenFalse);
            case IConditionalOperation test:
                return RunBranch(test, test.WhenTrue) | RunBranch(test, test.WhenFalse);
            default:
                _values.Forget(statement);
                _found.UnionWith(InOwnFunction(statement).OfType<IReturnOperation>().Select(exit => _values.Of(exit.ReturnedValue)));
                _jumps.UnionWith(InOwnFunction(statement).OfType<IBranchOperation>()
                    .Where(jump => jump.GetCorrespondingOperation() is not { } left || !statement.Contains(left)).Select(jump => jump.Target));
                return true;
        }
    }

    private bool RunBranch(IConditionalOperation test, IOperation? branch)
    {
        _values.Forget(test);
        bool goesOn = Run(branch);
        _values.Forget(test);
        return goesOn;
    }
}

/// <summary>What comes of a body or an expression, if it is no constant.</summary>
internal enum Ending
{
    Unknown,
    Null,
    Rejected,
    Thrown,
}
