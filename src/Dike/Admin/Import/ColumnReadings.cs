using Dike.Json;
using static System.FormattableString;

namespace Dike.Import;

/// <summary>The two ways to read a number or a date. The names are those of the options, and are stored among rejected rows.</summary>
internal enum Reading
{
    Point,
    Comma,
    Dmy,
    Mdy,
}

/// <summary>What one cell says about its column.</summary>
/// <param name="Reading">The only one that fits the cell.</param>
/// <param name="IsWeak">Whether the other one merely gives a fraction, where the type needs a whole number.</param>
internal readonly record struct Clue(Reading Reading, bool IsWeak = false);

/// <summary>Settles an ambiguous cell by all cells of its column. Only the first such cell costs another pass over the source.</summary>
/// <param name="readAgain">Gives all rows to an action, without reporting anything.</param>
/// <param name="separator">The separator of cells, or null for JSON.</param>
/// <param name="report">Gets a sentence for each column that was settled.</param>
internal sealed class ColumnReadings(Action<Action<SourceRow, WebMember[]>> readAgain, char? separator, Action<string>? report)
{
    private readonly Dictionary<(string Member, Clue Clue), (long Line, string Text)> _clues = [];
    private readonly SortedDictionary<string, Reading> _taken = new(StringComparer.Ordinal);
    private bool _isSurveyed;

    /// <summary>For <see cref="ColumnMatcher.Read"/>, such as <c>born=dmy credit=comma</c>. Empty if no column was settled.</summary>
    public string Taken => string.Join(' ', _taken.Select(pair => WordOf(pair.Key, pair.Value)));

    /// <returns>Null if no cell of the column says which.</returns>
    /// <exception cref="FormatException">Its cells contradict each other.</exception>
    public Reading? Settle(string member, string text, Reading one, Reading other)
    {
        if (_taken.TryGetValue(member, out Reading known))
        {
            return known;
        }

        if (!_isSurveyed)
        {
            _isSurveyed = true;
            readAgain(Survey);
        }

        foreach (bool isWeak in (ReadOnlySpan<bool>)[false, true])
        {
            bool hasOne = _clues.TryGetValue((member, new(one, isWeak)), out (long Line, string Text) first);
            bool hasOther = _clues.TryGetValue((member, new(other, isWeak)), out (long Line, string Text) second);
            if (hasOne && hasOther)
            {
                throw new FormatException(
                    Invariant($"'{text}' is ambiguous, because line {first.Line} has {first.Text} and line {second.Line} has {second.Text}. ")
                    + "Write the column in one way.");
            }

            if (hasOne || hasOther)
            {
                return Take(member, hasOne ? one : other, hasOne ? first : second);
            }
        }

        return null;
    }

    private static string WordOf(string member, Reading reading) => $"{member}={reading.ToString().ToLowerInvariant()}";

    private Reading Take(string member, Reading reading, (long Line, string Text) clue)
    {
        string how = reading switch
        {
            Reading.Point => "a decimal point, and commas between thousands",
            Reading.Comma => "a decimal comma, and points between thousands",
            Reading.Dmy => "the day first",
            _ => "the month first",
        };
        _taken.Add(member, reading);
        report?.Invoke(PlainText.Escape(Invariant($"Read '{member}' with {how}, because line {clue.Line} has {clue.Text}.")));
        return reading;
    }

    private void Survey(SourceRow row, WebMember[] members)
    {
        string[] earlier = row.Columns.Read < 0 ? [] : TextOf(row.Cells[row.Columns.Read]).Split(' ');
        foreach ((WebMember member, int column) in members.Zip(row.Columns.OfMembers).Where(pair => pair.Second >= 0))
        {
            string text = TextOf(row.Cells[column]);
            if (CellText.ClueOf(member.Layout, text, separator) is { } clue)
            {
                _clues.TryAdd((member.Name, clue), (row.Line, $"'{ErrorText.ShortKey(text)}'"));
            }

            // The rows that settled the column may not be among the rejected ones.
            foreach (Reading reading in earlier.Length == 0 ? [] : Enum.GetValues<Reading>())
            {
                if (earlier.Contains(WordOf(member.Name, reading)))
                {
                    _clues.TryAdd((member.Name, new(reading)), (row.Line, $"'{WordOf(member.Name, reading)}'"));
                }
            }
        }
    }

    /// <summary>A JSON number has one form, so it says nothing about the strings in its column.</summary>
    private static string TextOf(Cell cell)
    {
        try
        {
            return cell.Json.ValueKind == System.Text.Json.JsonValueKind.Number ? "" : cell.AsString() ?? "";
        }
        catch (InvalidOperationException)
        {
            // It has a lone surrogate, which the encoder reports.
            return "";
        }
    }
}
