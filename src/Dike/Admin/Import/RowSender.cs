using System.Runtime.ExceptionServices;
using Dike.Client;
using Dike.Wire;
using static System.FormattableString;

namespace Dike.Import;

/// <summary>
/// Sends the rows that have no outcome in the journal, batch by batch. The journal decides about all earlier batches for good, so only the
/// batch in flight at a crash relies on idempotency keys, which expire.
/// </summary>
internal sealed class RowSender(ImportTarget target, ImportJournal journal, DikeImportOptions options, CancellationToken cancellationToken)
{
    private const int BatchRows = 1024;
    private const int BatchBytes = 2 << 20;
    private const int MaxErrorBytes = 1024;

    private readonly string _prefix = $"import:{journal.Identity.Rows:x32}:";
    private volatile Exception? _failure;

    public async Task<DikeImportResult> RunAsync(RowSpool spool)
    {
        DikeImportResult result = Count(new DikeImportResult { Rows = spool.Count, Name = journal.Identity.Name }, journal.Marks, 1);
        result = result with { DoneEarlier = result.Applied + result.Rejected };
        (long first, RowMark[] known) = journal.Last ?? new RowBatch(0, []);
        long skipped = 0;
        using IEnumerator<ImportRow> source = spool.Read().SkipWhile(_ => skipped++ < first).GetEnumerator();
        while (!journal.IsFinished)
        {
            cancellationToken.ThrowIfCancellationRequested();
            List<ImportRow> rows = Take(source, known.Length);
            RowMark[] marks = await SendBatchAsync(first, rows, known).ConfigureAwait(false);
            if (_failure is not null)
            {
                ExceptionDispatchInfo.Throw(_failure);
            }

            result = Count(Count(result, known, -1), marks, 1);
            options.Progress?.Report(result);
            first += rows.Count;
            known = [];
        }

        return result;
    }

    private static DikeImportResult Count(DikeImportResult result, IEnumerable<RowMark> marks, int sign)
    {
        var counts = marks.AggregateBy(mark => mark.Status, 0L, (count, _) => count + sign).ToDictionary();
        return result with
        {
            Applied = result.Applied + counts.GetValueOrDefault(RowStatus.Applied),
            Rejected = result.Rejected + counts.GetValueOrDefault(RowStatus.Rejected),
        };
    }

    private List<ImportRow> Take(IEnumerator<ImportRow> source, int least)
    {
        List<ImportRow> rows = [];
        int most = Math.Clamp(target.Tools.Settings.MaxInFlight / 2, 1, BatchRows);
        for (long bytes = 0; (rows.Count < least || (rows.Count < most && bytes < BatchBytes)) && source.MoveNext();)
        {
            rows.Add(source.Current);
            bytes += source.Current.Arguments.Length + source.Current.Text.Length;
        }

        return rows;
    }

    private async Task<RowMark[]> SendBatchAsync(long first, List<ImportRow> rows, RowMark[] known)
    {
        RowMark[] marks = [.. rows.Select((row, index) => known.ElementAtOrDefault(index).Status == RowStatus.Unsent
            ? new RowMark(row.Hash, RowStatus.Unsent)
            : known[index])];
        SettleExpired(rows, marks);

        // Log time may be late by a tenth of the retention, and the other tenth allows for this computer's clock.
        long safeUntil = target.Now + (target.Tools.Shell.Cluster().Limits.RetentionSeconds * TimeSpan.TicksPerSecond / 10 * 8);
        RowMark[] sent = Array.ConvertAll(marks, mark => mark.Status == RowStatus.Unsent ? new(mark.Hash, RowStatus.InFlight, safeUntil) : mark);
        journal.Append(new RowBatch(first, sent), syncs: true);
        IEnumerable<int> open = Enumerable.Range(0, rows.Count).Where(index => sent[index].Status == RowStatus.InFlight);
        await Task.WhenAll(open.GroupBy(index => rows[index].Key).Select(SendInOrderAsync)).ConfigureAwait(false);
        journal.Append(new RowBatch(first, marks), syncs: _failure is not null || cancellationToken.IsCancellationRequested);
        return marks;

        async Task SendInOrderAsync(IEnumerable<int> ofKey)
        {
            foreach (int index in ofKey)
            {
                if (_failure is null && !cancellationToken.IsCancellationRequested)
                {
                    marks[index] = await SendAsync(first + index, rows[index], marks[index], sent[index]).ConfigureAwait(false);
                }
            }
        }
    }

    private void SettleExpired(List<ImportRow> rows, RowMark[] marks)
    {
        long now = target.Now;
        int[] expired = [.. Enumerable.Range(0, marks.Length).Where(at => marks[at].Status == RowStatus.InFlight && marks[at].SafeUntil <= now)];
        if (expired.Length > 0 && !options.RejectUnknown)
        {
            const string Advice = "Give --reject-unknown (RejectUnknown) to put them among the rejects and continue. Then check each.";
            string which = Invariant($"{expired.Length:N0} rows in lines {rows[expired[0]].Line} to {rows[expired[^1]].Line}");
            throw ImportFaults.Refuse($"{which} were in flight so long ago that the cluster may no longer know whether they ran. {Advice}");
        }

        foreach (int index in expired)
        {
            marks[index] = new(marks[index].Hash, RowStatus.Rejected, Error: "UNKNOWN: this row may have been applied. Check the key's state.");
        }
    }

    private async Task<RowMark> SendAsync(long number, ImportRow row, RowMark before, RowMark sent)
    {
        // A repeat must end while the cluster still has the first result. Within one call, the client's session sees to that.
        long ticks = Math.Min(target.Request.Timeout.Ticks, before.Status == RowStatus.InFlight ? before.SafeUntil - target.Now : long.MaxValue);
        if (ticks <= 0)
        {
            _failure ??= new DikeTimeoutException("It is too late to repeat a row. Run the import again.", CommandId.None, Outcome.Unknown);
            return before;
        }

        var extras = new CallExtras { IdempotencyKey = $"{_prefix}{number}" };
        KeyedRequest request = target.Request with { Key = row.Key, Arguments = row.Arguments, Extras = extras, Timeout = new TimeSpan(ticks) };
        try
        {
            // A cancelled call would leave its outcome unknown.
            await target.Tools.Shell.CallAsync(request, CancellationToken.None).ConfigureAwait(false);
            return new RowMark(sent.Hash, RowStatus.Applied);
        }
        catch (DikeException error) when (error.Outcome == Outcome.Applied)
        {
            return new RowMark(sent.Hash, RowStatus.Applied);
        }
        catch (DikeException error) when (error.Outcome == Outcome.Refused
            && error is CommandFailedException or CommandRejectedException { RejectionCode: not CallExtras.ReusedCode })
        {
            string reason = error switch
            {
                CommandRejectedException rejected => $"{rejected.RejectionCode} {rejected.RejectionMessage}",
                CommandFailedException failed => $"{failed.FailureType} {failed.FailureMessage}",
                _ => error.Message,
            };
            return new RowMark(sent.Hash, RowStatus.Rejected, Error: FrameLimits.Shorten(PlainText.Escape(reason.TrimEnd()), MaxErrorBytes));
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException or ObjectDisposedException or ArgumentException)
        {
            _failure ??= error;

            // With an idempotency key, no outcome is NotApplied. But the client throws these only if no attempt of this call can have run.
            return error is DikeOverloadedException or DikeUnavailableException or DikeAbortedException ? before : sent;
        }
    }
}
