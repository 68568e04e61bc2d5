using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Lists what the code of one item reads and writes, with the helpers that it calls. Items can run in any order if no write of one conflicts with
/// an access of another (Bernstein, 1966). Code that cannot be listed is refused. One instance per loop or lambda.
/// </summary>
internal sealed partial class ItemCode(DeterminismEngine engine, Variables variables, Items items)
{
    private const int MaxSteps = 20_000;
    private const int MaxNesting = 200;

    private readonly List<IOperation> _exits = [];
    private readonly Stack<IOperation> _calls = new();
    private readonly Dictionary<Access, ShownOrder> _writes = [];
    private ShownOrder? _unproven;
    private IForEachLoopOperation? _loop;
    private bool _throws;
    private int _steps;
    private int _nesting;

    public ItemRoles Roles { get; } = new(engine, variables, items);

    /// <summary>Its accesses, and those of the lazy query that feeds it.</summary>
    public HashSet<Access> Accesses { get; } = [.. items.Reads];

    /// <summary>The shared collections that it fills, or whose free places it changes.</summary>
    public List<(IOperation Collection, IOperation Change, Items Items, ShownOrder Shown)> Filled { get; } = [];

    public ShownOrder? OfLoop(IForEachLoopOperation loop)
    {
        _loop = loop;
        Roles.Scopes.Push(loop);
        Roles.Bind(loop);
        Visit(loop.Body);
        bool mayBeCaught = loop.Ancestors().Any(outer => outer is ITryOperation { Catches.IsEmpty: false } attempt && attempt.Body.Contains(loop));
        ShownOrder? halfDone = mayBeCaught && _writes.Count > 0 ? ShownOrder.At(loop.Collection, "an exception may end the loop at any item") : null;
        return _unproven ?? FindConflict() ?? FindUnevenExit() ?? halfDone;
    }

    /// <param name="callback">A delegate whose first parameter gets the item.</param>
    /// <param name="mayWrite">Whether it is sure to run once for every item.</param>
    public ShownOrder? OfCallback(IOperation callback, bool mayWrite = false)
    {
        Roles.Scopes.Push(callback);
        switch ((callback as IDelegateCreationOperation)?.Target)
        {
            case IAnonymousFunctionOperation { Symbol.Parameters.IsEmpty: false } lambda:
                Roles.Bind(lambda.Symbol.Parameters[0], lambda, Roles.Item);
                Visit(lambda.Body);
                break;
            case IMethodReferenceOperation group:
                Call(group, group.Method, Roles.Item);
                break;
            default:
                Refuse(callback);
                break;
        }

        return _unproven ?? (mayWrite ? FindConflict() : _writes.Values.FirstOrDefault());
    }

    /// <summary>The consumer of a lazy query changes a collection while the query runs.</summary>
    public ShownOrder? OfChange(IOperation collection, IOperation change, AccessMode mode)
    {
        Note(new Access(Roles.NameOf(collection), Roles.Resolve(collection).Type, mode) { Write = change });
        return FindConflict();
    }

    private ShownOrder? FindConflict() => _writes.Where(write => Accesses.Any(write.Key.ConflictsWith))
        .Select(write => write.Value with { Why = "other items may read or write what this changes" }).FirstOrDefault();

    /// <summary>A loop may end early if it leaves no trace of how far it has come. A rejection rolls all traces back.</summary>
    private ShownOrder? FindUnevenExit()
    {
        if (_exits.FirstOrDefault() is not { } exit)
        {
            return null;
        }

        IOperation? value = (exit as IReturnOperation)?.ReturnedValue;
        bool isRejection = value is not null && Endings.IsRejection(value);
        bool isAlike = !_throws && !Roles.Varies(value) && _exits.TrueForAll(other => Commutations.IsSameCode(other, exit));
        bool onlySetsFlags = _writes.Keys.All(write =>
            write.Mode == AccessMode.Constant && _exits.Count == 1 && write.Write!.Parent?.Parent == exit.Parent
            && exit.Parent!.ChildOperations.All(step => step == exit || step is IExpressionStatementOperation));
        return isAlike && (isRejection || onlySetsFlags) ? null : ShownOrder.At(exit, "the order decides at which item the loop ends");
    }

    private ShownOrder Here(IOperation site) => _calls.Aggregate(ShownOrder.At(site), (shown, call) => shown.Behind(call));

    private void Refuse(IOperation site) => _unproven ??= Here(site);

    private void Note(Access access)
    {
        if (Accesses.Add(access) && access.Write is not null)
        {
            _writes[access] = Here(access.Write);
        }
    }

    private void Visit(IOperation? step)
    {
        if (step is null || _unproven is not null)
        {
            return;
        }

        if (++_steps > MaxSteps || _nesting > MaxNesting)
        {
            Refuse(step);
            return;
        }

        _nesting++;
        if (!TryVisitWhole(step))
        {
            NoteOwnPart(step);
            step.ChildOperations.ToList().ForEach(Visit);
        }

        _nesting--;
    }

    /// <returns>Whether its operands have been visited too, or need no visit.</returns>
    private bool TryVisitWhole(IOperation step)
    {
        switch (step)
        {
            case ILocalFunctionOperation or INameOfOperation or IDeclarationExpressionOperation:
                return true;
            case IThrowOperation thrown:
                _throws = true;
                return thrown.Exception?.Unconverted() is IObjectCreationOperation;
            case IConditionalOperation choice when Commutations.OfChoice(choice) is var (put, mode):
                Visit(put.Value);
                Write(put.Target, mode, put);
                return true;
            case IAssignmentOperation or IIncrementOrDecrementOperation:
                (AccessMode how, IOperation? operand) = Commutations.Of(step);
                Visit(operand);
                Write(step.ChildOperations.First(), how, step);
                return true;
            case IInvocationOperation or IObjectCreationOperation or IMethodReferenceOperation when step.Symbol() is IMethodSymbol method:
                Call(step, method);
                return true;
            case IPropertyReferenceOperation { Property.GetMethod: { } getter } read when !read.Property.IsStored():
                Call(step, getter);
                return true;
            default:
                return false;
        }
    }

    private void NoteOwnPart(IOperation step)
    {
        switch (step)
        {
            case { Kind: OperationKind.YieldReturn or OperationKind.Await or OperationKind.EventAssignment or OperationKind.Using }:
            case { Kind: OperationKind.UsingDeclaration } or IBranchOperation { BranchKind: BranchKind.GoTo }:
            case IVariableDeclaratorOperation { Symbol.IsRef: true } or IInvalidOperation:
                Refuse(step);
                break;
            case IReturnOperation when _loop is not null && _calls.Count == 0 && step.Function() == _loop.Function():
            case IBranchOperation jump when jump.Target.IsSame(_loop?.ExitLabel):
                _exits.Add(step);
                break;
            case ILocalReferenceOperation or IParameterReferenceOperation when !Roles.IsInside(step.Symbol()!):
                Note(new Access(step.Symbol(), null, AccessMode.Plain));
                break;
            case IMemberReferenceOperation part:
                Use(part.Instance, new Access(part.Member.OriginalDefinition, null, AccessMode.Plain));
                break;
            case IArrayElementReferenceOperation entry:
                UseContent(entry.ArrayReference, entry.Indices[0], AccessMode.Plain);
                break;
            case IForEachLoopOperation or ISpreadOperation or IImplicitIndexerReferenceOperation:
                UseContent(step.ChildOperations.First(), null, AccessMode.Plain);
                break;
            case not null when CallAliases.OperatorOf(step) is { } method && engine.Reads(method):
                Enter(step, method, null, ItemRole.Varying);
                break;
        }
    }

    private void Write(IOperation target, AccessMode mode, IOperation change)
    {
        object? constant = mode == AccessMode.Constant ? ((IAssignmentOperation)change).Value.ConstantValue.Value : null;
        switch (target)
        {
            case IDiscardOperation or IDeclarationExpressionOperation:
                break;
            case ITupleOperation several:
                several.Elements.ToList().ForEach(part => Write(part, AccessMode.Plain, change));
                break;
            case ILocalReferenceOperation or IParameterReferenceOperation when Roles.IsInside(target.Symbol()!):
            case IInstanceReferenceOperation when Roles.Of(target) == ItemRole.New:
                break;
            case ILocalReferenceOperation or IParameterReferenceOperation:
                Note(new Access(target.Symbol(), null, mode) { Write = change, Constant = constant });
                break;
            case var _ when ItemRoles.EntryOf(target) is var (table, key):
                Visit(table);
                Visit(key);
                UseContent(table, key, mode, change, fills: change is not (ICompoundAssignmentOperation or IIncrementOrDecrementOperation)
                    && SequenceTypes.IsKeyed(table.Type), constant);
                break;
            case IPropertyReferenceOperation { Property: var property } when !property.IsStored() || ObjectMember.HasAccessorBody(property):
                Call(target, property.GetMethod);
                Call(target, property.SetMethod);
                break;
            case IMemberReferenceOperation { Instance: { Type.IsValueType: true } whole }:
                Write(whole, mode, change);
                break;
            case IMemberReferenceOperation part:
                Visit(part.Instance);
                Use(part.Instance, new Access(part.Member.OriginalDefinition, null, mode) { Write = change, Constant = constant });
                break;
            default:
                Refuse(change);
                break;
        }
    }

    /// <returns>Whether other items may lead to the owner.</returns>
    private bool Use(IOperation? owner, Access access)
    {
        ItemRole role = Roles.Of(owner);
        if (role != ItemRole.New)
        {
            Note(role.HasFlag(ItemRole.Own) ? access with { Mode = AccessMode.Own, Constant = null } : access);
        }

        return role != ItemRole.New && !role.HasFlag(ItemRole.Own);
    }

    private void UseContent(
        IOperation collection, IOperation? key, AccessMode mode, IOperation? change = null, bool fills = false, object? constant = null)
    {
        IOperation place = Roles.Resolve(collection);
        if (change is null && (place.Type?.SpecialType == SpecialType.System_String || SequenceTypes.IsQuery(collection.Unconverted())))
        {
            // The arguments of a query have been read already.
            return;
        }

        bool isKeyed = Roles.IsKeyed(collection, key);
        var access = new Access(Roles.NameOf(collection), place.Type, isKeyed ? AccessMode.Keyed : mode)
        {
            Write = change,
            Constant = isKeyed ? null : constant,
        };
        if (!Use(collection, access) || !fills)
        {
            return;
        }

        if (mode != AccessMode.Remove && !Roles.KeepsKeysApart(collection))
        {
            _unproven ??= Here(change!) with { Why = "the comparer may take two items for one" };
        }

        bool areEntries = change is IInvocationOperation { TargetMethod.Name: "Add", Arguments.Length: 1 } add
            && Roles.Of(add.Arguments[0].Value).HasFlag(ItemRole.Own);
        Filled.Add((place, change!, Items.Unknown with { AreEntries = areEntries }, Here(change!)));
    }
}
