using System.Globalization;
using System.Text.Json;
using Dike.Compatibility;
using Dike.Settings;

namespace Dike.Cli.Calls;

/// <summary>Turns the values of a command line into the bytes that a generated client would send.</summary>
internal sealed class ArgumentWriter(ContractSheet sheet, TextWriter? warnings = null)
{
    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right));

    /// <exception cref="UsageException">The values do not fit the parameters.</exception>
    public byte[] Encode(ContractLine method, string[] values)
    {
        IReadOnlyList<ContractPart> parameters = method.Parameters;
        return values.Length > parameters.Count || values.Length < parameters.Count(one => one.Absent is null)
            ? throw new UsageException($"{sheet.Machine}.{method.Name}{method.Fields[1]} takes one value per parameter, but got {values.Length}.")
            : Join(parameters.Zip(values, (parameter, text) => At(parameter.Name, () => Parameter(parameter, text))));
    }

    private static byte[] Join(IEnumerable<byte[]> parts) => [.. parts.SelectMany(part => part)];

    private static byte[] At(string path, Func<byte[]> encode)
    {
        try
        {
            return encode();
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException)
        {
            throw new UsageException($"Argument {path}: {(error is JsonException ? "expected JSON. " : "")}{error.Message}", error);
        }
    }

    private static JsonElement Quoted(string text) => JsonElement.Parse($"\"{JsonEncodedText.Encode(text)}\"");

    private static string TextOf(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

    private static string List(IEnumerable<string> names) => string.Join(", ", names);

    private static byte[] Null(TypeLayout type) => type switch
    {
        { Form: "nullable" } => [0],
        { Form: "class" or "union" } => [TypeLayout.NullHeader],
        { Form: "String" or "Uri" or "Version" } or { IsCollection: true, Form: not "memory" } => ScalarWriter.Bytes(-1),
        { Form: "packable" } => throw type.Undescribed(),
        _ => throw new FormatException($"expected {type.Name}, not null."),
    };

    private static byte[] Enum(TypeLayout type, string text) =>
        Names.Find(type.Members, one => one.Name, text)?.Id.ToString(CultureInfo.InvariantCulture) is { } number
            ? ScalarWriter.Encode(type.Scalar!, number)
            : text is [(>= '0' and <= '9') or '-', ..] ? ScalarWriter.Encode(type.Scalar!, text)
            : throw new FormatException($"expected a number or one of {List(type.Members.Select(one => one.Name))}.");

    private static byte[] Collection(TypeLayout type, IEnumerable<byte[]> items)
    {
        // No key's bytes begin with another's, so sorting whole pairs sorts them by key. The node refuses duplicates.
        byte[][] all = [.. type.Form is "set" or "map" ? items.Order(ByBytes) : items];
        return [.. ScalarWriter.Bytes(all.Length), .. Join(all)];
    }

    private byte[] Parameter(ContractPart parameter, string text)
    {
        var type = new TypeLayout(sheet, parameter.BareType);
        TypeLayout inner = type.Form == "nullable" ? new TypeLayout(sheet, type.Item) : type;
        if (text == "null" && (parameter.TakesNull || type != inner))
        {
            return Null(type);
        }

        bool isPlain = inner.IsPlain || (inner.IsBytes && text is not ("null" or ['[' or '"', ..]));
        JsonElement value = isPlain ? Quoted(text) : JsonElement.Parse(text, new JsonDocumentOptions { AllowDuplicateProperties = false });
        return value.ValueKind == JsonValueKind.Null && inner.Form != "JsonElement"
            ? throw new FormatException($"expected {type.Name}, not null.")
            : Value(type, value, parameter.Name);
    }

    private byte[] Part(string type, JsonElement value, string path) => At(path, () => Value(new TypeLayout(sheet, type), value, path));

    private byte[] Value(TypeLayout type, JsonElement value, string path) => (type, value.ValueKind) switch
    {
        ({ Form: "JsonElement" }, _) => ScalarWriter.Encode("String", value.GetRawText()),
        (_, JsonValueKind.Null) => Null(type),
        ({ Form: "nullable" }, _) => [1, .. Part(type.Item, value, path)],
        ({ Form: "enum" }, _) => Enum(type, TextOf(value)),
        ({ Scalar: { } scalar }, not (JsonValueKind.Object or JsonValueKind.Array)) => Scalar(scalar, TextOf(value), path),
        ({ IsBytes: true }, JsonValueKind.String) => ScalarWriter.WithLength(Convert.FromBase64String(TextOf(value))),
        ({ IsDictionary: true }, JsonValueKind.Object) => Collection(type, value.EnumerateObject().Select(pair =>
            Join(type.Arguments.Zip([Quoted(pair.Name), pair.Value], (part, half) => Part(part, half, $"{path}[{pair.Name}]"))))),
        ({ IsCollection: true }, JsonValueKind.Array) =>
            Collection(type, value.EnumerateArray().Select((item, index) => Part(type.Item, item, $"{path}[{index}]"))),
        ({ Form: "tuple" }, JsonValueKind.Array) when value.GetArrayLength() == type.Arguments.Count =>
            Join(type.Arguments.Select((part, index) => Part(part, value[index], $"{path}[{index}]"))),
        ({ Form: "class" or "struct" or "union" }, JsonValueKind.Object) => Object(type, value, path),
        ({ Form: "class" or "struct" or "union" } or { IsDictionary: true }, _) => throw new FormatException($"expected {type.Name} as an object."),
        ({ Form: "tuple" } or { IsCollection: true }, _) => throw new FormatException($"expected {type.Name} as an array."),
        ({ Scalar: not null }, _) => throw new FormatException($"expected one {type.Name}."),
        _ => throw type.Undescribed(),
    };

    private byte[] Scalar(string scalar, string text, string path)
    {
        if (scalar == "TimeSpan" && SettingText.DurationWarning(text) is { } warning)
        {
            warnings?.WriteLine($"Warning: argument {path} {warning}.");
        }

        return ScalarWriter.Encode(scalar, text);
    }

    private byte[] Object(TypeLayout type, JsonElement value, string path)
    {
        if (type.Cases.Count == 0 || (!value.TryGetProperty(TypeLayout.CaseProperty, out JsonElement name) && type.Form != "union"))
        {
            return Members(type, value.EnumerateObject(), path);
        }

        ContractPart chosen = Names.Find(type.Cases, type.NameOf, name.ToString())
            ?? throw new FormatException($"set \"{TypeLayout.CaseProperty}\" to one of {List(type.Cases.Select(type.NameOf))}.");
        byte[] tag = chosen.Id < TypeLayout.WideTag ? [(byte)chosen.Id] : [TypeLayout.WideTag, .. ScalarWriter.Bytes((ushort)chosen.Id)];
        IEnumerable<JsonProperty> properties = value.EnumerateObject().Where(one => one.Name != TypeLayout.CaseProperty);
        return [.. tag, .. Members(new TypeLayout(sheet, chosen.Type), properties, path)];
    }

    private byte[] Members(TypeLayout type, IEnumerable<JsonProperty> properties, string path)
    {
        if (type.Form is not ("class" or "struct"))
        {
            throw type.Undescribed();
        }

        string known = $"{type.Name} has ({List(type.Members.Select(one => $"{one.Name}: {one}"))}).";
        Dictionary<ContractPart, JsonElement> given = [];
        foreach (JsonProperty property in properties)
        {
            if (Names.Find(type.Members, one => one.Name, property.Name) is not { } member || !given.TryAdd(member, property.Value))
            {
                throw new FormatException($"the member '{property.Name}' is unknown or repeated. {known}");
            }
        }

        // Only the node knows the defaults of appended members, and it supplies them only at the end.
        ContractPart[] written = [.. type.Members.Reverse().SkipWhile(one => one.Absent is not null && !given.ContainsKey(one)).Reverse()];
        byte[] members = Join(written.Select(member => given.TryGetValue(member, out JsonElement value)
            ? Part(member.Type, value, $"{path}.{member.Name}")
            : throw new FormatException($"the member '{member.Name}' is missing. {known}")));
        return type.Form == "class" ? [(byte)written.Length, .. members] : members;
    }
}
