using Dike.Analyzers.Engine;
using Dike.Analyzers.Faults;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Items that rank the same stay in the order in which they came, so to sort a hash collection by score or age does not hide its order. Whether two can rank the same cannot be
/// proven: keys, GUIDs, what is named like the item's id and what a counter has dealt out are taken to be unique, and so is a tuple with one of them.
/// </summary>
internal static class Ties
{
    private static readonly string[] Ids = ["Id", "ID", "Key", "Number", "No", "Code", "Sequence", "Seq", "Serial", "Index", "Position", "Order", "Slot", "Version", "Revision", "Token"];

    public static bool AreLeftBy(IInvocationOperation ranking, DeterminismEngine engine) =>
        ranking.TargetMethod.Name is "OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending" or "MinBy" or "MaxBy"
        && SelectedBy(ranking) is { } rank
        && !IsUnique(rank)
        && !IsAllThatIsTaken(rank, ranking)
        && !RanksByAllMembers(ranking, rank.Receiver()?.Type)
        && !IsDealtOut(rank, engine);

    /// <summary>Whether it shows which of several items with one key <c>DistinctBy</c> has kept. Those with one id are taken to be the same.</summary>
    public static bool AreDroppedBy(IInvocationOperation distinct) =>
        SelectedBy(distinct) is IMemberReferenceOperation key && !IsNamedLikeId(key) && !IsAllThatIsTaken(key, distinct)
        && distinct.User() is not IInvocationOperation { TargetMethod.Name: "Count" or "LongCount" or "Any", Arguments.Length: 1 };

    /// <summary>Whether a condition such as <c>one.Score > best.Score</c> keeps the first of several equal items.</summary>
    public static bool AreLeftBy(IOperation condition, ISymbol best) =>
        condition.Descendants().OfType<IMemberReferenceOperation>().Where(rank => rank.Instance.Symbol().IsSame(best) && !Mutability.IsPlain(rank.Instance!.Type)).ToArray() is { Length: > 0 } ranks && !ranks.Any(IsUnique)
        || IsByLengthAlone([.. condition.Descendants().Where(use => use.Symbol().IsSame(best) && use.Type?.SpecialType == SpecialType.System_String && !use.IsTestedForNull())]);

    /// <summary><c>orders.Values.First(order => order.Id == id)</c> finds one at most, unless the id is only a part of the key.</summary>
    public static bool IsSoughtById(IInvocationOperation search) =>
        search.Subject()?.Unconverted() is IPropertyReferenceOperation { Property.Name: "Values", Instance.Type: { } table } && Mutability.IsPlain(table.Parts().FirstOrDefault()) && table.Parts().FirstOrDefault() is { IsTupleType: false }
        && SelectedBy(search) is { } test && test.Function()!.Returns().All(exit => exit.ReturnedValue is { } found && AsksForId(found, test.Function()!));

    public static IOperation? SelectedBy(IOperation? call, int argument = 1) =>
        (call.Arguments().ElementAtOrDefault(argument)?.Value as IDelegateCreationOperation)?.Target.Returns().FirstOrDefault()?.ReturnedValue?.Unconverted();

    public static bool IsUnique(IOperation rank) => rank.Unconverted() switch
    {
        IUnaryOperation negated => IsUnique(negated.Operand),
        ITupleOperation several => several.Elements.Any(IsUnique),
        IMemberReferenceOperation member =>
            (!IsForeignKey(member) && (IsNamedLikeId(member) || member.Type?.Name == "Guid")) || KeyMembers.Repeats(member),
        var other => other is IParameterReferenceOperation or { Type: null or { IsReferenceType: true } or { Name: "Guid" } } || IsNamedLikeId(other),
    };

    /// <summary><c>order.CustomerId</c> of an item that has an <c>Id</c> of its own: several may have the same.</summary>
    public static bool IsForeignKey(IOperation key) => key is IMemberReferenceOperation { Member.Name: { Length: > 2 } name, Instance.Type: { } item }
        && name.EndsWith("Id", StringComparison.Ordinal) && item.Levels().Any(level => !level.GetMembers("Id").IsEmpty);

    /// <summary>Of the prefixes of one text no two are equally long.</summary>
    private static bool IsByLengthAlone(IOperation[] texts) =>
        texts.Length > 0 && texts.All(text => text.Parent.Symbol()?.Name == "Length") && !texts[0].Root().Descendants().Any(test => test.Symbol()?.Name is "StartsWith" or "EndsWith");

    private static bool AsksForId(IOperation test, IOperation lambda) => test switch
    {
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd } => test.ChildOperations.Any(part => AsksForId(part, lambda)),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals } => test.ChildOperations.Where(side => side.DescendantsAndSelf().Any(part => part is IParameterReferenceOperation item && lambda.Declares(item.Parameter)))
            .ToArray() is { Length: 1 } sides && sides[0].Unconverted() is IMemberReferenceOperation { Member.Name: "Id", Instance: IParameterReferenceOperation },
        _ => false,
    };

    /// <summary>A member that only ever gets <c>++clock</c>, of a field of the machine that is never set back.</summary>
    private static bool IsDealtOut(IOperation rank, DeterminismEngine engine)
    {
        var steps = new Origins(engine, change => change.Kind == OperationKind.Increment || change.Parent is ISymbolInitializerOperation);
        Origins? values = null;
        values = new Origins(engine, value => value.Unconverted() switch
        {
            IIncrementOrDecrementOperation { Target: IMemberReferenceOperation counter } =>
                counter.Instance.IsThis() && engine.Types.IsPartOfMachine(counter.Member.ContainingType) && steps.AllHold(counter, holdsOfDefault: true),
            IParameterReferenceOperation passed => values!.AllHold(passed, holdsOfDefault: true),
            _ => false,
        });
        return rank is IMemberReferenceOperation { Member: var member } && member.IsStored() && values.AllHold(rank, holdsOfDefault: true);
    }

    public static bool IsNamedLikeId(IOperation rank) => Ids.Any(id => rank.Symbol()?.Name.EndsWith(id, StringComparison.Ordinal) == true);

    /// <summary><c>OrderBy(seat => seat.Row).ThenBy(seat => seat.Column)</c>: what ranks the same is the same.</summary>
    private static bool RanksByAllMembers(IOperation ranking, ITypeSymbol? item) => item is { IsRecord: true } or { IsTupleType: true }
        && item.GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic).All(field => ranking.DescendantsAndSelf().Where(step => step.Type?.Name == "IOrderedEnumerable")
            .Select(step => SelectedBy(step).Symbol()).Any(rank => ((rank as IFieldSymbol)?.CorrespondingTupleField ?? rank).IsSame(field.AssociatedSymbol ?? field.CorrespondingTupleField ?? field)));

    /// <summary>Of items that rank the same, the rank is the same.</summary>
    private static bool IsAllThatIsTaken(IOperation rank, IOperation ranked) => ranked.User() switch
    {
        IInvocationOperation { TargetMethod.Name: "Take" or "Skip" or "First" or "Last" or "FirstOrDefault" } some => IsAllThatIsTaken(rank, some),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } => ranked.Root().Descendants().Where(use => use.Symbol().IsSame(local.Symbol) && !local.Contains(use))
            .All(use => use.User() is IIsPatternOperation or IBinaryOperation || (use.Syntax.SpanStart > ranked.Syntax.SpanStart && IsAllThatIsTaken(rank, use))),
        IMemberReferenceOperation part => part.Member.IsSame(rank.Symbol()) || IsAllThatIsTaken(rank, part),
        var user => rank.Symbol()?.IsSame(((user as IConditionalAccessOperation)?.WhenNotNull ?? (user.Symbol()?.Name is "Select" or "Sum" ? SelectedBy(user) : null)).Symbol()) == true,
    };
}
