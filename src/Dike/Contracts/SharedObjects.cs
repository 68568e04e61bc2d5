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
    public void CopyList<T>(IReadOnlyList<T> value)
    {
        NeedsCopies |= value is not T[];
        if (value is not T[] { Length: 0 })
        {
            Add(value, null);
        }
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
