using System.CommandLine;

namespace Dike.Benchmarks.Backup;

/// <summary>The verb that proves and measures backups.</summary>
internal static class BackupVerb
{
    public static Command Make()
    {
        Option<int> state = CommandLine.Number("--state-mb", "How many MB the accounts hold, 1,000 bytes each", 1, 10_000, normal: 1000);
        Option<int> callers = CommandLine.Number("--callers", "How many transfers at once", 1, 1024, normal: 16);
        Option<int> warmUp = CommandLine.Number("--warm-up", "How many transfers precede the backup", 1, 10_000_000, normal: 30_000);
        Option<int[]> onto = CommandLine.Numbers("--onto", "The sizes of the clusters to restore onto", 5, [1, 5]);
        var command = new Command("backup", "Backs up three nodes during bank transfers, destroys them, restores, and checks the total.")
        {
            state, callers, warmUp, onto,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-backup-");
            try
            {
                var run = new BackupProof(directory.FullName, new Bank(1000 * parsed.GetValue(state)), cancellationToken);
                await run.BackUpAsync(parsed.GetValue(callers), parsed.GetValue(warmUp));
                foreach (int nodes in parsed.GetRequiredValue(onto))
                {
                    await run.RestoreAsync(nodes);
                }

                return ExitCode.Done;
            }
            finally
            {
                directory.Delete(recursive: true);
            }
        });
        return command;
    }
}
