using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Dike.AspNetCore.Json;

/// <summary>Reads the scalars of which System.Text.Json takes values that must not reach a replicated command.</summary>
internal static class CheckedScalars
{
    private delegate T Reader<T>(ref Utf8JsonReader reader, JsonConverter<T> builtIn, JsonSerializerOptions options);

    public static void AddTo(JsonSerializerOptions options)
    {
        options.Converters.Add(new Converter<DateTime>(JsonMetadataServices.DateTimeConverter, ReadTime));
        options.Converters.Add(new Converter<DateTimeOffset>(JsonMetadataServices.DateTimeOffsetConverter, ReadOffset));
        options.Converters.Add(new Converter<JsonElement>(JsonMetadataServices.JsonElementConverter, ReadElement));
        if (!options.NumberHandling.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals))
        {
            options.Converters.Add(new Converter<double>(JsonMetadataServices.DoubleConverter, ReadFinite));
            options.Converters.Add(new Converter<float>(JsonMetadataServices.SingleConverter, ReadFinite));
            options.Converters.Add(new Converter<Half>(JsonMetadataServices.HalfConverter, ReadFinite));
        }
    }

    private static T ReadBuiltIn<T>(ref Utf8JsonReader reader, JsonConverter<T> builtIn, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.PropertyName
            ? builtIn.ReadAsPropertyName(ref reader, typeof(T), options)
            : builtIn.Read(ref reader, typeof(T), options)!;

    /// <summary>A time with an offset would be local, and so depend on the server's zone.</summary>
    private static DateTime ReadTime(ref Utf8JsonReader reader, JsonConverter<DateTime> builtIn, JsonSerializerOptions options)
    {
        DateTime time = ReadBuiltIn(ref reader, builtIn, options);
        return time.Kind == DateTimeKind.Local ? ReadBuiltIn(ref reader, JsonMetadataServices.DateTimeOffsetConverter, options).UtcDateTime : time;
    }

    /// <summary>A time without an offset would get the server's.</summary>
    private static DateTimeOffset ReadOffset(ref Utf8JsonReader reader, JsonConverter<DateTimeOffset> builtIn, JsonSerializerOptions options)
    {
        DateTimeOffset time = ReadBuiltIn(ref reader, builtIn, options);
        if (ReadBuiltIn(ref reader, JsonMetadataServices.DateTimeConverter, options).Kind == DateTimeKind.Unspecified)
        {
            throw new JsonException("End the time with Z or an offset such as +02:00.");
        }

        return time;
    }

    /// <summary>A string that is not Unicode could be stored, but never shown again.</summary>
    private static JsonElement ReadElement(ref Utf8JsonReader reader, JsonConverter<JsonElement> builtIn, JsonSerializerOptions options)
    {
        JsonElement element = ReadBuiltIn(ref reader, builtIn, options);
        ReadOnlySpan<byte> json = JsonMarshal.GetRawUtf8Value(element);
        if (!System.Text.Unicode.Utf8.IsValid(json))
        {
            throw new JsonException("It is not valid UTF-8.");
        }

        for (var inner = new Utf8JsonReader(json, reader.CurrentState.Options); inner.Read();)
        {
            if (inner.ValueIsEscaped)
            {
                _ = inner.GetString();
            }
        }

        return element;
    }

    /// <summary>NaN would pass a handler's check such as <c>amount &lt;= 0</c>.</summary>
    private static T ReadFinite<T>(ref Utf8JsonReader reader, JsonConverter<T> builtIn, JsonSerializerOptions options)
        where T : struct, INumber<T>
    {
        T number = default;
        bool isValid = true;
        if (reader.TokenType == JsonTokenType.String && options.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString))
        {
            isValid = T.TryParse(reader.GetString(), NumberStyles.Float, CultureInfo.InvariantCulture, out number);
        }
        else
        {
            number = ReadBuiltIn(ref reader, builtIn, options);
        }

        if (!isValid || !T.IsFinite(number))
        {
            throw new JsonException("Expected a finite number.");
        }

        return number;
    }

    private sealed class Converter<T>(JsonConverter<T> builtIn, Reader<T> read) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => read(ref reader, builtIn, options);

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            read(ref reader, builtIn, options);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => builtIn.Write(writer, value, options);
    }
}
