using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Knows the values that no two items of a loop have in common: the item itself, its key, its id, and what is built around one of them.
/// </summary>
/// <param name="loop">The loop.</param>
/// <param name="scope">Its operation: a loop, a lambda, or the body of a helper.</param>
/// <param name="variables">Finds the values of locals.</param>
/// <param name="ambiguous">The parameters of a helper whose arguments are not such values.</param>
internal sealed class ItemKeys(OrderedLoop loop, IOperation scope, Variables variables, IParameterSymbol[] ambiguous)
{
    private const int MostSteps = 8;

    public bool IsOwn(IOperation key) => IsOwn(key, MostSteps);

    private static bool IsNamedKey(string name) =>
        name.Equals("id", StringComparison.OrdinalIgnoreCase) || name.Equals("key", StringComparison.OrdinalIgnoreCase);

    /// <summary><c>Id</c>, or <c>OrderId</c> of an <c>Order</c> or a <c>RestingOrder</c>.</summary>
    private static bool IsIdOf(ITypeSymbol? item, string name) => IsNamedKey(name)
        || (name.EndsWith("Id", StringComparison.Ordinal)
            && item?.Name.EndsWith(name.Substring(0, name.Length - 2), StringComparison.Ordinal) == true);

    private bool IsOwn(IOperation key, int steps) => steps > 0 && variables.OnlyValueOf(key) switch
    {
        var value when !loop.DependsOnItem(value) => false,
        ILocalReferenceOperation local when local != key.Unconverted() => IsOwn(local, steps - 1),
        ILocalReferenceOperation local => IsOwn(local.Local),
        IParameterReferenceOperation { Parameter: var parameter } =>
            !ambiguous.Any(one => one.Ordinal == parameter.Ordinal && parameter.ContainingSymbol.IsSame(one.ContainingSymbol.Definition())),
        IMemberReferenceOperation { Member: IPropertySymbol { IsIndexer: true } } item => IsCounted(item.Arguments().FirstOrDefault()?.Value),
        IArrayElementReferenceOperation item => IsCounted(item.Indices[0]),
        IMemberReferenceOperation { Member.Name: "Key", Instance: { Type.Name: "KeyValuePair" } pair } => IsOwn(pair, steps - 1),
        IMemberReferenceOperation part => IsIdOf(part.Instance?.Type, part.Member.Name) || IsMutableObject(part.Type) || KeyMembers.Repeats(part),
        IInvocationOperation { TargetMethod.Name: "ToString", Instance: { } shown } => IsOwn(shown, steps - 1),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Add or BinaryOperatorKind.Subtract } sum =>
            sum.Type?.SpecialType == SpecialType.System_String ? HasOwnPart(sum, steps) : IsShifted(sum, steps),
        var value => value is ITupleOperation or IInterpolatedStringOperation or IInterpolationOperation or IObjectCreationOperation
            or IArgumentOperation
            && HasOwnPart(value, steps),
    };

    /// <summary>The state holds each such object once.</summary>
    private static bool IsMutableObject(ITypeSymbol? type) => type is { IsReferenceType: true, IsRecord: false } && Mutability.CanChange(type);

    private bool HasOwnPart(IOperation whole, int steps) => whole.ChildOperations.Any(part => IsOwn(part, steps - 1));

    private bool IsShifted(IBinaryOperation sum, int steps) => HasOwnPart(sum, steps) && !sum.ChildOperations.All(loop.DependsOnItem);

    private bool IsCounted(IOperation? index) => scope is IForLoopOperation counting && counting.Locals.Any(one => one.IsSame(index.Symbol()));

    private bool IsOwn(ILocalSymbol local)
    {
        if (IsNamedKey(local.Name) || IsMutableObject(local.Type))
        {
            return true;
        }

        if (scope is not ILoopOperation own || !own.Locals.Any(local.IsSame))
        {
            return false;
        }

        // A whole item counts even if another equals it, because both then bring the same values.
        return own is not IForEachLoopOperation each
            || each.LoopControlVariable.DescendantsAndSelf().OfType<ITupleOperation>().FirstOrDefault() is not { } parts
            || (parts.Elements[0].Declares(local) && HasPairs(each.Collection.Unconverted().Type));
    }

    private static bool HasPairs(ITypeSymbol? items) => items is not null
        && items.AllInterfaces.Prepend(items).Any(face => face.Name == "IEnumerable" && face.Parts().FirstOrDefault()?.Name == "KeyValuePair");
}
