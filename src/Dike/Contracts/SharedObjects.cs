using System.Collections.Frozen;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Dike;

/// <summary>
/// Finds what can change and is in two places of one state: an import would make two of it. Generated code shows it the objects of a machine behind a command.
/// What it finds depends on declared types alone, for behind an interface a restored replica has other classes than one that never stopped.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SharedObjects
{
    /// <summary>Clearing costs as much as the table is large, so one above this size is not kept for much smaller states.</summary>
    private const int SmallCount = 1_024;

    /// <summary>For each object the number of its place. To store the two names with each would take as long as to find it.</summary>
    private readonly Dictionary<Identity, int> _seen = [];

    /// <summary>Where objects were seen, and as which type if they may be nowhere else.</summary>
    private readonly List<(string Member, string? Type)> _places = [];
    private string _member = "";

    internal SharedObjects()
    {
    }

    /// <summary>Whether places have something in common of which each must get a copy.</summary>
    internal bool NeedsCopies { get; private set; }

    /// <summary>What follows is in this member of the machine.</summary>
    /// <param name="member">Its name.</param>
    public void Enter(string member) => _member = member;

    /// <summary>Notes an object that may be nowhere else.</summary>
    /// <param name="value">The object.</param>
    /// <param name="type">Its type, for the message.</param>
    /// <exception cref="InvalidOperationException">It is somewhere else, too.</exception>
    public void Refuse(object value, string type) => Add(value, type);

    /// <summary>Notes an object of which each place gets a copy if there are several.</summary>
    /// <param name="value">The object.</param>
    /// <exception cref="InvalidOperationException">It is also in a place that must have it alone.</exception>
    public void Copy(object value) => Add(value, null);

    /// <summary>Notes a value that nobody can look into. It may share anything with any place, and only its import is surely what a restored replica has.</summary>
    public void CopyUnseen() => NeedsCopies = true;

    /// <summary>Notes the whole array under a memory: its pieces may overlap.</summary>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="value">The memory.</param>
    public void CopyMemory<T>(ReadOnlyMemory<T> value)
    {
        if (value.IsEmpty)
        {
            return;
        }

        if (MemoryMarshal.TryGetArray(value, out ArraySegment<T> piece))
        {
            Add(piece.Array!, null);
        }
        else
        {
            NeedsCopies = true;
        }
    }

    /// <summary>Notes a list behind an interface. Unless it is an array, as an import makes, it may be a view of anything.</summary>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="value">The list.</param>
    /// <exception cref="InvalidOperationException">It is also in a place that must have it alone.</exception>
    public void CopyList<T>(IReadOnlyList<T> value) => CopyList<T>((IEnumerable<T>)value);

    /// <inheritdoc cref="CopyList{T}(IReadOnlyList{T})"/>
    public void CopyList<T>(IEnumerable<T> value)
    {
        NeedsCopies |= value is not T[];
        if (value is not T[] { Length: 0 })
        {
            Add(value, null);
        }
    }

    /// <summary>Notes a mutable list interface, which a restore fills with a <see cref="List{T}"/>.</summary>
    /// <exception cref="InvalidOperationException">It holds another class, or is somewhere else too.</exception>
    public void RequireList<T>(ICollection<T> value, string type)
    {
        ArgumentNullException.ThrowIfNull(value);
        Add(value.GetType() == typeof(List<T>) ? value : throw WrongClass(value, type, "List"), type);
    }

    /// <summary>Notes a set interface, which a restore fills with a <see cref="HashSet{T}"/>.</summary>
    /// <exception cref="InvalidOperationException">It has another order or comparer, or is mutable and somewhere else too.</exception>
    public void RequireSet<T>(IEnumerable<T> value, string type, bool isMutable)
    {
        ArgumentNullException.ThrowIfNull(value);
        IEqualityComparer<T>? comparer =
            (value as HashSet<T>)?.Comparer ?? (value as ImmutableHashSet<T>)?.KeyComparer ?? (value as FrozenSet<T>)?.Comparer;
        AddHashed(value, comparer, type, "HashSet", isMutable);
    }

    /// <summary>Notes a dictionary interface, which a restore fills with a <see cref="Dictionary{TKey, TValue}"/>.</summary>
    /// <exception cref="InvalidOperationException">It has another order or comparer, or is mutable and somewhere else too.</exception>
    public void RequireDictionary<TKey, TValue>(IEnumerable<KeyValuePair<TKey, TValue>> value, string type, bool isMutable)
        where TKey : notnull
    {
        ArgumentNullException.ThrowIfNull(value);
        IEqualityComparer<TKey>? comparer = (value as Dictionary<TKey, TValue>)?.Comparer
            ?? (value as ImmutableDictionary<TKey, TValue>)?.KeyComparer
            ?? (value as FrozenDictionary<TKey, TValue>)?.Comparer;
        AddHashed(value, comparer, type, "Dictionary", isMutable);
    }

    /// <summary>Holds nothing of the last state any more.</summary>
    internal void Clear()
    {
        int count = _seen.Count;
        _seen.Clear();
        _places.Clear();
        if (_seen.Capacity > SmallCount && count < _seen.Capacity / 4)
        {
            _seen.TrimExcess(count);
        }

        NeedsCopies = false;
    }

    private void AddHashed<T>(object value, IEqualityComparer<T>? comparer, string type, string restored, bool isMutable)
    {
        if (!ReferenceEquals(comparer, EqualityComparer<T>.Default) && !ReferenceEquals(comparer, StringComparer.Ordinal))
        {
            throw WrongClass(value, type, restored + " with the default comparer");
        }

        // The analyzers see no hash order behind an interface. After an import, that order depends on the content alone.
        NeedsCopies = true;
        Add(value, isMutable ? type : null);
    }

    private InvalidOperationException WrongClass(object value, string type, string restored) => new(
        $"A {type} in '{_member}' holds a {value.GetType().Name} that a restore would replace with a {restored}. "
        + $"Store a {restored}, or declare the member with the collection's class.");

    private void Add(object value, string? type)
    {
        if (_seen.TryAdd(new Identity(value), PlaceOf(type)))
        {
            return;
        }

        (string first, string? firstType) = _places[_seen[new Identity(value)]];
        if ((type ?? firstType) is { } refused)
        {
            string places = first == _member ? $"both in '{first}'" : $"in '{first}' and in '{_member}'";
            throw new InvalidOperationException(
                $"The command leaves one {refused} in two places of the state, {places}. It can change, and a restored replica would have two of it. "
                + "Keep it in one place and refer to it by a key, or make it immutable: a record of immutable members, an immutable collection.");
        }

        NeedsCopies = true;
    }

    /// <summary>Those of the member that is visited are the last ones, one for each of its types. Generated code gives literals, so references tell them apart.</summary>
    private int PlaceOf(string? type)
    {
        ReadOnlySpan<(string Member, string? Type)> places = CollectionsMarshal.AsSpan(_places);
        for (int index = places.Length - 1; index >= 0 && ReferenceEquals(places[index].Member, _member); index--)
        {
            if (ReferenceEquals(places[index].Type, type))
            {
                return index;
            }
        }

        _places.Add((_member, type));
        return places.Length;
    }

    /// <summary>A struct, so that the table gets code of its own, which calls no comparer.</summary>
    private readonly record struct Identity(object Value)
    {
        public bool Equals(Identity other) => ReferenceEquals(Value, other.Value);

        public override int GetHashCode() => RuntimeHelpers.GetHashCode(Value);
    }
}
