using System.Text.Json.Nodes;
using Dike.Import;
using Dike.Json;
using Dike.Migration;

namespace Dike.Cli.Export;

/// <summary>Writes cells that a spreadsheet neither runs nor changes. An apostrophe protects them, and an import removes it.</summary>
internal sealed class CsvCells(bool hasDecimalComma) : ICsvFormat
{
    private const int SpreadsheetDigits = 15;

    public char Separator => hasDecimalComma ? ';' : ',';

    public string OfText(string text) => SpreadsheetText.QuoteIfNeeded(SpreadsheetText.Protect(text, Separator));

    public string OfNumber(string digits, bool isReal)
    {
        string cell = hasDecimalComma ? digits.Replace('.', ',') : digits;
        return !isReal && digits.Count(char.IsAsciiDigit) > SpreadsheetDigits ? "'" + cell : cell;
    }

    /// <summary>An import refuses a last row that could be totals.</summary>
    public string OfKey(string key)
    {
        string cell = SpreadsheetText.Protect(key, Separator);
        return SpreadsheetText.QuoteIfNeeded(cell == key && RowLabels.IsFooter(key) ? "'" + key : cell);
    }

    public string Header(string[] members) => "\ufeff" + Line([ColumnMatcher.ExportedKey, .. members]);

    public string Row(string key, ExportedCell[] cells)
    {
        string[] texts = new string[1 + cells.Length];
        texts[0] = OfKey(key);
        for (int index = 0; index < cells.Length; index++)
        {
            texts[1 + index] = cells[index].IsJsonNull ? "null" : Of(cells[index].Type, cells[index].Value);
        }

        return Line(texts);
    }

    private string Line(string[] texts) => string.Join(Separator, texts) + "\r\n";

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
            return OfNumber(text, WebJson.IsReal(type.Kind));
        }

        bool isPlain = type.Kind is "Boolean" or "DateOnly" or "DateTime" or "DateTimeOffset";
        return isPlain ? text : OfText(text);
    }
}
