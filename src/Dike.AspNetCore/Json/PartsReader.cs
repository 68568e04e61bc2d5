using System.Text.Json;
using System.Text.Json.Serialization;
using Dike.Json;

namespace Dike.AspNetCore.Json;

/// <summary>Reads one object or array that has no class: the arguments of a command, a tuple, or a key with its value.</summary>
/// <param name="parts">What it consists of.</param>
/// <param name="values">Gets the value of each part that is there.</param>
internal sealed class PartsReader(JsonPart[] parts, object?[] values)
{
    /// <summary>The part that is being read, to which an exception of the user's code belongs.</summary>
    public JsonPart? Current { get; private set; }

    public void ReadObject(ref Utf8JsonReader reader, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw new JsonException($"Expected an object with ({Expected()}).");
        }

        bool[] isGiven = new bool[parts.Length];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = NameAt(ref reader);
            string step = "." + ValuePath.Shorten(name);
            int index = IndexOf(name, options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);
            reader.Read();
            if (index < 0 && options.UnmappedMemberHandling == JsonUnmappedMemberHandling.Skip)
            {
                reader.TrySkip();
                continue;
            }

            if (index < 0 || (isGiven[index] && !options.AllowDuplicateProperties))
            {
                throw new PlacedJsonException(step, $"It is unknown or repeated. Expected ({Expected()}).");
            }

            Current = parts[index];
            if (Current.Refusal is { } refusal)
            {
                throw new PlacedJsonException(step, refusal);
            }

            values[index] = Current.Read(ref reader, step);
            isGiven[index] = true;
        }

        for (int index = 0; index < parts.Length; index++)
        {
            if (!isGiven[index] && !parts[index].IsOptional)
            {
                throw new PlacedJsonException("." + parts[index].Name, "It is missing.");
            }
        }
    }

    public void ReadArray(ref Utf8JsonReader reader)
    {
        bool isArray = reader.TokenType == JsonTokenType.StartArray;
        int count = 0;
        while (isArray && reader.Read() && reader.TokenType != JsonTokenType.EndArray && count < parts.Length)
        {
            values[count] = parts[count].Read(ref reader, $"[{count}]");
            count++;
        }

        if (count < parts.Length || reader.TokenType != JsonTokenType.EndArray)
        {
            throw new JsonException($"Expected an array of {parts.Length} values.");
        }
    }

    private static string NameAt(ref Utf8JsonReader reader)
    {
        try
        {
            return reader.GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw new JsonException("A name is not valid Unicode.");
        }
    }

    private int IndexOf(string name, StringComparer comparer)
    {
        for (int index = 0; index < parts.Length; index++)
        {
            if (comparer.Equals(parts[index].Name, name))
            {
                return index;
            }
        }

        return Array.FindIndex(parts, part => part.OldNames.Contains(name, comparer));
    }

    private string Expected() => string.Join(", ", parts.Where(part => part.Refusal is null).Select(part => part.Name));
}
