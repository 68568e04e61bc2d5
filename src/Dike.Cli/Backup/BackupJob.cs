using System.Text.Json;
using Dike.Cli.Log;
using Dike.Cli.Simulation;
using Dike.Client;
using Dike.Node.Backups;
using Dike.Storage.Files;
using static System.FormattableString;

namespace Dike.Cli.Backup;

/// <summary>Runs <see cref="DikeBackup"/> on a <see cref="BackupLocation"/>, and reports.</summary>
internal sealed class BackupJob(Terminal terminal, string path, bool json)
{
    public async Task<int> CreateAsync(IDikeClient client, string[] rings, long? maxNodeMemory, CancellationToken cancellationToken)
    {
        var options = new BackupOptions { Progress = new ProgressLines(terminal.Error) };
        options.MaxNodeMemoryBytes = maxNodeMemory ?? options.MaxNodeMemoryBytes;
        Array.ForEach(rings, options.Rings.Add);
        BackupInfo info = BackupLocation.IsFolder(path) || S3Location.IsUrl(path)
            ? await UploadAsync(client, options, cancellationToken)
            : await WriteFileAsync(client, options, cancellationToken);
        return Report(info, Invariant($"is written. Transactions were held back for {info.TransactionPause.TotalMilliseconds:N0} ms"));
    }

    public async Task<int> VerifyAsync(CancellationToken cancellationToken)
    {
        await using FileStream file = await BackupLocation.OpenAsync(path, terminal, cancellationToken);
        return Report(await DikeBackup.VerifyAsync(file, new ProgressLines(terminal.Error), cancellationToken), "is complete and undamaged");
    }

    public async Task<int> RestoreAsync(IDikeClient client, int? replicas, Dictionary<string, int> partitions, CancellationToken cancellationToken)
    {
        await using FileStream file = await BackupLocation.OpenAsync(path, terminal, cancellationToken);
        var options = new RestoreOptions { Replicas = replicas, Progress = new ProgressLines(terminal.Error) };
        foreach (KeyValuePair<string, int> count in partitions)
        {
            options.Partitions.Add(count);
        }

        return file.CanSeek
            ? Report(await DikeBackup.RestoreAsync(client, file, options, cancellationToken), "is restored")
            : throw new UsageException("A restore reads the backup twice, so it needs a file and not a pipe.");
    }

    private static async Task RequireNewAsync(IBackupStore store, string name, CancellationToken cancellationToken)
    {
        try
        {
            await using Stream existing = await store.OpenAsync(name, cancellationToken);
            throw new UsageException($"'{name}' exists, and a backup never replaces a file. Choose another name.");
        }
        catch (FileNotFoundException)
        {
            // The name is free.
        }
    }

    private async Task<BackupInfo> WriteFileAsync(IDikeClient client, BackupOptions options, CancellationToken cancellationToken)
    {
        string partial = $"{path}.{Path.GetRandomFileName()[..8]}.partial";
        var files = new SystemFileSystem();
        FileStream file = BackupFiles.CreateDurable(partial);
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
        return info;
    }

    private async Task<BackupInfo> UploadAsync(IDikeClient client, BackupOptions options, CancellationToken cancellationToken)
    {
        Guid clusterId = ToolChannel.Of(client.Admin).Shell.Cluster().Id;
        using IBackupStore store = BackupLocation.OpenStore(path, out string? name);
        if (name is not null)
        {
            await RequireNewAsync(store, name, cancellationToken);
        }
        else if (options.Rings.Count > 0)
        {
            throw new UsageException("A backup of chosen rings must not pass for the cluster's newest. Name a file that ends in .dikebak.");
        }
        else if (Guid.TryParse(Path.GetFileName(path.TrimEnd('/', '\\')), out Guid named) && named == clusterId)
        {
            throw new UsageException($"'{path}' is the cluster's own subfolder. Give the location above it, as in Dike:Backups:Location.");
        }

        var series = new BackupSeries(store, clusterId, static () => { }, cancellationToken);
        StoredBackup[] earlier = name is null ? await series.ListAsync() : [];
        await using FileStream local = BackupFiles.CreateTemporary(Path.GetTempPath());
        BackupInfo info = await DikeBackup.CreateAsync(client, local, options, cancellationToken);
        name ??= series.NameAfter(earlier, info);
        await terminal.Error.WriteLineAsync($"Storing and verifying {name}");
        await series.UploadAsync(name, local);
        return info;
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
