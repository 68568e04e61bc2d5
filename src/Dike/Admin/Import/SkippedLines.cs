using static System.FormattableString;

namespace Dike.Import;

/// <summary>Counts and names the lines and columns that an import leaves out. Neighbouring empty lines are named together.</summary>
internal sealed class SkippedLines(Action<string>? report)
{
    private const int MostNamed = 100;
    private const int ShownCharacters = 80;

    private readonly HashSet<string> _columns = [];
    private (long First, long Last)? _gap;
    private long _gaps;
    private long _unnamed;

    public long Count { get; private set; }

    /// <summary>Names a column once. In JSON, each row could bring another.</summary>
    public void AddColumn(string column)
    {
        if (_columns.Count <= MostNamed && _columns.Add(column))
        {
            report?.Invoke(_columns.Count > MostNamed
                ? "Left out more columns that the command does not take."
                : PlainText.Escape($"Left out {column}, which the command does not take."));
        }
    }

    public void Add(long line, string why, string text)
    {
        EndGap();
        Count++;
        string shown = text.Length > ShownCharacters ? text[..ShownCharacters] + "…" : text;
        report?.Invoke(PlainText.Escape(Invariant($"Skipped line {line}, {why}: {shown}")));
    }

    public void AddEmpty(long line)
    {
        Count++;
        if (_gap?.Last != line - 1)
        {
            EndGap();
        }

        _gap = (_gap?.First ?? line, line);
    }

    public void End()
    {
        EndGap();
        if (_unnamed > 0)
        {
            report?.Invoke(Invariant($"Skipped {_unnamed:N0} more empty lines."));
        }
    }

    private void EndGap()
    {
        if (_gap is not (long first, long last))
        {
            return;
        }

        _gap = null;
        if (++_gaps > MostNamed)
        {
            _unnamed += last - first + 1;
        }
        else if (first == last)
        {
            report?.Invoke(Invariant($"Skipped line {first}, which is empty."));
        }
        else
        {
            report?.Invoke(Invariant($"Skipped lines {first} to {last}, which are empty."));
        }
    }
}
