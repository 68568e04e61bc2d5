using System.Buffers;
using MemoryPack;

namespace Dike;

/// <summary>The arguments of a call as bytes, the same whether a caller sends it or a command schedules it.</summary>
internal static class EncodedArguments
{
    // Buffers above this size are dropped after use: one large call must not hold memory for good.
    private const int MaxKeptBytes = 64 << 10;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? s_buffer;

    /// <summary>Writes the arguments. What a codec throws (a value it refuses, a collection beyond its limits) goes to whoever wants them written.</summary>
    public static byte[] Of<TArguments>(TArguments arguments, Encode<TArguments> encode, bool hasPackables = true)
    {
        ArrayBufferWriter<byte> buffer = s_buffer ?? new ArrayBufferWriter<byte>(256);

        // Taken while in use: a codec of the user's own may call a client.
        s_buffer = null;
        buffer.ResetWrittenCount();
        using (MemoryPackWriterOptionalState? own = hasPackables ? MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default) : null)
        {
            var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref buffer, own ?? UntouchedStates.Writer);
            encode(ref writer, arguments);
            writer.Flush();
        }

        byte[] encoded = buffer.WrittenSpan.ToArray();
        s_buffer = buffer.Capacity <= MaxKeptBytes ? buffer : null;
        return encoded;
    }
}
