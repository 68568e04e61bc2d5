using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>
/// Works out, on demand, which objects from outside a value of one body may be or hold. Where it loses the track it says none: a miss, never a false alarm.
/// One instance per body and thread.
/// </summary>
internal sealed class AliasFinder
{
    private const int MaxAliases = 16;

    private const int MaxNesting = 64;

    private readonly DeterminismEngine _engine;
    private readonly ISymbol _member;
    private readonly bool _isReply;
    private readonly Dictionary<IOperation, Alias[]> _known = [];
    private int _nesting;

    /// <param name="engine">The engine.</param>
    /// <param name="member">Whose body it is.</param>
    /// <param name="inquiry">The one that has led here from a caller; null if none has.</param>
    public AliasFinder(DeterminismEngine engine, ISymbol member, Inquiry? inquiry = null)
    {
        (_engine, _member) = (engine, member);
        _isReply = member is IMethodSymbol method && engine.Types.IsReplyCode(method);
        Calls = new CallAliases(engine, this, inquiry ?? new(engine));
        Variables = new Variables(this, engine.Bodies);
    }

    public CallAliases Calls { get; }

    public Variables Variables { get; }

    /// <summary>Without a limit at each step their number grows by powers.</summary>
    public static Alias[] Few(IEnumerable<Alias> all)
    {
        if (all is Alias[] { Length: < 2 } ready)
        {
            return ready;
        }

        Alias[] few = [];
        using IEnumerator<Alias> each = all.GetEnumerator();
        while (few.Length < MaxAliases && each.MoveNext())
        {
            few = Array.IndexOf(few, each.Current) < 0 ? [.. few, each.Current] : few;
        }

        return few;
    }

    public Alias[] Of(IOperation? value)
    {
        if (value is null || Mutability.IsPlain(value.Type) || _nesting == MaxNesting)
        {
            return [];
        }

        if (!_known.TryGetValue(value, out Alias[]? aliases))
        {
            // In node = node.Next the value is made of itself, which adds nothing.
            _known[value] = [];
            _nesting++;
            IEnumerable<Alias> found = Find(value);
            _known[value] = aliases = Few(found);
            _nesting--;
        }

        return aliases;
    }

    /// <summary>The objects that change when a member of the value is assigned. A struct is part of the place where it stands; a copy of it is nobody's.</summary>
    public IEnumerable<Alias> Changed(IOperation? value) => value is { Type.IsValueType: true } && !Mutability.IsWindow(value.Type) ? Owners(value) : Of(value);

    /// <summary>A copy of a struct is nobody's, but it refers to the objects that its original does: unless it may have been given others.</summary>
    public IEnumerable<Alias> OfCopiedStruct(IOperation? value) => value is not { Type: { IsValueType: true } type } || Mutability.IsWindow(type) || Of(value).Length == 0 || Owners(value).Any() ? [] : OfClone(value);

    /// <summary>The same of any copy that is made field by field.</summary>
    public IEnumerable<Alias> OfClone(IOperation? value) => value?.Type is not { } type ? [] :
        from stored in type.Levels().SelectMany(level => level.GetMembers()).OfType<IFieldSymbol>()
        let member = stored.AssociatedSymbol ?? stored
        where !stored.IsStatic && !Mutability.IsPlain(stored.Type) && (stored.IsReadOnly || ((type.IsTupleType || _engine.Reads(member)) && !IsAssignedLater(member)))
        from shared in Of(value).Enter(stored.Type, member).HeldAs(stored.Type, member)
        select shared;

    /// <summary>The objects that change when the place is assigned.</summary>
    public IEnumerable<Alias> Owners(IOperation place) => place switch
    {
        IInstanceReferenceOperation when place.IsThis() => [Alias.This],
        IInvocationOperation { TargetMethod.ReturnsByRef: true } =>
            place.Subject() is { Parent: IArgumentOperation { Parameter.RefKind: RefKind.Ref } } origin ? Owners(origin) : Changed(place.Subject()),
        IPropertyReferenceOperation { Property.ReturnsByRef: false } when place.Assignment() is null => [],
        IMemberReferenceOperation { Member: var member } when member.IsTransient() => Changed(place.Receiver()).Select(owner => owner.Enter(new Hop(place.Type!, member))).OfType<Alias>(),
        IPropertyReferenceOperation { Property.IsAbstract: true } when Calls.RunBy(place)?.AssociatedSymbol is { } only && only.IsTransient() => [Alias.This.Enter(new Hop(place.Type!, only))!],
        IMemberReferenceOperation member => Changed(member.Instance),
        IArrayElementReferenceOperation or IImplicitIndexerReferenceOperation or IInlineArrayAccessOperation => Changed(place.ChildOperations.First()),
        IParameterReferenceOperation { Parameter: var parameter } when IsField(parameter) => [Alias.This],
        IParameterReferenceOperation { Parameter: { RefKind: RefKind.Ref or RefKind.Out } parameter } => [RootOf(parameter)],
        ILocalReferenceOperation { Local.IsRef: true } local => Variables.OwnersBehind(local),
        IConditionalOperation { IsRef: true, WhenFalse: { } otherwise } choice => Owners(choice.WhenTrue).Concat(Owners(otherwise)),
        _ => [],
    };

    /// <summary>What a parameter is when the body starts.</summary>
    public IEnumerable<Alias> Of(IParameterSymbol parameter, IOperation use) =>
        IsField(parameter) ? new[] { Alias.This }.Enter(parameter.Type, parameter)
        : parameter.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.AnonymousFunction } owner && LambdaOf(owner, use) is { } function ? Calls.GivenTo(function, parameter)
        : new[] { RootOf(parameter) };

    private static IOperation? LambdaOf(IMethodSymbol symbol, IOperation inside) => inside.Ancestors().FirstOrDefault(outer => outer is IAnonymousFunctionOperation lambda && lambda.Symbol.IsSame(symbol));

    /// <summary>The receiver of an extension block is passed as that of any member.</summary>
    private static Alias RootOf(IParameterSymbol parameter) => parameter.ContainingSymbol is INamedTypeSymbol ? Alias.This : Alias.Of(parameter);

    /// <summary>A parameter of a primary constructor, used in a method.</summary>
    private bool IsField(IParameterSymbol parameter) =>
        parameter.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor && !DocumentationIds.Scopes(_member).Any(constructor.IsSame);

    /// <summary>Whether anything of its name is, other than while an object is made.</summary>
    private bool IsAssignedLater(ISymbol member) => _engine.Remember(member.OriginalDefinition, () => _engine.Bodies.NamesOf(member, _engine.Cancellation).Where(name =>
        Places.MayBeChanged(Places.AccessOf(name)) && name.Parent?.Parent is not InitializerExpressionSyntax && name.FirstAncestorOrSelf<ConstructorDeclarationSyntax>() is null).Take(1).ToArray()).Length > 0;

    private IEnumerable<Alias> Find(IOperation value) => value switch
    {
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.PatternInput, Parent.Parent: IPropertySubpatternOperation { Parent: IPatternOperation pattern } } => Variables.MatchedBy(pattern),
        IInstanceReferenceOperation => value.IsThis() ? new[] { Alias.This } : [],
        ILocalReferenceOperation when _isReply && value.Function() is { } reply && !reply.Declares(value.Symbol()!) => OfCaptured(value),
        ILocalReferenceOperation or IParameterReferenceOperation => Variables.Of(value),
        IFieldReferenceOperation or IPropertyReferenceOperation => OfMember((IMemberReferenceOperation)value),
        IInvocationOperation or IObjectCreationOperation => Calls.ResultOf(value).Concat(OfInitializer((value as IObjectCreationOperation)?.Initializer)),
        _ when CallAliases.OperatorOf(value) is { } made && _engine.Reads(made) && !Mutability.IsWindow(value.Type) => Calls.ResultOf(value),
        IConversionOperation conversion => conversion.OperatorMethod is null || Mutability.IsWindow(value.Type) ? Of(conversion.Operand) : [],
        IArrayElementReferenceOperation or IImplicitIndexerReferenceOperation => OfElement(value, value.ChildOperations.First()),
        IConditionalAccessInstanceOperation receiver => Of(receiver.Accessed()),
        IConditionalAccessOperation access => Of(access.WhenNotNull),
        ISimpleAssignmentOperation assignment => Of(assignment.Value).Concat(assignment.Target is IMemberReferenceOperation ? Of(assignment.Target) : []),
        IConditionalOperation or ICoalesceOperation or ICoalesceAssignmentOperation or ITranslatedQueryOperation => value.ChildOperations.SelectMany(Of),
        ISwitchExpressionOperation choice => choice.Arms.SelectMany(arm => Of(arm.Value)),
        ITupleOperation { Type: INamedTypeSymbol { IsTupleType: true } type } tuple => tuple.Elements.Zip(type.TupleElements, (item, field) => Of(item).HeldAs(item.Type, field)).SelectMany(held => held),
        IAnonymousObjectCreationOperation => OfInitializer(value),
        IArrayCreationOperation { Initializer: { } items } => items.ElementValues.SelectMany(OfItem),
        ICollectionExpressionOperation collection => collection.Elements.SelectMany(OfItem),
        IWithOperation copy => OfCopy(copy).Concat(OfInitializer(copy.Initializer)),
        IDelegateCreationOperation creation => Captures.UsesIn(creation.Target).SelectMany(Of).AsViews(),
        _ => [],
    };

    private IEnumerable<Alias> OfCaptured(IOperation local) => Variables.Of(local).Where(alias => !Removals.IsTakenOut(alias, local, _engine));

    private IEnumerable<Alias> OfMember(IMemberReferenceOperation reference) => reference.Member switch
    {
        { IsStatic: true } member when member.IsStored() => member.IsFixed() && !member.IsOfFramework() ? [Alias.Of(member)] : [],
        IPropertySymbol { IsAbstract: true } when Calls.RunBy(reference)?.AssociatedSymbol is { IsAbstract: false } only =>
            only.IsStored() ? Of(reference.Instance).Enter(reference.Type, only) : Calls.ResultOf(reference),
        var member when member.IsStored() => Of(reference.Instance).Enter(reference.Type, member),
        var member when member.IsOfFramework() || member.IsAbstract => Of(reference.Instance).Enter(reference.Type),
        _ => Calls.ResultOf(reference),
    };

    /// <summary>A range of an array or list is a copy; one of a span is not.</summary>
    private IEnumerable<Alias> OfElement(IOperation element, IOperation collection) =>
        !element.Type.IsSame(collection.Type) ? Of(collection).Enter(element.Type)
        : Mutability.IsWindow(element.Type) ? Of(collection)
        : element.Type.Parts().SelectMany(item => Of(collection).Enter(item).HeldAs(item));

    private IEnumerable<Alias> OfItem(IOperation item) => item is ISpreadOperation spread ? Of(spread.Operand).Enter(spread.ElementType).HeldAs(spread.ElementType) : Of(item).HeldAs(item.Type);

    private IEnumerable<Alias> OfInitializer(IOperation? initializer) => initializer is null ? [] : initializer.ChildOperations.SelectMany(Variables.PutInBy);

    /// <summary>A copy shares with its original what it is not given anew.</summary>
    private IEnumerable<Alias> OfCopy(IWithOperation copy) =>
        from member in copy.Type.Levels().SelectMany(level => level.GetMembers()).OfType<IPropertySymbol>()
        where !member.IsStatic && !Mutability.IsPlain(member.Type) && member.IsStored() && !copy.Initializer.Initializers.Any(given => (given as IAssignmentOperation)?.Target.Symbol().IsSame(member) == true)
        where !member.ContainingType.InstanceConstructors.Any(constructor => !constructor.IsImplicitlyDeclared && ConstructorSteps.IsCopyConstructor(constructor))
        from shared in Of(copy.Operand).Enter(member.Type, member).HeldAs(member.Type, member)
        select shared;
}
