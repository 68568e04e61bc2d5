namespace Dike;

// The overloads for sorted collections. A copy of a machine shares only the entries, and keeps the comparer that its own constructor made.
public static partial class StateCollections
{
    /// <summary>Makes a member of a new machine record what commands touch. <c>initial</c> is the same member of another machine.</summary>
    public static void Bind<T>(StateSortedSet<T> member, object initial, StateCodec<T> items)
    {
        RequireOwn(member, initial, member?.Store.KeyCodec, items.Member);
        member.Store.Bind(items);
    }

    /// <inheritdoc cref="Bind{T}(StateSortedSet{T}, object, StateCodec{T})"/>
    public static void Bind<TKey, TValue>(
        StateSortedDictionary<TKey, TValue> member, object initial, StateCodec<TKey> keys, StateCodec<TValue> values)
        where TKey : notnull
    {
        RequireOwn(member, initial, member?.Store.KeyCodec, keys.Member);
        member.Store.Bind(keys);
        member.Store.WrittenOf = member.Cells.Written;
        member.Cells.Bind(values, member.Store.Entries.Select(static entry => entry.Value));
    }

    /// <summary>Makes a member of a new machine use the entries of the original, without copying them.</summary>
    public static void Share<T>(StateSortedSet<T> member, StateSortedSet<T> original) => member.Store.Entries = original.Store.Entries;

    /// <inheritdoc cref="Share{T}(StateSortedSet{T}, StateSortedSet{T})"/>
    public static void Share<TKey, TValue>(StateSortedDictionary<TKey, TValue> member, StateSortedDictionary<TKey, TValue> original)
        where TKey : notnull => member.Store.Entries = original.Store.Entries;

    /// <summary>The entries for an export, which sorts them by their bytes.</summary>
    public static IEnumerable<T> Unordered<T>(StateSortedSet<T> member) => member.Store.Entries.Select(static entry => entry.Key);

    /// <inheritdoc cref="Unordered{T}(StateSortedSet{T})"/>
    public static IEnumerable<KeyValuePair<TKey, TValue>> Unordered<TKey, TValue>(StateSortedDictionary<TKey, TValue> member)
        where TKey : notnull => member.Store.Entries.Select(static entry => KeyValuePair.Create(entry.Key, entry.Value.Value));

    /// <summary>The error of an import that would otherwise lose an entry.</summary>
    public static Exception Collision(string collection) => new MemoryPack.MemoryPackSerializationException(
        $"Two stored keys of a {collection} compare as equal in this build, so one would be lost. "
        + "Add a tie-breaker to the comparer or CompareTo, or remove such keys with the previous build.");
}
