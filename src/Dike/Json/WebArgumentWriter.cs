using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Dike.Migration;

namespace Dike.Json;

/// <summary>Reads <see cref="WebJson"/>. Its callers are strangers, so it refuses what an operator's tool lets pass. Thread-safe.</summary>
internal sealed partial class WebArgumentWriter(MachineSchema schema, WebJson json) : ArgumentWriter(schema)
{
    // The time to parse a BigInteger grows faster than its length.
    private const int MaxScalarLength = 1000;

    protected override bool RefusesDuplicates => true;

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
    /// <exception cref="ArgumentsTooLargeException">They take more than <paramref name="maxBytes"/>.</exception>
    public byte[] Encode(Layout type, IEnumerable<(string Name, JsonElement Value)> given, string path, int maxBytes = int.MaxValue) =>
        ArgumentBuffer.Fill(path, maxBytes, output => WriteMembers(type, given, output));

    protected override void WriteMembers(Layout type, IEnumerable<JsonProperty> properties, ArgumentBuffer output) =>
        WriteMembers(type, properties.Select(one => (one.Name, one.Value)), output);

    protected override void Write(Layout type, JsonElement value, ArgumentBuffer output)
    {
        switch (type, value.ValueKind)
        {
            case (_, JsonValueKind.Null):
                base.Write(type, value, output);
                break;
            case ({ Kind: "JsonElement" }, _):
                output.RequireRoom(JsonMarshal.GetRawUtf8Value(value).Length);
                RefuseLoneSurrogates(JsonMarshal.GetRawUtf8Value(value));
                WriteRaw(JsonMarshal.GetRawUtf8Value(value), output);
                break;
            case ({ Kind: "String" }, JsonValueKind.String):
                WriteRaw(Unescape(JsonMarshal.GetRawUtf8Value(value)), output);
                break;
            case ({ Form: LayoutForm.Enum }, _):
                output.Write(Enum(type, KnownNames(type, TextOf(value))));
                break;
            case ({ IsSimple: true }, var kind) when Fits(type.Kind, kind):
                output.Write(ScalarWriter.Encode(type.Kind, CheckScalar(type.Kind, TextOf(value))));
                break;
            case ({ IsSimple: true }, _):
                throw new FormatException($"expected {type.Type}, not a JSON {value.ValueKind}.");
            case ({ IsWrapper: true }, not JsonValueKind.Object):
                WriteHeader(type, 1, output);
                Write(type.Members[0].Layout, value, output);
                break;
            case ({ Form: LayoutForm.Tuple }, JsonValueKind.Object) when WebJson.IsObject(type):
                WriteMembers(type, value.EnumerateObject(), output);
                break;
            default:
                base.Write(type, value, output);
                break;
        }
    }

    protected override void WritePart(Layout owner, int index, JsonElement value, ArgumentBuffer output) =>
        Write(json.MembersOf(owner)[index], value, output);

    protected override string DescribeElements(Layout type, int count) =>
        WebJson.IsObject(type) ? "expected an object." : $"expected an array of {count} values.";

    /// <summary>Go and Java write nanoseconds.</summary>
    [GeneratedRegex(@"(?<=\.[0-9]{7})[0-9]+")]
    private static partial Regex BelowTicks();

    /// <summary>They could be stored, but never shown again.</summary>
    private static void RefuseLoneSurrogates(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        while (reader.Read())
        {
            if (reader.ValueIsEscaped)
            {
                _ = reader.GetString();
            }
        }
    }

    private static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> quoted)
    {
        var reader = new Utf8JsonReader(quoted);
        reader.Read();
        if (!reader.ValueIsEscaped)
        {
            return reader.ValueSpan;
        }

        byte[] text = new byte[reader.ValueSpan.Length];
        return text.AsSpan(0, reader.CopyString(text));
    }

    /// <summary>Writes a string from its UTF-8, without the copies that decoding it would take.</summary>
    private static void WriteRaw(ReadOnlySpan<byte> text, ArgumentBuffer output)
    {
        if (!Utf8.IsValid(text))
        {
            throw new FormatException("it is not valid UTF-8.");
        }

        output.WriteCount(text.Length);
        output.Write(text);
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

    private void Write(WebMember member, JsonElement value, ArgumentBuffer output)
    {
        if (value.ValueKind == JsonValueKind.Null && !member.TakesNull)
        {
            throw new FormatException("it must not be null.");
        }

        Write(member.Layout, value, output);
    }

    private void WriteMembers(Layout type, IEnumerable<(string Name, JsonElement Value)> given, ArgumentBuffer output)
    {
        WebMember[] members = json.MembersOf(type);
        var values = new JsonElement[members.Length];
        foreach ((string name, JsonElement value) in given)
        {
            int index = IndexOf(members, name);
            if (index < 0 || values[index].ValueKind != JsonValueKind.Undefined)
            {
                output.Path.EnterMember(name);
                throw new FormatException($"it is unknown or repeated. Expected ({string.Join(", ", members.Select(one => one.Name))}).");
            }

            values[index] = value;
        }

        int header = output.Length;
        WriteHeader(type, members.Length, output);
        (int Members, int End) needed = (0, output.Length);
        for (int index = 0; index < members.Length; index++)
        {
            WebMember member = members[index];
            int start = output.Length;
            output.Path.EnterMember(member.Name);
            if (values[index].ValueKind == JsonValueKind.Undefined)
            {
                output.Write(member.Default ?? throw new FormatException("it is missing."));
            }
            else
            {
                Write(member, values[index], output);
            }

            output.Path.Leave();
            if (!member.Member.IsAppended || !output.From(start).SequenceEqual(member.Default))
            {
                needed = (index + 1, output.Length);
            }
        }

        // Like a generated client, this leaves out appended members that have their defaults, which older nodes do not know.
        output.Truncate(needed.End);
        if (type.HasHeader)
        {
            output.From(header)[0] = (byte)needed.Members;
        }
    }
}
