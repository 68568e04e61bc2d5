using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Dike.AspNetCore.Streams;

namespace Dike.AspNetCore.Json;

/// <summary>
/// System.Text.Json's metadata for what callers send, or for what they get. It comes from the app's options, with the forms and the strictness
/// that docs/reference/http.md lists. Thread-safe.
/// </summary>
internal sealed class JsonForms
{
    public const int MaxInputDepth = 64;

    private readonly JsonSerializerOptions _template;
    private readonly IJsonTypeInfoResolver _resolver;
    private readonly ConcurrentDictionary<(Type, string), JsonSerializerOptions> _ofPlaces = [];
    private readonly ConcurrentDictionary<Type, bool> _missing = [];

    public JsonForms(JsonSerializerOptions app, StoredTypes stored, bool isInput, bool hidesErrors, Action<JsonSerializerOptions>? configure)
    {
        IsInput = isInput;
        Stored = stored;
        _template = isInput ? ForInput(app) : ForOutput(app);
        configure?.Invoke(_template);
        _resolver = JsonTypeInfoResolver.Combine(_template.TypeInfoResolver, ReflectionResolver(), BuiltInTypes.Default);
        if (isInput)
        {
            _template.MaxDepth = _template.MaxDepth is > 0 and < MaxInputDepth ? _template.MaxDepth : MaxInputDepth;

            // With references, a small body could stand for a huge tree.
            _template.ReferenceHandler = null;
            CheckedScalars.AddTo(_template);
            foreach (JsonConverter converter in _template.Converters.Where(one => AppEnums.IsStandard(one.GetType())).ToArray())
            {
                _template.Converters[_template.Converters.IndexOf(converter)] = new AppEnums(converter, _resolver);
            }
        }

        _template.TypeInfoResolver = _resolver.WithAddedModifier(new FormModifier(this, hidesErrors).Modify);
        Options = OptionsWith(new PlaceConverters(this, null), null);
    }

    public bool IsInput { get; }

    public StoredTypes Stored { get; }

    /// <summary>The options of places whose tuples have no names.</summary>
    public JsonSerializerOptions Options { get; }

    /// <summary>The types that were asked for and have no metadata, because the app has turned reflection off.</summary>
    public IEnumerable<Type> Missing => _missing.Keys;

    /// <summary>The type that the metadata reads and writes.</summary>
    public static Type TypeOf(JsonTypeInfo info) => (info.Converter as BoundConverter)?.Target ?? info.Type;

    /// <summary>Whether the default of this struct stands for null, and makes System.Text.Json throw.</summary>
    public static bool CanBeUnset(Type type) =>
        type == typeof(JsonElement) || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>));

    public static bool IsNullOrUnset([NotNullWhen(false)] object? value) => value is null or JsonElement { ValueKind: JsonValueKind.Undefined }
        || (value is ValueType and IEnumerable && CanBeUnset(value.GetType()) && value.Equals(DefaultOf(value.GetType())));

    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "The default of a struct needs no constructor.")]
    public static object DefaultOf(Type structType) => RuntimeHelpers.GetUninitializedObject(structType);

    public static void Write(Utf8JsonWriter writer, object? value, JsonTypeInfo info)
    {
        if (IsNullOrUnset(value))
        {
            writer.WriteNullValue();
            return;
        }

        JsonSerializer.Serialize(writer, value, info);
    }

    /// <summary>Whether a caller can give the property a value.</summary>
    public static bool CanSet(JsonPropertyInfo property, JsonTypeInfo owner)
    {
        JsonObjectCreationHandling handling =
            property.ObjectCreationHandling ?? owner.PreferredPropertyObjectCreationHandling ?? owner.Options.PreferredObjectCreationHandling;
        bool isFilled = handling == JsonObjectCreationHandling.Populate && !property.PropertyType.IsValueType;
        return property.Set is not null || (property.Get is not null && (property.AssociatedParameter is not null || isFilled));
    }

    /// <summary>The name in JSON of a parameter or an element of a tuple.</summary>
    public string NameOf(string name) => Options.PropertyNamingPolicy?.ConvertName(name.TrimStart('_')) ?? name.TrimStart('_');

    /// <summary>The metadata for the values of a place, other than null.</summary>
    public JsonTypeInfo Of(JsonPlace place)
    {
        if (place.Names.All(name => name is null))
        {
            return Of(place.Type, Options);
        }

        (Type, string) key = (place.NotNull.Type, string.Join(',', place.Names));
        return Of(place.Type, _ofPlaces.GetOrAdd(key, _ => OptionsWith(new PlaceConverters(this, place), null)));
    }

    /// <summary>The same for a collection whose items have this converter, whatever the app says.</summary>
    public JsonTypeInfo Of(Type collection, BoundConverter items) => Of(collection, OptionsWith(new PlaceConverters(this, null), items));

    public JsonTypeInfo Of(Type declared, JsonSerializerOptions options)
    {
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (options.TryGetTypeInfo(type, out JsonTypeInfo? info))
        {
            return info;
        }

        // Dike's own converters need no generated metadata.
        if (options.Converters.FirstOrDefault(converter => converter.CanConvert(type)) is PlaceConverters own)
        {
            return JsonMetadataServices.CreateValueInfo<object>(options, own.CreateConverter(type, options));
        }

        _missing[type] = true;
        return options.GetTypeInfo(typeof(JsonElement));
    }

    /// <summary>Null if the property has a converter of the user's.</summary>
    public JsonTypeInfo? Of(JsonPropertyInfo property) => property.CustomConverter switch
    {
        null => Of(property.PropertyType, property.Options),
        PlaceConverter place => place.Inner,
        _ => null,
    };

    /// <summary>The properties that callers send or get.</summary>
    public IEnumerable<JsonPropertyInfo> PropertiesOf(JsonTypeInfo info) =>
        info.Properties.Where(property => IsInput ? CanSet(property, info) : property.Get is not null);

    /// <summary>The metadata of a value, and of all that it can hold.</summary>
    public HashSet<JsonTypeInfo> Reach(JsonTypeInfo root)
    {
        HashSet<JsonTypeInfo> all = [root];
        for (var open = new Stack<JsonTypeInfo>(all); open.TryPop(out JsonTypeInfo? info);)
        {
            foreach (JsonTypeInfo part in PartsOf(info).Where(all.Add))
            {
                open.Push(part);
            }
        }

        return all;
    }

    /// <summary>Notes a type as <see cref="Missing"/> unless it has metadata. It runs no modifier, so a modifier can call it.</summary>
    public bool RequireMetadata(Type type, JsonSerializerOptions options)
    {
        if (_resolver.GetTypeInfo(type, options) is null)
        {
            _missing[type] = true;
            return false;
        }

        return true;
    }

    /// <summary>For an argument whose enum or property names <see cref="JsonStringEnumConverter"/> in an attribute.</summary>
    public EnumConverter CheckedEnum(Type declared, JsonConverter? ofProperty) => AppEnums.ConverterOf(declared, ofProperty, _resolver);

    public bool HasConverterOfApp(Type type) =>
        type.IsDefined(typeof(JsonConverterAttribute), inherit: false) || _template.Converters.Any(converter => converter.CanConvert(type));

    private static JsonSerializerOptions ForInput(JsonSerializerOptions app) => new(app)
    {
        IncludeFields = true,
        AllowDuplicateProperties = false,
        AllowOutOfOrderMetadataProperties = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    private static JsonSerializerOptions ForOutput(JsonSerializerOptions app) => new(app)
    {
        IncludeFields = true,
        MaxDepth = app.MaxDepth > 0 ? app.MaxDepth : JsonLine.MaxValueDepth,
        NumberHandling = app.NumberHandling | JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A trimmed app turns the switch off.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Native AOT turns the switch off.")]
    private static DefaultJsonTypeInfoResolver? ReflectionResolver() => JsonSerializer.IsReflectionEnabledByDefault ? new() : null;

    private IEnumerable<JsonTypeInfo> PartsOf(JsonTypeInfo info)
    {
        if (info.Converter is BoundConverter own)
        {
            return own.Parts.Select(part => part.Info);
        }

        IEnumerable<JsonTypeInfo> subclasses = info.PolymorphismOptions?.DerivedTypes.Select(one => Of(one.DerivedType, info.Options)) ?? [];
        return info.Kind switch
        {
            JsonTypeInfoKind.Object => subclasses.Concat(PropertiesOf(info).Select(Of).OfType<JsonTypeInfo>()),
            JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary => [Of(info.ElementType!, info.Options)],
            _ => [],
        };
    }

    private JsonSerializerOptions OptionsWith(PlaceConverters last, JsonConverter? first)
    {
        var options = new JsonSerializerOptions(_template) { Converters = { last } };
        if (first is not null)
        {
            options.Converters.Insert(0, first);
        }

        options.MakeReadOnly();
        return options;
    }
}
