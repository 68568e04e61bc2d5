using System.Text.Json;

namespace Dike.Import;

/// <summary>
/// Recognizes the totals of a sheet that was converted to JSON. An export must import as it is, so they need both a label and a sum.
/// </summary>
internal sealed class JsonTotals(ColumnMatcher matcher)
{
    /// <summary>By the index of the member, because each row can have other columns.</summary>
    private readonly Dictionary<int, double> _sums = [];
    private ColumnMap? _map;
    private int[] _numeric = [];
    private long _rows;

    /// <summary>Adds a row, and says whether it has the totals of the earlier ones.</summary>
    public bool Add(SourceRow row)
    {
        if (!ReferenceEquals(row.Columns, _map))
        {
            _map = row.Columns;
            _numeric = matcher.NumericColumnsOf(_map);
        }

        bool hasSum = false;
        foreach (int column in _numeric)
        {
            int member = Array.IndexOf(row.Columns.OfMembers, column);
            double sum = _sums.GetValueOrDefault(member);
            double value = NumberText.ValueOf(TextOf(row.Cells[column].Json)) ?? 0;
            hasSum |= value != 0 && ColumnSums.IsTotal(value, sum, _rows, ColumnSums.LabelledDrift);
            _sums[member] = sum + value;
        }

        _rows++;
        return hasSum && row.Columns.Origin < 0 && TextOf(row.Cells[row.Columns.Key].Json) is { Length: <= RowLabels.Longest } key
            && (RowLabels.IsFooter(key) || RowLabels.Whole().IsMatch(key));
    }

    /// <summary>Keeps escapes, because a string with a lone surrogate cannot be decoded.</summary>
    private static string TextOf(JsonElement value) => value.GetRawText().Trim('"');
}
