using Dike.Analyzers.Faults;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>
/// Turns the operations of one body into its <see cref="MemberSummary"/>, in one walk. Code is coloured by type, never by call site: a lambda or method that becomes a delegate
/// with a <c>ReplyContext</c> is reply code wherever that happens, and gets an edge that says so; every other lambda belongs to the body that makes it.
/// </summary>
internal sealed class SummaryBuilder
{
    private readonly DeterminismEngine _engine;
    private readonly BodyCollector _body;
    private readonly EffectFinder _effects;
    private readonly OrderFinder _order;

    public SummaryBuilder(DeterminismEngine engine, ISymbol member)
    {
        _engine = engine;
        _body = new BodyCollector(engine, member);
        _effects = new EffectFinder(_body);
        _order = new OrderFinder(engine, member, _body.Aliases);
    }

    public MemberSummary Build()
    {
        if (GeneratedMembers.TryJudge(_body))
        {
            return _body.Summary;
        }

        ConstructorSteps.Add(_body);
        SortedArguments.Add(_body);

        // An explicit stack: a sum of ten thousand terms is a tree ten thousand levels deep.
        var pending = new Stack<IOperation>(_engine.BodyOf(_body.Member));
        while (pending.Count > 0)
        {
            IOperation operation = pending.Pop();
            LineEndings.Add(operation, _body);
            if (IsLeftOut(operation))
            {
                continue;
            }

            AddSteps(operation);
            ImplicitSteps.Add(operation, _body);
            LanguageFaults.Add(operation, _body);
            SameObjects.Add(operation, _body);
            DerivedCollections.Add(operation, _body);
            _effects.Add(operation);
            _order.Add(operation, _body.Summary);
            foreach (IOperation child in operation.ChildOperations.Reverse())
            {
                pending.Push(child);
            }
        }

        return _body.Summary;
    }

    private bool IsLeftOut(IOperation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.AnonymousFunction when operation is IAnonymousFunctionOperation lambda && !lambda.Symbol.IsSame(_body.Member) && BecomesReplyDelegate(lambda):
                _engine.Bodies.Keep(lambda.Symbol, [lambda]);
                _body.Summary.Edges.Add(new CallEdge(lambda.Symbol, null) { IsReply = true });
                Captures.Add(lambda, lambda, _body);
                return true;

            // A local function counts where it is called or referred to, by an edge of its own.
            case OperationKind.LocalFunction when operation is ILocalFunctionOperation local && !local.Symbol.IsSame(_body.Member):
                _engine.Bodies.Keep(local.Symbol, [local]);
                return true;
            default:
                return operation.Kind is OperationKind.NameOf or OperationKind.Attribute or OperationKind.Literal;
        }
    }

    /// <summary>A lambda over <c>object</c> given as an <c>Action&lt;ReplyContext&gt;</c> runs as reply code all the same.</summary>
    private bool BecomesReplyDelegate(IOperation function) =>
        function.Ancestors().TakeWhile(outer => outer is IDelegateCreationOperation or IConversionOperation).Any(outer => _engine.Types.IsReplyDelegate(outer.Type) || IsOnlyUsedInReply(outer.Parent));

    /// <summary>The argument of a wrapper around <c>Then</c>.</summary>
    private bool IsOnlyUsedInReply(IOperation? argument) =>
        argument is IArgumentOperation { Parameter: { ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.Ordinary } wrapper } parameter }
        && _engine.Reads(wrapper)
        && !wrapper.CanBeOverridden()
        && _engine.BodyOf(wrapper).SelectMany(body => body.Descendants()).Where(use => use.Symbol().IsSame(parameter.OriginalDefinition)).Select(_engine.Types.IsInReply).DefaultIfEmpty().All(isInReply => isInReply);

    private void AddSteps(IOperation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.Invocation when operation is IInvocationOperation call:
                _body.AddCall(call.TargetMethod.AsDeclared(), call, call.ConstrainedToType);
                break;
            case OperationKind.MethodReference when operation is IMethodReferenceOperation reference:
                AddMethodGroup(reference);
                break;
            case OperationKind.ObjectCreation:
                _body.AddCall(((IObjectCreationOperation)operation).Constructor, operation);
                break;
            case OperationKind.PropertyReference or OperationKind.FieldReference or OperationKind.EventReference:
                _body.AddReference((IMemberReferenceOperation)operation);
                break;
            case OperationKind.InstanceReference when operation.IsThis() && operation.Parent.Receiver() != operation:
                _body.Summary.MemberUses.Add(operation);
                break;
            case OperationKind.Binary when operation is IBinaryOperation binary:
                _body.AddCall(binary.OperatorMethod, binary, binary.ConstrainedToType);
                _body.AddImplied(ShortCutOf(binary), binary.Syntax);
                break;
            case OperationKind.Unary when operation is IUnaryOperation unary:
                _body.AddCall(unary.OperatorMethod, unary, unary.ConstrainedToType);
                break;
            case OperationKind.Increment or OperationKind.Decrement when operation is IIncrementOrDecrementOperation increment:
                _body.AddCall(increment.OperatorMethod, increment, increment.ConstrainedToType);
                break;
            case OperationKind.Conversion when operation is IConversionOperation conversion:
                _body.AddCall(conversion.OperatorMethod, conversion, conversion.ConstrainedToType);
                break;
            case OperationKind.Coalesce:
                _body.AddCall(((ICoalesceOperation)operation).ValueConversion.MethodSymbol, operation);
                break;
            case OperationKind.CompoundAssignment when operation is ICompoundAssignmentOperation compound:
                _body.AddCall(compound.OperatorMethod, compound, compound.ConstrainedToType);
                _body.AddCall(compound.InConversion.MethodSymbol, compound);
                _body.AddCall(compound.OutConversion.MethodSymbol, compound);
                break;
            case OperationKind.Throw:
                _body.Summary.Throws = true;
                break;
            case OperationKind.Invalid:
                _body.Summary.IsIncomplete = true;
                break;
        }
    }

    /// <summary>The <c>operator false</c> or <c>true</c> that decides whether the right side counts.</summary>
    private static IMethodSymbol? ShortCutOf(IBinaryOperation binary) => binary is { OperatorMethod: { } method, OperatorKind: BinaryOperatorKind.ConditionalAnd or BinaryOperatorKind.ConditionalOr }
        ? method.ContainingType.Levels()
            .SelectMany(level => level.GetMembers(binary.OperatorKind == BinaryOperatorKind.ConditionalAnd ? WellKnownMemberNames.FalseOperatorName : WellKnownMemberNames.TrueOperatorName))
            .OfType<IMethodSymbol>().FirstOrDefault()
        : null;

    private void AddMethodGroup(IMethodReferenceOperation reference)
    {
        if (!BecomesReplyDelegate(reference))
        {
            _body.AddCall(reference.Method, reference, reference.ConstrainedToType);
            return;
        }

        _body.AddEdge(_body.EdgeOf(reference.Method, reference) with { IsReply = true });
        Captures.Add(reference, _body);
    }
}
