using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.Compatibility;

namespace Dike.Cli.Calls;

/// <summary>Turns the bytes of a result into the JSON that <see cref="ArgumentWriter"/> takes.</summary>
internal sealed class ResultReader(ContractSheet sheet, BinaryReader input)
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly JsonDocumentOptions Lenient = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    private readonly Dictionary<string, TypeLayout> _types = [];

    /// <exception cref="FormatException">The contract does not describe the value.</exception>
    public JsonNode? Read(string name)
    {
        TypeLayout type = _types.GetValueOrDefault(name) ?? (_types[name] = new TypeLayout(sheet, name));
        return type switch
        {
            { Form: "enum" } => Enum(type, (decimal)Integer(type.Scalar!)),
            { Scalar: { } scalar } => Scalar(scalar),
            { IsCollection: true } => Collection(type, input.ReadInt32()),
            { Form: "nullable" } => input.ReadBoolean() ? Read(type.Item) : null,
            { Form: "tuple" } => new JsonArray([.. type.Arguments.Select(Read)]),
            { Form: "struct" } => Members(type, type.Members.Count),
            { Form: "class" or "union" } => Object(type, input.ReadByte()),
            _ => throw type.Undescribed(),
        };
    }

    // JSON has no NaN or infinity, so they become strings.
    private static JsonNode? Number<T>(T value)
        where T : INumber<T> => T.IsFinite(value) ? JsonNode.Parse(value.ToString(null, Invariant)) : value.ToString(null, Invariant);

    private static JsonNode? Enum(TypeLayout type, decimal value) =>
        type.Members.FirstOrDefault(one => one.Id == value) is { } member ? member.Name : Number(value);

    private JsonNode? Collection(TypeLayout type, int count)
    {
        if (count < 0 || type.IsBytes)
        {
            return count < 0 ? null : Convert.ToBase64String(input.ReadBytes(count));
        }

        JsonNode?[] items = [.. Enumerable.Repeat(type.Item, count).Select(Read)];
        return type.IsDictionary && items.DistinctBy(pair => $"{pair![0]}").Count() == count
            ? new JsonObject(items.Select(pair => KeyValuePair.Create($"{pair![0]}", pair[1]?.DeepClone())))
            : new JsonArray(items);
    }

    private JsonObject? Object(TypeLayout type, byte header)
    {
        if (header == TypeLayout.NullHeader)
        {
            return null;
        }

        if (type.Form == "class" && header != TypeLayout.WideTag)
        {
            return Members(type, header);
        }

        int tag = header == TypeLayout.WideTag ? input.ReadUInt16() : header;
        ContractPart chosen = type.Cases.FirstOrDefault(one => one.Id == tag) ?? throw type.Undescribed();
        JsonObject value = Read(chosen.Type) as JsonObject ?? throw type.Undescribed();
        value.Insert(0, TypeLayout.CaseProperty, type.NameOf(chosen));
        return value;
    }

    // During an upgrade, the answer may come from a build with more members.
    private JsonObject Members(TypeLayout type, int count) => count <= type.Members.Count
        ? new JsonObject(type.Members.Take(count).Select(member => KeyValuePair.Create(member.Name, Read(member.Type))))
        : throw type.Undescribed();

    private JsonNode? Scalar(string scalar) => scalar switch
    {
        "Boolean" => input.ReadBoolean(),
        "Char" => Encoding.Unicode.GetString(input.ReadBytes(sizeof(char))),
        "String" or "Version" => Text(),
        "Uri" => Text()?.TrimStart('\0', '\u0001', '\u0002'),
        "JsonElement" => JsonNode.Parse(Text() ?? "null", documentOptions: Lenient),
        "Guid" => new Guid(input.ReadBytes(16)).ToString(),
        "Half" => Number(input.ReadHalf()),
        "Single" => Number(input.ReadSingle()),
        "Double" => Number(input.ReadDouble()),
        "Decimal" => Number(input.ReadDecimal()),
        "BigInteger" => Number(new BigInteger(input.ReadBytes(input.ReadInt32()))),
        "DateTime" => new DateTime(input.ReadInt64(), (DateTimeKind)input.ReadByte()).ToString("O"),
        "DateTimeOffset" => new DateTimeOffset(input.ReadInt64(), TimeSpan.Zero).ToOffset(TimeSpan.FromMinutes(input.ReadInt16())).ToString("O"),
        "DateOnly" => DateOnly.FromDayNumber(input.ReadInt32()).ToString("O", Invariant),
        "TimeOnly" => new TimeOnly(input.ReadInt64()).ToString("O", Invariant),
        "TimeSpan" => new TimeSpan(input.ReadInt64()).ToString(),
        _ => Number(Integer(scalar)),
    };

    private BigInteger Integer(string scalar) => new(input.ReadBytes(WireType.SizeOf(scalar)!.Value), ScalarWriter.IsUnsigned(scalar));

    private string? Text() => input.ReadInt32() switch
    {
        -1 => null,
        < 0 and int length => Encoding.Unicode.GetString(input.ReadBytes(~length * sizeof(char))),
        int length => Encoding.UTF8.GetString(input.ReadBytes(length)),
    };
}
