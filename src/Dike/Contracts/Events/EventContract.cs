using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>A type of event with its codecs. Made by generated code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EventContract
{
    /// <summary>Contracts list an event as a command with one parameter. This begins its name, so that it differs from every method's.</summary>
    internal const string Prefix = "event:";

    private readonly Decode<object> _decode;

    private EventContract(MethodContract method, Type type, Encode<object> encode, Decode<object> decode) =>
        (Method, Name, Type, Encode, _decode) = (method, method.Name[Prefix.Length..], type, encode, decode);

    internal MethodContract Method { get; }

    internal string Name { get; }

    internal Type Type { get; }

    internal Encode<object> Encode { get; }

    /// <summary>The contract of a type of event.</summary>
    /// <typeparam name="T">The type.</typeparam>
    /// <param name="method">Its entry among the machine's methods.</param>
    /// <param name="encode">Writes an event as that method's argument.</param>
    /// <param name="decode">Reads it.</param>
    /// <returns>The contract.</returns>
    public static EventContract Of<T>(MethodContract method, Encode<T> encode, Decode<T> decode)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(method);
        return new(method, typeof(T), (ref writer, value) => encode(ref writer, (T)value), (ref reader) => decode(ref reader));
    }

    internal object Decode(ReadOnlySpan<byte> bytes)
    {
        using MemoryPackReaderOptionalState state = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
        var reader = new MemoryPackReader(bytes, state);
        return _decode(ref reader);
    }
}
