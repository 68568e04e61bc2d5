using Dike.Backup;
using Dike.Cli.Calls;
using Dike.Client;
using Dike.Compatibility;
using Dike.Import;
using Dike.Json;
using Dike.Migration;

namespace Dike.Cli.Export;

/// <summary>Exports a ring to a new file, or to standard output. Each method returns an <see cref="ExitCode"/>.</summary>
internal sealed class ExportJob(Terminal terminal, string ring, string? path, ICsvFormat? csv, CancellationToken cancellationToken)
{
    private const int FileBufferChars = 32 << 10;
    private const int ChunkBytes = 64 << 10;

    /// <summary>For the values of a query.</summary>
    public WaivedChecks Waived { get; init; } = WaivedChecks.None;

    public Task<int> FromBackupAsync(Stream backup) => WriteAsync(rows => BackupStates.WriteAsync(backup, ring, rows, cancellationToken));

    /// <summary>A backup splits no transaction. In a file, it can start over after a failover, and a slow reader costs the nodes no memory.</summary>
    public async Task<int> StatesAsync(IDikeClient client)
    {
        PublishedMachine machine = await PublishedMachine.FindAsync(client, new() { Ring = ring }, cancellationToken);
        await using FileStream backup = RowSpool.Scratch(path is null ? Path.GetTempPath() : Path.GetDirectoryName(Path.GetFullPath(path))!);
        var options = new BackupOptions { Rings = { machine.Ring }, Parts = { [machine.Ring] = RingParts.States }, AcceptWarnings = true };
        await DikeBackup.CreateAsync(client, backup, options, cancellationToken);
        backup.Position = 0;
        return await FromBackupAsync(backup);
    }

    public async Task<int> QueryAsync(IDikeClient client, string name, string[] values, bool skipsRejected, bool allowsNames = false)
    {
        // The nodes answer this only to an admin or a reader, so both kinds of export need the same role.
        var tools = ToolChannel.Of(client.Admin);
        await new BackupCalls(tools, "The export", tools.NewId(), cancellationToken).ReadRingsAsync();
        var options = new DikeCallOptions { Ring = ring, SkipRejectedKeys = skipsRejected };
        PublishedMachine machine = await PublishedMachine.FindAsync(client, options, cancellationToken);
        if (machine.Sheet.Head!.Scope != "key")
        {
            throw new UsageException($"{machine.Sheet.Machine} has one state per partition, so it has no keys to query. Export its states.");
        }

        ContractLine query = machine.Find(name, mustBeQuery: true);
        byte[] arguments = new CallArguments(machine.Schema, terminal.Error) { Waived = Waived }.Encode(query, new CallWords(values, allowsNames));
        Layout layout = new LayoutReader(machine.Schema, machine.Schema).Result(query);
        IAsyncEnumerable<(string Key, byte[] Value)> results = machine.Open("*").Ring
            .ReadKeysAsync(PublishedMachine.ContractOf(query), arguments, CallJob.WriteRaw, CallJob.ReadRaw, cancellationToken);
        try
        {
            return await WriteAsync(rows => WriteResultsAsync(results, layout, rows));
        }
        catch (PartitionsFailedException error) when (error.Errors.Values.OfType<CommandRejectedException>().FirstOrDefault() is { } rejected)
        {
            throw new InvalidDataException($"{rejected.Message} To leave such keys out, give --skip-rejected.", error);
        }
    }

    /// <summary>Writes each chunk on another thread, so that the node reads the next one meanwhile.</summary>
    private static async Task WriteResultsAsync(IAsyncEnumerable<(string Key, byte[] Value)> results, Layout layout, RowWriter rows)
    {
        rows.Begin([layout]);
        Task writing = Task.CompletedTask;
        List<(string Key, byte[] Value)> chunk = [];
        long bytes = 0;
        try
        {
            await foreach ((string key, byte[] value) in results)
            {
                chunk.Add((key, value));
                bytes += key.Length + value.Length;
                if (bytes >= ChunkBytes)
                {
                    await PassOnAsync();
                }
            }

            await PassOnAsync();
        }
        finally
        {
            await writing;
        }

        async Task PassOnAsync()
        {
            await writing;
            List<(string Key, byte[] Value)> full = chunk;
            writing = Task.Run(() => full.ForEach(result => rows.Write(result.Key, layout, result.Value)));
            chunk = [];
            bytes = 0;
        }
    }

    private async Task<int> WriteAsync(Func<RowWriter, Task> fill)
    {
        long count = 0;
        await (path is null ? FillOutputAsync() : NewFile.WriteAsync(path, async file =>
        {
            await using var text = new StreamWriter(file, bufferSize: FileBufferChars, leaveOpen: true);
            await FillAsync(text);
        }));
        await terminal.Error.WriteLineAsync(FormattableString.Invariant($"Rows exported: {count:N0}."));
        return ExitCode.Done;

        async Task FillOutputAsync()
        {
            try
            {
                // A reader that has stalled blocks the write, and an interrupt must not wait for it.
                await Task.Run(() => FillAsync(terminal.LongData), cancellationToken).WaitAsync(cancellationToken);
            }
            catch (IOException error) when (Terminal.IsClosedPipe(error))
            {
                throw new IOException("The reader of the output has left, so the export is incomplete.", error);
            }
        }

        async Task FillAsync(TextWriter output)
        {
            var rows = new RowWriter(output, csv);
            await fill(rows);
            rows.Flush();
            count = rows.Rows;
        }
    }
}
