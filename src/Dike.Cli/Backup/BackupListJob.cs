using System.Text.Json;
using static System.FormattableString;

namespace Dike.Cli.Backup;

/// <summary>Lists a location as lines, because a table would wrap the names that an operator copies.</summary>
internal static class BackupListJob
{
    public static async Task<int> RunAsync(Terminal terminal, string folder, bool json, CancellationToken cancellationToken)
    {
        ListedBackup[] backups =
        [
            .. from file in await BackupLocation.ListAsync(folder, cancellationToken)
               select new ListedBackup(BackupLocation.Join(folder, file.Name), file.IsOfSeries ? file.CreatedAt : null, file.Bytes),
        ];
        IEnumerable<string> lines = backups.Select(one => Invariant($"{one.CreatedAt,-20:u} {one.Bytes,15:N0} bytes  {one.Location}"));
        string document = JsonSerializer.Serialize(backups, ReportJson.Readable.ListedBackupArray);
        terminal.WriteReport(json, document, lines.Append(Invariant($"Backups: {backups.Length:N0}.")));
        return ExitCode.Done;
    }
}

/// <summary>A file that an operator has named has no time.</summary>
internal sealed record ListedBackup(string Location, DateTimeOffset? CreatedAt, long Bytes);
