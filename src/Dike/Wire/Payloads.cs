using System.Buffers;
using System.Collections.Immutable;

namespace Dike.Wire;

internal delegate T ReadPayload<out T>(ref WireReader reader);

/// <summary>Values and lists that travel as the bytes of another frame's field.</summary>
internal static class Payloads
{
    public static ReadOnlyMemory<byte> Encode(Action<WireWriter> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(new WireWriter(output));
        return output.WrittenMemory;
    }

    /// <exception cref="InvalidFrameException">The bytes are not exactly one value.</exception>
    public static T Decode<T>(ReadOnlyMemory<byte> bytes, ReadPayload<T> read)
    {
        var reader = new WireReader(bytes.Span);
        T value = read(ref reader);
        reader.End();
        return value;
    }

    public static void List<T>(this WireWriter writer, ImmutableArray<T> items, Action<T> write)
    {
        writer.Int32(items.Length);
        foreach (T item in items)
        {
            write(item);
        }
    }

    /// <summary>Reads a list whose items take four bytes or more.</summary>
    public static ImmutableArray<T> List<T>(this ref WireReader reader, ReadPayload<T> read)
    {
        ImmutableArray<T>.Builder items = ImmutableArray.CreateBuilder<T>();
        for (int left = reader.Count(sizeof(uint)); left > 0; left--)
        {
            items.Add(read(ref reader));
        }

        return items.DrainToImmutable();
    }

    public static ImmutableArray<string> Strings(this ref WireReader reader) => reader.List(static (ref item) => item.String(int.MaxValue));
}
