using nietras.SeparatedValues;

namespace Dike.Import;

/// <summary>How a row splits into cells. Cells keep their quotes, which tell an empty string from null, and show a stray quote.</summary>
internal sealed record CsvSyntax(char Separator, bool HasQuotes = true)
{
    public const string Separators = ",;\t|";
    public const string QuoteAdvice = "a quote is stray or not closed. Put the whole value in quotes, and double each quote within it.";

    public SepReaderOptions Options => new(new Sep(Separator)) { HasHeader = false, DisableColCountCheck = true, DisableQuotesParsing = !HasQuotes };

    public static string Quote(string text) => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Whether the cell is empty, or has only the character with which DOS ends a file.</summary>
    public static bool IsBlank(string cell) => cell.AsSpan().Trim() is "" or "\"\"" or "\u001a";

    public string[] Split(string row)
    {
        if (!HasQuotes || !row.Contains('"', StringComparison.Ordinal))
        {
            return row.Split(Separator);
        }

        using SepReader reader = Options.FromText(row);
        return reader.MoveNext() ? reader.Current[..].ToStringsArray() : [];
    }
}
