using static System.FormattableString;

namespace Dike.Import;

/// <summary>Collects what is wrong with a source.</summary>
internal sealed class ImportFaults(Action<string>? report)
{
    private const int MostListed = 100;
    private const int LongestProblem = 4000;

    private readonly List<string> _listed = [];

    public long Count { get; private set; }

    /// <summary>The number of the current object in a JSON array, which may be one line. Otherwise 0.</summary>
    public long Item { get; set; }

    /// <summary>For a look at the source that reports nothing.</summary>
    public static ImportFaults Silent() => new(_ => { });

    public static InvalidDataException Refuse(FormattableString reason) => new($"Nothing was sent. {Invariant(reason)}");

    public static string Column(int index, string name) => Invariant($"column {index + 1} ({ErrorText.ShortKey(name)})");

    public void Add(long line, string? column, string problem)
    {
        // A problem can quote a name or a value of any length.
        if (problem.Length > LongestProblem)
        {
            problem = $"{problem[..(LongestProblem / 2)]}…{problem[^(LongestProblem / 2)..]}";
        }

        string item = Item > 0 ? Invariant($", object {Item}") : "";
        string fault = PlainText.Escape(Invariant($"Line {line}{item}{(column is null ? "" : ", ")}{column}: {problem}"));
        report?.Invoke(fault);
        if (++Count <= MostListed && report is null)
        {
            _listed.Add("\n" + fault);
        }
    }

    public void ThrowIfAny()
    {
        if (Count > 0)
        {
            string more = report is null && Count > MostListed ? "\n--check (OnFault) lists all of them." : "";
            throw Refuse($"The file has {Count:N0} {(Count == 1 ? "fault" : "faults")}.{string.Concat(_listed)}{more}");
        }
    }
}
