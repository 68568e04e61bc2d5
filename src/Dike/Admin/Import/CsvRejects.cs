using System.Text;
using System.Text.RegularExpressions;
using static System.FormattableString;

namespace Dike.Import;

/// <summary>The format of rejected CSV rows, whose values survive a spreadsheet. The columns that an import adds come first.</summary>
internal sealed partial class CsvRejects(CsvHeader header, ColumnMap columns, CsvCellReader reader, string? nullText)
{
    /// <summary>Precedes the name of the key's column. A user may delete the added columns, and the cells must still be read as protected.</summary>
    public const string KeyMark = "$key:";

    private const int MostCheckedCharacters = 10_000;
    private const int LongestExcelCell = 32_767;

    private char Separator => header.Syntax.Separator;

    public string Header(string readings)
    {
        IEnumerable<string> own = Own(header.Names.Select((name, index) => index == columns.Key ? KeyMark + name : name));
        string[] added = [ColumnMatcher.Origin, ColumnMatcher.Error, ColumnMatcher.Check];
        string[] read = readings.Length == 0 ? [] : [ColumnMatcher.Read];
        return "\ufeff" + Line([.. added, .. read, .. own.Select(name => name.Length == 0 ? "" : Write(name))]);
    }

    public static string NameOf(string cell)
    {
        string name = CsvHeader.NameOf(cell).Replace("\"\"", "\"", StringComparison.Ordinal);
        name = name.StartsWith('\'') ? name[1..] : name;
        return name.StartsWith(KeyMark, StringComparison.Ordinal) ? name[KeyMark.Length..] : name;
    }

    /// <summary>What a spreadsheet or an encoding has done to a row, by its cell <see cref="ColumnMatcher.Check"/>, or null.</summary>
    public static string? FindDamage(string check, Cell[] cells)
    {
        if (check.Length > 0 && (check.Split(['(', ')']) is not [_, string characters, ""] || check != CheckOf(characters)))
        {
            return "characters of this row have changed: the file was saved in an encoding that lacks them, or --encoding (Encoding) is wrong. "
                + "Save it from the spreadsheet as CSV UTF-8. If the row is right as it is, clear this cell.";
        }

        bool isCut = Array.Exists(cells, cell => cell.Text?.Length is LongestExcelCell or LongestExcelCell - 1);
        return isCut ? "a cell has the length at which a spreadsheet cuts it. Fix this row in a text editor, and delete this column." : null;
    }

    public string Row(string text, string origin, string error, string readings)
    {
        IEnumerable<Cell> cells = Own(header.Syntax.Split(text).Take(header.Names.Length).Select(reader.Read));
        string[] written = [.. cells.Select(cell => cell.Text is null ? "" : Write(cell.Text))];
        IEnumerable<Rune> others = written.SelectMany(cell => cell.EnumerateRunes()).Where(one => !one.IsAscii && !Rune.IsControl(one));
        string characters = string.Concat(others.Distinct().Take(MostCheckedCharacters));
        string[] read = readings.Length == 0 ? [] : [Write(readings)];
        return Line([Write(origin), Write(error), characters.Length == 0 ? "" : CheckOf(characters), .. read, .. written]);
    }

    /// <summary>The characters of a row outside ASCII, with their hash. An edit of the row leaves it whole, and a lossy encoding does not.</summary>
    private static string CheckOf(string characters) => Invariant($"x{(uint)ImportRow.HashOf(characters, 0):x8}({characters})");

    /// <summary>A spreadsheet saves longer numbers with an exponent.</summary>
    [GeneratedRegex(@"^(0|-?[1-9][0-9]{0,9})\z")]
    private static partial Regex SmallInteger();

    private IEnumerable<T> Own<T>(IEnumerable<T> cells) => cells.Where((_, index) => !columns.IsAdded(index));

    private string Line(IEnumerable<string> cells) => string.Join(Separator, cells) + "\r\n";

    private string Write(string text)
    {
        string cell = Protect(text);
        return cell.Contains(Separator, StringComparison.Ordinal) ? CsvSyntax.Quote(cell) : SpreadsheetText.QuoteIfNeeded(cell);
    }

    private string Protect(string text)
    {
        // Spreadsheets change line ends, and drop other control characters.
        if (text.AsSpan().ContainsAnyInRange('\0', '\u001f'))
        {
            return SpreadsheetText.Escape(text);
        }

        // A spreadsheet drops the quotes that would tell these from null.
        if (text.Length == 0 || text == nullText)
        {
            return "'" + text;
        }

        return SmallInteger().IsMatch(text) ? text : SpreadsheetText.Protect(text, Separator);
    }
}
