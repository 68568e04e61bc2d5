using System.Buffers;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Dike.AspNetCore.Json;

/// <summary>Replaces the earlier names of members and classes in an argument, because System.Text.Json knows one name for each.</summary>
internal sealed class Renames(JsonForms forms)
{
    /// <summary>The value at which the reader stands, with today's names. Null if it has no earlier name, or is no valid JSON.</summary>
    public ReadOnlyMemory<byte>? Apply(ref Utf8JsonReader reader, JsonTypeInfo info)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer);
        try
        {
            if (!Copy(JsonElement.ParseValue(ref reader), info, writer))
            {
                return null;
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }

        writer.Flush();
        return buffer.WrittenMemory;
    }

    private static bool IsNamed(string name, string given) => name.Equals(given, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether a name was replaced, as do the next two methods.</summary>
    private bool Copy(JsonElement value, JsonTypeInfo? info, Utf8JsonWriter writer)
    {
        if (info?.Converter is StandInConverter standIn)
        {
            return Copy(value, standIn.Parts[0].Info, writer);
        }

        if (info is not null && value.ValueKind == JsonValueKind.Object)
        {
            return CopyObject(value, info, writer);
        }

        if (info is not null && value.ValueKind == JsonValueKind.Array)
        {
            return CopyArray(value, info, writer, isPair: false);
        }

        value.WriteTo(writer);
        return false;
    }

    private bool CopyArray(JsonElement array, JsonTypeInfo info, Utf8JsonWriter writer, bool isPair)
    {
        bool hasChanged = false;
        JsonTypeInfo? items = info.ElementType is { } type ? forms.Of(type, info.Options) : null;
        writer.WriteStartArray();
        foreach ((int index, JsonElement item) in array.EnumerateArray().Index())
        {
            hasChanged |= info.Converter is PairsConverter && !isPair
                ? CopyArray(item, info, writer, isPair: true)
                : Copy(item, items ?? (info.Converter as BoundConverter)?.Parts.ElementAtOrDefault(index)?.Info, writer);
        }

        writer.WriteEndArray();
        return hasChanged;
    }

    private bool CopyObject(JsonElement value, JsonTypeInfo declared, Utf8JsonWriter writer)
    {
        bool hasChanged = false;
        JsonTypeInfo info = declared;
        string? discriminator = declared.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        Subclass? renamed = null;
        if (discriminator is not null && value.TryGetProperty(discriminator, out JsonElement given))
        {
            string name = given.ToString();
            Type? subclass = declared.PolymorphismOptions!.DerivedTypes.FirstOrDefault(one => $"{one.TypeDiscriminator}" == name).DerivedType;
            renamed = subclass is null ? Array.Find(forms.Stored.SubclassesOf(declared.Type), one => one.OldNames.Contains(name)) : null;
            info = forms.Of(subclass ?? renamed?.Type ?? declared.Type, declared.Options);
        }

        writer.WriteStartObject();
        foreach (JsonProperty member in value.EnumerateObject())
        {
            if (renamed is not null && member.Name == discriminator)
            {
                writer.WriteString(member.Name, renamed.Name);
                hasChanged = true;
                continue;
            }

            (string name, JsonTypeInfo? inner) = Find(info, member.Name);
            writer.WritePropertyName(name);
            hasChanged |= Copy(member.Value, inner, writer) || name != member.Name;
        }

        writer.WriteEndObject();
        return hasChanged;
    }

    private (string Name, JsonTypeInfo? Info) Find(JsonTypeInfo owner, string given)
    {
        if (owner.Kind != JsonTypeInfoKind.Object)
        {
            JsonPart? element = (owner.Converter as BoundConverter)?.Parts.FirstOrDefault(part => IsNamed(part.Name, given));
            return (given, owner.ElementType is { } type ? forms.Of(type, owner.Options) : element?.Info);
        }

        if (owner.Properties.FirstOrDefault(property => IsNamed(property.Name, given)) is { } current)
        {
            return (given, forms.Of(current));
        }

        JsonPropertyInfo? renamed = owner.Properties.FirstOrDefault(property => OldNamesOf(property).Any(name => IsNamed(name, given)));
        return renamed is null ? (given, null) : (renamed.Name, forms.Of(renamed));
    }

    private IEnumerable<string> OldNamesOf(JsonPropertyInfo property) =>
        from declaration in new[] { property.AttributeProvider, property.AssociatedParameter?.AttributeProvider }.OfType<ICustomAttributeProvider>()
        from renamed in declaration.GetCustomAttributes(typeof(RenamedFromAttribute), inherit: false).Cast<RenamedFromAttribute>()
        where renamed.Element is null
        select forms.NameOf(renamed.Name);
}
