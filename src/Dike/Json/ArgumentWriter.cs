using System.Globalization;
using System.Text.Json;
using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Json;

/// <summary>Turns JSON into the bytes that a generated client would send. The reverse of <see cref="JsonRenderer"/>.</summary>
internal class ArgumentWriter(MachineSchema schema, TextWriter? warnings = null)
{
    public const string NoDefault = "is missing, and the node publishes no default for it.";

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right));

    /// <summary>Runs an encoder, and adds the value's path to its error.</summary>
    public static byte[] At(string path, Func<byte[]> encode)
    {
        try
        {
            return encode();
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException)
        {
            throw new InvalidArgumentException(path, error);
        }
    }

    public static JsonElement Quoted(string text) => JsonElement.Parse($"\"{JsonEncodedText.Encode(text)}\"");

    public static byte[] Collection(Layout type, IEnumerable<byte[]> items)
    {
        // No key's bytes begin with another's, so sorting whole pairs sorts them by key. The node refuses duplicates.
        byte[][] all = [.. type.Kind is "set" or "map" ? items.Order(ByBytes) : items];
        return [.. ScalarWriter.Bytes(all.Length), .. Join(all)];
    }

    /// <summary>Encodes one value. The caller checks <see cref="LayoutMember.TakesNull"/> for a parameter.</summary>
    /// <exception cref="InvalidArgumentException">The value does not fit the type.</exception>
    public byte[] Encode(Layout type, JsonElement value, string path) => At(path, () => Value(type, value, path));

    /// <summary>The bytes that a C# caller sends for an omitted value, or null if the node does not publish them.</summary>
    public byte[]? DefaultOf(LayoutMember member) =>
        (schema.Notes(SchemaNote.Default, member.Place).Select(InitialValue.Parse).FirstOrDefault() ?? member.FindInitial())?.Bytes;

    protected static byte[] Join(IEnumerable<byte[]> parts)
    {
        List<byte> all = [];
        foreach (byte[] part in parts)
        {
            all.AddRange(part);
        }

        return [.. all];
    }

    protected static byte[] WithHeader(Layout type, byte[][] members) => Join(type.HasHeader ? [[(byte)members.Length], .. members] : members);

    protected static string TextOf(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

    private static string List(IEnumerable<string> names) => string.Join(", ", names);

    private static byte[] EnumValue(Layout type, string text)
    {
        if (Names.FindIdentifier(type.Members, one => one.Name, text) is { } named)
        {
            return ScalarWriter.Encode(type.Kind, named.Id.ToString(CultureInfo.InvariantCulture));
        }

        return Int128.TryParse(text, CultureInfo.InvariantCulture, out Int128 number) && IsDefined(type, number)
            ? ScalarWriter.Encode(type.Kind, text)
            : throw new FormatException($"expected one of {List(type.Members.Select(one => one.Name).DefaultIfEmpty("the whole numbers"))}.");
    }

    /// <summary>An enum without names serves as a typed number.</summary>
    private static bool IsDefined(Layout type, Int128 number) => type.Members is [] || (type.IsFlags
        ? type.Members.Aggregate(number, (rest, flag) => rest & ~(Int128)flag.Id) == 0
        : type.Members.Any(one => (Int128)one.Id == number));

    private static byte[] Enum(Layout type, string text) => type.IsFlags
        ? text.Split([',', '|'], StringSplitOptions.TrimEntries).Select(flag => EnumValue(type, flag))
            .Aggregate((all, flag) => [.. all.Zip(flag, (left, right) => (byte)(left | right))])
        : EnumValue(type, text);

    protected virtual byte[] Value(Layout type, JsonElement value, string path) => (type, value.ValueKind) switch
    {
        ({ Form: LayoutForm.Opaque }, _) => throw JsonRenderer.Undescribed(type.Type),
        ({ Kind: "JsonElement" }, _) => ScalarWriter.Encode("String", value.GetRawText()),
        (_, JsonValueKind.Null) => type.Null.IsEmpty ? throw new FormatException($"expected {type.Type}, not null.") : type.Null.ToArray(),
        ({ Form: LayoutForm.Nullable }, _) => [1, .. Encode(type.Item, value, path)],
        ({ Form: LayoutForm.Enum }, _) => Enum(type, TextOf(value)),
        ({ Form: LayoutForm.Scalar }, JsonValueKind.Object or JsonValueKind.Array) => throw new FormatException($"expected one {type.Type}."),
        ({ Form: LayoutForm.Scalar }, _) => Scalar(type.Kind, TextOf(value), path),
        ({ IsWrapper: true }, not (JsonValueKind.Object or JsonValueKind.Array)) =>
            WithHeader(type, [Encode(type.Members[0].Layout, value, $"{path}.{type.Members[0].Name}")]),
        ({ IsBytes: true }, JsonValueKind.String) => ScalarWriter.WithLength(Convert.FromBase64String(TextOf(value))),
        ({ HasSimpleKeys: true }, JsonValueKind.Object) => Collection(type, value.EnumerateObject().Select(pair =>
            Join(type.Parts.Zip([Quoted(pair.Name), pair.Value], (part, half) => Encode(part, half, $"{path}[{pair.Name}]"))))),
        ({ Form: LayoutForm.Collection, Item: var itemType }, JsonValueKind.Array) =>
            Collection(type, value.EnumerateArray().Select((item, index) => Encode(itemType, item, $"{path}[{index}]"))),
        ({ Form: LayoutForm.Tuple }, JsonValueKind.Array) when value.GetArrayLength() == type.Members.Length =>
            Join(type.Members.Select((member, index) => Encode(member.Layout, value[index], $"{path}[{index}]"))),
        ({ Form: LayoutForm.Tuple or LayoutForm.Collection, HasSimpleKeys: false }, _) =>
            throw new FormatException($"expected {type.Type} as an array."),
        (_, JsonValueKind.Object) => Object(type, value, path),
        _ => throw new FormatException($"expected {type.Type} as an object."),
    };

    private byte[] Scalar(string scalar, string text, string path)
    {
        if (ScalarWriter.Warning(scalar, text) is { } warning)
        {
            warnings?.WriteLine($"Warning: argument {path} {warning}.");
        }

        return ScalarWriter.Encode(scalar, text);
    }

    private byte[] Object(Layout type, JsonElement value, string path)
    {
        if (type.Cases.Length == 0 || (!value.TryGetProperty(JsonRenderer.CaseProperty, out JsonElement name) && type.Form != LayoutForm.Union))
        {
            return Members(type, value.EnumerateObject(), path);
        }

        LayoutMember chosen = Names.Find(type.Cases, NameOf, name.ToString())
            ?? Array.Find(type.Cases, one => one.OldNames.Contains(name.ToString()))
            ?? throw new FormatException($"set \"{JsonRenderer.CaseProperty}\" to one of {List(type.Cases.Select(NameOf))}.");
        byte[] tag = chosen.Id < Layout.WideTag ? [(byte)chosen.Id] : [Layout.WideTag, .. ScalarWriter.Bytes((ushort)chosen.Id)];
        return [.. tag, .. Members(chosen.Layout, value.EnumerateObject().Where(one => one.Name != JsonRenderer.CaseProperty), path)];

        string NameOf(LayoutMember option) => JsonRenderer.NameOf(option.Layout.Type, type.Cases.Select(one => one.Layout.Type));
    }

    protected virtual byte[] Members(Layout type, IEnumerable<JsonProperty> properties, string path)
    {
        if (type.Form is not (LayoutForm.Class or LayoutForm.Struct))
        {
            throw JsonRenderer.Undescribed(type.Type);
        }

        Dictionary<string, JsonElement> given = [];
        foreach (JsonProperty property in properties)
        {
            if (Names.FindIdentifier(type.Members, one => one.Name, property.Name) is not { } member
                || !given.TryAdd(member.Name, property.Value))
            {
                throw BadMember(type, property.Name, "is unknown or repeated.");
            }
        }

        // The node supplies appended members at the end.
        int count = 1 + Array.FindLastIndex(type.Members, one => !one.IsAppended || given.ContainsKey(one.Name));
        return WithHeader(type, [.. type.Members.Take(count).Select(member => given.TryGetValue(member.Name, out JsonElement value)
            ? Encode(member.Layout, value, $"{path}.{member.Name}")
            : Omitted(type, member))]);
    }

    private byte[] Omitted(Layout type, LayoutMember member)
    {
        bool isOptional = member.IsAppended || schema.Notes(SchemaNote.Optional, type.Type).Any(names => names.Split(',').Contains(member.Name));
        return isOptional && DefaultOf(member) is { } bytes ? bytes : throw BadMember(type, member.Name, NoDefault);
    }

    private FormatException BadMember(Layout type, string name, string problem) =>
        new($"the member '{name}' {problem} {type.Type} has ({List(schema.Sheet.MembersOf(type.Type).Select(one => $"{one.Name}: {one}"))}).");
}
