using System.Text.Json;
using Dike.Json;
using Dike.Migration;

namespace Dike.Import;

/// <summary>Turns the cells of a row into a key and arguments, and reports each cell that does not fit.</summary>
/// <param name="target">The command.</param>
/// <param name="textsOf">Makes the reader of a member's cells, by its name.</param>
/// <param name="limits">Bound a cell.</param>
/// <param name="faults">Gets the faults.</param>
internal sealed class RowEncoder(ImportTarget target, Func<string, CellText> textsOf, RowLimits limits, ImportFaults faults)
{
    private readonly WebArgumentWriter _writer = new(target.Schema, target.Json);
    private readonly List<byte> _bytes = [];
    private readonly Dictionary<string, CellText> _texts = [];

    /// <summary>Null to apply no validation attributes.</summary>
    public ArgumentGuard? Guard { get; init; }

    /// <summary>Whether a row has no fault.</summary>
    public bool Fits(SourceRow row)
    {
        long before = faults.Count;
        Encode(row);
        return faults.Count == before;
    }

    /// <summary>The result is incomplete after a fault.</summary>
    public ImportRow Encode(SourceRow row)
    {
        ColumnMap map = row.Columns;
        string key = StringAt(row, map.Key);
        if (KeyRing.Invalid(key) is { } problem)
        {
            Fault(row, map.Key, problem);
        }

        _bytes.Clear();
        long earlierFaults = faults.Count;
        (int Members, int Bytes) needed = default;
        foreach ((int index, WebMember member) in target.Json.MembersOf(map.Owner).Index())
        {
            int column = map.OfMembers[index];
            byte[] value = column < 0 ? member.Default ?? Empty(member) : ValueAt(row, column, member);
            _bytes.AddRange(value);

            // Like a generated client, this leaves out appended members that have their defaults, which older nodes do not know.
            if (!member.Member.IsAppended || !value.AsSpan().SequenceEqual(member.Default))
            {
                needed = (index + 1, _bytes.Count);
            }
        }

        _bytes.RemoveRange(needed.Bytes, _bytes.Count - needed.Bytes);
        byte[] arguments = map.Owner.HasHeader ? [(byte)needed.Members, .. _bytes] : [.. _bytes];
        if (arguments.Length > target.Limits.CommandBytes)
        {
            faults.Add(row.Line, null, $"the row takes {arguments.Length} bytes, which is more than Dike:Limits:MaxCommandBytes.");
        }

        if (faults.Count == earlierFaults)
        {
            Validate(row, arguments);
        }

        return new ImportRow(row.Line, key, arguments, StringAt(row, map.Origin), row.Text);
    }

    public string StringAt(SourceRow row, int column)
    {
        try
        {
            return column < 0 ? "" : row.Cells[column].AsString() ?? "";
        }
        catch (InvalidOperationException error)
        {
            Fault(row, column, error.Message);
            return "?";
        }
    }

    private void Validate(SourceRow row, byte[] arguments)
    {
        ColumnMap map = row.Columns;
        foreach ((string place, string message) in Guard?.Check(arguments) ?? [])
        {
            // Where the columns are the members of the only parameter, a place begins with that parameter.
            string name = place.Split('.', '[').ElementAtOrDefault(map.Owner == target.Arguments ? 0 : 1) ?? "";
            int member = Array.FindIndex(target.Json.MembersOf(map.Owner), one => one.Name == name);
            if (member >= 0 && map.OfMembers[member] is >= 0 and int column)
            {
                Fault(row, column, place.EndsWith(name, StringComparison.Ordinal) ? message : $"{place}: {message}");
            }
            else
            {
                faults.Add(row.Line, null, $"{place}: {message}");
            }
        }
    }

    private void Fault(SourceRow row, int column, string problem) =>
        faults.Add(row.Line, ImportFaults.Column(column, row.Columns.Names[column]), problem);

    private byte[] Empty(WebMember member) => member switch
    {
        { TakesNull: true } => _writer.Encode(member.Layout, JsonElement.Parse("null"), member.Name),
        { Layout.Kind: "String" } => member.Layout.Empty()!,
        _ => member.Default ?? throw new FormatException($"expected {member.Layout.Type}, but it is empty."),
    };

    private byte[] ValueAt(SourceRow row, int column, WebMember member)
    {
        try
        {
            return Value(member, row.Cells[column]);
        }
        catch (InvalidArgumentException error)
        {
            Fault(row, column, (error.Place == member.Name ? "" : $"{error.Place}: ") + error.InnerException!.Message);
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException or ArgumentException)
        {
            Fault(row, column, error is JsonException ? $"expected {member.Layout.Type} as JSON." : error.Message);
        }

        return [];
    }

    private byte[] Value(WebMember member, Cell cell)
    {
        Layout type = member.Layout.Form == LayoutForm.Nullable ? member.Layout.Item : member.Layout;

        // SQLite has no booleans, and writes 0 and 1. A date can be 20250131.
        bool isJsonNumber = cell.Json.ValueKind == JsonValueKind.Number;
        bool takesNumber = WebJson.IsNumber(type.Kind) || type.Kind == "Boolean" || CellText.IsDate(type.Kind);
        string? text = isJsonNumber && !takesNumber ? null : cell.AsString();
        if (!cell.IsJson && (text is null || (string.IsNullOrWhiteSpace(text) && type.Kind is not ("String" or "Char" or "Uri") && !type.IsBytes)))
        {
            return Empty(member);
        }

        if (!_texts.TryGetValue(member.Name, out CellText? texts))
        {
            texts = textsOf(member.Name);
            _texts.Add(member.Name, texts);
        }

        if (text is not null && type is { Form: LayoutForm.Scalar, IsSimple: true })
        {
            string normal = isJsonNumber ? texts.NormalizeJsonNumber(type.Kind, text) : texts.Normalize(type.Kind, text);
            byte[] scalar = ScalarWriter.Encode(type.Kind, WebArgumentWriter.CheckScalar(type.Kind, normal));
            return type == member.Layout ? scalar : [1, .. scalar];
        }

        JsonElement value = JsonOf(type, cell, text, texts);
        if (value.ValueKind == JsonValueKind.Null && type.Kind == "JsonElement" && (texts.IsPostgres || !cell.IsJson))
        {
            return NullOfJsonColumn(member, cell);
        }

        return value.ValueKind == JsonValueKind.Null && !member.TakesNull
            ? throw new FormatException("it must not be null.")
            : _writer.Encode(member.Layout, value, member.Name);
    }

    private JsonElement JsonOf(Layout type, Cell cell, string? text, CellText texts)
    {
        if (cell.IsJson && !(cell.Json.ValueKind == JsonValueKind.String && (type.Form == LayoutForm.Enum || type.IsBytes)))
        {
            return cell.Json;
        }

        if (texts.AsJsonString(type, text!) is { } simple)
        {
            return ArgumentWriter.Quoted(simple);
        }

        return PostgresArray.IsList(type) && text.AsSpan().TrimStart() is ['{', ..]
            ? new PostgresArray(text!.Trim(), texts.InArray, limits).Read(type)
            : limits.Parse(text!);
    }

    /// <summary>A CSV cell tells no value from the JSON value null, and so does <c>JsonElement?</c>.</summary>
    private byte[] NullOfJsonColumn(WebMember member, Cell cell)
    {
        bool isNullable = member.Layout.Form == LayoutForm.Nullable;
        if (cell.IsJson)
        {
            return isNullable ? Empty(member) : throw new FormatException("it must not be null.");
        }

        byte[] json = ScalarWriter.Encode("String", "null");
        return isNullable ? [1, .. json] : json;
    }
}
