using System.Buffers;
using System.Text;
using System.Text.Json;
using Dike.Cli.Export;
using Dike.Sql.Columns;
using Dike.Sql.Engine;
using DuckDB.NET.Native;

namespace Dike.Sql.Output;

/// <summary>A value of a result. DuckDB has turned its scalars into strings, so no digit is lost on the way through a .NET type.</summary>
/// <param name="Type">Its type in the user's statement.</param>
/// <param name="Values">Its column, after a cast with <see cref="ScalarAsRead"/>.</param>
/// <param name="Row">Its row there.</param>
internal readonly record struct Cell(SqlType Type, ValueVector Values, int Row)
{
    private static readonly JsonWriterOptions Compact = new() { Encoder = RowWriter.Compact.Encoder, MaxDepth = int.MaxValue };
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = RowWriter.Compact.MaxDepth };

    /// <summary>Null for NULL. Bytes are Base64, and what has parts is JSON, both as an import reads them.</summary>
    public string? Text => this switch
    {
        _ when Values.IsNull(Row) => null,
        { Type.Children: [_, ..] } => JsonOf(WriteTo),
        { Type.Id: DuckDBType.Blob } => Convert.ToBase64String(Values.GetBytes(Row)),
        { Type.Id: DuckDBType.Decimal } => WithoutPadding(WithLeadingZero(Values.GetText(Row))),
        { Type.Id: DuckDBType.TimestampTz } => InUtc(Values.GetText(Row)),
        { Type.IsReal: true } => AsExported(Values.GetText(Row)),
        _ => Values.GetText(Row),
    };

    public static string ScalarAsRead(SqlType type) => type.Id == DuckDBType.Blob ? "BLOB" : "VARCHAR";

    /// <summary>Whether the text of a cell of this type has digits, as opposed to NaN or an infinity.</summary>
    public static bool IsFinite(SqlType type, string text) => type.IsNumber && char.IsAsciiDigit(text[^1]);

    public static string JsonOf(Action<Utf8JsonWriter> write)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, Compact))
        {
            write(json);
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    public static void WriteObject(Utf8JsonWriter json, SqlField[] fields, ValueVector[] values, int row)
    {
        json.WriteStartObject();
        for (int index = 0; index < fields.Length; index++)
        {
            json.WritePropertyName(fields[index].Name);
            new Cell(fields[index].Type, values[index], row).WriteTo(json);
        }

        json.WriteEndObject();
    }

    private static string AsExported(string real) => real switch
    {
        "nan" or "-nan" => "NaN",
        "inf" => "Infinity",
        "-inf" => "-Infinity",
        _ => real,
    };

    /// <summary>The session's zone is UTC. Without the Z, an import would store a <c>DateTime</c> of another kind.</summary>
    private static string InUtc(string time) => char.IsAsciiDigit(time[^1]) ? time.Replace("+00", "", StringComparison.Ordinal) + "Z" : time;

    private static string WithLeadingZero(string number) =>
        number is ['.', ..] or ['-', '.', ..] ? number.Replace(".", "0.", StringComparison.Ordinal) : number;

    /// <summary>DuckDB's JSON may also have NaN and trailing commas. Such a value stays a string.</summary>
    private static void WriteDocument(Utf8JsonWriter json, string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, Deep);
            document.WriteTo(json);
        }
        catch (JsonException)
        {
            json.WriteStringValue(text);
        }
    }

    /// <summary>The zeros that fill a column's places say nothing. Those of <c>round(price, 2)</c> stay.</summary>
    private string WithoutPadding(string number) => Type.Digits.Scale < DecimalColumn.Scale ? number : number.TrimEnd('0').TrimEnd('.');

    private void WriteTo(Utf8JsonWriter json)
    {
        if (Values.IsNull(Row))
        {
            json.WriteNullValue();
        }
        else if (Type.Id == DuckDBType.Map)
        {
            WriteMap(json);
        }
        else if (Type.IsList)
        {
            json.WriteStartArray();
            foreach (int item in Values.GetList(Row))
            {
                new Cell(Type.Item, Values.Children[0], item).WriteTo(json);
            }

            json.WriteEndArray();
        }
        else if (Type.Id == DuckDBType.Struct)
        {
            WriteObject(json, Type.Children, Values.Children, Row);
        }
        else
        {
            WriteScalar(json, Text!);
        }
    }

    private void WriteScalar(Utf8JsonWriter json, string text)
    {
        if (Type.Id == DuckDBType.Boolean || IsFinite(Type, text))
        {
            json.WriteRawValue(text);
        }
        else if (Type.IsJson)
        {
            WriteDocument(json, text);
        }
        else
        {
            json.WriteStringValue(text);
        }
    }

    /// <summary>An object if the keys are scalars, and otherwise an array of pairs.</summary>
    private void WriteMap(Utf8JsonWriter json)
    {
        (SqlField[] types, ValueVector[] parts) = (Type.Item.Children, Values.Children[0].Children);
        IEnumerable<(Cell Key, Cell Value)> pairs =
            Values.GetList(Row).Select(item => (new Cell(types[0].Type, parts[0], item), new Cell(types[1].Type, parts[1], item)));
        if (types[0].Type.Children is [])
        {
            json.WriteStartObject();
            foreach ((Cell key, Cell value) in pairs)
            {
                json.WritePropertyName(key.Text!);
                value.WriteTo(json);
            }

            json.WriteEndObject();
            return;
        }

        json.WriteStartArray();
        foreach ((Cell key, Cell value) in pairs)
        {
            json.WriteStartArray();
            key.WriteTo(json);
            value.WriteTo(json);
            json.WriteEndArray();
        }

        json.WriteEndArray();
    }
}
