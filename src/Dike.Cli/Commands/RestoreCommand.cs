using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text;
using Dike.Cli.Backup;
using Dike.Settings;

namespace Dike.Cli.Commands;

/// <summary><c>backup restore</c>: its options. The work is <see cref="BackupJob"/>.</summary>
internal sealed class RestoreCommand
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private readonly Option<int?> _replicas = new("--replicas")
    {
        Description = "Replicas of the rings that the restore creates. By default as in the backup, or fewer if the cluster is too small.",
    };

    private readonly Option<Dictionary<string, int>> _partitions = new("--partitions")
    {
        HelpName = "RING=COUNT",
        Description = "Raises a ring's partition count to a multiple of that in the backup. Repeat it for more rings.",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = ParseCounts,
    };

    private readonly Option<string[]> _erased = new("--erased")
    {
        HelpName = "RING=FILE",
        Description = "Leaves out the keys that were erased since the backup. The file has one key a line. Repeat it for more rings.",
    };

    private readonly Option<string> _newer = new("--erased-in")
    {
        HelpName = "LOCATION",
        Description = "Leaves out the keys that a newer backup of the same cluster records as erased. A folder or prefix means its newest backup.",
    };

    private readonly Option<bool> _restarts = new("--restart-idle")
    {
        Description = "Counts every key as just used, so that none expires because of the backup's age.",
    };

    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Says what the restore would do, and writes nothing. Exits with 1 if the restore would be refused.",
    };

    private readonly Option<bool> _yes = new("--yes") { Description = "Does not ask, and accepts the warnings." };

    public RestoreCommand(Terminal terminal, Argument<string> file, Option<bool> json, int timeoutSeconds)
    {
        _replicas.AcceptOnlyFromAmong("1", "3", "5");
        _newer.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: string path }] && BackupLocation.FindFault(path) is { } fault)
            {
                result.AddError($"--erased-in {SettingText.Quote(path)} {fault}.");
            }
        });
        Command = new Command("restore", "Loads a backup into an empty cluster, or continues an interrupted restore. First says what it will do.")
        {
            file, _dryRun, _restarts, _newer, _erased, _yes, _replicas, _partitions, json,
        };
        Command.Connected(terminal, timeoutSeconds, (parsed, client, token) =>
            new BackupJob(terminal, parsed.GetRequiredValue(file), parsed.GetValue(json))
                .RestoreAsync(client, OptionsOf(parsed), parsed.GetValue(_newer), token));
    }

    public Command Command { get; }

    private static Dictionary<string, int> ParseCounts(ArgumentResult result)
    {
        Dictionary<string, int> counts = [];
        foreach (string pair in result.Tokens.Select(token => token.Value))
        {
            int sign = pair.LastIndexOf('=');
            if (sign < 1 || !int.TryParse(pair.AsSpan(sign + 1), CultureInfo.InvariantCulture, out int count) || !counts.TryAdd(pair[..sign], count))
            {
                result.AddError($"--partitions {SettingText.Quote(pair)}: expected RING=COUNT, such as Account=64, once for each ring.");
            }
        }

        return counts;
    }

    /// <summary>A key that is read wrongly would match nothing, and so return.</summary>
    private static string[] ReadKeys(string path)
    {
        try
        {
            return Array.FindAll(File.ReadAllLines(path, StrictUtf8), line => line.Length > 0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException($"--erased: {SettingText.Quote(path)} cannot be read as UTF-8 text. {error.Message}", error);
        }
    }

    private RestoreOptions OptionsOf(ParseResult parsed)
    {
        var options = new RestoreOptions
        {
            Replicas = parsed.GetValue(_replicas),
            RestartIdleTimes = parsed.GetValue(_restarts),
            DryRun = parsed.GetValue(_dryRun),
            AcceptWarnings = parsed.GetValue(_yes),
        };
        foreach (KeyValuePair<string, int> count in parsed.GetValue(_partitions) ?? [])
        {
            options.Partitions.Add(count);
        }

        foreach (string pair in parsed.GetValue(_erased) ?? [])
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } ring, var path] || options.ErasedKeys.ContainsKey(ring))
            {
                throw new UsageException($"--erased {SettingText.Quote(pair)}: expected RING=FILE, such as Customer=erased.txt, once for each ring.");
            }

            options.ErasedKeys[ring] = ReadKeys(path);
        }

        return options;
    }
}
