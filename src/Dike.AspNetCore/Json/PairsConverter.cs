using System.Collections;
using System.Text.Json;

namespace Dike.AspNetCore.Json;

/// <summary>A dictionary whose keys cannot be names is an array of pairs.</summary>
internal sealed class PairsConverter : BoundConverter
{
    private readonly Func<IDictionary>? _create;
    private readonly Func<object, object>? _make;

    public PairsConverter(JsonPlace place, JsonForms forms)
        : base(place.Type)
    {
        (JsonPlace key, JsonPlace value) = (place.Arguments[0], place.Arguments[1]);
        Parts = [new("key", key.Type, () => forms.Of(key)) { TakesNull = false }, new("value", value.Type, () => forms.Of(value))];
        if (forms.IsInput)
        {
            _create = () => (IDictionary)Activator.CreateInstance(Collections.StandInOf(place.Type))!;
            _make = Collections.MakerOf(place.Type);
        }
    }

    public override JsonPart[] Parts { get; }

    public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartArray)
        {
            throw new JsonException("Expected an array of pairs.");
        }

        IDictionary pairs = _create!();
        object?[] pair = new object?[2];
        var parts = new PartsReader(Parts, pair);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            try
            {
                parts.ReadArray(ref reader);
            }
            catch (JsonException error)
            {
                throw new PlacedJsonException($"[{pairs.Count}]", error);
            }

            if (pairs.Contains(pair[0]!))
            {
                throw new JsonException("It has a key twice.");
            }

            pairs.Add(pair[0]!, pair[1]);
        }

        return _make!(pairs);
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
    {
        writer.WriteStartArray();
        foreach (DictionaryEntry pair in (IDictionary)value)
        {
            writer.WriteStartArray();
            JsonForms.Write(writer, pair.Key, Parts[0].Info);
            JsonForms.Write(writer, pair.Value, Parts[1].Info);
            writer.WriteEndArray();
        }

        writer.WriteEndArray();
    }
}
