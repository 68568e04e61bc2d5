using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Order;

/// <summary>What is proven of items that come in hash order.</summary>
internal sealed record Items
{
    public static readonly Items Unknown = new();

    /// <summary>A member that no two different items share. The whole item is always such a key.</summary>
    public string? Key { get; init; }

    /// <summary>Whether they are entries of the state, which holds each mutable object only once.</summary>
    public bool AreEntries { get; init; }

    /// <summary>Whether their type still says that they have no order.</summary>
    public bool AreHashed { get; init; }

    /// <summary>The collection whose keys they have.</summary>
    public ISymbol? Table { get; init; }

    /// <summary>What a lazy query reads while its consumer runs.</summary>
    public ImmutableHashSet<Access> Reads { get; init; } = ImmutableHashSet<Access>.Empty;

    /// <summary>The items of a query that has run to its end.</summary>
    public Items Copied() => this with { Reads = ImmutableHashSet<Access>.Empty };

    /// <summary>Items under another key. What was read under the old one may now belong to any item.</summary>
    public Items Rekeyed(bool areEntries = false) => new()
    {
        AreEntries = areEntries,
        Reads = Reads.Select(read => areEntries && read.Mode == AccessMode.Own ? read : read with { Mode = AccessMode.Plain }).ToImmutableHashSet(),
    };
}

/// <summary>How the code of one item uses a place. Items may share a place that one of them writes only if all use it in the same mode.</summary>
internal enum AccessMode
{
    /// <summary>Any read, or a write that is never safe.</summary>
    Plain,

    /// <summary>The place is a part of the item.</summary>
    Own,

    /// <summary>The place is the entry under the item's key.</summary>
    Keyed,
    Sum,
    Or,
    And,
    Max,
    Min,
    Constant,
    Add,
    Remove,
}

/// <summary>A read or write by the code of one item.</summary>
/// <param name="Name">A variable or member, or the type of a nested collection. Null for a collection that may be any other.</param>
/// <param name="Collection">The type, if the content of a collection is meant.</param>
/// <param name="Mode">How the place is used.</param>
internal sealed record Access(ISymbol? Name, ITypeSymbol? Collection, AccessMode Mode)
{
    /// <summary>The operation that writes; null for a read.</summary>
    public IOperation? Write { get; init; }

    /// <summary>The value in the mode <see cref="AccessMode.Constant"/>.</summary>
    public object? Constant { get; init; }

    /// <summary>Whether it matters if this write comes before or after the other access of another item.</summary>
    public bool ConflictsWith(Access other) =>
        (Mode == AccessMode.Plain || Mode != other.Mode || !Equals(Constant, other.Constant)) && MayMeet(other);

    private bool MayMeet(Access other)
    {
        if (Name is not null && other.Name is not null)
        {
            return Name.IsSame(other.Name) && (Collection is null) == (other.Collection is null);
        }

        // A lazy query of unknown origin may read anything.
        if (Collection is null || other.Collection is null)
        {
            return other is { Name: null, Collection.Name: "IEnumerable" or "IOrderedEnumerable" };
        }

        return Collection.IsSame(other.Collection) || Collection.TypeKind == TypeKind.Interface || other.Collection.TypeKind == TypeKind.Interface;
    }
}
