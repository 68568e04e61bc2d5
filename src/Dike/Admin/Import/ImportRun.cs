using System.IO.Hashing;
using System.Text;
using Dike.Client;
using Dike.Json;

namespace Dike.Import;

/// <summary>One run of an import: checks the source, finds its journal, sends what is left, and writes the rejected rows.</summary>
internal sealed class ImportRun(ImportTarget target, RingRoute ring, RowSpool rows, DikeImportOptions options, CancellationToken cancellationToken)
{
    /// <summary>An idempotency key with a small result, and a tenth more for the application's own keys.</summary>
    private const int BytesPerRow = 140;

    private readonly ulong _scope = ImportRow.HashOf($"{ring.Name}\n{target.Request.Method.Name}\n{options.Id}", 0);
    private readonly long[] _rowsByPartition = new long[ring.Partitions.Length];

    public static async Task<DikeImportResult> RunAsync(IDikeClient client, Stream source, DikeImportOptions options, CancellationToken token)
    {
        ImportTarget target = await ImportTarget.FindAsync(client, options, token).ConfigureAwait(false);
        RingRoute ring = await RingChannel.RingAsync(target.Tools.Shell, target.Request, token).ConfigureAwait(false);
        JournalFolder.Create(options.JournalDirectory);
        using var rows = new RowSpool(options.JournalDirectory);
        return await new ImportRun(target, ring, rows, options, token).RunAsync(source).ConfigureAwait(false);
    }

    private async Task<DikeImportResult> RunAsync(Stream source)
    {
        (ImportSource read, ImportIdentity identity) = await CheckAsync(source).ConfigureAwait(false);
        if (options.CheckOnly || rows.Count == 0)
        {
            return new DikeImportResult { Rows = rows.Count, SkippedLines = read.Skipped };
        }

        using var folder = new JournalFolder(options.JournalDirectory, $"{_scope:x16}");
        ImportJournal? journal = await folder.FindAsync(identity, rows, () => target.IsEmptyAsync(cancellationToken)).ConfigureAwait(false);
        long needed = _rowsByPartition.Max() * BytesPerRow;
        if (journal is null && needed > target.Limits.IdempotencyBytesFor(ring.Partitions.Length))
        {
            const string Remedy = "Raise the nodes' heap limit, of which the keys may take a quarter, or keep them on disk with UseRocksDb. "
                + "If Dike:Limits:MaxIdempotencyBytes is set, remove it. Or import a part each day.";
            throw ImportFaults.Refuse($"One partition has no room for the idempotency keys of {_rowsByPartition.Max():N0} rows. {Remedy}");
        }

        bool mayBeLost = journal is null && !options.NewJournal && !folder.KnowsRing(identity);
        if (mayBeLost && !await target.IsEmptyAsync(cancellationToken).ConfigureAwait(false))
        {
            const string Advice = "Run it with that import's --journal (JournalDirectory). If there was none, give --new-journal (NewJournal) once.";
            throw ImportFaults.Refuse(
                $"'{options.JournalDirectory}' has no journal of the ring {ring.Name}, which may hold these rows from an earlier import. {Advice}");
        }

        journal ??= folder.Create(identity);
        DikeImportResult result = await SendAsync(journal).ConfigureAwait(false);
        if (result.Rejected > 0 && options.Rejects is { } rejects)
        {
            await WriteRejectsAsync(rejects, read, journal).ConfigureAwait(false);
        }

        return result with { SkippedLines = read.Skipped };
    }

    private async Task<DikeImportResult> SendAsync(ImportJournal journal)
    {
        int[] used = [.. Enumerable.Range(0, _rowsByPartition.Length).Where(partition => _rowsByPartition[partition] > 0)];
        var history = new ImportHistory(target, ring, used, Path.ChangeExtension(journal.Path, ".history"), cancellationToken);
        if (!journal.IsFinished)
        {
            await history.UpdateAsync(sendsRows: true).ConfigureAwait(false);
        }

        DikeImportResult result = await new RowSender(target, journal, options, cancellationToken).RunAsync(rows).ConfigureAwait(false);
        await history.UpdateAsync(sendsRows: false).ConfigureAwait(false);
        HashSet<int> lost = history.LostPartitions;
        if (lost.Count == 0)
        {
            return result;
        }

        long doubtful = rows.Read().Zip(journal.Marks)
            .LongCount(pair => pair.Second.Status == RowStatus.Applied && lost.Contains(ring.PartitionOf(pair.First.Key)));
        if (doubtful > 0)
        {
            options.OnWarning?.Invoke(
                FormattableString.Invariant($"Up to {doubtful:N0} applied rows may be missing, because ring '{ring.Name}' may have lost history ")
                + $"since this import began, in partition {string.Join(", ", lost.Order())}. They are not sent again. "
                + "Find the missing rows with 'dike export', and import them with a new --id (Id).");
        }

        return result with { MayBeLost = doubtful };
    }

    private async Task<(ImportSource Read, ImportIdentity Identity)> CheckAsync(Stream source)
    {
        // The source may be a pipe or a request's body, and finding the header takes more than one look.
        using FileStream copy = RowSpool.Scratch(options.JournalDirectory);
        await source.CopyToAsync(copy, cancellationToken).ConfigureAwait(false);
        var bytes = new XxHash128();
        copy.Position = 0;
        await bytes.AppendAsync(copy, cancellationToken).ConfigureAwait(false);

        var limits = RowLimits.Of(target.Limits.CommandBytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        var read = new ImportSource(copy, target, options, limits);
        var values = new XxHash128((long)_scope);
        foreach ((ImportRow row, string error) in read.Read(cancellationToken))
        {
            rows.Add(row);
            values.Append(ScalarWriter.Bytes(ImportRow.HashOf(error, row.Hash)));
            _rowsByPartition[ring.PartitionOf(row.Key)]++;
        }

        ulong place = ImportRow.HashOf($"{target.Tools.Shell.Cluster().Id}", (ulong)ring.Origin);
        return (read, new ImportIdentity(place, values.GetCurrentHashAsUInt128(), bytes.GetCurrentHashAsUInt128()));
    }

    private async Task WriteRejectsAsync(Stream rejects, ImportSource read, ImportJournal journal)
    {
        string name = journal.Identity.Name;
        IEnumerable<string> lines =
            from pair in rows.Read().Zip(journal.Marks)
            where pair.Second.Status == RowStatus.Rejected
            let origin = pair.First.Origin.Length > 0 ? pair.First.Origin : $"line {pair.First.Line} of {name}"
            select read.Rejected(pair.First.Text, origin, $"import {name}: {pair.Second.Error}");
        foreach (string line in lines.Prepend(read.RejectsHeader))
        {
            await rejects.WriteAsync(Encoding.UTF8.GetBytes(line), cancellationToken).ConfigureAwait(false);
        }

        await rejects.FlushAsync(cancellationToken).ConfigureAwait(false);
    }
}
