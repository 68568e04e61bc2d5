using System.Collections.Immutable;
using System.Text.Json;
using Dike.Cli.Log;
using Dike.Client;
using Dike.Node.Backups;
using Dike.Storage.Files;
using static System.FormattableString;

namespace Dike.Cli.Backup;

/// <summary>Runs <see cref="DikeBackup"/> on a <see cref="BackupLocation"/>, and reports.</summary>
internal sealed class BackupJob(Terminal terminal, string path, bool json)
{
    public async Task<int> CreateAsync(
        IDikeClient client, string[] rings, bool isConfirmed, long? maxNodeMemory, CancellationToken cancellationToken)
    {
        var options = new BackupOptions { Progress = new ProgressLines(terminal.Error), AcceptWarnings = isConfirmed };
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

    public async Task<int> RestoreAsync(IDikeClient client, RestoreOptions options, string? newer, CancellationToken cancellationToken)
    {
        await using FileStream file = await BackupLocation.OpenAsync(path, terminal, cancellationToken);
        if (!file.CanSeek)
        {
            throw new UsageException("A restore reads the backup twice, so it needs a file and not a pipe.");
        }

        await using FileStream? erasures = newer is null ? null : await BackupLocation.OpenAsync(newer, terminal, cancellationToken);
        options.NewerBackup = erasures;

        // A person who answers has seen the warnings, and any answer but yes ends the restore.
        TextReader? answers = options.DryRun || options.AcceptWarnings ? null : terminal.Answers;
        options.AcceptWarnings |= answers is not null;
        options.Progress = new ProgressLines(terminal.Error);
        bool isTold = false;
        options.OnForecast = async (forecast, token) =>
        {
            if (isTold)
            {
                await terminal.Error.WriteLineAsync("The forecast has changed in the meantime.");
            }

            isTold = true;
            WriteForecast(forecast);
            await (answers is null ? Task.CompletedTask : AskAsync(answers, token));
        };
        BackupInfo info = await DikeBackup.RestoreAsync(client, file, options, cancellationToken);
        if (info.Forecast!.IsRefused)
        {
            Report(info, "was not restored, because this was a dry run");
            await terminal.Error.WriteLineAsync("This restore would be refused. Do what the warnings say"
                + (info.Forecast.ExpiringKeys > 0 ? ", such as adding --restart-idle" : "") + ", or add --yes.");
            return ExitCode.Failed;
        }

        return Report(info, options.DryRun ? "can be restored. This was a dry run, so nothing was written" : "is restored");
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

    private void WriteForecast(DikeRestoreForecast forecast)
    {
        TextWriter output = json ? terminal.Error : terminal.Output;
        if (!json)
        {
            WriteRings(forecast.Rings, "after the restore");
        }

        output.WriteLine("What the restore will do:");
        foreach (string line in forecast.Warnings.Select(warning => $"Warning: {warning}").Concat(forecast.Notes))
        {
            output.WriteLine($"- {PlainText.Escape(line)}");
        }
    }

    private async Task AskAsync(TextReader answers, CancellationToken cancellationToken)
    {
        await terminal.Error.WriteAsync("Restore? [y/N] ");

        // The console's own reads cannot be cancelled.
        string? answer = await Task.Run(answers.ReadLine, cancellationToken).WaitAsync(cancellationToken);
        if (answer?.Trim().ToUpperInvariant() is not ("Y" or "YES"))
        {
            throw new DikeConfigurationException("Nothing was restored.", CommandId.None);
        }
    }

    private void WriteRings(ImmutableArray<BackupRing> rings, string place)
    {
        new RowTables(terminal, int.MaxValue).Write(
            $"{(rings.Length == 1 ? "ring" : "rings")} {place}",
            rings,
            ["ring", "machine", "partitions", "replicas", "keys", "timers"],
            ring => [ring.Name, ring.Machine, Number(ring.Partitions), Number(ring.Replicas), Number(ring.Keys), Number(ring.Timers)]);

        static string Number(long value) => Invariant($"{value:N0}");
    }

    private int Report(BackupInfo info, string verdict)
    {
        if (json)
        {
            terminal.Output.WriteLine(JsonSerializer.Serialize(info, ReportJson.Readable.BackupInfo));
            return ExitCode.Done;
        }

        if (info.Forecast is null)
        {
            WriteRings(info.Rings, "in the backup");
        }

        terminal.Output.WriteLine(Invariant($"Backup {info.Id} of {info.CreatedAt:u} ({info.Bytes:N0} bytes) {verdict}."));
        string scope = info.Forecast is null ? "" : " in the backup, before any erasures";
        foreach (BackupRing ring in info.Rings.Where(ring => ring.Messages + ring.Effects + ring.DeadLetters + ring.Events > 0))
        {
            terminal.Output.WriteLine(
                Invariant($"Ring '{ring.Name}'{scope}: messages {ring.Messages:N0}, effects {ring.Effects:N0}, dead letters {ring.DeadLetters:N0}")
                + (ring.Events > 0 ? Invariant($", events {ring.Events:N0}.") : "."));
        }

        string[] shown = info.Forecast is { } forecast ? [.. forecast.Warnings, .. forecast.Notes] : [];
        Array.ForEach([.. info.Notices.Except(shown)], terminal.Output.WriteLine);
        return ExitCode.Done;
    }
}
