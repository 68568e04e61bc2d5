using System.Text;
using Dike.Backup;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Sql.Tables;

/// <summary>A row for each retained event.</summary>
internal sealed class EventRows(BackupManifest manifest) : IRowSource
{
    public Layout Layout { get; } = RowBytes.LayoutOf(
        ("ring", RowBytes.Text),
        ("type", RowBytes.Text),
        ("id", RowBytes.Id),
        ("sequence", RowBytes.Number),
        ("published_at", RowBytes.Time),
        ("data", RowBytes.Json));

    public IEnumerable<(int Group, ItemReceiver Take)> Read(RowReceiver take) =>
        from writer in manifest.Writers()
        let receiver = ReceiverOf(writer.Ring.Name, new StoredCalls(writer.Schema), take)
        from partition in writer.Partitions
        select (partition.Group, receiver);

    private static ItemReceiver ReceiverOf(string ring, StoredCalls calls, RowReceiver take) => (kind, _, fields) =>
    {
        var reader = new WireReader(fields);
        if (kind == BackupItemKind.Event && StoredEvent.Read(ref reader) is { IsPublished: true } stored)
        {
            (string type, string data) = calls.Describe(stored.Type, stored.Data.Span);
            RowBytes row = new RowBytes().AddText(ring).AddText(type).AddId(stored.Id).AddNumber(stored.Sequence)
                .AddTime(new DateTimeOffset(stored.Time, TimeSpan.Zero)).AddText(data);
            take(Encoding.UTF8.GetBytes(stored.Key), row.Written);
        }
    };
}
