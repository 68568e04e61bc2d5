using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Dike.Migration;

namespace Dike.Json;

/// <summary>Reads <see cref="WebJson"/>. Its callers are strangers, so it refuses what an operator's tool lets pass. Thread-safe.</summary>
internal sealed partial class WebArgumentWriter(MachineSchema schema, WebJson json) : ArgumentWriter(schema)
{
    // The time to parse a BigInteger grows faster than its length.
    private const int MaxScalarLength = 1000;

    /// <summary>The index of the member with this name in any case, or with it as an earlier name; otherwise -1.</summary>
    public static int IndexOf(WebMember[] members, string name)
    {
        int index = Array.FindIndex(members, one => Is(one.Name));
        return index >= 0 ? index : Array.FindIndex(members, one => one.Member.OldNames.Select(WebJson.NameOf).Any(Is));

        bool Is(string known) => known.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The text for <see cref="ScalarWriter"/>.</summary>
    /// <exception cref="FormatException">It is too long, ambiguous or not finite.</exception>
    public static string CheckScalar(string scalar, string text)
    {
        if (text.Length > MaxScalarLength && scalar is not ("String" or "Uri"))
        {
            throw new FormatException($"expected at most {MaxScalarLength} characters.");
        }

        // NaN would pass a handler's check such as "amount <= 0".
        if (WebJson.IsReal(scalar) && !text.Any(char.IsAsciiDigit))
        {
            throw new FormatException("expected a finite number.");
        }

        text = scalar is "DateTime" or "DateTimeOffset" ? BelowTicks().Replace(text, "") : text;
        return ScalarWriter.Warning(scalar, text) is not { } warning ? text
            : throw new FormatException(scalar == "TimeSpan" ? $"it {warning}." : "end the time with Z or an offset such as +02:00.");
    }

    /// <summary>Encodes an object, or all arguments with an empty path.</summary>
    /// <exception cref="InvalidArgumentException">They do not fit.</exception>
    public byte[] Encode(Layout type, IEnumerable<(string Name, JsonElement Value)> given, string path)
    {
        WebMember[] members = json.MembersOf(type);
        var values = new byte[members.Length][];
        foreach ((string name, JsonElement value) in given)
        {
            int index = IndexOf(members, name);
            if (index < 0 || values[index] is not null)
            {
                throw Refuse(PathOf(name), $"it is unknown or repeated. Expected ({string.Join(", ", members.Select(one => one.Name))}).");
            }

            values[index] = Encode(members[index], value, PathOf(name));
        }

        // Like a generated client, this leaves out appended members that have their defaults, which older nodes do not know.
        int count = 0;
        foreach ((int index, WebMember member) in members.Index())
        {
            values[index] ??= member.Default ?? throw Refuse(PathOf(member.Name), "it is missing.");
            if (!member.Member.IsAppended || !values[index].AsSpan().SequenceEqual(member.Default))
            {
                count = index + 1;
            }
        }

        return WithHeader(type, values[..count]);

        string PathOf(string name) => path.Length == 0 ? name : $"{path}.{name}";
    }

    protected override byte[] Members(Layout type, IEnumerable<JsonProperty> properties, string path) =>
        Encode(type, properties.Select(one => (one.Name, one.Value)), path);

    protected override byte[] Value(Layout type, JsonElement value, string path) => (type, value.ValueKind) switch
    {
        (_, JsonValueKind.Null) => base.Value(type, value, path),
        ({ Kind: "JsonElement" }, _) => base.Value(type, Writable(value), path),
        ({ Form: LayoutForm.Enum }, _) => base.Value(type, Quoted(KnownNames(type, TextOf(value))), path),
        ({ IsSimple: true }, var kind) when Fits(type.Kind, kind) => ScalarWriter.Encode(type.Kind, CheckScalar(type.Kind, TextOf(value))),
        ({ IsSimple: true }, _) => throw new FormatException($"expected {type.Type}, not a JSON {value.ValueKind}."),
        ({ IsWrapper: true }, not JsonValueKind.Object) => WithHeader(type, [Encode(type.Members[0].Layout, value, path)]),
        ({ Form: LayoutForm.Tuple }, JsonValueKind.Object) when WebJson.IsObject(type) => Members(type, value.EnumerateObject(), path),
        ({ Form: LayoutForm.Tuple }, _) => Elements(type, value, path),
        ({ HasSimpleKeys: true }, JsonValueKind.Object) => Distinct(type, value.EnumerateObject().Select(pair =>
            Join(json.MembersOf(type).Zip([Quoted(pair.Name), pair.Value], (part, half) => Encode(part, half, $"{path}[{pair.Name}]"))))),
        ({ Form: LayoutForm.Collection }, JsonValueKind.Array) => Distinct(type, value.EnumerateArray().Select((item, index) =>
            json.MembersOf(type) is [var only] ? Encode(only, item, $"{path}[{index}]") : Elements(type, item, $"{path}[{index}]"))),
        _ => base.Value(type, value, path),
    };

    /// <summary>Go and Java write nanoseconds.</summary>
    [GeneratedRegex(@"(?<=\.[0-9]{7})[0-9]+")]
    private static partial Regex BelowTicks();

    private static InvalidArgumentException Refuse(string path, string problem) => new(path, new FormatException(problem));

    /// <summary>Throws for a lone surrogate, which could be stored but never shown again.</summary>
    private static JsonElement Writable(JsonElement value)
    {
        using var writer = new Utf8JsonWriter(Stream.Null);
        value.WriteTo(writer);
        return value;
    }

    private static bool Fits(string scalar, JsonValueKind kind) => kind switch
    {
        JsonValueKind.True or JsonValueKind.False => scalar == "Boolean",
        JsonValueKind.Number => WebJson.IsNumber(scalar),
        _ => kind == JsonValueKind.String,
    };

    private static string KnownNames(Layout type, string text) => type.IsFlags && text == "0" ? text : string.Join(',',
        from name in type.IsFlags ? text.Split(',', StringSplitOptions.TrimEntries) : [text]
        let known = Names.Find(type.Members, one => one.Name, name)
            ?? Array.Find(type.Members, one => one.OldNames.Contains(name) || one.Id.ToString(CultureInfo.InvariantCulture) == name)
        select known?.Name ?? throw new FormatException($"expected one of {string.Join(", ", type.Members.Select(one => one.Name))}."));

    private static byte[] Distinct(Layout type, IEnumerable<byte[]> items)
    {
        byte[][] all = [.. items];
        bool repeats = type.Kind is "set" or "map" or "ordered"
            && all.DistinctBy(item => Convert.ToBase64String(item, 0, type.Parts[0].Measure(item))).Count() < all.Length;
        return repeats ? throw new FormatException("it has an item or a key twice.") : Collection(type, all);
    }

    private byte[] Encode(WebMember member, JsonElement value, string path) =>
        value.ValueKind == JsonValueKind.Null && !member.TakesNull ? throw Refuse(path, "it must not be null.") : Encode(member.Layout, value, path);

    private byte[] Elements(Layout type, JsonElement value, string path)
    {
        WebMember[] parts = json.MembersOf(type);
        return value.ValueKind == JsonValueKind.Array && value.GetArrayLength() == parts.Length
            ? Join(parts.Select((part, index) => Encode(part, value[index], $"{path}[{index}]")))
            : throw Refuse(path, WebJson.IsObject(type) ? "expected an object." : $"expected an array of {parts.Length} values.");
    }
}
