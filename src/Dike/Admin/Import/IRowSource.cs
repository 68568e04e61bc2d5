using System.Text.Json;

namespace Dike.Import;

/// <summary>The rows of one format. What cannot be read as a row goes to the <see cref="ImportFaults"/>.</summary>
internal interface IRowSource
{
    /// <summary>What a file of rejected rows begins with.</summary>
    /// <param name="readings">See <see cref="ColumnReadings.Taken"/>.</param>
    string RejectsHeader(string readings);

    IEnumerable<SourceRow> Read();

    /// <summary>A row's <see cref="SourceRow.Text"/> as a line of that file.</summary>
    string Rejected(string text, string origin, string error, string readings);
}

/// <summary>A row. Its text is as in the source.</summary>
internal readonly record struct SourceRow(long Line, ColumnMap Columns, Cell[] Cells, string Text);

/// <summary>A JSON value, or else the text of a CSV cell. An empty cell has neither.</summary>
internal readonly record struct Cell(string? Text, JsonElement Json = default)
{
    public bool IsJson => Json.ValueKind != JsonValueKind.Undefined;

    public string? AsString() => Json.ValueKind is JsonValueKind.String or JsonValueKind.Number ? Json.ToString() : Text;
}
