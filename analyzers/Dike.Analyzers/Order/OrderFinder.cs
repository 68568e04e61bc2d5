using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Finds where hash order enters one body: each hash collection that it takes out of a member or a container, unless that is proven to have the
/// same history on every replica, and what helpers return. <see cref="OrderTrail"/> checks the uses.
/// </summary>
internal sealed class OrderFinder(DeterminismEngine engine, ISymbol member, AliasFinder aliases)
{
    private const int MaxCallers = 4;

    public void Add(IOperation operation, MemberSummary summary) => summary.Findings.AddRange(Find(operation).Select(one => one.Finding));

    /// <summary>Whether every call of the method names it, so that items can be followed into it and out of it.</summary>
    public bool IsFollowed(ISymbol? method) =>
        method is IMethodSymbol { MethodKind: MethodKind.Ordinary or MethodKind.LocalFunction or MethodKind.PropertyGet }
            and IMethodSymbol { IsOverride: false, IsAsync: false }
        && engine.Reads(method) && !method.CanBeOverridden() && method.Name != "GetEnumerator"
        && (method.IsStatic || method.DeclaredAccessibility != Accessibility.Public
            || method.ContainingType.AllInterfaces.All(role => role.GetMembers(method.Name).IsEmpty));

    /// <summary>Whether a trail starts at the value, so that its order is checked wherever it is read.</summary>
    public bool IsSource(IOperation value) => SequenceTypes.IsHashed(value.Type) && OrderOf(value.Type!) switch
    {
        null => false,
        Condition.ByProcess => IsTakenOut(value) || (SequenceTypes.IsNew(value) && value.Type!.TypeKind != TypeKind.Interface),
        _ => IsTakenOut(value) && !HasNoState() && !IsSameEverywhere(value, MaxCallers),
    };

    private IEnumerable<Unordered> Find(IOperation value)
    {
        if (value is IMethodReferenceOperation group)
        {
            return OfMethodGroup(group);
        }

        if (Mutability.IsPlain(value.Type) || value.IsOverwritten())
        {
            return [];
        }

        if (value.Type!.Name == "PriorityQueue")
        {
            return OfHeap(value);
        }

        if (IsSource(value))
        {
            return Leaving(Trail().Follow(value, Items.Unknown with { AreEntries = value.Symbol()?.IsTransient() != true }), SourceAt(value));
        }

        if (HidesHashes(value))
        {
            return Leaving(ShownOrder.At(value, "this hides the type of the hash collections in it"), SourceAt(value));
        }

        return value is IInvocationOperation or IPropertyReferenceOperation && SequenceTypes.IsCollection(value.Type)
            ? ReturnedBy(CallAliases.MethodOf(value)).SelectMany(returned =>
                Leaving(Trail().Follow(value, returned.Items!), Through(value, returned)))
            : [];
    }

    private static IEnumerable<Unordered> Leaving(ShownOrder? shown, Finding source) => shown is null ? [] : [new(shown.Of(source), shown.Returned)];

    private static Finding Through(IOperation call, Unordered returned) =>
        returned.Finding with { Steps = returned.Finding.Steps.Insert(0, new Step(call.Name(), call.Syntax)) };

    /// <summary>A list of sets becomes a sequence of sequences.</summary>
    private static bool HidesHashes(IOperation value) => value is IConversionOperation { OperatorMethod: null, Operand.Type: { } source }
        && SequenceTypes.IsCollection(value.Type) && !value.Type.Parts().IsEmpty && !HoldsHashes(value.Type!)
        && source.AllInterfaces.Prepend(source).Any(role => role.Name == "IEnumerable" && HoldsHashes(role));

    private static bool HoldsHashes(ITypeSymbol type) => type.Parts().Any(part => SequenceTypes.IsHashed(part) || HoldsHashes(part));

    private OrderTrail Trail() => new(engine, this, aliases.Variables);

    private CatalogueRow? RowOf(ITypeSymbol? type) => engine.Catalogue.OfType(type?.Name == "Builder" ? type.ContainingType : type);

    private Condition? OrderOf(ITypeSymbol type) => RowOf(type) is { } row ? SequenceTypes.OrderOf(type, row.Condition) : Condition.ByHistory;

    private Finding SourceAt(IOperation value) => new(
        RowOf(value.Type) is { Verdict: Verdict.Error } row
            ? row : RowOf(engine.Compilation.GetTypeByMetadataName("System.Collections.Generic.Dictionary`2"))!,
        new Step(value.Name(), value.Syntax));

    /// <summary>A restore keeps the layout of a stored heap, but rebuilds a transient one in another order.</summary>
    private IEnumerable<Unordered> OfHeap(IOperation heap) => heap.Parent.Symbol()?.Name switch
    {
        "UnorderedItems" when heap.Symbol()?.IsTransient() == true => Leaving(Trail().Follow(heap, Items.Unknown), SourceAt(heap)),
        "Dequeue" or "TryDequeue" or "Peek" or "TryPeek" when heap is IMemberReferenceOperation && RowOf(heap.Type) is { } row
            && SequenceTypes.OrderOf(heap.Type!, row.Condition) is not null =>
            Leaving(ShownOrder.At(heap.Parent!, "items may have the same priority"), new Finding(row, new Step(heap.Name(), heap.Syntax))),
        _ => [],
    };

    /// <summary>Nobody follows what a delegate is given or gives back.</summary>
    private IEnumerable<Unordered> OfMethodGroup(IMethodReferenceOperation reference)
    {
        IEnumerable<Unordered> ofParameters =
            from parameter in IsFollowed(reference.Method) ? ((IMethodSymbol)reference.Method.Definition()).Parameters : []
            where SequenceTypes.IsHashed(reference.Method.Parameters[parameter.Ordinal].Type)
            from body in engine.BodyOf(reference.Method)
            from found in Leaving(Trail().OfVariable(parameter, body, Items.Unknown)?.Behind(reference), SourceAt(reference))
            select new Unordered(found.Finding with { IsInResult = false }, null);
        return ofParameters.Concat(SequenceTypes.IsCollection(reference.Method.ReturnType)
            ? ReturnedBy(reference.Method).SelectMany(returned => Leaving(ShownOrder.At(reference), Through(reference, returned)))
            : []);
    }

    private Unordered[] ReturnedBy(IMethodSymbol? method)
    {
        if (method?.Definition() is not { } helper || helper.IsOfFramework() || engine.Catalogue.Find(helper) is not null)
        {
            return [];
        }

        if (!engine.Reads(helper))
        {
            return [.. engine.NodeOf(Callee.Of(helper)).Summary.Findings.Where(fact => fact.IsInResult).Select(fact =>
                new Unordered(fact, Items.Unknown))];
        }

        return !IsFollowed(helper) ? [] : aliases.Calls.Inquiry.Ask<Unordered[]>(helper, [], inquiry =>
        {
            var inner = new OrderFinder(engine, helper, new AliasFinder(engine, helper, inquiry));
            return [.. engine.BodyOf(helper).SelectMany(body => body.Descendants()).SelectMany(inner.Find).Where(one => one.Items is not null)
                .GroupBy(one => (one.Items!.Key, one.Items.AreEntries, one.Items.Reads.Count)).Select(same => same.First())];
        });
    }

    /// <summary>Whether the value comes from a place to which no trail leads.</summary>
    private bool IsTakenOut(IOperation value) => value switch
    {
        IInstanceReferenceOperation => value.IsThis(),
        IFieldReferenceOperation or IArrayElementReferenceOperation or IImplicitIndexerReferenceOperation or IAwaitOperation => true,
        IConversionOperation cast => cast.Operand.Type is not null && !SequenceTypes.IsHashed(cast.Operand.Type) && !SequenceTypes.IsNew(cast.Operand)
            && (cast.OperatorMethod is not null || !cast.Conversion.IsImplicit),
        IParameterReferenceOperation { Parameter.ContainingSymbol: var owner } =>
            owner is not ITypeSymbol && (!IsFollowed(owner) || engine.Types.IsRoot(owner) || IsConverter(owner)),
        ILocalReferenceOperation local => aliases.Variables.UsesOf(local.Local, local).Any(use => use is IPatternOperation
            or IVariableDeclaratorOperation { Parent: IForEachLoopOperation }
            or ILocalReferenceOperation { IsDeclaration: true } or { Parent: IArgumentOperation { Parameter.RefKind: RefKind.Out or RefKind.Ref } }
            || use.Assignment() is IDeconstructionAssignmentOperation),
        IPropertyReferenceOperation { Property: var property } => property.IsStored() || !IsFollowed(property.GetMethod),
        IInvocationOperation call =>
            !IsFollowed(call.TargetMethod) ? !SequenceTypes.IsNew(call) : call.TargetMethod.OriginalDefinition.ReturnType is ITypeParameterSymbol,
        _ => false,
    };

    private bool IsConverter(ISymbol method) => method.IsStatic && engine.Types.ConvertingMethods.Contains(method, SymbolEqualityComparer.Default);

    /// <summary>A procedure gets only copies, and a machine's constructor runs before there is any history.</summary>
    private bool HasNoState() =>
        DocumentationIds.Scopes(member).OfType<IMethodSymbol>().Any(method => method.Parameters.Any(ProcedureShapes.IsContext)
        || (method.MethodKind == MethodKind.Constructor && engine.Types.IsPartOfMachine(method.ContainingType)));

    /// <summary>Every replica reads an argument or the result of a workflow's step from the same bytes, and fills a static alike.</summary>
    private bool IsSameEverywhere(IOperation value, int callers)
    {
        IOperation whole = aliases.Variables.OnlyValueOf(value);
        while (whole is IMemberReferenceOperation { Instance: { } owner } part && part.Member.IsStored())
        {
            whole = aliases.Variables.OnlyValueOf(owner);
        }

        if (whole is IAwaitOperation step && step.Operation.Symbol() is IMethodSymbol { IsAsync: false, IsExtensionMethod: true })
        {
            return true;
        }

        return aliases.Of(value) is { Length: > 0 } origins && Array.TrueForAll(origins, origin => origin.Root switch
        {
            IParameterSymbol { ContainingSymbol: IMethodSymbol method } parameter => engine.Types.IsPartOfMachine(method.ContainingType)
                && engine.Types.IsRoot(method) || IsAlwaysSent(method, parameter, callers),
            { IsStatic: true } table => engine.BodyOf(table).SelectMany(body => body.Descendants())
                .All(part => !SequenceTypes.IsHashed(part.Type) || OrderOf(part.Type!) != Condition.ByProcess),
            _ => false,
        });
    }

    /// <summary>Whether every call of a helper gives it such a value.</summary>
    private bool IsAlwaysSent(IMethodSymbol helper, IParameterSymbol parameter, int callers) =>
        callers > 0 && IsFollowed(helper) && !Implementations.IsPublic(helper) && !IsConverter(helper)
        && engine.Bodies.NamesOf(helper, engine.Cancellation).All(name =>
        {
            SemanticModel model = engine.Bodies.ModelOf(name.SyntaxTree);
            if (!helper.IsSame(model.GetSymbolInfo(name, engine.Cancellation).Symbol?.Definition()))
            {
                return true;
            }

            return (Places.AccessOf(name).Parent as InvocationExpressionSyntax) is { } call
                && model.GetOperation(call, engine.Cancellation) is { } made && CallAliases.ValueOf(made, parameter.Ordinal) is { } given
                && model.GetEnclosingSymbol(call.SpanStart, engine.Cancellation) is { } caller
                && new OrderFinder(engine, caller, new AliasFinder(engine, caller)).IsSameEverywhere(given, callers - 1);
        });

    /// <param name="Finding">What to say, with the way to the collection.</param>
    /// <param name="Items">The items, if the body only returns them.</param>
    private sealed record Unordered(Finding Finding, Items? Items);
}
