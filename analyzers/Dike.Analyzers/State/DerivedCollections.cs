using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Libraries;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>
/// Finds an heir of <c>List</c> or the like, and a <c>Dog[]</c> as an <c>Animal[]</c>, on its way into a member. Nodes do not look at the class of a collection, for each command would pay for that.
/// Whether the member is state is left to the machine.
/// </summary>
internal static class DerivedCollections
{
    /// <summary>Through how many locals it is followed.</summary>
    private const int MostLocals = 2;

    public static void Add(IOperation operation, BodyCollector body)
    {
        if (operation.Kind != OperationKind.Conversion || operation is not IConversionOperation { Type: { } declared, Operand.Type: { } actual } conversion || !HidesItsClass(conversion))
        {
            return;
        }

        foreach (ISymbol member in PlacesOf(conversion, body, MostLocals).Where(member => Keeps(member) && !IsRefilled(member, declared, body)))
        {
            var step = new Step(null, conversion.Syntax, $"{actual.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat)} in {member.Name}");
            string advice = declared is IArrayTypeSymbol ? "only the restored array would take items of other classes; store a copy, [.. items]" : "store a copy of the declared class, and what else it has in members of their own";

            // The class of an array shows only if code assigns its items.
            Verdict verdict = declared is IArrayTypeSymbol ? Verdict.Warning : Verdict.Error;
            body.Summary.Findings.Add(new(Fault.DerivedCollection, verdict, advice, [step]) { Premise = new(Premise.NameOf(member.ContainingType)) });
        }
    }

    private static bool HidesItsClass(IConversionOperation conversion) => conversion.Conversion is { IsReference: true, IsImplicit: true, IsIdentity: false }
        && (conversion.Type is IArrayTypeSymbol || (conversion.Type is INamedTypeSymbol { TypeKind: TypeKind.Class, Arity: > 0 } collection && TypeClassifier.HasCodec(collection)));

    private static bool Keeps(ISymbol member) => !member.IsStatic && member.IsStored() && !member.IsTransient();

    /// <summary>A restore runs the machine's constructor, and keeps the collections that this has made for its members.</summary>
    private static bool IsRefilled(ISymbol member, ITypeSymbol declared, BodyCollector body) =>
        declared is not IArrayTypeSymbol && member.IsFixed() && member.TypeOfValue().IsSame(declared) && body.Engine.Types.IsPartOfMachine(member.ContainingType);

    /// <summary>The members that get a value, or hold the collection or the new object that does.</summary>
    private static IEnumerable<ISymbol> PlacesOf(IOperation value, BodyCollector body, int locals) => value.Parent switch
    {
        ITupleOperation values when values.User() is IDeconstructionAssignmentOperation assignment =>
            assignment.Target is ITupleOperation targets && targets != values ? Holders(targets.Elements.ElementAtOrDefault(values.Elements.IndexOf(value)), body, locals) : [],
        IConversionOperation { OperatorMethod: null, Type.TypeKind: not TypeKind.Interface } or IConditionalOperation or ICoalesceOperation or ISwitchExpressionArmOperation or ISwitchExpressionOperation
            or ICollectionExpressionOperation or IArrayInitializerOperation or IArrayCreationOperation or ITupleOperation => PlacesOf(value.Parent, body, locals),
        IFieldInitializerOperation initializer => initializer.InitializedFields,
        IPropertyInitializerOperation initializer => initializer.InitializedProperties,
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declared } => Behind(declared.Symbol, value, body, locals),
        IAssignmentOperation assignment when assignment.Value == value => Holders(assignment.Target, body, locals).Concat(PlacesOf(assignment, body, locals)),
        IArgumentOperation { Parent: IObjectCreationOperation { Type: { IsRecord: true } record } made, Parameter: { } parameter }
            when record.Levels().SelectMany(level => level.GetMembers(parameter.Name)).Any(member => Keeps(member) && member.TypeOfValue().IsSame(parameter.Type) && IsPositional(member)) =>
            PlacesOf(made, body, locals),
        IArgumentOperation { Parent: IInvocationOperation call, Parameter.OriginalDefinition.Type: ITypeParameterSymbol } when call.TargetMethod.IsOfFramework() && Mutators.Stores(call.TargetMethod) =>
            Holders(call.Subject(), body, locals),
        _ => [],
    };

    /// <summary>A property that a record declares itself may hold a copy of the parameter.</summary>
    private static bool IsPositional(ISymbol member) => member.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is ParameterSyntax;

    private static IEnumerable<ISymbol> Holders(IOperation? place, BodyCollector body, int locals) => place?.Unconverted() switch
    {
        IArrayElementReferenceOperation item => Holders(item.ArrayReference, body, locals),
        IPropertyReferenceOperation { Property.IsIndexer: true } item when item.Property.IsOfFramework() => Holders(item.Instance, body, locals),
        IMemberReferenceOperation { Instance: IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver } made } part => Keeps(part.Member) ? Holders(made, body, locals) : [],
        IMemberReferenceOperation reference => [reference.Member],
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver } made when made.Ancestors().OfType<IObjectOrCollectionInitializerOperation>().FirstOrDefault()?.Parent is { } owner =>
            owner is IMemberInitializerOperation nested ? Holders(nested.InitializedMember, body, locals) : PlacesOf(owner, body, locals),
        IConditionalAccessInstanceOperation tested => Holders(tested.Accessed(), body, locals),
        ILocalReferenceOperation local => Behind(local.Local, local, body, locals),
        _ => [],
    };

    /// <summary>Up to where the local gets another value.</summary>
    private static IEnumerable<ISymbol> Behind(ILocalSymbol local, IOperation within, BodyCollector body, int locals) => locals == 0 ? []
        : body.Engine.Bodies.UsesOf(local, within).OfType<ILocalReferenceOperation>().OrderBy(use => use.Syntax.SpanStart)
            .TakeWhile(use => use.Syntax.SpanStart <= within.Syntax.SpanStart || use.Assignment() is null).SelectMany(use => PlacesOf(use, body, locals - 1));
}
