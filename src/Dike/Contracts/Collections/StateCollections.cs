using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>What generated code and the compiler need of the state collections.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
[SuppressMessage("Design", "CA1062", Justification = "Only generated code calls these, and Bind refuses a null member.")]
public static partial class StateCollections
{
    /// <summary>Builds a queue from a collection expression.</summary>
    public static StateQueue<T> CreateQueue<T>(ReadOnlySpan<T> items) => new(items.ToArray());

    /// <summary>Makes a member of a new machine record what commands touch. <c>initial</c> is the same member of another machine.</summary>
    public static void Bind<TKey, TValue>(StateDictionary<TKey, TValue> member, object initial, StateCodec<TKey> keys, StateCodec<TValue> values)
        where TKey : notnull
    {
        RequireOwn(member, initial, member?.Store.KeyCodec, keys.Member);
        member.Store.Bind(keys, values);
    }

    /// <inheritdoc cref="Bind{T}(StateSortedSet{T}, object, StateCodec{T})"/>
    public static void Bind<T>(StateList<T> member, object initial, StateCodec<T> items)
    {
        RequireOwn(member, initial, member?.Store.Codec, items.Member);
        member.Store.Bind(items);
    }

    /// <inheritdoc cref="Bind{T}(StateSortedSet{T}, object, StateCodec{T})"/>
    public static void Bind<T>(StateQueue<T> member, object initial, StateCodec<T> items)
    {
        RequireOwn(member, initial, member?.Store.Codec, items.Member);
        member.Store.Bind(items);
    }

    /// <inheritdoc cref="Bind{T}(StateSortedSet{T}, object, StateCodec{T})"/>
    public static void Bind<T>(StateSet<T> member, object initial, StateCodec<T> items)
    {
        RequireOwn(member, initial, member?.Store.KeyCodec, items.Member);
        member.Store.Bind(items);
    }

    /// <summary>Makes a member of a new machine use the entries of the original, without copying them.</summary>
    public static void Share<TKey, TValue>(StateDictionary<TKey, TValue> member, StateDictionary<TKey, TValue> original)
        where TKey : notnull => member.Store = original.Store;

    /// <inheritdoc cref="Share{T}(StateSortedSet{T}, StateSortedSet{T})"/>
    public static void Share<T>(StateList<T> member, StateList<T> original) => member.Store = original.Store;

    /// <inheritdoc cref="Share{T}(StateSortedSet{T}, StateSortedSet{T})"/>
    public static void Share<T>(StateQueue<T> member, StateQueue<T> original) => member.Store = original.Store;

    /// <inheritdoc cref="Share{T}(StateSortedSet{T}, StateSortedSet{T})"/>
    public static void Share<T>(StateSet<T> member, StateSet<T> original) => member.Store = original.Store;

    /// <summary>The entries in any order, for an export, which sorts them by their bytes.</summary>
    public static IEnumerable<KeyValuePair<TKey, TValue>> Unordered<TKey, TValue>(StateDictionary<TKey, TValue> member)
        where TKey : notnull => member.Store.Entries;

    /// <inheritdoc cref="Unordered{T}(StateSortedSet{T})"/>
    public static IEnumerable<T> Unordered<T>(StateSet<T> member) => member.Store.Entries;

    internal static InvalidOperationException Modified() => new("The collection was modified during an enumeration. Enumerate a copy of it.");

    private static void RequireOwn([NotNull] object? member, object initial, object? codec, string name)
    {
        if (member is null || member == initial || codec is not null)
        {
            throw new InvalidOperationException($"The state collection '{name}' is null or shared. Give it its own instance: {name} = [].");
        }
    }
}
