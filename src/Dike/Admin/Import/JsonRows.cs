using System.Text.Encodings.Web;
using System.Text.Json;

namespace Dike.Import;

/// <summary>Reads one JSON object per line, or the objects of an array.</summary>
internal sealed class JsonRows(SourceText source, ColumnMatcher matcher, ImportFaults faults, SkippedLines skipped) : IRowSource
{
    private ColumnMap? _columns;

    /// <inheritdoc cref="FalseRows.TakesAllRows"/>
    public required bool TakesAllRows { get; init; }

    public string RejectsHeader(string readings) => "";

    public IEnumerable<SourceRow> Read()
    {
        using StreamReader reader = source.Open();
        var totals = new JsonTotals(matcher);
        long items = 0;
        foreach ((long line, string text) in source.HasJsonItems ? new JsonItems(reader, source.Limits, faults).Read() : LinesOf(reader))
        {
            faults.Item = source.HasJsonItems ? ++items : 0;
            if (text.Contains(SourceText.Undecodable, StringComparison.Ordinal))
            {
                faults.Add(line, $"character {text.IndexOf(SourceText.Undecodable, StringComparison.Ordinal) + 1}", SourceText.EncodingAdvice);
            }
            else if (string.IsNullOrWhiteSpace(text))
            {
                skipped.AddEmpty(line);
            }
            else if (IsComment(text))
            {
                skipped.Add(line, "which is a comment", text);
            }
            else if (Parse(line, text) is { } row)
            {
                if (!TakesAllRows && totals.Add(row))
                {
                    faults.Add(line, null, $"it looks like {FalseRows.Sums}. {FalseRows.Advice}");
                }

                yield return row;
            }

            faults.Item = 0;
        }
    }

    public string Rejected(string text, string origin, string error, string readings)
    {
        // JSON has line ends only between its tokens.
        IEnumerable<string> rest =
            from member in JsonElement.Parse(text).EnumerateObject()
            where member.Name is not (ColumnMatcher.Origin or ColumnMatcher.Error or ColumnMatcher.Read)
            select member.ToString().Replace('\r', ' ').Replace('\n', ' ');
        string[] read = readings.Length == 0 ? [] : [Pair(ColumnMatcher.Read, readings)];
        string[] members = [.. rest, Pair(ColumnMatcher.Origin, origin), Pair(ColumnMatcher.Error, error), .. read];
        return $"{{{string.Join(',', members)}}}\n";

        static string Pair(string name, string value) =>
            $"\"{name}\":\"{JsonEncodedText.Encode(value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }

    private static IEnumerable<(long Line, string Text)> LinesOf(StreamReader reader)
    {
        for (long line = 1; reader.ReadLine() is { } text; line++)
        {
            yield return (line, text);
        }
    }

    /// <summary>Markdown's fence counts as one.</summary>
    private static bool IsComment(string line) => line is ['#', ..] or ['/', '/', ..] or ['`', '`', '`', ..];

    private SourceRow? Parse(long line, string text)
    {
        try
        {
            JsonElement row = source.Limits.Parse(text);
            if (row.GetPropertyCount() > RowLimits.Columns)
            {
                throw new FormatException(RowLimits.TooManyColumns());
            }

            JsonProperty[] members = [.. row.EnumerateObject()];
            string[] names = Array.ConvertAll(members, one => one.Name);
            if (_columns is null || !names.AsSpan().SequenceEqual(_columns.Names))
            {
                _columns = matcher.Match(line, names);
            }

            return _columns is null ? null : new SourceRow(line, _columns, Array.ConvertAll(members, one => new Cell(null, one.Value)), text);
        }
        catch (FormatException error)
        {
            faults.Add(line, null, error.Message);
            return null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            var syntax = error as JsonException;
            string problem = source.HasJsonItems ? "expected a valid JSON object." : "expected one valid JSON object on each line.";
            faults.Add(line + (syntax?.LineNumber ?? 0), $"byte {(syntax?.BytePositionInLine ?? 0) + 1}", problem);
            return null;
        }
    }
}
