using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Dike.AspNetCore.Json;

/// <summary>An enum is its name. Unlike <see cref="JsonStringEnumConverter"/>, this refuses undefined values and knows earlier names.</summary>
internal sealed class EnumConverter : BoundConverter
{
    private readonly Dictionary<string, string> _shown = [];
    private readonly Dictionary<string, Int128> _exact = [];
    private readonly Dictionary<string, Int128> _anyCase = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<Int128> _values = [];
    private readonly Int128 _allFlags;
    private readonly bool _isFlags;
    private readonly bool _takesNumbers;

    /// <param name="type">The enum.</param>
    /// <param name="ofApp">Its metadata with the app's <see cref="JsonStringEnumConverter"/>, which then chooses the names; or null.</param>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Trimming keeps the fields of an enum.")]
    public EnumConverter(Type type, JsonTypeInfo? ofApp = null)
        : base(type)
    {
        _isFlags = type.IsDefined(typeof(FlagsAttribute), inherit: false);
        IsOfApp = ofApp is not null;
        _takesNumbers = ofApp is null || TakesNumbers(ofApp);
        FieldInfo[] fields = type.GetFields(BindingFlags.Public | BindingFlags.Static);
        foreach (FieldInfo member in fields)
        {
            _shown[member.Name] = ofApp is null
                ? member.GetCustomAttribute<JsonStringEnumMemberNameAttribute>()?.Name ?? member.Name
                : JsonSerializer.SerializeToElement(member.GetValue(null), ofApp).ToString();
            _values.Add(ValueOf(member));
            _allFlags |= ValueOf(member);
            Accept(_shown[member.Name], member);
        }

        foreach (FieldInfo member in fields)
        {
            foreach (string name in member.GetCustomAttributes<RenamedFromAttribute>().Select(one => one.Name).Append(member.Name))
            {
                Accept(name, member);
            }
        }
    }

    /// <summary>Whether it has the names of the app's converter.</summary>
    public bool IsOfApp { get; }

    /// <summary>Null unless the text names a defined value.</summary>
    public object? Parse(string text)
    {
        Int128? value = ParseOne(text);
        if (value is null && _isFlags)
        {
            value = text.Split(',', StringSplitOptions.TrimEntries).Aggregate((Int128?)0, (all, flag) => all | ParseOne(flag));
        }

        // A number that the enum cannot hold would be cut.
        return value is { } number && Enum.TryParse(Target, number.ToString(CultureInfo.InvariantCulture), out object? parsed) ? parsed : null;
    }

    public JsonException Unknown() => new($"Expected one of {string.Join(", ", _shown.Values.DefaultIfEmpty("the whole numbers"))}.");

    public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        string text = reader.TokenType switch
        {
            JsonTokenType.String or JsonTokenType.PropertyName => reader.GetString()!,
            JsonTokenType.Number => Encoding.UTF8.GetString(reader.ValueSpan),
            _ => "",
        };
        return Parse(text) ?? throw Unknown();
    }

    public override object ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) => writer.WriteStringValue(NameOf(value));

    public override void WriteAsPropertyName(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
        writer.WritePropertyName(options.DictionaryKeyPolicy?.ConvertName(NameOf(value)) ?? NameOf(value));

    /// <summary>The app's converter has no property for its <c>allowIntegerValues</c>.</summary>
    private static bool TakesNumbers(JsonTypeInfo ofApp)
    {
        try
        {
            return JsonSerializer.Deserialize("0", ofApp) is not null;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static Int128 ValueOf(FieldInfo member) => (Int128)Convert.ToDecimal(member.GetRawConstantValue(), CultureInfo.InvariantCulture);

    private void Accept(string name, FieldInfo member)
    {
        _exact.TryAdd(name, ValueOf(member));
        _anyCase.TryAdd(name, ValueOf(member));
    }

    private Int128? ParseOne(string text)
    {
        if (_exact.TryGetValue(text, out Int128 value) || _anyCase.TryGetValue(text, out value))
        {
            return value;
        }

        // An enum without names serves as a typed number.
        bool isNumber = _takesNumbers && Int128.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value);
        return isNumber && (_values.Count == 0 || _values.Contains(value) || (_isFlags && (value & ~_allFlags) == 0)) ? value : null;
    }

    private string NameOf(object value)
    {
        string text = value.ToString()!;
        if (_shown.TryGetValue(text, out string? name))
        {
            return name;
        }

        string[] flags = text.Split(", ");
        return flags.Length > 1
            ? string.Join(", ", flags.Select(flag => _shown[flag]))
            : Convert.ToDecimal(value, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture);
    }
}
