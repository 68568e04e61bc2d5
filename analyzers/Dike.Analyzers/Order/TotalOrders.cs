using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>Proves that a sort or a comparer tells all different items apart. Items that tie would stay in hash order.</summary>
internal sealed class TotalOrders(DeterminismEngine engine)
{
    /// <summary>Whether a call has no comparer, or the ordinal one.</summary>
    public static bool HasExactComparer(IOperation call) => call.Given("IComparer", "IEqualityComparer", "Comparison") is not { } comparer
        || comparer.Unconverted().Symbol() is { Name: "Ordinal", ContainingType.Name: "StringComparer" };

    /// <summary>The name of a member, which for a tuple is its position.</summary>
    public static string NameOf(ISymbol member) =>
        member is IFieldSymbol field ? (field.CorrespondingTupleField ?? field.AssociatedSymbol ?? field).Name : member.Name;

    /// <summary>What the lambda of a call returns, if that is all that it does.</summary>
    public static IOperation? SelectedBy(IOperation call) =>
        (call.Given("Func") as IDelegateCreationOperation)?.Target is IAnonymousFunctionOperation { Body.Operations.Length: 1 } lambda
            ? (lambda.Body.Operations[0] as IReturnOperation)?.ReturnedValue
            : null;

    /// <summary>Whether values of the type that compare as equal are equal.</summary>
    public bool IsTotal(ITypeSymbol? type)
    {
        if (type is { IsTupleType: true } or { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T })
        {
            return type.Parts().All(IsTotal);
        }

        if (type is not INamedTypeSymbol || type.TypeKind == TypeKind.Interface || type.Methods("CompareTo").FirstOrDefault() is null)
        {
            return false;
        }

        // The comparison of a package is taken to keep the contract of IComparable. The project's own must use every member.
        IOperation[] code = [.. type.Methods("CompareTo").Where(engine.Reads).SelectMany(method => engine.BodyOf(method))];
        string[] compared = [.. code.SelectMany(body => body.Descendants()).OfType<IMemberReferenceOperation>().Select(use => NameOf(use.Member))];
        return !engine.Reads(type) || FieldsOf(type).All(field => compared.Contains(field.Name));
    }

    /// <summary>Whether a ranking, with those that it continues, goes by the key or by the whole item.</summary>
    public bool RanksByKey(IInvocationOperation ranking, Items items)
    {
        List<(string Path, ITypeSymbol? Type)> ranks = [];
        for (IOperation? step = ranking; step is IInvocationOperation call; step = ContinuedBy(call))
        {
            if (HasExactComparer(call) && SelectedBy(call) is { } rank)
            {
                AddRanks(rank, ranks);
            }
        }

        ITypeSymbol item = ranking.TargetMethod.TypeArguments[0];
        return Covers(ranks, "", item) || FieldsOf(item).Any(field => field.Name == items.Key && Covers(ranks, "." + field.Name, field.Type));
    }

    /// <summary>Whether a set or dictionary keeps different keys apart, as far as its type and its declaration show.</summary>
    /// <param name="table">Its creation, or the member that holds it.</param>
    public bool KeepsKeysApart(IOperation table)
    {
        if (SequenceTypes.IsSorted(table.Type) && !IsTotal(table.Type.Parts().FirstOrDefault()))
        {
            return false;
        }

        IEnumerable<IOperation> made = table is not IMemberReferenceOperation { Member: var member } ? [table] : engine.BodyOf(member).Concat(
            from constructor in member.ContainingType.InstanceConstructors
            from body in engine.BodyOf(constructor)
            from use in engine.Bodies.UsesOf(member.OriginalDefinition, body)
            where use.Assignment() is not null
            select use.Assignment()!);
        return made.SelectMany(code => code.DescendantsAndSelf()).All(step => !step.Type.IsSame(table.Type) || HasExactComparer(step));
    }

    private static IOperation? ContinuedBy(IInvocationOperation ranking) =>
        ranking.TargetMethod.Name.StartsWith("ThenBy", StringComparison.Ordinal) ? ranking.Subject()?.Unconverted() : null;

    private static void AddRanks(IOperation rank, List<(string Path, ITypeSymbol? Type)> ranks)
    {
        if (rank is ITupleOperation or IUnaryOperation { OperatorKind: UnaryOperatorKind.Minus, OperatorMethod: null })
        {
            rank.ChildOperations.ToList().ForEach(part => AddRanks(part, ranks));
        }
        else if (PathOf(rank, rank.Function()!) is { } path)
        {
            ranks.Add((path, rank.Type));
        }
    }

    /// <summary>For example <c>.Key.Row</c>; empty for the item itself, and null for anything that is computed.</summary>
    private static string? PathOf(IOperation? value, IOperation lambda) => value switch
    {
        IParameterReferenceOperation item => item.Parameter.ContainingSymbol.IsSame(((IAnonymousFunctionOperation)lambda).Symbol) ? "" : null,
        IMemberReferenceOperation part when PathOf(part.Instance, lambda) is { } owner => $"{owner}.{NameOf(part.Member)}",
        _ => null,
    };

    /// <summary>The parts of a value, as its members are named.</summary>
    private static IEnumerable<(string Name, ITypeSymbol Type)> FieldsOf(ITypeSymbol type) =>
        from member in type.Levels().SelectMany(level => level.GetMembers())
        where member is { IsStatic: false, Name: not "EqualityContract" }
        where type.Name is "KeyValuePair" or "IGrouping" || type.IsAnonymousType ? member is IPropertySymbol : member is IFieldSymbol
        select (NameOf(member), member.TypeOfValue()!);

    private bool Covers(List<(string Path, ITypeSymbol? Type)> ranks, string path, ITypeSymbol type)
    {
        if (ranks.Exists(rank => rank.Path == path && IsTotal(rank.Type)))
        {
            return true;
        }

        bool isOnlyItsParts = type.IsTupleType || type.IsAnonymousType || type.Name == "KeyValuePair"
            || (engine.Reads(type) && (type.IsRecord || type.IsValueType));
        return isOnlyItsParts && ranks.Exists(rank => rank.Path.StartsWith(path + ".", StringComparison.Ordinal))
            && FieldsOf(type).All(field => Covers(ranks, $"{path}.{field.Name}", field.Type));
    }
}
