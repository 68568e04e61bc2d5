using System.CommandLine;
using Dike.Cli.Backup;
using Dike.Cli.Export;
using Dike.Cli.Sql;
using Dike.Settings;

namespace Dike.Cli.Commands;

/// <summary><c>sql</c>: its options. The tool Dike.Sql replaces the action, which runs here only if that tool is missing.</summary>
internal sealed class SqlCommand : ICliVerb
{
    private const int TimeoutSeconds = 30;
    private const long MinMemoryBytes = 128 << 20;
    private const long DefaultMemoryBytes = 1 << 30;

    private readonly Argument<string?> _statement = new("STATEMENT")
    {
        Description = "A select, show or describe. Without it, statements are read from a prompt or from standard input.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string> _backup = new("--backup") { HelpName = "LOCATION", Description = "Reads a backup, and needs no cluster." };
    private readonly Option<string> _erasedIn = new("--erased-in")
    {
        HelpName = "LOCATION",
        Description = "With --backup, leaves out the keys that this newer backup records as erased.",
    };

    private readonly Option<string[]> _rings = new("--ring")
    {
        HelpName = "NAME",
        Description = "Uses only this ring, even if others are unavailable. Repeat it for more rings. By default all rings.",
    };

    private readonly Option<string> _format = new("--format") { Description = "Default: by the ending of --output, otherwise table." };
    private readonly Option<string> _decimal = new("--decimal") { Description = "With comma, CSV has decimal commas, and semicolons between cells." };
    private readonly Option<string> _output = new("--output", "-o") { HelpName = "FILE", Description = "A new file. Default: standard output." };
    private readonly Option<string> _memory = new("--memory")
    {
        HelpName = "SIZE",
        Description = "The memory for tables and queries. What does not fit goes to a temporary folder. [default: 1GiB, or half of the free memory]",
    };

    public SqlCommand(Terminal terminal)
    {
        _format.AcceptOnlyFromAmong("table", "csv", "jsonl", "parquet");
        _decimal.AcceptOnlyFromAmong("point", "comma");
        Command = new Command("sql", "Answers SQL from a copy of the rings at one moment. Only reads. Needs the tool Dike.Sql.")
        {
            _statement, _backup, _erasedIn, _rings, _format, _decimal, _output, _memory,
        };
        Command.Add(Nodes);
        Command.Add(Timeout);
        ConnectionOptions.AddTls(Command);
        Command.SetAction(_ =>
        {
            terminal.Error.WriteLine("dike sql needs the tool Dike.Sql, which has DuckDB. Install it as you installed dike, such as with:");
            terminal.Error.WriteLine("  dotnet tool install --global Dike.Sql --prerelease");
            terminal.Error.WriteLine("If it is a local tool, run 'dotnet dike-sql' instead.");
            return ExitCode.Failed;
        });
    }

    public Command Command { get; }

    public Option<string[]> Nodes { get; } = ConnectionOptions.Nodes(CallCommand.DevNodes);

    public Option<TimeSpan> Timeout { get; } = ConnectionOptions.Timeout(TimeoutSeconds);

    /// <exception cref="UsageException">The options do not fit together.</exception>
    public SqlOptions OptionsOf(ParseResult parsed)
    {
        UnknownOptions.Refuse(parsed);
        var options = new SqlOptions(parsed.GetValue(_statement), FormatOf(parsed), MemoryOf(parsed))
        {
            Output = parsed.GetValue(_output),
            HasDecimalComma = parsed.GetValue(_decimal) == "comma",
            Backup = LocationOf(parsed, _backup),
            ErasedIn = LocationOf(parsed, _erasedIn),
            Rings = parsed.GetValue(_rings) ?? [],
        };
        NewFile.RequireFree(options.Output);
        string? fault = options switch
        {
            { Format: SqlFormat.Parquet, Output: null } => "Parquet needs a file. Give --output.",
            { HasDecimalComma: true, Format: not SqlFormat.Csv } => "--decimal comma is only for CSV. Give --format csv.",
            { Output: not null, Statement: null } => "--output takes the result of one statement. Give that statement as an argument.",
            { ErasedIn: not null, Backup: null } => "--erased-in needs --backup. A running cluster has no erased keys.",
            { Backup: not null } when parsed.GetResult(Nodes) is { Implicit: false } => "Give either --backup or --node.",
            _ => null,
        };
        return fault is null ? options : throw new UsageException(fault);
    }

    private static string? LocationOf(ParseResult parsed, Option<string> option)
    {
        string? location = parsed.GetValue(option);
        if (location is not null && BackupLocation.FindFault(location) is { } fault)
        {
            throw new UsageException($"{option.Name} {SettingText.Quote(location)} {fault}.");
        }

        return location;
    }

    private SqlFormat FormatOf(ParseResult parsed)
    {
        string? ending = Path.GetExtension(parsed.GetValue(_output))?.TrimStart('.');
        return (parsed.GetValue(_format) ?? ending ?? "table").ToUpperInvariant() switch
        {
            "TABLE" => SqlFormat.Table,
            "CSV" => SqlFormat.Csv,
            "JSONL" => SqlFormat.JsonLines,
            "PARQUET" => SqlFormat.Parquet,
            _ => throw new UsageException("The name of --output does not end in .csv, .jsonl or .parquet. Give --format."),
        };
    }

    /// <summary>In a node's container, the kernel would otherwise kill the node too.</summary>
    private static long HalfOfFreeMemory()
    {
        // The runtime measures the memory in use, within a container's limit, only during a collection.
        GC.Collect(0);
        GCMemoryInfo memory = GC.GetGCMemoryInfo();
        return (memory.TotalAvailableMemoryBytes - memory.MemoryLoadBytes) / 2;
    }

    private long MemoryOf(ParseResult parsed)
    {
        if (parsed.GetValue(_memory) is not { } text)
        {
            return Math.Clamp(HalfOfFreeMemory(), MinMemoryBytes, DefaultMemoryBytes);
        }

        if (!SettingText.TryParseSize(text, out long bytes) || bytes < MinMemoryBytes)
        {
            throw new UsageException($"--memory {SettingText.Quote(text)}: expected a size of 128MiB or more.");
        }

        return bytes;
    }
}
