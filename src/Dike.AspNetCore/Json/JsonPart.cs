using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Dike.AspNetCore.Json;

/// <summary>A parameter, an element of a tuple, or another value that Dike finds in JSON and then hands to System.Text.Json.</summary>
/// <param name="name">Its name in JSON.</param>
/// <param name="type">Its declared type.</param>
/// <param name="find">Deferred, because the metadata of a recursive type is incomplete while its converters are made.</param>
internal sealed class JsonPart(string name, Type type, Func<JsonTypeInfo> find)
{
    public string Name => name;

    public Type Type => type;

    public JsonTypeInfo Info => field ??= find();

    public bool TakesNull { get; init; } = new JsonPlace(type, []).CanBeNull;

    public bool IsOptional { get; init; }

    public string[] OldNames { get; init; } = [];

    /// <summary>Why a caller must not send it, or null.</summary>
    public string? Refusal { get; init; }

    /// <summary>Null unless a member or a class inside has had another name.</summary>
    public Renames? Renames { get; init; }

    /// <summary>Reads the value at which the reader stands.</summary>
    /// <param name="reader">Stands at the last token of the value afterwards.</param>
    /// <param name="step">What leads to the value, such as <c>.price</c> or <c>[2]</c>.</param>
    /// <exception cref="PlacedJsonException">It does not fit.</exception>
    public object? Read(ref Utf8JsonReader reader, string step)
    {
        try
        {
            bool isNull = reader.TokenType == JsonTokenType.Null && type != typeof(JsonElement);
            object? value = isNull ? null : Deserialize(ref reader);
            if (value is null && !TakesNull)
            {
                throw new JsonException("It must not be null.");
            }

            return value;
        }
        catch (JsonException error)
        {
            throw new PlacedJsonException(step, error);
        }
    }

    private object? Deserialize(ref Utf8JsonReader reader)
    {
        if (Renames is null)
        {
            return JsonSerializer.Deserialize(ref reader, Info);
        }

        Utf8JsonReader start = reader;
        try
        {
            return JsonSerializer.Deserialize(ref reader, Info);
        }
        catch (JsonException)
        {
            reader = start;
            if (Renames.Apply(ref reader, Info) is not { } renamed)
            {
                throw;
            }

            return JsonSerializer.Deserialize(renamed.Span, Info);
        }
    }
}
