using System.Collections;
using System.ComponentModel;
using Dike.Client;

namespace Dike;

/// <summary>
/// All keys that a procedure's look-up matches, ordered by their indexed values and then by key. Each loop or call reads them anew, with the
/// changes that the procedure has made so far.
/// </summary>
/// <remarks>Each entry that is read counts against the procedure's limit of calls. Past that, the procedure is rejected.</remarks>
public class ProcedureMatches : IEnumerable<string>
{
    private readonly IProcedureIndexes _indexes;
    private readonly MachineContract _machine;

    private ProcedureMatches(IProcedureIndexes indexes, MachineContract machine, IndexQuery query)
    {
        _indexes = indexes;
        _machine = machine;
        Query = query;
    }

    private protected ProcedureMatches(ProcedureMatches other, IndexQuery query)
        : this(other._indexes, other._machine, query)
    {
    }

    private protected IndexQuery Query { get; }

    /// <summary>Begins a look-up. Called by generated code.</summary>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <typeparam name="TBound">The type of the member after the leading ones.</typeparam>
    /// <param name="partitions">The machine's keys.</param>
    /// <param name="index">The name of the index.</param>
    /// <param name="equal">The values of its leading members.</param>
    /// <returns>The look-up.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static ProcedureRange<TBound> DikeBegin<T, TBound>(ProcedurePartitions<T> partitions, string index, object?[] equal)
        where T : class
    {
        partitions.Calls.RequireUse(partitions.Machine, ProcedureUseKind.Index, index);
        var query = new IndexQuery(partitions.Machine.Indexes.First(one => one.Name == index), equal);
        return new(new ProcedureMatches((IProcedureIndexes)partitions.Calls.Host, partitions.Machine, query), query);
    }

    /// <summary>The same keys, from the last to the first.</summary>
    /// <returns>That look-up.</returns>
    public ProcedureMatches Descending() => new(this, Query.Descending());

    /// <summary>Only the keys that another look-up matches too, in the order of this one. Begin with the one that has fewer keys.</summary>
    /// <param name="other">A look-up of the same class.</param>
    /// <returns>The narrower look-up.</returns>
    /// <exception cref="ArgumentException">It is of another class, or more than 8 are added.</exception>
    public ProcedureMatches And(ProcedureMatches other) => new(this, QueryWith(other));

    /// <summary>Reads all keys now, so a loop meets each of them once, whatever it changes.</summary>
    /// <returns>Those keys.</returns>
    public IEnumerator<string> GetEnumerator() => Take(int.MaxValue).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Reads the first keys now, and no others.</summary>
    /// <param name="count">How many at most.</param>
    /// <returns>The keys, in a list that later changes leave as it is.</returns>
    public IReadOnlyList<string> Take(int count)
    {
        List<string> keys = [];
        _indexes.FindKeys(_machine, Query.Range, count, keys);
        return keys;
    }

    /// <summary>The build refuses this with DIKE0144. It remains for the replay of logs.</summary>
    /// <param name="limit">How many at most: 1 to 10,000.</param>
    /// <returns>What <see cref="Take"/> returns.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<string> Keys(int limit)
    {
        DikePagingExtensions.RequireLimit(limit);
        return Take(limit);
    }

    /// <summary>Finds the first key, and reads no others.</summary>
    /// <returns>The key, or null if none matches.</returns>
    public string? FirstOrDefault() => Take(1) is [var first] ? first : null;

    /// <summary>Finds the first key, and reads no others.</summary>
    /// <returns>The key.</returns>
    /// <exception cref="InvalidOperationException">No key matches.</exception>
    public string First() => FirstOrDefault()
        ?? throw new InvalidOperationException($"No key of {_machine.Name} matches the look-up {Query.Range.Name}. Use FirstOrDefault().");

    /// <summary>Tests whether a key matches, and reads only the first.</summary>
    /// <returns>Whether one does.</returns>
    public bool Any() => FirstOrDefault() is not null;

    /// <summary>Counts the keys.</summary>
    /// <returns>Their number.</returns>
    public long Count() => _indexes.CountKeys(_machine, Query.Range);

    private protected IndexQuery QueryWith(ProcedureMatches other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return other._machine == _machine
            ? Query.And(other.Query)
            : throw new ArgumentException($"And needs a look-up of {_machine.Name}, and this one is of {other._machine.Name}.", nameof(other));
    }
}
