using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Finds code that needs the comparer or the class of a collection behind a sequence interface, where Dike keeps only an array.</summary>
internal static class HiddenCollections
{
    private const int MostSteps = 8;

    /// <param name="operation">Any operation in a type of the state.</param>
    /// <param name="holderOf">The member of the state that gets a value, or null.</param>
    /// <param name="engine">The engine.</param>
    public static Diagnostic? Check(IOperation operation, Func<IOperation, ISymbol?> holderOf, DeterminismEngine engine)
    {
        if (Downcast(operation) is ({ } value, { } wanted) && IsStoredSequence(value, engine) && !FitsAnArray(wanted))
        {
            return Report(operation, value.Symbol()!, $"it becomes an array, which is no {wanted.Name}");
        }

        return Views.IsSequence(operation.Type) && operation.Parent is not IConversionOperation && operation is not ILocalReferenceOperation
            && holderOf(operation) is { } holder && ComparerOf(operation, engine, MostSteps) is { } comparer
            ? Report(operation, holder, $"it becomes an array, whose Contains ignores {comparer}")
            : null;
    }

    private static Diagnostic Report(IOperation operation, ISymbol member, string loss) => Diagnostic.Create(
        DIKE0073_DerivedCollectionIsStored.Descriptor, operation.Syntax.GetLocation(), member.Name, loss,
        "declare a field with the collection's class, and expose the interface in a getter");

    private static (IOperation?, ITypeSymbol?) Downcast(IOperation operation) => operation switch
    {
        // As in 'items as List<T> ?? items.ToList()', which works with any class.
        IConversionOperation { IsTryCast: true, Parent: ICoalesceOperation } => default,
        IConversionOperation { Conversion: { IsReference: true, IsImplicit: false } } cast => (cast.Operand, cast.Type),
        IIsTypeOperation test => (test.ValueOperand, test.TypeOperand),
        IIsPatternOperation test => (test.Value, ((test.Pattern as INegatedPatternOperation)?.Pattern ?? test.Pattern).NarrowedType),
        _ => default,
    };

    private static bool IsStoredSequence(IOperation value, DeterminismEngine engine) => Views.IsSequence(value.Type)
        && value is IMemberReferenceOperation { Member: { IsStatic: false } member } && member.IsStored() && !member.IsTransient()
        && engine.States.IsExported(member.ContainingType);

    private static bool FitsAnArray(ITypeSymbol type) =>
        type is IArrayTypeSymbol or { Name: "IList" or "ICollection" or "Array" or "Object" } || Views.IsSequence(type);

    private static string? ComparerOf(IOperation value, DeterminismEngine engine, int steps)
    {
        value = value.Unconverted();
        if (steps == 0 || !(Views.IsSequence(value.Type) || IsKeyed(value.Type) || value.Symbol()?.Name == "Keys"))
        {
            return null;
        }

        IOperation? given = value.Arguments().FirstOrDefault(one => one.Parameter?.Name is "comparer" or "keyComparer" or "equalityComparer")?.Value;
        return given is not null && IsKeyed(value.Type)
            ? NameIfCustom(given)
            : SourcesOf(value, engine).Select(source => ComparerOf(source, engine, steps - 1)).FirstOrDefault(name => name is not null);
    }

    private static bool IsKeyed(ITypeSymbol? type) => type is not null && (SequenceTypes.PromisesNoOrder(type)
        || type.AllInterfaces.Any(face => face.Name is "ISet" or "IReadOnlySet" or "IDictionary" or "IReadOnlyDictionary"));

    /// <summary>The array keeps the order, so a sorting comparer matters only if it may take different items for equal.</summary>
    private static string? NameIfCustom(IOperation comparer) =>
        comparer.IsNull() || comparer.Unconverted().Symbol()?.Name is "Default" or "Ordinal" or "Comparer" or "KeyComparer"
        || (comparer.Type?.Name == "IComparer" && comparer.Unconverted().Type?.Name != nameof(StringComparer))
            ? null
            : comparer.Syntax.ToString();

    private static IEnumerable<IOperation> SourcesOf(IOperation value, DeterminismEngine engine) => value switch
    {
        _ when value.Symbol()?.Name is not ("Values" or "Reverse") && Views.Wrapped(value) is { } set => [set],
        IConditionalOperation or ICoalesceOperation when IsKeyed(value.Type) => value.ChildOperations,
        IInvocationOperation { Instance: { } set } call when call.TargetMethod.IsOfFramework() && IsKeyed(call.Type) => [set],
        IMemberReferenceOperation { Member: var member } when member.IsStored() && member.IsOf(engine.Compilation) =>
            engine.BodyOf(member).OfType<ISymbolInitializerOperation>().Select(initializer => initializer.Value),
        _ => Views.Origins(value, engine),
    };
}
