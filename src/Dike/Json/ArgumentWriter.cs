using System.Globalization;
using System.Text.Json;
using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Json;

/// <summary>Turns JSON into the bytes that a generated client would send. The reverse of <see cref="JsonRenderer"/>.</summary>
internal class ArgumentWriter(MachineSchema schema, TextWriter? warnings = null)
{
    public const string NoDefault = "is missing, and the node publishes no default for it.";

    private const int MaxQuotedKeyLength = 65_536;

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right));

    /// <summary>Whether the writer refuses a repeated item or key, instead of leaving that to the node.</summary>
    protected virtual bool RefusesDuplicates => false;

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
        return [.. ScalarWriter.Bytes(all.Length), .. all.SelectMany(item => item)];
    }

    /// <summary>Encodes one value. The caller checks <see cref="LayoutMember.TakesNull"/> for a parameter.</summary>
    /// <exception cref="InvalidArgumentException">The value does not fit the type.</exception>
    /// <exception cref="ArgumentsTooLargeException">It takes more than <paramref name="maxBytes"/>.</exception>
    public byte[] Encode(Layout type, JsonElement value, string path, int maxBytes = int.MaxValue) =>
        ArgumentBuffer.Fill(path, maxBytes, output => Write(type, value, output));

    /// <summary>The bytes that a C# caller sends for an omitted value, or null if the node does not publish them.</summary>
    public byte[]? DefaultOf(LayoutMember member) =>
        (schema.Notes(SchemaNote.Default, member.Place).Select(InitialValue.Parse).FirstOrDefault() ?? member.FindInitial())?.Bytes;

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

    protected static byte[] Enum(Layout type, string text) => type.IsFlags
        ? text.Split([',', '|'], StringSplitOptions.TrimEntries).Select(flag => EnumValue(type, flag))
            .Aggregate((all, flag) => [.. all.Zip(flag, (left, right) => (byte)(left | right))])
        : EnumValue(type, text);

    protected virtual void Write(Layout type, JsonElement value, ArgumentBuffer output)
    {
        switch (type, value.ValueKind)
        {
            case ({ Form: LayoutForm.Opaque }, _):
                throw JsonRenderer.Undescribed(type.Type);
            case ({ Kind: "JsonElement" }, _):
                output.Write(ScalarWriter.Encode("String", value.GetRawText()));
                break;
            case (_, JsonValueKind.Null):
                output.Write(type.Null.IsEmpty ? throw new FormatException($"expected {type.Type}, not null.") : type.Null);
                break;
            case ({ Form: LayoutForm.Nullable }, _):
                output.Write(1);
                Write(type.Item, value, output);
                break;
            case ({ Form: LayoutForm.Enum }, _):
                output.Write(Enum(type, TextOf(value)));
                break;
            case ({ Form: LayoutForm.Scalar }, JsonValueKind.Object or JsonValueKind.Array):
                throw new FormatException($"expected one {type.Type}.");
            case ({ Form: LayoutForm.Scalar }, _):
                output.Write(Scalar(type.Kind, TextOf(value), output.Path));
                break;
            case ({ IsWrapper: true }, not (JsonValueKind.Object or JsonValueKind.Array)):
                WriteHeader(type, 1, output);
                WriteMember(type.Members[0], value, output);
                break;
            case ({ IsBytes: true }, JsonValueKind.String):
                output.Write(ScalarWriter.WithLength(Convert.FromBase64String(TextOf(value))));
                break;
            case ({ HasSimpleKeys: true }, JsonValueKind.Object) or ({ Form: LayoutForm.Collection }, JsonValueKind.Array):
                WriteCollection(type, value, output);
                break;
            case ({ Form: LayoutForm.Tuple }, _):
                WriteElements(type, value, output);
                break;
            case ({ Form: LayoutForm.Collection, HasSimpleKeys: false }, _):
                throw new FormatException($"expected {type.Type} as an array.");
            case (_, JsonValueKind.Object):
                WriteObject(type, value, output);
                break;
            default:
                throw new FormatException($"expected {type.Type} as an object.");
        }
    }

    protected static void WriteHeader(Layout type, int members, ArgumentBuffer output)
    {
        if (type.HasHeader)
        {
            output.Write((byte)members);
        }
    }

    /// <summary>Writes an element of a tuple, or the item, key or value of a collection.</summary>
    protected virtual void WritePart(Layout owner, int index, JsonElement value, ArgumentBuffer output)
    {
        Layout type = owner.HasMembers ? owner.Members[index].Layout : owner.Parts[index];
        string place = owner.HasMembers ? owner.Members[index].Place : "";
        RefuseNull(type, place.Length > 0 ? place : FormattableString.Invariant($"{owner.Place}/{index}"), value);
        Write(type, value, output);
    }

    /// <summary>Writes a tuple, or a key and its value, from an array.</summary>
    protected void WriteElements(Layout type, JsonElement value, ArgumentBuffer output)
    {
        int count = type.HasMembers ? type.Members.Length : type.Parts.Length;
        if (value.ValueKind != JsonValueKind.Array || value.GetArrayLength() != count)
        {
            throw new FormatException(DescribeElements(type, count));
        }

        for (int index = 0; index < count; index++)
        {
            output.Path.EnterItem(index);
            WritePart(type, index, value[index], output);
            output.Path.Leave();
        }
    }

    protected virtual string DescribeElements(Layout type, int count) => $"expected {(type.HasMembers ? type : type.Item).Type} as an array.";

    private void WriteCollection(Layout type, JsonElement value, ArgumentBuffer output)
    {
        bool isObject = value.ValueKind == JsonValueKind.Object;
        int count = isObject ? value.GetPropertyCount() : value.GetArrayLength();
        Range[]? items = type.Kind is "set" or "map" or "ordered" ? new Range[count] : null;
        output.WriteCount(count);
        IEnumerable<(string? Key, JsonElement Value)> given = isObject
            ? value.EnumerateObject().Select(pair => ((string?)pair.Name, pair.Value))
            : value.EnumerateArray().Select(item => ((string?)null, item));
        foreach ((int index, (string? key, JsonElement item)) in given.Index())
        {
            int start = output.Length;
            WriteItem(type, index, key, item, output);
            items?[index] = start..output.Length;
        }

        if (items is not null && !output.Sort(type, items) && RefusesDuplicates)
        {
            throw new FormatException("it has an item or a key twice.");
        }
    }

    private void WriteItem(Layout type, int index, string? key, JsonElement value, ArgumentBuffer output)
    {
        if (key is not null)
        {
            output.Path.EnterKey(key);
            WriteKey(type, key, output);
            WritePart(type, 1, value, output);
        }
        else if (type.Parts.Length == 1)
        {
            output.Path.EnterItem(index);
            WritePart(type, 0, value, output);
        }
        else
        {
            output.Path.EnterItem(index);
            WriteElements(type, value, output);
        }

        output.Path.Leave();
    }

    /// <summary>Quoting a key takes many times its memory, so a long one must do without.</summary>
    private void WriteKey(Layout type, string key, ArgumentBuffer output)
    {
        Layout declared = type.Parts[0];
        if ((declared.IsWrapper ? declared.Members[0].Layout : declared).Kind == "String")
        {
            output.RequireRoom(key.Length);
            WriteHeader(declared, 1, output);
            output.Write(ScalarWriter.Encode("String", key));
        }
        else if (key.Length <= MaxQuotedKeyLength)
        {
            WritePart(type, 0, Quoted(key), output);
        }
        else
        {
            throw new FormatException($"expected a key of at most {MaxQuotedKeyLength} characters.");
        }
    }

    private byte[] Scalar(string scalar, string text, ValuePath path)
    {
        if (ScalarWriter.Warning(scalar, text) is { } warning)
        {
            if (scalar == "TimeSpan")
            {
                throw new FormatException($"it {warning}.");
            }

            warnings?.WriteLine($"Warning: argument {path} {warning}.");
        }

        return ScalarWriter.Encode(scalar, text);
    }

    private void WriteObject(Layout type, JsonElement value, ArgumentBuffer output)
    {
        if (type.Cases.Length == 0 || (!value.TryGetProperty(JsonRenderer.CaseProperty, out JsonElement name) && type.Form != LayoutForm.Union))
        {
            WriteMembers(type, value.EnumerateObject(), output);
            return;
        }

        string text = name.ToString();
        LayoutMember chosen = Names.Find(type.Cases, NameOf, text)
            ?? Array.Find(type.Cases, one => one.OldNames.Contains(text))
            ?? throw new FormatException($"set \"{JsonRenderer.CaseProperty}\" to one of {List(type.Cases.Select(NameOf))}.");
        output.Write(chosen.Id < Layout.WideTag ? [(byte)chosen.Id] : [Layout.WideTag, .. ScalarWriter.Bytes((ushort)chosen.Id)]);
        WriteMembers(chosen.Layout, value.EnumerateObject().Where(one => one.Name != JsonRenderer.CaseProperty), output);

        string NameOf(LayoutMember option) => JsonRenderer.NameOf(option.Layout.Type, type.Cases.Select(one => one.Layout.Type));
    }

    protected virtual void WriteMembers(Layout type, IEnumerable<JsonProperty> properties, ArgumentBuffer output)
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
                throw BadMember(type, ValuePath.Shorten(property.Name), "is unknown or repeated.");
            }
        }

        // The node supplies appended members at the end.
        int count = 1 + Array.FindLastIndex(type.Members, one => !one.IsAppended || given.ContainsKey(one.Name));
        WriteHeader(type, count, output);
        foreach (LayoutMember member in type.Members.Take(count))
        {
            if (given.TryGetValue(member.Name, out JsonElement value))
            {
                WriteMember(member, value, output);
            }
            else
            {
                output.Write(Omitted(type, member));
            }
        }
    }

    private void WriteMember(LayoutMember member, JsonElement value, ArgumentBuffer output)
    {
        output.Path.EnterMember(member.Name);
        RefuseNull(member.Layout, member.Place, value);
        Write(member.Layout, value, output);
        output.Path.Leave();
    }

    /// <summary>A node would store it. A schema of the first format does not say which places are nullable.</summary>
    private void RefuseNull(Layout type, string place, JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Null || type.Form == LayoutForm.Nullable || type.Kind == "JsonElement" || !schema.IsStrict)
        {
            return;
        }

        if (!schema.Notes(SchemaNote.Nullable, place).Any())
        {
            throw new FormatException($"expected {type.Type}, not null.");
        }
    }

    private byte[] Omitted(Layout type, LayoutMember member)
    {
        bool isOptional = member.IsAppended || schema.Notes(SchemaNote.Optional, type.Type).Any(names => names.Split(',').Contains(member.Name));
        return isOptional && DefaultOf(member) is { } bytes ? bytes : throw BadMember(type, member.Name, NoDefault);
    }

    private FormatException BadMember(Layout type, string name, string problem) =>
        new($"the member '{name}' {problem} {type.Type} has ({List(schema.Sheet.MembersOf(type.Type).Select(one => $"{one.Name}: {one}"))}).");
}
