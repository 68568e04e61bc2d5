using System.Globalization;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>An <see cref="Alias"/> of what a member returns, as far as <see cref="Facts"/> can hold it: the list behind a getter is the state, wherever the getter stands.</summary>
/// <param name="Ordinal">Of the parameter that it comes from; <see cref="Alias.Receiver"/> for <c>this</c>.</param>
/// <param name="Way">One of the constants, or else it is a part of that, and this the name of its class in metadata.</param>
internal sealed record SharedResult(int Ordinal, string Way)
{
    private const string Whole = "=";
    private const string Items = "[]";
    private const string View = "~";

    public string OrdinalAsText => Ordinal.ToString(CultureInfo.InvariantCulture);

    public static IEnumerable<SharedResult> Of(IMethodSymbol method, DeterminismEngine engine) => method.MethodKind == MethodKind.Constructor || Mutability.IsPlain(method.ReturnType) ? [] :
        from alias in new AliasFinder(engine, method).Calls.Returned(method, null)
        where (alias.Root is null || alias.Root.ContainingSymbol.IsSame(method)) && !alias.Hops.Any(hop => hop.Member?.IsTransient() == true)
        let way = alias.IsView ? View
            : alias.IsItself ? alias.Hops.IsEmpty ? Whole : Premise.NameOf(alias.Hops.Last().Type)
            : alias.Holders.Length == 1 && alias.Holders[0].Member is null && SequenceTypes.IsCollection(method.ReturnType) ? Items
            : null
        where way is not null
        select new SharedResult((alias.Root as IParameterSymbol)?.Ordinal ?? Alias.Receiver, way);

    /// <summary>As aliases of the callee.</summary>
    /// <param name="method">Its definition.</param>
    /// <param name="result">The type that a call of it has.</param>
    /// <param name="compilation">The caller's.</param>
    public IEnumerable<Alias> AliasesOf(IMethodSymbol method, ITypeSymbol result, Compilation compilation)
    {
        Alias[] root = [Alias.Of(method.Parameters.ElementAtOrDefault(Ordinal))];
        return Way switch
        {
            Whole => root,
            View => root.AsViews(),
            Items => result.Parts().SelectMany(item => root.Enter(item).HeldAs(item)),
            _ => root.Enter(BehindInterface(result, compilation), method.AssociatedSymbol ?? method),
        };
    }

    /// <summary>It tells a sorted dictionary from a hashed one.</summary>
    private ITypeSymbol BehindInterface(ITypeSymbol result, Compilation compilation) =>
        result is INamedTypeSymbol { TypeKind: TypeKind.Interface, Arity: > 0 } face
        && compilation.GetTypeByMetadataName(Way) is { } kind && kind.Arity == face.Arity && kind.IsOfFramework()
            ? kind.Construct([.. face.TypeArguments])
            : result;
}
