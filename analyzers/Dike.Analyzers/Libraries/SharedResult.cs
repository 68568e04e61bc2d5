using System.Globalization;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>An <see cref="Alias"/> of what a member gives out, as far as <see cref="Facts"/> can hold it: the list behind a getter is the state, wherever the getter stands.</summary>
/// <param name="Exit">Where it is given out; see <see cref="ExitOf"/>.</param>
/// <param name="Ordinal">Of the parameter that it comes from; <see cref="Alias.Receiver"/> for <c>this</c>.</param>
/// <param name="Way">One of the constants, or else it is a part of that, and this the name of its class in metadata.</param>
internal sealed record SharedResult(string Exit, int Ordinal, string Way)
{
    private const string Whole = "=";
    private const string Items = "[]";
    private const string View = "~";

    public string OrdinalAsText => Ordinal.ToString(CultureInfo.InvariantCulture);

    /// <param name="parameter">An <c>out</c> parameter or a callback; null for the result.</param>
    /// <param name="argument">The ordinal of what the callback is given.</param>
    public static string ExitOf(IParameterSymbol? parameter, int? argument = null) => FormattableString.Invariant($"{parameter?.Ordinal} {argument}").TrimEnd();

    public static IEnumerable<SharedResult> Of(IMethodSymbol method, DeterminismEngine engine)
    {
        CallAliases calls = new AliasFinder(engine, method).Calls;
        IEnumerable<SharedResult> returned =
            from output in method.Parameters.Where(parameter => parameter.RefKind == RefKind.Out).Concat<IParameterSymbol?>(method.MethodKind == MethodKind.Constructor ? [] : [null])
            where !Mutability.IsPlain(output?.Type ?? method.ReturnType)
            from result in Of(ExitOf(output), output?.Type ?? method.ReturnType, calls.Returned(method, output), method)
            select result;
        IEnumerable<SharedResult> calledBack =
            from callback in method.Parameters
            from given in (callback.Type as INamedTypeSymbol)?.DelegateInvokeMethod?.Parameters ?? []
            where !Mutability.IsPlain(given.Type)
            from result in Of(ExitOf(callback, given.Ordinal), given.Type, calls.ArgumentsOf(callback, method)[given.Ordinal], method)
            select result;
        return returned.Concat(calledBack);
    }

    /// <summary>As aliases of the callee.</summary>
    /// <param name="method">Its definition.</param>
    /// <param name="result">The type that the value has in a call of it.</param>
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

    private static IEnumerable<SharedResult> Of(string exit, ITypeSymbol type, IEnumerable<Alias> aliases, IMethodSymbol method) =>
        from alias in aliases
        where (alias.Root is null || alias.Root.ContainingSymbol.IsSame(method)) && !alias.Hops.Any(hop => hop.Member?.IsTransient() == true)
        let way = alias.IsView ? View
            : alias.IsItself ? alias.Hops.IsEmpty ? Whole : Premise.NameOf(alias.Hops.Last().Type)
            : alias.Holders.Length == 1 && alias.Holders[0].Member is null && SequenceTypes.IsCollection(type) ? Items
            : null
        where way is not null
        select new SharedResult(exit, (alias.Root as IParameterSymbol)?.Ordinal ?? Alias.Receiver, way);

    /// <summary>It tells a sorted dictionary from a hashed one.</summary>
    private ITypeSymbol BehindInterface(ITypeSymbol result, Compilation compilation) =>
        result is INamedTypeSymbol { TypeKind: TypeKind.Interface, Arity: > 0 } face
        && compilation.GetTypeByMetadataName(Way) is { } kind && kind.Arity == face.Arity && kind.IsOfFramework()
            ? kind.Construct([.. face.TypeArguments])
            : result;
}
