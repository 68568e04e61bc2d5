using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Proofs;

/// <summary>
/// Makes the <see cref="BodyProof"/> of one body. Nothing gets into a state but by a store, so reading and passing on are free, and the one rule is that a unique value that is stored into a
/// place of a type of the state is owned, and is so no longer. That is the discipline of unique references (Boyland, Alias Burying, 2001), inferred instead of declared.
/// </summary>
/// <remarks>Operations are told by their kind first: to try each against every interface took as long as the rest of the walk.</remarks>
internal sealed class OwnershipWalk(BodyProofs proofs, ISymbol member)
{
    private readonly StateGraph _state = proofs.State;
    private readonly OwnedVariables _variables = new(member, proofs.Engine.Bodies);
    private readonly List<IOperation> _shifts = [];
    private Flaw? _flaw;
    private SyntaxNode? _moves;
    private bool _catches = member is IMethodSymbol { IsAsync: true };
    private Claim _stored;
    private Claim? _result = Claim.Outright;

    public BodyProof Run()
    {
        IOperation[] body = [.. proofs.InitializersOf(member), .. proofs.Engine.BodyOf(member)];

        // An iterator runs once for each enumeration, and a goto may lead anywhere.
        bool isStraight = member is not IMethodSymbol { IsIterator: true } and not IMethodSymbol { IsAsync: true };
        foreach (IParameterSymbol parameter in isStraight && member is IMethodSymbol method ? method.Parameters : [])
        {
            _variables.Declare(parameter, _state.IsUnique(parameter.Type) ? Claim.Of(parameter) : Claim.Outright);
            StorePositional(parameter);
        }

        Array.ForEach(body, Walk);
        return new BodyProof(_flaw, _stored, isStraight && body.Length > 0 ? _result : null) { Moves = _moves, Shifts = [.. _shifts], Catches = _catches };
    }

    private void Fail(IOperation operation, string? why) => _flaw ??= why is null ? null : new Flaw(operation.Syntax, why);

    /// <summary>The compiler stores the parameter of a record in its property, and no body shows it.</summary>
    private void StorePositional(IParameterSymbol parameter)
    {
        if (_state.IsUnique(parameter.Type) && _state.Contains(member.ContainingType) && member.ContainingType.IsRecord
            && parameter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is { Parent.Parent: RecordDeclarationSyntax } declared
            && member.ContainingType.GetMembers(parameter.Name).Any(property => property.DeclaringSyntaxReferences.Any(own => own.GetSyntax() == declared)))
        {
            _flaw ??= Claim.Of(parameter) is null ? new Flaw(declared, Flaws.Borrowed) : null;
            _stored &= Claim.Of(parameter) ?? default;
            _variables.Assign(parameter, null);
        }
    }

    private void Walk(IOperation? operation)
    {
        if (operation is not null)
        {
            Visit(operation, isTaken: false);
        }
    }

    /// <summary>Walks a value that is handed on.</summary>
    private Claim? Take(IOperation value) => Visit(value, isTaken: true);

    private void Store(IOperation value)
    {
        Claim? claim = Take(value);
        Fail(value, claim is null ? Flaws.Borrowed : null);
        _stored &= claim ?? default;
    }

    private Claim? Visit(IOperation operation, bool isTaken)
    {
        if (_flaw is not null || operation.Kind is OperationKind.NameOf or OperationKind.Attribute)
        {
            return null;
        }

        // Reply code runs later, but the object on which it will is found now.
        if (operation.Kind == OperationKind.DelegateCreation && operation is IDelegateCreationOperation { Target: var target } && proofs.Engine.Types.IsReplyDelegate(operation.Type))
        {
            return Borrow(target is IAnonymousFunctionOperation or IMethodReferenceOperation ? target.Receiver() : target);
        }

        ISymbol? used = operation.Symbol();
        Fail(operation, proofs.Depth++ > BodyProofs.MostDepth ? Flaws.Unseen : proofs.FlawOf(operation, used));
        _moves ??= proofs.Foreign.MovesInPlace(used, operation) ? operation.Syntax : null;
        if (proofs.Foreign.Shifts(used, operation))
        {
            _shifts.Add(operation);
        }

        _catches |= MayEndAnException(operation);
        bool isUnique = isTaken && _state.IsUnique(operation.Type) && !operation.IsNull() && operation.Kind is not (OperationKind.DefaultValue or OperationKind.Throw);
        Claim? claim = TryVisitStatement(operation) ? null : VisitValue(operation, isUnique);
        proofs.Depth--;
        return isUnique ? claim : Claim.Outright;
    }

    private bool MayEndAnException(IOperation operation) => operation.Kind switch
    {
        OperationKind.CatchClause => true,
        OperationKind.AnonymousFunction => ((IAnonymousFunctionOperation)operation).Symbol.IsAsync,
        OperationKind.LocalFunction => ((ILocalFunctionOperation)operation).Symbol.IsAsync,
        OperationKind.Argument => operation is IArgumentOperation { Parameter: { Type.TypeKind: TypeKind.Delegate } given } && !given.IsOfFramework() && !given.IsOf(proofs.Engine.Compilation),
        _ => false,
    };

    private bool TryVisitStatement(IOperation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.VariableDeclarator when operation is IVariableDeclaratorOperation declared:
                Claim? initial = declared.GetVariableInitializer() is { } initializer ? Take(initializer.Value) : null;
                _variables.Declare(declared.Symbol, declared.Symbol.IsRef ? null : initial);
                return true;
            case OperationKind.FieldInitializer or OperationKind.PropertyInitializer when !member.IsStatic && _state.Contains(member.ContainingType):
                Store(((ISymbolInitializerOperation)operation).Value);
                return true;
            case OperationKind.Return or OperationKind.YieldReturn when operation is IReturnOperation { ReturnedValue: { } returned } && operation.Function() is null:
                _result &= member is IMethodSymbol { RefKind: RefKind.None } ? Take(returned) : Borrow(returned);
                return true;
            case OperationKind.Loop or OperationKind.AnonymousFunction or OperationKind.LocalFunction:
                WalkRepeated(operation);
                return true;
            case OperationKind.Block or OperationKind.ExpressionStatement or OperationKind.SwitchCase or OperationKind.Unary:
                foreach (IOperation part in operation.ChildOperations)
                {
                    Walk(part);
                }

                return true;
            default:
                return false;
        }
    }

    private void WalkRepeated(IOperation operation)
    {
        if (operation is IWhileLoopOperation { ConditionIsTop: true } loop)
        {
            _variables.Repeated(() => Array.ForEach([loop.Condition, loop.Body], Walk));
            return;
        }

        operation.ChildOperations.ToList().ForEach(part => _variables.Repeated(() => Walk(part)));
        Forget((operation as IForEachLoopOperation)?.LoopControlVariable);
    }

    private Claim? VisitValue(IOperation operation, bool isTaken) => operation.Kind switch
    {
        OperationKind.LocalReference or OperationKind.ParameterReference => isTaken ? _variables.Take(operation) : null,
        OperationKind.SimpleAssignment or OperationKind.CompoundAssignment or OperationKind.CoalesceAssignment or OperationKind.DeconstructionAssignment => Assign((IAssignmentOperation)operation, isTaken),
        OperationKind.Increment or OperationKind.Decrement => Forget(((IIncrementOrDecrementOperation)operation).Target) ?? WalkParts(operation),
        OperationKind.Invocation or OperationKind.ObjectCreation => Call(operation, isTaken),
        OperationKind.Conditional => Choose((IConditionalOperation)operation, isTaken),
        OperationKind.With => Copy((IWithOperation)operation, isTaken),
        _ => isTaken ? TakeParts(operation) : WalkParts(operation),
    };

    private Claim? Choose(IConditionalOperation choice, bool isTaken) => Borrow(choice.Condition) ?? _variables.Either(choice.WhenTrue, choice.WhenFalse, branch => Visit(branch, isTaken));

    private Claim? TakeParts(IOperation operation) => operation switch
    {
        IConversionOperation conversion when KeepsOwner(conversion) => Take(conversion.Operand),
        ICoalesceOperation { ValueConversion.IsIdentity: true } either => TakeAll([either.Value, either.WhenNull]),
        ISwitchExpressionOperation choice => Borrow(choice.Value) ?? choice.Arms.Aggregate(Claim.Outright, (all, arm) => all & _variables.Maybe(() => Borrow(arm.Pattern) ?? Borrow(arm.Guard) ?? Take(arm.Value))),
        ITupleOperation tuple => TakeAll(tuple.Elements),
        IArrayCreationOperation array => TakeAll([.. array.DimensionSizes, .. array.Initializer?.ElementValues ?? []]),
        ICollectionExpressionOperation items when IsMadeAnew(items) => TakeAll(items.Elements),
        IMemberReferenceOperation reference => WalkParts(operation) ?? (proofs.Foreign.MakesAnew(reference.Member, reference) ? Claim.Outright : null),
        _ => WalkParts(operation),
    };

    /// <returns>No claim.</returns>
    private Claim? Borrow(IOperation? value)
    {
        Walk(value);
        return null;
    }

    /// <returns>No claim.</returns>
    private Claim? WalkParts(IOperation operation)
    {
        foreach (IOperation part in operation.ChildOperations)
        {
            int before = _variables.Changes;
            Walk(part);
            _variables.LoseSince(before);
        }

        return null;
    }

    private Claim? TakeAll(IEnumerable<IOperation> values) => values.Aggregate(Claim.Outright, (all, value) => all & _variables.Maybe(() => Take(value)));

    /// <summary>Behind an interface, or as a memory, the state may hold an array and nothing else.</summary>
    private bool KeepsOwner(IConversionOperation conversion) => conversion is { Operand.Type: var from, Type: { } to, Conversion: var way }
        && (from is null || way.IsIdentity || from.IsSame(to) || (way.IsNullable && (from.IsSame(to.Parts().FirstOrDefault()) || to.IsSame(from.Parts().FirstOrDefault())))
            || (conversion.Operand is ITupleOperation && to.IsTupleType && from.Parts().SequenceEqual(to.Parts(), (one, other) => one.IsSame(other) || !_state.IsUnique(other)))
            || (from is IArrayTypeSymbol { ElementType: var item } && _state.ShapeOf(to) is { Form: TypeForm.Memory or TypeForm.ReadOnlyList } view && view.Arguments[0].IsSame(item)));

    private bool IsMadeAnew(ICollectionExpressionOperation items) => _state.ShapeOf(items.Type!).Form switch
    {
        _ when CollectionExpressions.HasUnknownPart(items.Syntax) => false,
        TypeForm.ReadOnlyList => items.Elements.IsEmpty,
        var form => form is not (TypeForm.Unsupported or TypeForm.Object or TypeForm.Packable) && (!items.Type.Parts().Any(_state.IsUnique) || !items.Elements.Any(item => item is ISpreadOperation)),
    };

    private Claim? Assign(IAssignmentOperation assignment, bool isTaken)
    {
        IOperation target = assignment.Target;
        if (assignment is ISimpleAssignmentOperation { IsRef: false } && IsVariable(target))
        {
            Walk(target);
            Claim? claim = Take(assignment.Value);
            _variables.Assign(target.Symbol()!, isTaken ? null : claim);
            return claim;
        }

        if (assignment is ISimpleAssignmentOperation { IsRef: false } or ICoalesceAssignmentOperation && IsPlace(target))
        {
            Walk(target);
            return _variables.Maybe(() =>
            {
                Store(assignment.Value);
                return null;
            });
        }

        Fail(assignment, assignment is ISimpleAssignmentOperation { IsRef: true } && _state.IsUnique(target.Type) ? Flaws.Reference : null);
        return WalkParts(assignment) ?? Forget(target);
    }

    /// <summary>The target gets a value of which nothing is known.</summary>
    /// <returns>No claim.</returns>
    private Claim? Forget(IOperation? target, string why = Flaws.Borrowed)
    {
        if (target is ITupleOperation or IDeclarationExpressionOperation or IConversionOperation)
        {
            target.ChildOperations.ToList().ForEach(part => Forget(part, why));
        }
        else if (target is not null && IsVariable(target))
        {
            _variables.Assign(target.Symbol()!, null);
        }
        else if (target is not (null or IVariableDeclaratorOperation))
        {
            Fail(target, IsPlace(target) ? why : null);
        }

        return null;
    }

    /// <summary>No place of the state is ever passed by reference, so a parameter is none, but for the receiver of an extension block.</summary>
    private static bool IsVariable(IOperation target) => target is ILocalReferenceOperation { Local.IsRef: false } or IParameterReferenceOperation { Parameter.ContainingSymbol: IMethodSymbol };

    /// <summary>Whether what is assigned can be a place of the state, and one for unique values.</summary>
    private bool IsPlace(IOperation target) => _state.IsUnique(target.Type) && target switch
    {
        IDiscardOperation or IMemberReferenceOperation { Member: { IsStatic: true } and not IPropertySymbol { ReturnsByRef: true } } => false,
        IMemberReferenceOperation { Member: IFieldSymbol { RefKind: RefKind.None } or IPropertySymbol { RefKind: RefKind.None } } reference => HasPlaces(reference.Member.ContainingType),
        _ => !IsVariable(target),
    };

    /// <summary>An interface, or a type of .NET that is no data, may be a view of anything.</summary>
    private bool HasPlaces(INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Interface || type.IsTupleType || _state.Contains(type) || (type.IsOfFramework() && _state.ShapeOf(type).Form == TypeForm.Unsupported);

    private Claim? Call(IOperation call, bool isTaken)
    {
        if (call.Symbol() is not IMethodSymbol method)
        {
            return WalkParts(call);
        }

        bool isOfInterest = isTaken || method.Parameters.Any(parameter => _state.IsUnique(parameter.Type));
        BodyProof? callee = isOfInterest && proofs.HasBody(method) ? proofs.Of(method) : null;
        bool storesAll = ForeignCode.Stores(method) && HasPlaces(method.ContainingType);
        bool removes = ForeignCode.Removes(method) && HoldsOnlyOwned(call.Receiver(), method.ContainingType);
        Claim? result = !isTaken ? null : callee is null ? ResultOfForeign(method, call, removes) : call is IObjectCreationOperation ? Claim.Outright : method.CanBeOverridden() ? null : callee.Result;
        Claim? claim = result is null ? null : Claim.Outright;

        // The compiler may leave out a call that is [Conditional].
        _variables.Maybe(() => Borrow(call.Receiver()));
        foreach (IArgumentOperation argument in call.Arguments())
        {
            bool isStored = callee?.Stored.Needs(argument.Parameter) ?? (storesAll && !(method.IsExtensionMethod && argument.Parameter?.Ordinal == 0));
            claim &= _variables.Maybe(() => Pass(argument, isStored, isReturned: result?.Needs(argument.Parameter) == true));
        }

        // Only now: what an earlier argument has named is written when the call runs.
        foreach (IArgumentOperation argument in call.Arguments().Where(argument => argument.Parameter?.RefKind is RefKind.Ref or RefKind.Out))
        {
            if (argument.Value is IDeclarationExpressionOperation { Expression: ILocalReferenceOperation declared })
            {
                _variables.Declare(declared.Local, removes ? Claim.Outright : null);
            }
            else if (argument.Value is not IInterpolatedStringHandlerCreationOperation)
            {
                Forget(argument.Value, Flaws.Reference);
            }
        }

        Walk((call as IObjectCreationOperation)?.Initializer);
        return claim;
    }

    /// <summary>Whether all that was put into a collection was checked as a store: a member of a class of the state holds it, and its type is surely one of the state.</summary>
    private bool HoldsOnlyOwned(IOperation? collection, INamedTypeSymbol type) => collection is IMemberReferenceOperation { Member: { IsStatic: false } holder }
        && holder.IsStored() && !holder.CanBeOverridden() && proofs.HasBody(holder) && _state.SurelyContains(holder.ContainingType)
        && _state.Shapes.Any(shape => shape.Type.IsSame(type)) && !_state.HoldsOpaque(type);

    private Claim? Pass(IArgumentOperation argument, bool isStored, bool isReturned)
    {
        if (isStored)
        {
            Store(argument.Value);
            return isReturned ? null : Claim.Outright;
        }

        return isReturned ? Take(argument.Value) : Borrow(argument.Value) ?? Claim.Outright;
    }

    private Claim? ResultOfForeign(IMethodSymbol method, IOperation call, bool removes) =>
        removes || proofs.Foreign.MakesAnew(method, call) || (call is IObjectCreationOperation && _state.ShapeOf(call.Type!) is { Form: TypeForm.Object } made && !made.Arguments.Any(_state.IsUnique))
            ? Claim.Outright
            : null;

    /// <summary>A copy shares all members with its original that it does not set, so it is owned if it sets all that matter, or takes the place of an original that was.</summary>
    private Claim? Copy(IWithOperation copy, bool isTaken)
    {
        string[] assigned = [.. copy.Initializer.Initializers.OfType<IAssignmentOperation>().Select(one => one.Target.Symbol()?.Name ?? "")];
        bool sharesNothing = _state.ShapeOf(copy.Type!).Object is { } shape && shape.Members.All(one => !_state.IsUnique(one.Type) || assigned.Contains(one.Name));
        Claim? claim = Visit(copy.Operand, isTaken && !sharesNothing);
        Walk(copy.Initializer);
        return claim;
    }
}
