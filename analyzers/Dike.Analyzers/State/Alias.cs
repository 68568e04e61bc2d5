using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.State;

/// <summary>A step from an object to a value inside it.</summary>
/// <param name="Type">The type of that value.</param>
/// <param name="Member">The field or property; null for an item of a collection.</param>
internal sealed record Hop(ITypeSymbol Type, ISymbol? Member = null)
{
    /// <summary>Whether a step in reaches what this step has put there.</summary>
    public bool IsTakenBy(Hop step) => Member is not null && step.Member is not null
        ? NameOf(Member) == NameOf(step.Member)
        : Type.IsSame(step.Type) || Type is ITypeParameterSymbol || step.Type is ITypeParameterSymbol || Implementations.IsBelow(Type, step.Type) || Implementations.IsBelow(step.Type, Type);

    private static string NameOf(ISymbol member) => ((member as IFieldSymbol)?.CorrespondingTupleField ?? member).Name;
}

/// <summary>
/// What a value has to do with an object that the body did not make: it is that object, or a new one that holds it. <c>orders.ToList()</c> may be sorted, its items may not be changed.
/// An access path (Jones and Muchnick, 1979) with the wrappers around its end.
/// </summary>
/// <param name="Root">A parameter or a static member; null for <c>this</c>.</param>
/// <param name="Hops">From the root to the object.</param>
/// <param name="Holders">From new objects to it, the innermost first.</param>
/// <param name="IsView">Whether the value is a lazy query or a delegate that will look at the object later. Nothing that is taken out of it is the object for that reason.</param>
internal sealed record Alias(ISymbol? Root, ImmutableArray<Hop> Hops, ImmutableArray<Hop> Holders, bool IsView = false)
{
    /// <summary>The ordinal of <c>this</c> among the parameters.</summary>
    public const int Receiver = -1;

    private const int MaxHolders = 4;

    /// <summary>Of a longer path the middle is forgotten.</summary>
    private const int MaxHops = 8;

    public static readonly Alias This = Of(null);

    /// <summary>Whether to change the value is to change the object.</summary>
    public bool IsItself => Holders.IsEmpty && !IsView;

    public bool CanChange => Hops.IsEmpty || Mutability.CanChange(Hops.Last().Type);

    public static Alias Of(ISymbol? root) => new(root, [], []);

    /// <summary>The same of a value inside this one; null if that has nothing to do with the object.</summary>
    public Alias? Enter(Hop step)
    {
        if (Holders.IsEmpty)
        {
            return IsView ? null : this with { Hops = (Hops.Length < MaxHops ? Hops : Hops.RemoveAt(MaxHops / 2)).Add(step) };
        }

        Hop outermost = Holders.Last();
        Alias inner = this with { Holders = Holders.RemoveAt(Holders.Length - 1) };
        return outermost.IsTakenBy(step) ? inner
            : outermost.Member is not null ? null
            : step.Type.Mentions(outermost.Type) ? this
            : outermost.Type.IsValueType && outermost.Type.Mentions(step.Type) ? inner.Enter(step)
            : null;
    }

    public Alias? HeldBy(Hop holder) => Holders.Length < MaxHolders ? this with { Holders = Holders.Add(holder) } : null;

    /// <summary>What <paramref name="relative"/> is, if its root is this.</summary>
    public Alias? Then(Alias relative)
    {
        Alias? end = relative.Hops.Aggregate((Alias?)this, static (alias, hop) => alias?.Enter(hop));
        end = relative.IsView ? end?.AsView() : end;
        return relative.Holders.Aggregate(end, static (alias, holder) => alias?.HeldBy(holder));
    }

    public Alias AsView() => this with { Holders = [], IsView = true };

    public bool Equals(Alias? other) => other is not null && Root.IsSame(other.Root) && IsView == other.IsView && Hops.SequenceEqual(other.Hops) && Holders.SequenceEqual(other.Holders);

    public override int GetHashCode() => (Hops.Length * (MaxHolders + 1)) + Holders.Length;
}

/// <summary>The same for all that a value may be.</summary>
internal static class AliasSets
{
    public static IEnumerable<Alias> Enter(this IEnumerable<Alias> aliases, ITypeSymbol? type, ISymbol? member = null) =>
        Mutability.IsPlain(type) ? [] : aliases.Select(alias => alias.Enter(new Hop(type!, member))).OfType<Alias>();

    public static IEnumerable<Alias> HeldAs(this IEnumerable<Alias> aliases, ITypeSymbol? type, ISymbol? member = null) =>
        Mutability.IsPlain(type) ? [] : aliases.Select(alias => alias.HeldBy(new Hop(type!, member))).OfType<Alias>();

    public static IEnumerable<Alias> AsViews(this IEnumerable<Alias> aliases) => aliases.Select(alias => alias.AsView());
}
