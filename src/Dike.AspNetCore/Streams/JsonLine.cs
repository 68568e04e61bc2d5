using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.Compatibility;

namespace Dike.AspNetCore.Streams;

/// <summary>Writes JSON without line ends, escaped as ASP.NET Core does it.</summary>
internal static class JsonLine
{
    /// <summary>The depth of a result, around which a page has a few more levels.</summary>
    public const int MaxValueDepth = (3 * WireType.MaxDepth) - 8;

    private static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 3 * WireType.MaxDepth };

    public static ReadOnlyMemory<byte> Of(JsonNode? value) => value is null ? "null"u8.ToArray() : Write(writer => value.WriteTo(writer));

    public static ReadOnlyMemory<byte> Write(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer, Options);
        write(writer);
        writer.Flush();
        return buffer.WrittenMemory;
    }
}
