using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text.Json;
using Dike.Migration;

namespace Dike.Json;

/// <summary>The output of one run of an <see cref="ArgumentWriter"/>. All values share it, so memory is linear in the input.</summary>
internal sealed class ArgumentBuffer
{
    private readonly List<byte> _bytes = [];
    private readonly int _maxBytes;

    private ArgumentBuffer(string path, int maxBytes)
    {
        Path = new ValuePath(path);
        _maxBytes = maxBytes;
    }

    public ValuePath Path { get; }

    public int Length => _bytes.Count;

    private Span<byte> Written => CollectionsMarshal.AsSpan(_bytes);

    /// <summary>Runs a writer, and adds the place to its error.</summary>
    /// <exception cref="InvalidArgumentException">A value does not fit its type.</exception>
    /// <exception cref="ArgumentsTooLargeException">The writer exceeds <paramref name="maxBytes"/>.</exception>
    public static byte[] Fill(string path, int maxBytes, Action<ArgumentBuffer> write)
    {
        var buffer = new ArgumentBuffer(path, maxBytes);
        try
        {
            write(buffer);
        }
        catch (Exception error) when (!buffer.Path.IsEmpty && error is FormatException or JsonException or InvalidOperationException)
        {
            throw new InvalidArgumentException(buffer.Path.ToString(), error);
        }

        return [.. buffer._bytes];
    }

    /// <summary>Refuses a value that takes at least this many bytes, before it is copied.</summary>
    public void RequireRoom(int bytes)
    {
        if (bytes > _maxBytes - Length)
        {
            throw new ArgumentsTooLargeException(_maxBytes);
        }
    }

    public void Write(params ReadOnlySpan<byte> bytes)
    {
        RequireRoom(bytes.Length);
        _bytes.AddRange(bytes);
    }

    public void WriteCount(int count)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, count);
        Write(bytes);
    }

    public Span<byte> From(int start) => Written[start..];

    public void Truncate(int length) => CollectionsMarshal.SetCount(_bytes, length);

    /// <summary>Brings the items of a set or map, which were written last, into the order of their bytes.</summary>
    /// <param name="type">The collection. An ordered dictionary keeps its order.</param>
    /// <param name="items">Where each item is.</param>
    /// <returns>Whether all items, or all keys, differ.</returns>
    public bool Sort(Layout type, Range[] items)
    {
        if (items.Length < 2)
        {
            return true;
        }

        // No key's bytes begin with another's, so sorting whole pairs sorts them by key.
        int start = items[0].Start.Value;
        Array.Sort(items, (left, right) => Written[left].SequenceCompareTo(Written[right]));
        bool isDistinct = true;
        for (int index = 1; isDistinct && index < items.Length; index++)
        {
            ReadOnlySpan<byte> previous = Written[items[index - 1]];
            int keyLength = type.Parts.Length == 1 ? previous.Length : type.Parts[0].Measure(previous);
            isDistinct = !Written[items[index]].StartsWith(previous[..keyLength]);
        }

        if (type.Kind != "ordered")
        {
            byte[] unsorted = From(start).ToArray();
            Truncate(start);
            foreach (Range item in items)
            {
                Write(unsorted.AsSpan((item.Start.Value - start)..(item.End.Value - start)));
            }
        }

        return isDistinct;
    }
}
