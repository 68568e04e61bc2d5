using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Dike.AspNetCore.Json;

/// <summary>
/// Takes the place of the app's <see cref="JsonStringEnumConverter"/> for arguments. That one chooses the names, but would take any number, and
/// the union of two names.
/// </summary>
/// <param name="chosen">The app's converter.</param>
/// <param name="resolver">The app's metadata.</param>
internal sealed class AppEnums(JsonConverter chosen, IJsonTypeInfoResolver resolver) : JsonConverterFactory
{
    public static bool IsStandard(Type? converter) => converter is not null
        && (converter == typeof(JsonStringEnumConverter) || converter.HasSameMetadataDefinitionAs(typeof(JsonStringEnumConverter<>))
            || IsStandard(converter.BaseType));

    /// <summary>Whether the attribute of an enum or a property names that converter.</summary>
    public static bool IsOn(MemberInfo? member) => IsStandard(member?.GetCustomAttribute<JsonConverterAttribute>(inherit: false)?.ConverterType);

    /// <param name="declared">An enum, or a nullable one.</param>
    /// <param name="chosen">The app's converter, or null for that of the enum's attribute.</param>
    /// <param name="resolver">The app's metadata.</param>
    public static EnumConverter ConverterOf(Type declared, JsonConverter? chosen, IJsonTypeInfoResolver resolver)
    {
        var options = new JsonSerializerOptions { TypeInfoResolver = resolver };
        if (chosen is not null)
        {
            options.Converters.Add(chosen);
        }

        return new(Nullable.GetUnderlyingType(declared) ?? declared, options.GetTypeInfo(declared));
    }

    public override bool CanConvert(Type typeToConvert) => chosen.CanConvert(Nullable.GetUnderlyingType(typeToConvert) ?? typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) => ConverterOf(typeToConvert, chosen, resolver);
}
