using System.Numerics;

namespace Dike;

/// <summary>
/// The keys of a hash table in an order that depends only on their values. They stand in short immutable arrays,
/// so an update copies one array, and an enumeration is not disturbed by removals.
/// </summary>
internal sealed class KeyOrder<T>
{
    private const int ChunkLength = 128;

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create(static (one, other) => one.AsSpan().SequenceCompareTo(other));

    // Only comparisons that are the same in every culture. A user's own, or a tuple's, need not be.
    private static readonly IComparer<T>? Natural = typeof(T) == typeof(string) ? (IComparer<T>)StringComparer.Ordinal
        : default(T) is Guid or TimeSpan or DateTimeOffset or DateOnly or TimeOnly or Int128 or UInt128 or Half or BigInteger or decimal or DateTime
            || typeof(T).IsPrimitive || typeof(T).IsEnum ? Comparer<T>.Default
        : null;

    private readonly IComparer<T> _comparer;
    private readonly List<T[]> _chunks;

    private KeyOrder(T[] sorted, IComparer<T> comparer) => (_chunks, _comparer) = ([.. sorted.Chunk(ChunkLength)], comparer);

    /// <summary>Which state of the table it shows.</summary>
    public long Stamp { get; set; }

    public IEnumerable<T> Snapshot => _chunks.ToArray().SelectMany(static chunk => chunk);

    /// <summary>Sorts the keys. Null if their order is that of their bytes, and there is no codec because there is no node.</summary>
    public static KeyOrder<T>? Of(T[] keys, StateCodec<T>? codec)
    {
        if (Natural is not null)
        {
            Array.Sort(keys, Natural);
            return new(keys, Natural);
        }

        if (codec is null)
        {
            return null;
        }

        Array.Sort(Array.ConvertAll(keys, codec.BytesOf), keys, ByBytes);
        return new(keys, Comparer<T>.Create((one, other) => ByBytes.Compare(codec.BytesOf(one), codec.BytesOf(other))));
    }

    public void Add(T key)
    {
        if (_chunks.Count == 0)
        {
            _chunks.Add([key]);
            return;
        }

        (int chunk, int index) = Find(key);
        T[] keys = [.. _chunks[chunk].AsSpan(0, ~index), key, .. _chunks[chunk].AsSpan(~index)];
        if (keys.Length == 2 * ChunkLength)
        {
            _chunks.Insert(chunk + 1, keys[ChunkLength..]);
            keys = keys[..ChunkLength];
        }

        _chunks[chunk] = keys;
    }

    public void Remove(T key)
    {
        (int chunk, int index) = Find(key);
        _chunks[chunk] = [.. _chunks[chunk].AsSpan(0, index), .. _chunks[chunk].AsSpan(index + 1)];
        if (_chunks[chunk].Length == 0)
        {
            _chunks.RemoveAt(chunk);
        }
    }

    private (int Chunk, int Index) Find(T key)
    {
        (int low, int high) = (0, _chunks.Count - 1);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = _comparer.Compare(_chunks[middle][^1], key) < 0 ? (middle + 1, high) : (low, middle);
        }

        return (low, Array.BinarySearch(_chunks[low], key, _comparer));
    }
}
