using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Pending timers, in the order in which they are due.</summary>
internal sealed class TimerRecords() : TrackedKind<PendingTimer>(SnapshotSection.Timers)
{
    public override BackupItemKind? InBackup => BackupItemKind.Timer;

    protected override bool IsAlwaysThere => true;

    protected override bool HasView => true;

    public override bool Restores(BackupItemKind kind) => kind is BackupItemKind.Timer or BackupItemKind.TimerWithOrigin;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        IdSecret? origin = (BackupItemKind)item[0] == BackupItemKind.TimerWithOrigin ? OriginCodec.Read(ref reader) : null;

        // Timers arrive in due order, and their new ids keep it.
        var id = new TimerId(reader.Int64(), slot, table.Timers.Count);
        var timer = new PendingTimer(id, key, reader.UInt32(), default) { IdOrigin = origin };
        if (id.Due < 0)
        {
            timer = TimerCodec.ReadSchedule(ref reader, timer with { Id = id with { Due = ~id.Due } });
        }

        table.Timers.Add(timer with { Arguments = item[^reader.Remaining..].ToArray() });
        return true;
    }

    public override void Follow(RecordTable table, ChangeNotes? notes) => table.Timers.Noted = NoteIn(notes);

    protected override int Count(RecordTable table) => table.Timers.Count;

    protected override IEnumerable<PendingTimer> All(RecordTable table) => table.Timers.All;

    protected override void Write(WireWriter writer, PendingTimer record, bool hasMessages)
    {
        TimerCodec.Write(writer, record);
        OriginCodec.Write(writer, record.IdOrigin);
    }

    protected override PendingTimer Read(ref WireReader reader)
    {
        PendingTimer timer = TimerCodec.Read(ref reader);
        return reader.Remaining > 0 ? timer with { IdOrigin = OriginCodec.Read(ref reader) } : timer;
    }

    protected override BackupItemKind KindOf(PendingTimer record) => record.IdOrigin is null ? BackupItemKind.Timer : BackupItemKind.TimerWithOrigin;

    protected override string WriteItem(WireWriter writer, PendingTimer record)
    {
        OriginCodec.Write(writer, record.IdOrigin);
        writer.Int64(record.Every is null ? record.Id.Due : ~record.Id.Due);
        writer.UInt32(record.Method);
        TimerCodec.WriteSchedule(writer, record);
        writer.Raw(record.Arguments.Span);
        return record.Key;
    }

    protected override void Add(RecordTable table, IEnumerable<PendingTimer> records, Slot applied)
    {
        TimerId previous = default;
        foreach (PendingTimer timer in records)
        {
            if (timer.Id.CompareTo(previous) <= 0 || !Fits(table, timer, applied))
            {
                throw new InvalidFrameException($"the timer {timer.Id} is out of order or was never set");
            }

            table.Timers.Add(timer);
            previous = timer.Id;
        }
    }

    protected override RecordId IdOf(PendingTimer record) => RecordId.Of(record.Id);

    protected override string KeyOf(PendingTimer record) => record.Key;

    protected override bool Fits(RecordTable table, PendingTimer record, Slot applied) =>
        record.Id is { Due: >= 0, Ordinal: >= 0 } id && id.Slot >= Slot.First && id.Slot <= applied;

    protected override bool Migrate(ChangeTarget target, ref PendingTimer record)
    {
        TableMigration.RequireKind(record.Method, isEffect: false, target.Tables.Type);
        return target.Calls?.TryMigrate(ref record) ?? true;
    }

    protected override void Put(ChangeTarget target, PendingTimer record)
    {
        target.Tables.Timers.Take(record.Id, record.Id.Due);
        target.Tables.Timers.Add(record);
    }

    protected override void Remove(RecordTable table, RecordId id) =>
        table.Timers.Take(new TimerId(id.First, new Slot(id.Second), unchecked((int)id.Third)), id.First);
}
