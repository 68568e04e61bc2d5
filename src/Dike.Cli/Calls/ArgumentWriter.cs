using System.Globalization;
using System.Text.Json;
using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Cli.Calls;

/// <summary>Turns the values of a command line into the bytes that a generated client would send.</summary>
internal sealed class ArgumentWriter(MachineSchema schema, TextWriter? warnings = null)
{
    private const string NoDefault = "is missing, and the node publishes no default for it.";
    private const string UseQuotes = "Put a value with spaces in quotes.";

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right));

    private readonly OmittedValues _omitted = new(schema);

    /// <exception cref="UsageException">The values do not fit the parameters.</exception>
    public byte[] Encode(ContractLine method, string[] values)
    {
        IReadOnlyList<ContractPart> parameters = method.Parameters;
        string signature = $"{schema.Sheet.Machine}.{method.Name}{method.Fields[1]}";
        bool hasParams = schema.Notes(SchemaNote.Params).Contains(method.Name);
        if (values.Length > parameters.Count && !hasParams)
        {
            throw new UsageException($"{signature} takes one value per parameter, but got {values.Length}. {UseQuotes}");
        }

        // The node supplies appended parameters at the end.
        int count = Math.Max(values.Length, parameters.Count(one => one.Absent is null));
        return Join(parameters.Take(count).Select((parameter, index) => At(parameter.Name, () =>
            hasParams && index == parameters.Count - 1 ? Params(parameter, [.. values.Skip(index)])
            : index < values.Length ? Parameter(parameter, values[index], values.ElementAtOrDefault(index + 1))
            : _omitted.OfParameter(method, index) ?? throw new FormatException($"it {NoDefault} The method is {signature}."))));
    }

    private static byte[] Join(IEnumerable<byte[]> parts) => [.. parts.SelectMany(part => part)];

    private static byte[] WithHeader(TypeLayout type, byte[][] members) =>
        Join(type.Form == "class" ? [[(byte)members.Length], .. members] : members);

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

    private static byte[] EnumValue(TypeLayout type, string text) =>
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

    private byte[] Enum(TypeLayout type, string text) => schema.Notes(SchemaNote.Flags, type.Name).Any()
        ? text.Split([',', '|'], StringSplitOptions.TrimEntries).Select(flag => EnumValue(type, flag))
            .Aggregate((all, flag) => [.. all.Zip(flag, (left, right) => (byte)(left | right))])
        : EnumValue(type, text);

    /// <summary>As in C#, one value can also be the whole collection.</summary>
    private byte[] Params(ContractPart parameter, string[] words)
    {
        var type = new TypeLayout(schema.Sheet, parameter.BareType);
        if (words is [string only] && (only.TrimStart() is "null" or ['[', ..] || type is not { IsCollection: true, IsBytes: false }
            || (type.IsDictionary && only.TrimStart() is ['{', ..])))
        {
            return Parameter(parameter, only);
        }

        return !type.IsCollection ? throw new FormatException($"expected one {type.Name}.") : Collection(type, words.Select((word, index) =>
        {
            ContractPart item = parameter with { Name = $"{parameter.Name}[{index}]", Type = type.Item };
            return At(item.Name, () => Parameter(item, word));
        }));
    }

    private byte[] Parameter(ContractPart parameter, string text, string? next = null)
    {
        var type = new TypeLayout(schema.Sheet, parameter.BareType);
        TypeLayout inner = type.Form == "nullable" ? new TypeLayout(schema.Sheet, type.Item) : type;
        if (text == "null" && (parameter.TakesNull || type != inner))
        {
            return Null(type);
        }

        if (inner.Scalar is "DateTime" or "DateTimeOffset" && next is { Length: > 0 } && ScalarWriter.IsSplitTime(text, next))
        {
            warnings?.WriteLine($"Warning: argument {parameter.Name} is only '{text}', and '{next}' is the next argument. {UseQuotes}");
        }

        bool isPlain = inner.IsPlain || (inner.IsBytes && text is not ("null" or ['[' or '"', ..]))
            || (inner.IsWrapper && text.TrimStart() is not ("null" or ['{' or '[' or '"', ..]));
        JsonElement value = isPlain ? Quoted(text) : JsonElement.Parse(text, new JsonDocumentOptions { AllowDuplicateProperties = false });
        return value.ValueKind == JsonValueKind.Null && inner.Form != "JsonElement"
            ? throw new FormatException($"expected {type.Name}, not null.")
            : Value(type, value, parameter.Name);
    }

    private byte[] Part(string type, JsonElement value, string path) => At(path, () => Value(new TypeLayout(schema.Sheet, type), value, path));

    private byte[] Value(TypeLayout type, JsonElement value, string path) => (type, value.ValueKind) switch
    {
        ({ Form: "JsonElement" }, _) => ScalarWriter.Encode("String", value.GetRawText()),
        (_, JsonValueKind.Null) => Null(type),
        ({ Form: "nullable" }, _) => [1, .. Part(type.Item, value, path)],
        ({ Form: "enum" }, _) => Enum(type, TextOf(value)),
        ({ Scalar: { } scalar }, not (JsonValueKind.Object or JsonValueKind.Array)) => Scalar(scalar, TextOf(value), path),
        ({ IsWrapper: true }, not (JsonValueKind.Object or JsonValueKind.Array)) =>
            WithHeader(type, [Part(type.Members[0].Type, value, $"{path}.{type.Members[0].Name}")]),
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
        if (ScalarWriter.Warning(scalar, text) is { } warning)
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
        return [.. tag, .. Members(new TypeLayout(schema.Sheet, chosen.Type), properties, path)];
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

        // The node supplies appended members at the end.
        ContractPart[] written = [.. type.Members.Reverse().SkipWhile(one => one.Absent is not null && !given.ContainsKey(one)).Reverse()];
        return WithHeader(type, [.. written.Select(member => given.TryGetValue(member, out JsonElement value)
            ? Part(member.Type, value, $"{path}.{member.Name}")
            : _omitted.OfMember(type.Name, member) ?? throw new FormatException($"the member '{member.Name}' {NoDefault} {known}"))]);
    }
}
