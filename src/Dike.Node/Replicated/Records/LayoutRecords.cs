using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The texts of the <see cref="LayoutTable"/>. They follow the records that name them, so a restore never prunes one too early.</summary>
internal sealed class LayoutRecords() : WholeKind<string>(SnapshotSection.Layouts)
{
    public override BackupItemKind? InBackup => BackupItemKind.Layout;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        table.Layouts.Add(Read(ref reader));
        return true;
    }

    protected override int Count(RecordTable table) => table.Layouts.All.Count;

    protected override IEnumerable<string> All(RecordTable table) => table.Layouts.All.Values;

    protected override (IEnumerable<string> Records, int Count) ForBackup(RecordTable table)
    {
        IEnumerable<ulong> named = table.Sessions.Idempotency.Layouts(forBackup: true);
        string[] texts = [.. table.Layouts.All.IntersectBy(named, layout => layout.Key).Select(layout => layout.Value)];
        return (texts, texts.Length);
    }

    protected override void Write(WireWriter writer, string record, bool hasMessages) => writer.String(record);

    protected override string Read(ref WireReader reader) => reader.String(int.MaxValue);

    protected override void Clear(RecordTable table) => table.Layouts.Clear();

    protected override void Add(RecordTable table, IEnumerable<string> records, Slot applied)
    {
        foreach (string text in records)
        {
            table.Layouts.Add(text);
        }
    }
}
