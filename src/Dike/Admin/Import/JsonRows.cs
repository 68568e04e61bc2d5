using System.Text.Encodings.Web;
using System.Text.Json;

namespace Dike.Import;

/// <summary>Reads one JSON object per line.</summary>
internal sealed class JsonRows(SourceText source, ColumnMatcher matcher, ImportFaults faults, SkippedLines skipped) : IRowSource
{
    private ColumnMap? _columns;

    public string RejectsHeader => "";

    public IEnumerable<SourceRow> Read()
    {
        using StreamReader reader = source.Open();
        for (long line = 1; reader.ReadLine() is { } text; line++)
        {
            if (text.Contains(SourceText.Undecodable, StringComparison.Ordinal))
            {
                faults.Add(line, $"character {text.IndexOf(SourceText.Undecodable, StringComparison.Ordinal) + 1}", SourceText.EncodingAdvice);
            }
            else if (string.IsNullOrWhiteSpace(text))
            {
                skipped.AddEmpty(line);
            }
            else if (Parse(line, text) is { } row)
            {
                yield return row;
            }
        }
    }

    public string Rejected(string text, string origin, string error)
    {
        var rest = JsonElement.Parse(text).EnumerateObject().Where(one => one.Name is not (ColumnMatcher.Origin or ColumnMatcher.Error));
        return $"{{{string.Join(',', rest)},{Pair(ColumnMatcher.Origin, origin)},{Pair(ColumnMatcher.Error, error)}}}\n";

        static string Pair(string name, string value) =>
            $"\"{name}\":\"{JsonEncodedText.Encode(value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }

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
            faults.Add(line, $"byte {((error as JsonException)?.BytePositionInLine ?? 0) + 1}", "expected one valid JSON object on each line.");
            return null;
        }
    }
}
