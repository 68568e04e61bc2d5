using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Dike.AspNetCore.Json;

/// <summary>Dike's converters, which know the names of the tuples in one place. They come after the app's.</summary>
internal sealed class PlaceConverters : JsonConverterFactory
{
    private readonly JsonForms _forms;
    private readonly Dictionary<Type, JsonPlace> _places = [];

    public PlaceConverters(JsonForms forms, JsonPlace? place)
    {
        _forms = forms;
        if (place is { } root)
        {
            Add(root);
        }
    }

    public override bool CanConvert(Type typeToConvert) => Find(typeToConvert, _forms.Options) is not null;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) => Find(typeToConvert, options)!;

    private void Add(JsonPlace place)
    {
        _places.TryAdd(place.Type, place);
        Array.ForEach(place.Arguments, Add);
    }

    private BoundConverter? Find(Type type, JsonSerializerOptions options)
    {
        if (_forms.IsInput && (Nullable.GetUnderlyingType(type) ?? type) is { IsEnum: true } marked && AppEnums.IsOn(marked)
            && !options.Converters.Any(converter => converter is not PlaceConverters && converter.CanConvert(marked)))
        {
            return _forms.CheckedEnum(type, null);
        }

        // Generated metadata cannot wrap a converter that is not generic for a nullable type.
        if (Nullable.GetUnderlyingType(type) is { } underlying)
        {
            return _forms.HasConverterOfApp(underlying) ? null : Find(underlying, options);
        }

        if (type.IsEnum)
        {
            return _forms.HasConverterOfApp(type) ? null : new EnumConverter(type);
        }

        JsonPlace place = _places.GetValueOrDefault(type, new(type, []));
        return type switch
        {
            _ when type == typeof(BigInteger) => new BigIntegerConverter(),
            _ when place.IsTuple => new TupleConverter(place, _forms),
            _ when Collections.IsDictionary(type) && !CanBeName(type.GenericTypeArguments[0]) => new PairsConverter(place, _forms),
            _ when _forms.IsInput && Collections.NeedsStandIn(type) => new StandInConverter(type, _forms, options),
            _ => null,
        };
    }

    private bool CanBeName(Type key) =>
        key.IsEnum || _forms.HasConverterOfApp(key) || (key is { IsGenericType: false, IsArray: false } && JsonPlace.IsOfPlatform(key));
}
