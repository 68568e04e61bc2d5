using System.Text.Json;
using Dike.Cli.Log;
using Dike.Cli.Simulation;
using Dike.Storage.Files;
using static System.FormattableString;

namespace Dike.Cli.Backup;

/// <summary>Runs <see cref="DikeBackup"/> on a file, and reports.</summary>
internal sealed class BackupJob(Terminal terminal, string path, bool json)
{
    public async Task<int> CreateAsync(IDikeClient client, string[] rings, long? maxNodeMemory, CancellationToken cancellationToken)
    {
        var options = new BackupOptions { Progress = new ProgressLines(terminal.Error) };
        options.MaxNodeMemoryBytes = maxNodeMemory ?? options.MaxNodeMemoryBytes;
        Array.ForEach(rings, options.Rings.Add);
        string partial = $"{path}.{Path.GetRandomFileName()[..8]}.partial";
        var files = new SystemFileSystem();
        FileStream file = CreatePrivate(partial);
        BackupInfo info;
        try
        {
            await using (file)
            {
                info = await DikeBackup.CreateAsync(client, file, options, cancellationToken);
                RandomAccess.FlushToDisk(file.SafeFileHandle);
            }

            files.Rename(partial, path, overwrite: false);
        }
        finally
        {
            File.Delete(partial);
        }

        files.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        return Report(info, Invariant($"is written. Transactions were held back for {info.TransactionPause.TotalMilliseconds:N0} ms"));
    }

    public async Task<int> VerifyAsync(CancellationToken cancellationToken)
    {
        await using FileStream file = File.OpenRead(path);
        return Report(await DikeBackup.VerifyAsync(file, new ProgressLines(terminal.Error), cancellationToken), "is complete and undamaged");
    }

    public async Task<int> RestoreAsync(IDikeClient client, int? replicas, CancellationToken cancellationToken)
    {
        await using FileStream file = File.OpenRead(path);
        var options = new RestoreOptions { Replicas = replicas, Progress = new ProgressLines(terminal.Error) };
        return file.CanSeek
            ? Report(await DikeBackup.RestoreAsync(client, file, options, cancellationToken), "is restored")
            : throw new UsageException("A restore reads the backup twice, so it needs a file and not a pipe.");
    }

    /// <summary>A backup holds all data unencrypted, so only its owner may read it.</summary>
    private static FileStream CreatePrivate(string name)
    {
        // Syncing everything at the end would stall a node that shares the disk.
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Options = FileOptions.WriteThrough,
            BufferSize = 4 << 20,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(name, options);
    }

    private int Report(BackupInfo info, string verdict)
    {
        if (json)
        {
            terminal.Output.WriteLine(JsonSerializer.Serialize(info, ReportJson.Readable.BackupInfo));
            return ExitCode.Done;
        }

        new RowTables(terminal, int.MaxValue).Write(
            info.Rings.Length == 1 ? "ring in the backup" : "rings in the backup",
            info.Rings,
            ["ring", "machine", "partitions", "replicas", "keys", "timers"],
            ring => [ring.Name, ring.Machine, Number(ring.Partitions), Number(ring.Replicas), Number(ring.Keys), Number(ring.Timers)]);
        terminal.Output.WriteLine(Invariant($"Backup {info.Id} of {info.CreatedAt:u} ({info.Bytes:N0} bytes) {verdict}."));
        foreach (BackupRing ring in info.Rings.Where(ring => ring.Messages + ring.Effects + ring.DeadLetters + ring.Events > 0))
        {
            terminal.Output.WriteLine(
                Invariant($"Ring '{ring.Name}': messages {ring.Messages:N0}, effects {ring.Effects:N0}, dead letters {ring.DeadLetters:N0}")
                + (ring.Events > 0 ? Invariant($", events {ring.Events:N0}.") : "."));
        }

        Array.ForEach([.. info.Notices], terminal.Output.WriteLine);
        return ExitCode.Done;

        static string Number(long value) => Invariant($"{value:N0}");
    }
}
