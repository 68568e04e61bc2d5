using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Follows a sequence back to what it shows, through wrappers, LINQ queries, locals and helpers.</summary>
internal static class Views
{
    private const int MostJumps = 3;

    /// <summary>The interfaces whose value Dike replaces with an array.</summary>
    public static bool IsSequence(ITypeSymbol? type) => type?.Name is "IReadOnlyList" or "IReadOnlyCollection" or "IEnumerable";

    public static bool IsLazyQuery(IOperation value) =>
        value is IInvocationOperation { TargetMethod: { OriginalDefinition.ReturnType.Name: "IEnumerable" or "IOrderedEnumerable" } method }
        && method.ContainingType.Is("System.Linq.Enumerable");

    /// <summary>The collection that a framework view reads, with its comparer if it is a set; null for other values.</summary>
    public static IOperation? Wrapped(IOperation value) => value.Symbol() switch
    {
        IPropertySymbol { Name: "Keys" or "Values" or "UnorderedItems" } => value.Receiver(),
        IMethodSymbol { Name: "AsReadOnly" or "AsEnumerable" or "GetViewBetween" or "Reverse" } => value.Subject(),
        IMethodSymbol { MethodKind: MethodKind.Constructor } when value.Type is { Name: "ArraySegment" } || Mutability.MayBeView(value.Type) =>
            value.Subject(),
        _ => null,
    } is { } collection && value.Symbol()!.IsOfFramework() ? collection : null;

    /// <summary>What is read each time a view or query is enumerated. Empty for a value that has its own items.</summary>
    public static IEnumerable<IOperation> ReadBy(IOperation value, DeterminismEngine engine, int jumps = MostJumps) => value.Unconverted() switch
    {
        ITranslatedQueryOperation query => ReadBy(query.Operation, engine, jumps),
        var query when IsLazyQuery(query) => query.Arguments().SelectMany(argument => argument switch
        {
            { Value: IDelegateCreationOperation function } => OwnMembersIn(function),
            { Parameter.OriginalDefinition.Type.Name: "IEnumerable" or "IOrderedEnumerable" } => Through(argument.Value, engine, jumps),
            _ => [],
        }),
        var view when Wrapped(view) is { } collection => Through(collection, engine, jumps),
        var other when jumps > 0 && (other is ILocalReferenceOperation || other.Receiver().IsThis()) => Origins(other, engine).SelectMany(origin =>
            origin.Parent?.Kind == OperationKind.YieldReturn ? OwnMembersIn(origin.Root()) : ReadBy(origin, engine, jumps - 1)),
        _ => [],
    };

    /// <summary>The initializer of a local that keeps it, or what a helper or getter returns.</summary>
    public static IEnumerable<IOperation> Origins(IOperation value, DeterminismEngine engine) => value.Symbol() switch
    {
        ILocalSymbol local when engine.Bodies.UsesOf(local, value).All(use => use.Assignment() is null) =>
            value.Root().Descendants().OfType<IVariableDeclaratorOperation>().Where(declared => declared.Symbol.IsSame(local))
                .Select(declared => declared.Initializer?.Value).OfType<IOperation>(),
        IMethodSymbol { MethodKind: MethodKind.Ordinary } method => ReturnedBy(method, engine),
        IPropertySymbol { GetMethod: { } getter } property when !property.IsStored() => ReturnedBy(getter, engine),
        _ => [],
    };

    private static IEnumerable<IOperation> ReturnedBy(IMethodSymbol method, DeterminismEngine engine) => method.IsOf(engine.Compilation)
        ? engine.BodyOf(method).SelectMany(body => body.Returns()).Select(exit => exit.ReturnedValue).OfType<IOperation>()
        : [];

    private static IEnumerable<IOperation> Through(IOperation source, DeterminismEngine engine, int jumps) =>
        ReadBy(source, engine, jumps).Prepend(source.Unconverted());

    private static IEnumerable<IOperation> OwnMembersIn(IOperation code) =>
        code.Descendants().Where(use => use is IMemberReferenceOperation && use.Receiver().IsThis());
}
