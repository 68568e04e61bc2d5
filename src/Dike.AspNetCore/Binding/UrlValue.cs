using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Json;
using Dike.Json;
using Dike.Migration;

namespace Dike.AspNetCore.Binding;

/// <summary>
/// Reads a plain value from a URL or a template: a scalar, an enum, a type with <c>TryParse</c>, or a typed id, whose only member is a scalar.
/// As in a minimal API, the app's JSON options do not apply to a scalar there. As a converter, it reads the items of a repeated parameter.
/// </summary>
internal sealed partial class UrlValue : BoundConverter
{
    private readonly Func<string, object?> _parse;

    private UrlValue(Type type, string scalar, Func<string, object?> parse)
        : base(type)
    {
        Scalar = scalar;
        _parse = parse;
    }

    /// <summary>The name of the scalar that the text is, such as <c>Int32</c>.</summary>
    public string Scalar { get; }

    /// <summary>Whether System.Text.Json makes an object of the user's from the text.</summary>
    public bool IsWrapped { get; private init; }

    public static bool IsBytes(Type type) => type == typeof(byte[]) || type == typeof(Memory<byte>) || type == typeof(ReadOnlyMemory<byte>);

    /// <summary>Null unless the type has plain values.</summary>
    public static UrlValue? Of(Type declared, Layout stored, ApiMachine machine)
    {
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        Layout layout = stored.Form == LayoutForm.Nullable ? stored.Item : stored;
        if (type == typeof(string))
        {
            return new(type, nameof(String), static text => text);
        }

        if (type.IsEnum)
        {
            return OfEnum(type, machine.Input.Of(type, machine.Input.Options));
        }

        if (layout.IsSimple || IsBytes(type))
        {
            JsonTypeInfo info = machine.Plain.Of(type, machine.Plain.Options);
            return new(type, layout.Kind, text => JsonSerializer.Deserialize(TokenOf(layout.Kind, text), info));
        }

        if (FindParser(type) is { } parser)
        {
            return new(type, layout.IsWrapper ? layout.Members[0].Layout.Kind : nameof(String), text => Parse(parser, text));
        }

        return layout.IsWrapper ? OfWrapper(type, layout.Members[0].Layout.Kind, machine.Input) : null;
    }

    /// <exception cref="JsonException">The text is no such value.</exception>
    public object Parse(string text) => _parse(text) ?? throw new JsonException("It must not be null.");

    public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            return Parse(reader.GetString()!);
        }
        catch (JsonException error)
        {
            // The serializer gives the place of the item only to an exception without one.
            throw new JsonException(error.Message);
        }
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
        throw new NotSupportedException("No result is in a URL.");

    /// <summary>A caller can give the name in C#, or what the app's converter writes.</summary>
    private static UrlValue OfEnum(Type type, JsonTypeInfo info)
    {
        var names = new EnumConverter(type);
        return new(type, nameof(String), text => names.Parse(text) ?? JsonSerializer.Deserialize(Quote(text), info));
    }

    private static UrlValue? OfWrapper(Type type, string scalar, JsonForms forms)
    {
        JsonTypeInfo info = forms.Of(type, forms.Options);
        if (info.Kind == JsonTypeInfoKind.None)
        {
            return new(type, scalar, text => JsonSerializer.Deserialize(TokenOf(scalar, text), info));
        }

        if (forms.PropertiesOf(info).ToArray() is not [var only])
        {
            return null;
        }

        return new(type, scalar, text => JsonSerializer.Deserialize($"{{{Quote(only.Name)}:{TokenOf(scalar, text)}}}", info)) { IsWrapped = true };
    }

    private static string Quote(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    private static string TokenOf(string scalar, string text)
    {
        if (scalar == nameof(Boolean) && bool.TryParse(text, out bool isTrue))
        {
            return isTrue ? "true" : "false";
        }

        return WebJson.IsNumber(scalar) && JsonNumber().IsMatch(text) ? text : Quote(text);
    }

    [GeneratedRegex(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z")]
    private static partial Regex JsonNumber();

    /// <summary>The one with a format provider is preferred. A private one implements <see cref="IParsable{TSelf}"/>.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The manual says how to keep the method.")]
    private static MethodInfo? FindParser(Type type)
    {
        IEnumerable<MethodInfo> parsers =
            from method in type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            where method.IsPublic ? method.Name == "TryParse" : method.Name.EndsWith(".TryParse", StringComparison.Ordinal)
            let types = Array.ConvertAll(method.GetParameters(), parameter => parameter.ParameterType)
            where method.ReturnType == typeof(bool) && (types.Length == 2 || (types.Length == 3 && types[1] == typeof(IFormatProvider)))
            where types[0] == typeof(string) && types[^1].GetElementType() == type
            orderby types.Length descending
            select method;
        return parsers.FirstOrDefault();
    }

    private static object? Parse(MethodInfo parser, string text)
    {
        object?[] arguments = parser.GetParameters().Length == 2 ? [text, null] : [text, CultureInfo.InvariantCulture, null];
        if (parser.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null) is not true)
        {
            throw new JsonException($"It is no valid {parser.DeclaringType!.Name}.");
        }

        return arguments[^1];
    }
}
