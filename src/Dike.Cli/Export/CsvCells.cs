using System.Buffers;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dike.Import;
using Dike.Json;
using Dike.Migration;

namespace Dike.Cli.Export;

/// <summary>Writes cells that a spreadsheet neither runs nor changes. An apostrophe protects them, and an import removes it.</summary>
internal sealed partial class CsvCells(bool hasDecimalComma)
{
    private const int SpreadsheetDigits = 15;

    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create("\",;\t\r\n");

    public char Separator => hasDecimalComma ? ';' : ',';

    public static string OfText(string text)
    {
        bool isChanged = Special().IsMatch(text) || (text.Any(char.IsDigit) && NumberOrDate().IsMatch(text));
        text = isChanged ? "'" + text : text;
        return text.Length == 0 || text.AsSpan().ContainsAny(NeedQuotes) || char.IsWhiteSpace(text[^1]) ? CsvRows.Quote(text) : text;
    }

    public string Of(Layout type, JsonNode? value)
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

    [GeneratedRegex(@"^([-=+@'#\s\p{Cc}\p{Cf}\uff0b\uff0d\uff1d\uff20]|(true|false)\s*$)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Special();

    /// <summary>Its only letters are those of an exponent, a time or a month.</summary>
    [GeneratedRegex(
        @"^(?>[^\p{L}\[{]+|(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?"
            + @"|(?<=[\d.]\s*)([ap]m?|[etz]))(?!\p{L}))*$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex NumberOrDate();
}
