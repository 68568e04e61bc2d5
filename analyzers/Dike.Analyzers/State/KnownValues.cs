using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>The values on one path of <see cref="Endings"/>: each is a constant or an <see cref="Ending"/>.</summary>
/// <param name="engine">The engine.</param>
/// <param name="depth">Through how many helpers, one inside the other, a result is followed.</param>
internal sealed class KnownValues(DeterminismEngine engine, int depth = 4)
{
    private const int MaxNesting = 32;

    private readonly Dictionary<IOperation, object> _results = [];
    private readonly Dictionary<IOperation, IOperation> _branches = [];
    private readonly Dictionary<ISymbol, object> _locals = new(SymbolEqualityComparer.Default);
    private int _nesting;

    public void Assume(IOperation value, object result) => _results[value] = result;

    /// <summary>The path has run this part of a choice. A flag that has decided it keeps its value.</summary>
    public void Choose(IOperation choice, IOperation part)
    {
        if (part == choice.ChildOperations.First())
        {
            return;
        }

        _branches[choice] = (part as ISwitchExpressionArmOperation)?.Value ?? part;
        IOperation? test = (choice as IConditionalOperation)?.Condition;
        bool isNegated = test is IUnaryOperation { OperatorKind: UnaryOperatorKind.Not };
        if ((isNegated ? ((IUnaryOperation)test!).Operand : test) is ILocalReferenceOperation flag && !IsAssigned(flag))
        {
            _locals[flag.Local] = (part == ((IConditionalOperation)choice).WhenTrue) != isNegated;
        }
    }

    /// <summary>The next turn of a loop may go another way.</summary>
    public void EndTurn()
    {
        _results.Clear();
        _branches.Clear();
    }

    /// <summary>The locals that a statement may set are unknown from now on.</summary>
    public void Forget(IOperation statement)
    {
        foreach (ISymbol local in _locals.Keys.ToList())
        {
            if (statement.Declares(local)
                || engine.Bodies.UsesOf(local, statement).Any(use => statement.Contains(use) && use.Assignment() is not null))
            {
                _locals.Remove(local);
            }
        }
    }

    /// <returns>False if the expression statement or declaration always throws.</returns>
    public bool Run(IOperation statement)
    {
        (ISymbol? local, IOperation? value) = statement switch
        {
            IExpressionStatementOperation { Operation: ISimpleAssignmentOperation { Target: ILocalReferenceOperation target } put } =>
                (target.Local, put.Value),
            IExpressionStatementOperation step => (null, step.Operation),
            _ => statement.ChildOperations.First().ChildOperations.First() is IVariableDeclaratorOperation first
                ? (first.Symbol, first.Initializer?.Value)
                : ((ISymbol?)null, (IOperation?)null),
        };
        object result = Of(value);
        Forget(statement);
        if (local is not null)
        {
            _locals[local] = result;
        }

        return result is not Ending.Thrown;
    }

    public object Of(IOperation? value)
    {
        if (value is null || _nesting == MaxNesting)
        {
            return Ending.Unknown;
        }

        _nesting++;
        object result = _results.TryGetValue(value, out object? known) && known is not Ending.Unknown ? known
            : _branches.TryGetValue(value, out IOperation? branch) ? Of(branch)
            : Compute(value);
        _nesting--;
        return result;
    }

    private static object Joined(IEnumerable<object> values)
    {
        object[] all = [.. values.Distinct().OrderBy(one => one is Ending.Thrown)];
        return all.Length == 1 || (all.Length == 2 && all[0] is Ending.Rejected && all[1] is Ending.Thrown) ? all[0] : Ending.Unknown;
    }

    private static object Not(object value) => value is bool holds ? !holds : Ending.Unknown;

    private static object AreEqual(object one, object other) =>
        one is Ending.Unknown or Ending.Thrown || other is Ending.Unknown or Ending.Thrown || (one is Ending.Rejected && other is Ending.Rejected)
        || (one.GetType() != other.GetType() && one is not Ending && other is not Ending)
            ? Ending.Unknown
            : one.Equals(other);

    private object Compute(IOperation value) => value switch
    {
        { ConstantValue.HasValue: true } => value.ConstantValue.Value ?? Ending.Null,
        IThrowOperation => Ending.Thrown,
        IConversionOperation conversion => Of(conversion.Operand) is var operand && (operand is Ending || conversion.OperatorMethod is null)
            ? operand
            : Ending.Unknown,
        _ when Endings.IsRejection(value) => Ending.Rejected,
        IInvocationOperation { TargetMethod.Name: "Reject" } call when call.TargetMethod.ContainingType.Is(KnownNames.ProcedureContext) =>
            Ending.Thrown,
        ILocalReferenceOperation local => _locals.TryGetValue(local.Local, out object? held) ? held : OfDeclared(local),
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } not => Not(Of(not.Operand)),
        IBinaryOperation { OperatorMethod: null } test => OfBinary(test),
        IIsPatternOperation test => Matches(test.Pattern, Of(test.Value)),
        IConditionalOperation choice => Of(choice.Condition) is bool holds
            ? Of(holds ? choice.WhenTrue : choice.WhenFalse)
            : Joined([Of(choice.WhenTrue), Of(choice.WhenFalse)]),
        ISwitchExpressionOperation choice => OfSwitch(choice),
        ICoalesceOperation choice => Of(choice.Value) is Ending.Rejected ? Ending.Rejected : Ending.Unknown,
        IPropertyReferenceOperation { Property.Name: "IsRejected" or "HasValue" or "Value" } part when Of(part.Instance) is Ending.Rejected =>
            part.Property.Name != "Value" ? true : part.Instance!.Type!.Name == "Nullable" ? Ending.Rejected : Ending.Unknown,
        IMemberReferenceOperation { Member: { IsStatic: true } member } when member.IsStored() && member.IsFixed() && engine.Reads(member) =>
            engine.BodyOf(member).FirstOrDefault() is ISymbolInitializerOperation initial && Endings.IsRejection(initial.Value)
                ? Ending.Rejected : Ending.Unknown,
        IInvocationOperation or IPropertyReferenceOperation => OfHelper(CallAliases.MethodOf(value)),
        _ => Ending.Unknown,
    };

    private bool IsAssigned(ILocalReferenceOperation local) => engine.Bodies.UsesOf(local.Local, local).Any(use => use.Assignment() is not null);

    private object OfDeclared(ILocalReferenceOperation local) =>
        !IsAssigned(local) && engine.Bodies.UsesOf(local.Local, local).First() is IVariableDeclaratorOperation { Initializer.Value: var only }
        && Of(only) is Ending.Rejected ? Ending.Rejected : Ending.Unknown;

    private object OfBinary(IBinaryOperation test)
    {
        (object left, object right) = (Of(test.LeftOperand), Of(test.RightOperand));
        return test.OperatorKind switch
        {
            BinaryOperatorKind.Equals => AreEqual(left, right),
            BinaryOperatorKind.NotEquals => Not(AreEqual(left, right)),
            BinaryOperatorKind.ConditionalAnd => left is false || right is false ? false : left is true ? right : Ending.Unknown,
            BinaryOperatorKind.ConditionalOr => left is true || right is true ? true : left is false ? right : Ending.Unknown,
            _ => Ending.Unknown,
        };
    }

    private object OfSwitch(ISwitchExpressionOperation choice)
    {
        object tested = Of(choice.Value);
        List<object> results = [];
        foreach (ISwitchExpressionArmOperation arm in choice.Arms.Where(arm => Matches(arm.Pattern, tested) is not false))
        {
            results.Add(Of(arm.Value));
            if (arm.Guard is null && Matches(arm.Pattern, tested) is true)
            {
                break;
            }
        }

        return Joined(results);
    }

    private object Matches(IPatternOperation pattern, object value)
    {
        switch (pattern)
        {
            case IConstantPatternOperation constant:
                return AreEqual(value, Of(constant.Value));
            case INegatedPatternOperation negated:
                return Not(Matches(negated.Pattern, value));
            case IRecursivePatternOperation { ChildOperations.Count: 0 } or IDeclarationPatternOperation when value is Ending.Rejected or string:
                if (((pattern as IRecursivePatternOperation)?.DeclaredSymbol ?? (pattern as IDeclarationPatternOperation)?.DeclaredSymbol)
                    is { } local)
                {
                    _locals[local] = value;
                }

                return true;
            default:
                return Ending.Unknown;
        }
    }

    private object OfHelper(IMethodSymbol? method)
    {
        if (depth == 0 || method is not { IsAsync: false } || !engine.Reads(method) || method.CanBeOverridden() || UseShape.Of(method) is not null
            || engine.BodyOf(method).LastOrDefault() is not { } body)
        {
            return Ending.Unknown;
        }

        return engine.Remember(method.Definition(), () => new Result(Joined(Endings.Of(body, new KnownValues(engine, depth - 1)))), depth).Value;
    }

    private sealed record Result(object Value);
}
