using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>What a value has to do with the item whose code uses it.</summary>
[Flags]
internal enum ItemRole
{
    /// <summary>It is the same for all items.</summary>
    Shared = 0,
    Varying = 1,

    /// <summary>No different item has it.</summary>
    Key = 2 | Varying,

    /// <summary>It is the item.</summary>
    Whole = 4 | Key,

    /// <summary>It is an object of the state that no other item leads to.</summary>
    Own = 8 | Varying,

    /// <summary>The item's code has made it.</summary>
    New = 16 | Varying,
}

/// <summary>Knows the roles of values in the code that runs for each item, and in the helpers that this code enters.</summary>
internal sealed class ItemRoles(DeterminismEngine engine, Variables variables, Items items)
{
    private readonly Dictionary<ISymbol, (ItemRole Role, IOperation? Value)> _bound = new(SymbolEqualityComparer.Default);

    /// <summary>The loop or lambda, and the helpers that are running.</summary>
    public Stack<IOperation> Scopes { get; } = new();

    public ItemRole This { get; set; }

    public ItemRole Item { get; } = items.AreEntries ? ItemRole.Whole | ItemRole.Own : ItemRole.Whole;

    /// <summary>The place whose content a collection is, for <see cref="Access.Name"/>.</summary>
    public ISymbol? NameOf(IOperation collection) => Resolve(collection) switch
    {
        IMemberReferenceOperation { Member: var member } when member.IsStored() => member.OriginalDefinition,
        ILocalReferenceOperation local when SequenceTypes.IsNew(variables.OnlyValueOf(local)) => local.Local,
        IParameterReferenceOperation { Parameter: var sent } when engine.Types.IsHandler(sent.ContainingSymbol) => sent,
        var nested when EntryOf(nested) is not null || Of(collection).HasFlag(ItemRole.Own) => nested.Type,
        _ => null,
    };

    /// <summary>The table and the key of a value that is looked up.</summary>
    public static (IOperation Table, IOperation Key)? EntryOf(IOperation value) => value switch
    {
        IArrayElementReferenceOperation entry => (entry.ArrayReference, entry.Indices[0]),
        IPropertyReferenceOperation { Property.IsIndexer: true, Instance: { } table } entry when entry.Property.IsOfFramework() =>
            (table, entry.Arguments[0].Value),
        IInvocationOperation { TargetMethod.Name: "GetValueOrDefault", Arguments.Length: 2 } entry when entry.TargetMethod.IsOfFramework() =>
            entry.Instance is null ? (entry.Arguments[0].Value.Unconverted(), entry.Arguments[1].Value) : null,
        _ => null,
    };

    /// <summary>Whether each item has a variable of its own.</summary>
    public bool IsInside(ISymbol variable) => _bound.ContainsKey(variable) || Scopes.Any(scope => scope.Declares(variable));

    public void Bind(ISymbol variable, IOperation code, ItemRole role, IOperation? value = null) =>
        _bound[variable] = variables.UsesOf(variable, code).Any(use =>
            use is not ILocalReferenceOperation { IsDeclaration: true } && use.Assignment() is not null)
            ? (ItemRole.Varying, null)
            : (role, value);

    public void Bind(IForEachLoopOperation loop)
    {
        if (loop.LoopControlVariable is IVariableDeclaratorOperation whole)
        {
            Bind(whole.Symbol, loop, Item);
            return;
        }

        IOperation[] parts = [.. loop.LoopControlVariable.DescendantsAndSelf().OfType<ITupleOperation>().Take(1).SelectMany(tuple => tuple.Elements)];
        for (int index = 0; index < parts.Length; index++)
        {
            if (((parts[index] as IDeclarationExpressionOperation)?.Expression ?? parts[index]) is ILocalReferenceOperation part)
            {
                bool isKey = items.Key == $"Item{index + 1}"
                    || (items.Key == "Key" && index == 0 && SequenceTypes.HasPairs(loop.Collection.Unconverted().Type));
                Bind(part.Local, loop, PartOf(Item) | (isKey ? ItemRole.Key : ItemRole.Varying));
            }
        }
    }

    /// <summary>The value behind conversions, parameters of helpers, and locals that only name it. A new collection goes by its local.</summary>
    public IOperation Resolve(IOperation value) => value.Unconverted() switch
    {
        IConditionalAccessInstanceOperation receiver when receiver.Accessed() is { } accessed => Resolve(accessed),
        ICoalesceAssignmentOperation made => Resolve(made.Target),
        IParameterReferenceOperation use when _bound.TryGetValue(use.Parameter, out var given) && given.Value is not null => given.Value,
        ILocalReferenceOperation local when variables.OnlyValueOf(local) is var only && only != local && !SequenceTypes.IsNew(only) => Resolve(only),
        var other => other,
    };

    /// <summary>Whether different keys of items are different keys of this table.</summary>
    public bool KeepsKeysApart(IOperation table) =>
        (items.Table is not null && items.Table.IsSame(NameOf(table)))
            || new TotalOrders(engine).KeepsKeysApart(variables.OnlyValueOf(Resolve(table)));

    public bool IsKeyed(IOperation table, IOperation? key) => key is not null && Of(key).HasFlag(ItemRole.Key) && KeepsKeysApart(table);

    public bool Varies(IOperation? value) => value is not null && value.DescendantsAndSelf().Any(part =>
        part is ILocalReferenceOperation or IParameterReferenceOperation || part.IsThis()
            ? Of(part) != ItemRole.Shared
            : part.Symbol() is IMethodSymbol { MethodKind: MethodKind.LocalFunction });

    public ItemRole Of(IOperation? value) => value switch
    {
        null => ItemRole.Shared,
        IConversionOperation { OperatorMethod: null, IsImplicit: true } conversion => Of(conversion.Operand),
        IConditionalAccessInstanceOperation receiver => Of(receiver.Accessed()),
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.PatternInput } => OfMatched(value.Parent?.Parent?.Parent),
        IInstanceReferenceOperation => value.IsThis() ? This : ItemRole.New,
        ILocalReferenceOperation or IParameterReferenceOperation when _bound.TryGetValue(value.Symbol()!, out var given) => given.Role,
        ILocalReferenceOperation local when IsInside(local.Local) => OfLocal(local),
        ILocalReferenceOperation or IParameterReferenceOperation => IsInside(value.Symbol()!) ? ItemRole.Varying : ItemRole.Shared,
        _ when EntryOf(value) is var (table, key) => OfEntry(table, key),
        IMemberReferenceOperation { Member: var member } part when member.IsStored() || member.ContainingType.Name == "KeyValuePair" => OfPart(part),
        _ when SequenceTypes.IsNew(value) => ItemRole.New,
        _ => Varies(value) ? ItemRole.Varying : ItemRole.Shared,
    };

    private static ItemRole PartOf(ItemRole owner) => owner & ItemRole.Own;

    /// <summary>A transient member may lead to any object of the state.</summary>
    private ItemRole OfPart(IMemberReferenceOperation part)
    {
        ItemRole owner = Of(part.Instance);
        ItemRole role = part.Member.IsTransient() ? owner & ItemRole.Varying : PartOf(owner);
        return owner.HasFlag(ItemRole.Whole) && TotalOrders.NameOf(part.Member) == items.Key ? role | ItemRole.Key : role;
    }

    private ItemRole OfEntry(IOperation table, IOperation key) =>
        IsKeyed(table, key) && Resolve(table) is IMemberReferenceOperation { Member: var member } && member.IsStored() && !member.IsTransient()
            ? ItemRole.Own
            : PartOf(Of(table)) | (Of(key) & ItemRole.Varying);

    private ItemRole OfMatched(IOperation? pattern) => pattern?.Parent is IIsPatternOperation test ? Of(test.Value) : ItemRole.Varying;

    private ItemRole OfLocal(ILocalReferenceOperation local)
    {
        IOperation[] uses = [.. variables.UsesOf(local.Local, local)];
        if (local.Local.IsRef || uses.Skip(1).Any(use => use.Assignment() is not null))
        {
            return ItemRole.Varying;
        }

        return uses[0] switch
        {
            IVariableDeclaratorOperation { Initializer.Value: var only } when !only.Contains(local) => Of(only),
            IVariableDeclaratorOperation { Parent: IForEachLoopOperation inner } => PartOf(Of(inner.Collection)) | ItemRole.Varying,
            IPatternOperation pattern => OfMatched(pattern),
            { Parent.Parent.Parent: IInvocationOperation { TargetMethod.Name: "TryGetValue" or "Remove", Instance: { } table } found }
                when found.TargetMethod.IsOfFramework() => OfEntry(table, found.Arguments[0].Value) | ItemRole.Varying,
            _ => ItemRole.Varying,
        };
    }
}
