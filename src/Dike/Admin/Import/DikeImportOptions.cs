using System.Text;

namespace Dike;

/// <summary>Options of <see cref="DikeImport.RunAsync"/>.</summary>
public sealed record DikeImportOptions
{
    /// <summary>The ring, which by default has its machine's name.</summary>
    public required string Ring { get; init; }

    /// <summary>The wire name of the command. Columns are its parameters, or the members of its only parameter.</summary>
    public required string Command { get; init; }

    /// <summary>Where imports record what they have sent. It must outlive the process, and needs room for three copies of the source.</summary>
    public required string JournalDirectory { get; init; }

    /// <summary>Separates this import from those with another id, so that equal rows are applied again. Default: empty.</summary>
    public string Id { get; init; } = "";

    /// <summary>
    /// Confirms that no import with another <see cref="JournalDirectory"/> has sent these rows. A directory's first import into a ring that
    /// has keys needs it, because a lost journal looks the same.
    /// </summary>
    public bool NewJournal { get; init; }

    /// <summary>The column with the keys. Default: <c>$key</c> or <c>key</c>.</summary>
    public string? KeyColumn { get; init; }

    /// <summary>The parameter of each column that has another name, or null to ignore the column.</summary>
    public IDictionary<string, string?> Columns { get; } = new Dictionary<string, string?>();

    /// <summary>How the source was written. Default: CSV, JSON lines or a JSON array, by its first characters.</summary>
    public DikeImportFormat Format { get; init; }

    /// <summary>The line of a CSV header, from 1. All lines above it are skipped. Default: it is detected, and only titles are skipped.</summary>
    public int? HeaderLine { get; init; }

    /// <summary>Whether valid rows that look like totals, a footer or a header are data. Default: they are faults.</summary>
    public bool AllRows { get; init; }

    /// <summary>
    /// The CSV cell that means null unless it is in quotes, such as <c>NULL</c>. An empty cell is then an empty string.
    /// Default: not set, so <c>NULL</c> and <c>\N</c> are faults. Set it to an empty string if they are text.
    /// </summary>
    public string? Null { get; init; }

    /// <summary>The encoding of a source without a byte-order mark. Default: UTF-8 or UTF-16.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>A point or a comma. Default: each column decides, and a number that stays ambiguous is a fault.</summary>
    public char? DecimalSeparator { get; init; }

    /// <summary>Whether 01/02/2025 is in February. Default: each column decides, and a date that stays ambiguous is a fault.</summary>
    public bool? DayFirst { get; init; }

    /// <summary>The zone of a <see cref="DateTimeOffset"/> without an offset. Default: none, so that is a fault.</summary>
    public TimeZoneInfo? TimeZone { get; init; }

    /// <summary>Whether to take rows that break the command's validation attributes. Default: they are faults.</summary>
    public bool SkipValidation { get; init; }

    /// <summary>
    /// The names of the types and validation attributes whose code need not run, such as <c>Price</c>. Their values are sent as given.
    /// Default: none, so the import refuses a command whose arguments have such code.
    /// </summary>
    public IReadOnlyList<string> Unchecked { get; init; } = [];

    /// <summary>Whether to look for faults only, and send nothing.</summary>
    public bool CheckOnly { get; init; }

    /// <summary>Whether to count rows as rejected if they were in flight so long ago that the cluster no longer knows their outcome.</summary>
    public bool RejectUnknown { get; init; }

    /// <summary>At the end, gets the rejected rows of all runs in a form that can be fixed and imported. Stays open.</summary>
    public Stream? Rejects { get; init; }

    /// <summary>Gets each fault, with its line and column. Default: none, so the exception lists the first 100.</summary>
    public Action<string>? OnFault { get; init; }

    /// <summary>Gets a sentence for each skipped line or column, and for each reading that a column has settled, before anything is sent.</summary>
    public Action<string>? OnSkip { get; init; }

    /// <summary>Gets a sentence if the cluster may have lost rows that an earlier run applied.</summary>
    public Action<string>? OnWarning { get; init; }

    /// <summary>Told the numbers so far, after each batch of rows.</summary>
    public IProgress<DikeImportResult>? Progress { get; init; }
}
