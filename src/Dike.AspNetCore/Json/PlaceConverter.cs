using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Dike.AspNetCore.Json;

/// <summary>Converts one property by other metadata than that of its type.</summary>
internal sealed class PlaceConverter(Type target, Func<JsonTypeInfo> find) : BoundConverter(target)
{
    private readonly JsonPart _value = new("", target, find);

    public JsonTypeInfo Inner => _value.Info;

    public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => _value.Read(ref reader, "");

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) => JsonForms.Write(writer, value, Inner);
}
