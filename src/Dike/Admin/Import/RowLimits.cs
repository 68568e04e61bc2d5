using System.Text.Json;
using static System.FormattableString;

namespace Dike.Import;

/// <summary>Bounds one row, so that a damaged file is refused before it fills the heap.</summary>
/// <param name="Characters">The longest row.</param>
/// <param name="Values">The most values in one JSON text or array.</param>
internal sealed record RowLimits(int Characters, int Values)
{
    /// <summary>More than a spreadsheet or a PostgreSQL table has.</summary>
    public const int Columns = 20_000;

    // A row exists several times on its way to the spool, and each value of a list is an object for a while.
    private const int HeapBytesPerCharacter = 48;
    private const int HeapBytesPerValue = 512;
    private const int DefaultCharacters = 16 << 20;
    private const int LongestString = 512 << 20;

    public static RowLimits Of(long commandBytes, long heapBytes)
    {
        // Hexadecimal takes two characters for a byte.
        long useful = Math.Clamp(2 * commandBytes, DefaultCharacters, LongestString);
        return new((int)Math.Min(useful, heapBytes / HeapBytesPerCharacter), (int)Math.Min(useful, heapBytes / HeapBytesPerValue));
    }

    /// <summary>Reads to the end without keeping a row, so that later passes may keep one.</summary>
    /// <param name="reader">Stands at the start of a row.</param>
    /// <param name="line">The number of that line.</param>
    /// <param name="syntax">Null to measure lines.</param>
    /// <param name="faults">Gets the first row that is too large.</param>
    /// <exception cref="InvalidDataException">A row is too large.</exception>
    public void Check(TextReader reader, long line, CsvSyntax? syntax, ImportFaults faults)
    {
        Span<char> buffer = stackalloc char[4096];
        int separator = syntax?.Separator ?? -1;
        int quote = syntax is { HasQuotes: true } ? '"' : -1;
        (long Line, int Length, int Separators) row = (line, 0, 0);
        bool isQuoted = false;
        char previous = '\0';
        for (int count = reader.Read(buffer); count > 0; count = reader.Read(buffer))
        {
            foreach (char next in buffer[..count])
            {
                if (next == '\r' || (next == '\n' && previous != '\r'))
                {
                    line++;
                }

                previous = next;
                isQuoted ^= next == quote;
                if (next is '\r' or '\n' && !isQuoted)
                {
                    row = (line, 0, 0);
                }
                else if (++row.Length > Characters)
                {
                    string cause = syntax is null ? "" : " Perhaps a quote is stray or not closed.";
                    faults.Add(row.Line, null, Invariant($"the row has more than {Characters:N0} characters, which is the limit.{cause}"));
                    faults.ThrowIfAny();
                }
                else if (next == separator && !isQuoted && ++row.Separators >= Columns)
                {
                    faults.Add(row.Line, null, TooManyColumns());
                    faults.ThrowIfAny();
                }
            }
        }
    }

    public static string TooManyColumns() => Invariant($"the row has more than {Columns:N0} columns, which is the limit.");

    /// <exception cref="FormatException">The text has too many values.</exception>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public JsonElement Parse(string json)
    {
        if (json.Length > Values)
        {
            CheckValues(CountValues(json));
        }

        return JsonElement.Parse(json);
    }

    /// <exception cref="FormatException">They are too many.</exception>
    public void CheckValues(int count)
    {
        if (count > Values)
        {
            throw new FormatException(
                Invariant($"it has more than {Values:N0} values, which is the limit. Split it, or give the import more memory."));
        }
    }

    /// <summary>A comma or an opening bracket precedes each nested value.</summary>
    private static int CountValues(string json)
    {
        int count = 0;
        bool isInString = false;
        for (int at = 0; at < json.Length; at++)
        {
            if (json[at] == '\\')
            {
                at++;
            }
            else if (json[at] == '"')
            {
                isInString = !isInString;
            }
            else if (!isInString && json[at] is ',' or '[' or '{')
            {
                count++;
            }
        }

        return count;
    }
}
