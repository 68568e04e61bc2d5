using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The sessions, in the order of their ids.</summary>
internal sealed class SessionRecords() : RecordKind<Session>(SnapshotSection.Sessions)
{
    protected override bool IsAlwaysThere => true;

    protected override bool HasMessages => true;

    protected override int Count(RecordTable table) => table.Sessions.Count;

    protected override IEnumerable<Session> All(RecordTable table) => table.Sessions.Sorted();

    protected override void Write(WireWriter writer, Session record, bool hasMessages) => SessionCodec.Write(writer, record, hasMessages);

    protected override Session Read(ref WireReader reader) => SessionCodec.Read(ref reader);

    protected override void Add(RecordTable table, IEnumerable<Session> records, Slot applied)
    {
        Session[] sessions = [.. records];
        for (int index = 1; index < sessions.Length; index++)
        {
            if (sessions[index].Id.CompareTo(sessions[index - 1].Id) <= 0)
            {
                throw new InvalidFrameException($"session {sessions[index].Id} is out of order");
            }
        }

        table.Sessions.Restore(sessions);
    }
}

/// <inheritdoc cref="SessionTable.Horizon"/>
internal sealed class HorizonRecord() : RecordKind<long>(SnapshotSection.Horizon)
{
    protected override bool IsAlwaysThere => true;

    protected override bool IsSingle => true;

    protected override int Count(RecordTable table) => 1;

    protected override IEnumerable<long> All(RecordTable table) => [table.Sessions.Horizon];

    protected override void Write(WireWriter writer, long record, bool hasMessages) => writer.Int64(record);

    protected override long Read(ref WireReader reader) => reader.Int64();

    protected override void Add(RecordTable table, IEnumerable<long> records, Slot applied) => table.Sessions.RaiseHorizon(records.Single());
}
