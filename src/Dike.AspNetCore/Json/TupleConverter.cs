using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Dike.AspNetCore.Json;

/// <summary>A tuple is an object with the names of its elements, or an array if they have none.</summary>
internal sealed class TupleConverter : BoundConverter
{
    public TupleConverter(JsonPlace place, JsonForms forms)
        : base(place.Type)
    {
        JsonPlace[] elements = place.Elements;
        string[] unnamed = [.. Enumerable.Range(1, elements.Length).Select(number => $"Item{number}")];
        string[] names = [.. unnamed.Select((name, index) => place.Names.ElementAtOrDefault(index) ?? name)];
        HasNames = !names.SequenceEqual(unnamed);
        Parts = [.. elements.Select((element, index) => new JsonPart(forms.NameOf(names[index]), element.Type, () => forms.Of(element)))];
    }

    public bool HasNames { get; }

    public override JsonPart[] Parts { get; }

    public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        object?[] values = new object?[Parts.Length];
        var parts = new PartsReader(Parts, values);
        if (HasNames)
        {
            parts.ReadObject(ref reader, options);
        }
        else
        {
            parts.ReadArray(ref reader);
        }

        return Create(Target, values);
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
    {
        var tuple = (ITuple)value;
        if (!HasNames)
        {
            writer.WriteStartArray();
            for (int index = 0; index < Parts.Length; index++)
            {
                JsonForms.Write(writer, tuple[index], Parts[index].Info);
            }

            writer.WriteEndArray();
            return;
        }

        writer.WriteStartObject();
        for (int index = 0; index < Parts.Length; index++)
        {
            writer.WritePropertyName(Parts[index].Name);
            JsonForms.Write(writer, tuple[index], Parts[index].Info);
        }

        writer.WriteEndObject();
    }

    [DynamicDependency(PublicFields, typeof(ValueTuple<>))]
    [DynamicDependency(PublicFields, typeof(ValueTuple<,>))]
    [DynamicDependency(PublicFields, typeof(ValueTuple<,,>))]
    [DynamicDependency(PublicFields, typeof(ValueTuple<,,,>))]
    [DynamicDependency(PublicFields, typeof(ValueTuple<,,,,>))]
    [DynamicDependency(PublicFields, typeof(ValueTuple<,,,,,>))]
    [DynamicDependency(PublicFields, typeof(ValueTuple<,,,,,,>))]
    [DynamicDependency(PublicFields, typeof(ValueTuple<,,,,,,,>))]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The dependencies keep the fields.")]
    private static object Create(Type type, ReadOnlySpan<object?> values)
    {
        object tuple = JsonForms.DefaultOf(type);
        foreach (FieldInfo element in type.GetFields())
        {
            // The fields are Item1 to Item7, and Rest.
            bool isRest = !char.IsAsciiDigit(element.Name[^1]);
            element.SetValue(tuple, isRest ? Create(element.FieldType, values[JsonPlace.ElementsBeforeRest..]) : values[element.Name[^1] - '1']);
        }

        return tuple;
    }
}
