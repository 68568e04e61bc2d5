using Dike.Backup;
using Dike.Migration;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Sql.Tables;

/// <summary>A row for each pending timer and schedule.</summary>
internal sealed class TimerRows(BackupManifest manifest) : IRowSource
{
    public Layout Layout { get; } = RowBytes.LayoutOf(
        ("ring", RowBytes.Text),
        ("method", RowBytes.Text),
        ("due_at", RowBytes.Time),
        ("schedule", RowBytes.Text),
        ("arguments", RowBytes.Json));

    public IEnumerable<(int Group, ItemReceiver Take)> Read(RowReceiver take) =>
        from writer in manifest.Writers()
        let receiver = ReceiverOf(writer.Ring.Name, new StoredCalls(writer.Schema), take)
        from partition in writer.Partitions
        select (partition.Group, receiver);

    private static ItemReceiver ReceiverOf(string ring, StoredCalls calls, RowReceiver take) => (kind, key, fields) =>
    {
        if (kind is not (BackupItemKind.Timer or BackupItemKind.TimerWithOrigin))
        {
            return;
        }

        var reader = new WireReader(fields);
        if (kind == BackupItemKind.TimerWithOrigin)
        {
            _ = OriginCodec.Read(ref reader);
        }

        long due = reader.Int64();
        var timer = new PendingTimer(default, "", reader.UInt32(), default);
        if (due < 0)
        {
            (due, timer) = (~due, TimerCodec.ReadSchedule(ref reader, timer));
        }

        // A cron schedule has no time until its leader has planned the next run.
        DateTimeOffset? dueAt = timer.PlansAfter == 0 ? new DateTimeOffset(Math.Min(due, DateTime.MaxValue.Ticks), TimeSpan.Zero) : null;
        (string method, string arguments) = calls.Describe(timer.Method, fields[^reader.Remaining..]);
        take(key, new RowBytes().AddText(ring).AddText(method).AddTime(dueAt).AddText(timer.Every?.Text).AddText(arguments).Written);
    };
}
