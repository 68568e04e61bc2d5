using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>A body as one call runs it: for certain type arguments, and on an object of a certain type. The node of the call graph.</summary>
/// <param name="Member">Its definition.</param>
/// <param name="Self">The type of <c>this</c>, or one that it derives from; null if no more is known than the member says.</param>
/// <param name="Types">What stands for type parameters. Only a bare parameter is ever replaced, so no new types are made and a generic recursion has finitely many nodes.</param>
internal sealed record Callee(ISymbol Member, ITypeSymbol? Self, ImmutableArray<(ITypeParameterSymbol Parameter, ITypeSymbol Argument)> Types)
{
    public static Callee Of(ISymbol member) => new(member.Definition(), null, []);

    /// <summary>A member of a generic class with the type arguments that the symbol has.</summary>
    public static Callee Closed(ISymbol member) => Of(member).Calling(member, null);

    public ITypeSymbol Resolve(ITypeSymbol type) => type is ITypeParameterSymbol ? Types.FirstOrDefault(pair => pair.Parameter.IsSame(type)).Argument ?? type : type;

    /// <summary>The node for a member that this one calls.</summary>
    public Callee Calling(ISymbol target, ITypeSymbol? receiver)
    {
        ImmutableArray<(ITypeParameterSymbol Parameter, ITypeSymbol)> types = target is IMethodSymbol { IsGenericMethod: true } or { ContainingType.IsGenericType: true }
            ? [.. target.TypeArguments().Select(pair => (pair.Parameter, Resolve(pair.Argument)))]
            : [];
        return target.IsNestedFunction()
            ? new Callee(target.Definition(), Self, types.AddRange(Types.Where(outer => !types.Any(own => own.Parameter.IsSame(outer.Parameter)))))
            : new Callee(target.Definition(), receiver is INamedTypeSymbol && Implementations.IsBelow(receiver, target.ContainingType) ? receiver : null, types);
    }

    public bool Equals(Callee? other) => other is not null && Member.IsSame(other.Member) && Self.IsSame(other.Self) && Types.SequenceEqual(other.Types, static (a, b) => a.Argument.IsSame(b.Argument));

    public override int GetHashCode() => SymbolEqualityComparer.Default.GetHashCode(Member);
}
