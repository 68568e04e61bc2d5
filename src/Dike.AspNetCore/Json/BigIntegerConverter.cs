using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;

namespace Dike.AspNetCore.Json;

/// <summary>System.Text.Json would take it for an object.</summary>
internal sealed class BigIntegerConverter() : BoundConverter(typeof(BigInteger))
{
    /// <summary>The time to parse one grows faster than its length.</summary>
    private const int MaxLength = 1000;

    public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        string? text = reader.TokenType == JsonTokenType.Number ? Encoding.UTF8.GetString(reader.ValueSpan) : reader.GetString();
        if (text?.Length > MaxLength || !BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out BigInteger value))
        {
            throw new JsonException($"Expected a whole number of at most {MaxLength} digits.");
        }

        return value;
    }

    public override object ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) => writer.WriteStringValue(TextOf(value));

    public override void WriteAsPropertyName(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
        writer.WritePropertyName(TextOf(value));

    private static string TextOf(object value) => ((BigInteger)value).ToString(CultureInfo.InvariantCulture);
}
