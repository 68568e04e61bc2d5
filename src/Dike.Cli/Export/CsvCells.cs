using System.Text.Json.Nodes;
using Dike.Import;
using Dike.Json;
using Dike.Migration;

namespace Dike.Cli.Export;

/// <summary>Writes cells that a spreadsheet neither runs nor changes. An apostrophe protects them, and an import removes it.</summary>
internal sealed class CsvCells(bool hasDecimalComma) : ICsvFormat
{
    private const int SpreadsheetDigits = 15;

    private char Separator => hasDecimalComma ? ';' : ',';

    public static string OfText(string text) => SpreadsheetText.QuoteIfNeeded(SpreadsheetText.Protect(text));

    public string Header(string[] members) => "\ufeff" + Line(ColumnMatcher.ExportedKey, members);

    public string Row(string key, ExportedCell[] cells)
    {
        // An import refuses a last row that could be totals.
        string first = RowLabels.IsFooter(key) ? SpreadsheetText.QuoteIfNeeded("'" + key) : OfText(key);
        return Line(first, cells.Select(cell => cell.IsJsonNull ? "null" : Of(cell.Type, cell.Value)));
    }

    private string Line(string key, IEnumerable<string> cells) => string.Join(Separator, cells.Prepend(key)) + "\r\n";

    private string Of(Layout type, JsonNode? value)
    {
        type = type.Form == LayoutForm.Nullable ? type.Item : type;
        if (value is null)
        {
            return "";
        }

        string text = type.IsSimple || type.IsBytes ? value.ToString() : value.ToJsonString(RowWriter.Compact);
        if (type.Form == LayoutForm.Scalar && WebJson.IsNumber(type.Kind) && char.IsAsciiDigit(text[^1]))
        {
            bool isRounded = !WebJson.IsReal(type.Kind) && text.Count(char.IsAsciiDigit) > SpreadsheetDigits;
            return (isRounded ? "'" : "") + (hasDecimalComma ? text.Replace('.', ',') : text);
        }

        bool isPlain = type.Kind is "Boolean" or "DateOnly" or "DateTime" or "DateTimeOffset";
        return isPlain ? text : OfText(text);
    }
}
