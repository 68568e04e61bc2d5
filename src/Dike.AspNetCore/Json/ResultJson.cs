using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Dike.AspNetCore.Json;

/// <summary>Writes a result or an event.</summary>
internal static class ResultJson
{
    public static JsonNode? ToNode(object? value, JsonTypeInfo info) =>
        JsonForms.IsNullOrUnset(value) ? null : JsonSerializer.SerializeToNode(value, info);

    public static byte[] ToBytes(object? value, JsonTypeInfo info) =>
        JsonForms.IsNullOrUnset(value) ? [.. "null"u8] : JsonSerializer.SerializeToUtf8Bytes(value, info);
}
