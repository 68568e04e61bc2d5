using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>A member of the state is written by its items, so a view in it becomes a copy. All replicas agree on that, but it is not what the code says.</summary>
internal static class DIKE0065_ViewIsStored
{
    public const string Id = "DIKE0065";

    /// <summary>Through how many locals a view is followed to a member.</summary>
    private const int MostLocals = 2;

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "View of a collection of the state is stored in the state",
        "'{0}' gets a view of '{1}', which a snapshot cannot hold as such; compute the view in a getter, or store a copy",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A view is written as its items and read back as an array of its own, which no longer shows what happens to the collection.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>In the code of a machine, or of a type of a state.</summary>
    public static IEnumerable<Diagnostic> Check(INamedTypeSymbol type, DeterminismEngine engine)
    {
        if (!engine.States.IsExported(type) || !StateTypes.Behind([type], part => part.IsOf(engine.Compilation)).SelectMany(part => part.GetMembers())
            .Any(member => member is IFieldSymbol field && HoldsView(field.Type) && IsWritten(field)))
        {
            return [];
        }

        // The generated import writes every member, which is no change of the state.
        IOperation[] code =
        [
            .. type.GetMembers().Where(member => member is not INamedTypeSymbol).SelectMany(member => engine.BodyOf(member)).Distinct()
                .Where(body => !body.Syntax.SyntaxTree.FilePath.EndsWith(".g.cs", StringComparison.Ordinal)).SelectMany(body => body.Descendants()),
        ];
        ISymbol? Holder(IOperation value) =>
            HolderOf(value, engine, MostLocals) is { } member && engine.States.IsExported(member.ContainingType) ? member : null;

        IEnumerable<Diagnostic> views =
            from view in code
            where view is not (IConversionOperation or ILocalReferenceOperation) || ShownBy(view) is not null
            where !Mutability.IsPlain(view.Type)
            let holder = Holder(view)
            where holder is not null
            from source in SourcesOf(view, type, code, engine).Where(source => !source.IsSame(holder)).Take(1)
            select Diagnostic.Create(Descriptor, view.Syntax.GetLocation(), holder.Name, source.Name);
        return views.Concat(code.Select(operation => HiddenCollections.Check(operation, Holder, engine)).OfType<Diagnostic>());
    }

    /// <summary>The members of the state whose later changes a value would show.</summary>
    private static IEnumerable<ISymbol> SourcesOf(IOperation view, INamedTypeSymbol type, IOperation[] code, DeterminismEngine engine) =>
        from shown in ShownBy(view) is { } direct ? [direct.Unconverted()] : Views.ReadBy(view, engine)
        let source = MemberBehind(shown, code)
        where source is not null && (engine.States.IsExported(source.ContainingType) || Implementations.IsBelow(type, source.ContainingType))
        where IsReadLate(shown, view, source, code) || (shown.Type is { } collection && Mutability.IsChangedInPlace(collection)
            && !IsReplacedBehind(view, shown, source, engine)
            && (view is { Type.Name: "Memory" } or IConversionOperation { Operand.Type.Name: "List" } || MayChange(source, code)))
        select source;

    /// <summary>A query's lambda sees each new value of a member.</summary>
    private static bool IsReadLate(IOperation shown, IOperation view, ISymbol source, IOperation[] code) =>
        shown.Function() is { } lambda && lambda != view.Function() && !source.IsFixed()
        && code.Any(use => source.IsSame(use.Symbol()?.OriginalDefinition) && use.Assignment() is not null);

    private static bool HoldsView(ITypeSymbol type) => MayBeView(type) || type.Parts().Any(HoldsView);

    private static bool MayBeView(ITypeSymbol type) =>
        type.Name is "IReadOnlyList" or "IReadOnlyCollection" or "IEnumerable" or "Memory" or "ReadOnlyMemory";

    private static bool IsWritten(ISymbol? member) => member is { IsStatic: false } && member.IsStored() && !member.IsTransient();

    /// <summary>The collection of which an operation makes a view; null if it makes none.</summary>
    private static IOperation? ShownBy(IOperation view) => view switch
    {
        IInvocationOperation { TargetMethod: { Name: "AsReadOnly" or "AsMemory" } method } when method.IsOfFramework() => view.Subject(),
        IObjectCreationOperation { Type: { Name: "ReadOnlyCollection" or "Memory" or "ReadOnlyMemory" } made } when made.IsOfFramework() => view.Subject(),
        IConversionOperation { Operand.Type: IArrayTypeSymbol, Type.Name: "Memory" or "ReadOnlyMemory" } conversion => conversion.Operand,
        IConversionOperation { Operand.Type: IArrayTypeSymbol or INamedTypeSymbol { Arity: > 0 }, Parent: not IArgumentOperation } conversion
            when Views.IsSequence(conversion.Type)
                && view.Root() is IConstructorBodyOperation or ISymbolInitializerOperation => conversion.Operand,
        _ => null,
    };

    /// <summary>The written member that gets a value, or a new object that is made with it.</summary>
    private static ISymbol? HolderOf(IOperation value, DeterminismEngine engine, int locals) => value.Parent switch
    {
        IConversionOperation or IConditionalOperation or ICoalesceOperation => HolderOf(value.Parent, engine, locals),
        ISwitchExpressionArmOperation or ICollectionExpressionOperation => HolderOf(value.Parent, engine, locals),
        ISwitchExpressionOperation choice when choice.Value != value => HolderOf(choice, engine, locals),
        IArgumentOperation { Parent: IObjectCreationOperation { Type: { } made } creation } argument
            when engine.States.IsExported(made) && MayBeView(value.Type!) && !IsCopiedBy(argument, engine) => HolderOf(creation, engine, locals),
        ISimpleAssignmentOperation { Parent: IObjectOrCollectionInitializerOperation { Parent: { } creation } } when MemberThatGets(value) is { } member =>
            HolderOf(creation, engine, locals) ?? (IsBesideItsCollection(value) ? member : null),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation { Symbol: var local } } when locals > 0 =>
            engine.Bodies.UsesOf(local, value).OfType<ILocalReferenceOperation>().Select(use => HolderOf(use, engine, locals - 1)).FirstOrDefault(found => found is not null),
        ISimpleAssignmentOperation { Target: var item } assignment when assignment.Value == value && OwnerOf(item) is { } owner => Written(owner),
        IArgumentOperation { Parent: IInvocationOperation { TargetMethod: var method } call, Parameter.OriginalDefinition.Type: ITypeParameterSymbol }
            when method.IsOfFramework() && Mutators.Stores(method) => Written(call.Subject()),
        _ => MemberThatGets(value),
    };

    /// <summary>Whether a constructor reads a sequence without storing it, as in <c>Items = [.. items]</c>.</summary>
    private static bool IsCopiedBy(IArgumentOperation argument, DeterminismEngine engine)
    {
        IParameterSymbol parameter = argument.Parameter!.OriginalDefinition;
        IOperation[] uses =
        [
            .. parameter.ContainingType.GetMembers().Where(member => member is not INamedTypeSymbol).SelectMany(member => engine.BodyOf(member))
                .SelectMany(body => body.Descendants()).Where(use => use.Symbol().IsSame(parameter)),
        ];
        return uses.Length > 0 && uses.All(use => MemberThatGets(use.Parent as ICoalesceOperation ?? use) is null);
    }

    /// <summary>The collection of which a place is an item, or null.</summary>
    private static IOperation? OwnerOf(IOperation place) => place switch
    {
        IArrayElementReferenceOperation item => item.ArrayReference,
        IPropertyReferenceOperation { Property.IsIndexer: true } item when item.Property.IsOfFramework() => item.Instance,
        _ => null,
    };

    private static ISymbol? Written(IOperation? collection) => collection switch
    {
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver } =>
            collection.Ancestors().OfType<IObjectCreationOperation>()
                .Select(made => MemberThatGets(made.Parent as IConversionOperation ?? (IOperation)made)).FirstOrDefault(),
        _ => IsWritten(collection.Symbol()) ? collection.Symbol()!.OriginalDefinition : null,
    };

    /// <summary>Whether one initializer gives a new object both the view and the variable that it shows: wherever that is stored, it is stored with both.</summary>
    private static bool IsBesideItsCollection(IOperation view) => ShownBy(view.Unconverted())?.Unconverted() is (ILocalReferenceOperation or IParameterReferenceOperation) and var shown
        && view.Parent!.Parent!.ChildOperations.OfType<ISimpleAssignmentOperation>().Any(other => other.Value.Unconverted().Symbol().IsSame(shown.Symbol()));

    private static ISymbol? MemberThatGets(IOperation value)
    {
        ISymbol? member = value.Parent switch
        {
            IFieldInitializerOperation initializer => initializer.InitializedFields[0],
            IPropertyInitializerOperation initializer => initializer.InitializedProperties[0],
            _ => TargetOf(value).Symbol(),
        };
        return IsWritten(member) ? member!.OriginalDefinition : null;
    }

    private static IOperation? TargetOf(IOperation value) => value.Parent switch
    {
        IConversionOperation conversion => TargetOf(conversion),
        IAssignmentOperation assignment when assignment.Value == value => assignment.Target,
        ITupleOperation tuple => (TargetOf(tuple) as ITupleOperation)?.Elements[tuple.Elements.IndexOf(value)],
        _ => null,
    };

    /// <summary>The written member that a value is, or that also gets the variable which it is.</summary>
    private static ISymbol? MemberBehind(IOperation value, IOperation[] code) => value.Unconverted() switch
    {
        ISimpleAssignmentOperation assignment => MemberBehind(assignment.Target, code),
        ILocalReferenceOperation or IParameterReferenceOperation =>
            code.Where(use => use.Symbol().IsSame(value.Unconverted().Symbol())).Select(MemberThatGets).FirstOrDefault(found => found is not null),
        var item when OwnerOf(item) is { } owner => MemberBehind(owner, code),
        var other => IsWritten(other.Symbol()) && !IsOfParameter(other) ? other.Symbol()!.OriginalDefinition : null,
    };

    private static bool IsOfParameter(IOperation? place) => place is not null && (place is IParameterReferenceOperation || IsOfParameter(place.Receiver()));

    /// <summary>The view is all that is left of the old collection.</summary>
    private static bool IsReplacedBehind(IOperation view, IOperation shown, ISymbol source, DeterminismEngine engine) =>
        shown is IMemberReferenceOperation
        && engine.Bodies.UsesOf(source, view).Any(use => use.Assignment()?.Syntax.Span.End > view.Syntax.Span.End);

    /// <summary>Of a collection that stays as it is, a copy is as good as a view; but a list itself is refused in two places.</summary>
    private static bool MayChange(ISymbol source, IOperation[] code) => source.DeclaredAccessibility != Accessibility.Private || code.Any(use =>
        source.IsSame(use.Symbol()?.OriginalDefinition) && use.User() switch
        {
            _ when use.Type.Parts().Any(Mutability.CanChange) => true,
            IVariableInitializerOperation or IConditionalAccessOperation or IConditionalOperation or IReturnOperation => true,
            IInvocationOperation call => !call.TargetMethod.IsOfFramework() || Mutators.ChangedBy(call).Any(changed => changed.Unconverted() == use),
            IPropertyReferenceOperation or IArrayElementReferenceOperation => use.User()!.Assignment() is not null,
            _ => false,
        });
}
