using System.CommandLine;
using System.Text;
using Dike.Cli.Calls;
using Dike.Json;

namespace Dike.Cli.Commands;

/// <summary><c>import</c>: its arguments and help. The work is <see cref="ImportJob"/>.</summary>
internal sealed class ImportCommand : ICliVerb
{
    public const int TimeoutSeconds = 45;

    private readonly Argument<string> _ring = new("RING") { Description = "The ring, which by default has its machine's name." };
    private readonly Argument<string> _command = new("COMMAND") { Description = "The command. Columns are its parameters." };
    private readonly Argument<string> _file = new("FILE") { Description = "CSV with a header, JSON lines or a JSON array." };
    private readonly Option<string> _key = new("--key") { HelpName = "COLUMN", Description = "The column with the keys. Default: key." };
    private readonly Option<string[]> _columns = new("--column") { HelpName = "COLUMN=PARAMETER", Description = "Renames a column. Repeatable." };
    private readonly Option<string[]> _ignored = new("--ignore") { HelpName = "COLUMN", Description = "Leaves out a column. Repeatable." };
    private readonly Option<string> _format = new("--format") { Description = "What wrote the file. Default: CSV or JSON, as detected." };
    private readonly Option<int?> _header = new("--header-line") { HelpName = "N", Description = "Skips all lines above this one." };
    private readonly Option<bool> _all = new("--all-rows") { Description = "Imports rows that look like totals, a footer or a header." };
    private readonly CheckOptions _checks = new();
    private readonly Option<string> _null = new("--null") { HelpName = "TEXT", Description = "The cell that means null, such as NULL." };
    private readonly Option<string> _encoding = new("--encoding") { HelpName = "NAME", Description = "Such as windows-1252. Default: Unicode." };
    private readonly Option<string> _decimal = new("--decimal") { Description = "The decimal separator, which settles 1,234." };
    private readonly Option<string> _dates = new("--dates") { Description = "The order of day and month, which settles 01/02/2025." };
    private readonly Option<string> _zone = new("--time-zone") { HelpName = "ZONE", Description = "For a DateTimeOffset without an offset." };
    private readonly Option<bool> _check = new("--check") { Description = "Lists all faults, and sends nothing." };
    private readonly Option<string> _id = new("--id") { HelpName = "TEXT", Description = "With a new id, rows of earlier imports run again." };
    private readonly Option<bool> _unknown = new("--reject-unknown") { Description = "Rejects rows whose outcome the cluster has forgotten." };
    private readonly Option<bool> _new = new("--new-journal") { Description = "Confirms that no import with another journal sent these rows." };
    private readonly Option<string> _journal = new("--journal")
    {
        HelpName = "DIR",
        Description = "Where the journal and the rejects go. Default: beside the file, with the journal in .dike-imports.",
    };

    public ImportCommand(Terminal terminal)
    {
        _format.AcceptOnlyFromAmong("csv", "postgres", "postgres-text");
        _decimal.AcceptOnlyFromAmong("point", "comma");
        _dates.AcceptOnlyFromAmong("dmy", "mdy");
        Command = new Command("import", "Calls a command for each row of a file. Run it again to continue after an interruption.")
        {
            _ring, _command, _file, _key, _columns, _ignored, _format, _header, _all, _null, _encoding, _decimal, _dates, _zone,
            _check, _id, _unknown, _journal, _new,
        };
        _checks.AddTo(Command);
        Command.Connected(terminal, TimeoutSeconds, RunAsync, CallCommand.DevNodes);

        Task<int> RunAsync(ParseResult parsed, IDikeClient client, CancellationToken token)
        {
            string path = parsed.GetRequiredValue(_file);
            string beside = File.Exists(path) ? Path.GetDirectoryName(path)! : throw new UsageException($"There is no file '{path}'.");
            string directory = parsed.GetValue(_journal) ?? beside;
            return new ImportJob(terminal, path, directory).RunAsync(client, OptionsOf(parsed, Path.Combine(directory, ".dike-imports")), token);
        }
    }

    public Command Command { get; }

    private static Encoding EncodingOf(string name)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new UsageException($"--encoding '{name}' is unknown. Give a name such as windows-1252 or shift_jis.", error);
        }
    }

    private static DikeImportFormat FormatOf(string? name) => name switch
    {
        "csv" => DikeImportFormat.Csv,
        "postgres" => DikeImportFormat.Postgres,
        "postgres-text" => DikeImportFormat.PostgresText,
        _ => DikeImportFormat.Detect,
    };

    private static TimeZoneInfo ZoneOf(string name) => TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? zone)
        ? zone
        : throw new UsageException($"--time-zone '{name}' is unknown. Give a name such as UTC or Europe/Berlin.");

    private DikeImportOptions OptionsOf(ParseResult parsed, string journal)
    {
        WaivedChecks waived = _checks.Of(parsed);
        var options = new DikeImportOptions
        {
            Ring = parsed.GetRequiredValue(_ring),
            Command = parsed.GetRequiredValue(_command),
            JournalDirectory = journal,
            Id = parsed.GetValue(_id) ?? "",
            KeyColumn = parsed.GetValue(_key),
            Format = FormatOf(parsed.GetValue(_format)),
            HeaderLine = parsed.GetValue(_header) is < 1 ? throw new UsageException("--header-line counts from 1.") : parsed.GetValue(_header),
            AllRows = parsed.GetValue(_all),
            SkipValidation = waived.SkipsValidation,
            Unchecked = waived.Unchecked,
            Null = parsed.GetValue(_null),
            Encoding = parsed.GetValue(_encoding) is { } encoding ? EncodingOf(encoding) : null,
            DecimalSeparator = parsed.GetValue(_decimal) switch { "point" => '.', "comma" => ',', _ => null },
            DayFirst = parsed.GetValue(_dates) is { } order ? order == "dmy" : null,
            TimeZone = parsed.GetValue(_zone) is { } zone ? ZoneOf(zone) : null,
            NewJournal = parsed.GetValue(_new),
            CheckOnly = parsed.GetValue(_check),
            RejectUnknown = parsed.GetValue(_unknown),
        };
        foreach (string pair in parsed.GetValue(_columns) ?? [])
        {
            int equals = pair.LastIndexOf('=');
            string column = equals > 0 ? pair[..equals] : throw new UsageException($"--column '{pair}': expected COLUMN=PARAMETER.");
            options.Columns[column] = pair[(equals + 1)..];
        }

        foreach (string column in parsed.GetValue(_ignored) ?? [])
        {
            options.Columns[column] = null;
        }

        return options;
    }
}
