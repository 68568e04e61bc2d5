using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The sessions, in the order of their ids.</summary>
internal sealed class SessionRecords() : TrackedKind<Session>(SnapshotSection.Sessions)
{
    protected override bool IsAlwaysThere => true;

    protected override bool HasMessages => true;

    protected override bool HasView => true;

    public override void Follow(RecordTable table, ChangeNotes? notes) => table.Sessions.Changed = notes is null ? null : [];

    /// <summary>Each command changes its session, so that is encoded only once for a set.</summary>
    public override void Flush(RecordTable table, ChangeNotes notes)
    {
        foreach (SessionId id in table.Sessions.Changed!)
        {
            Session? session = table.Sessions.Find(id);
            Note(notes, session ?? new Session(id), isAdded: session is not null);
        }
    }

    protected override int Count(RecordTable table) => table.Sessions.Count;

    protected override IEnumerable<Session> All(RecordTable table) => [.. table.Sessions.Sorted().Select(session => session.Copy())];

    protected override bool HasMessagesIn(Session record) => record.Open.ToArray().Any(open => open.Result.Message.Length > 0);

    protected override int EstimateBytes(Session record) => (int)Math.Min(record.Memory.Bytes, 1 << 30);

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

    /// <summary>The last use only sorts them. A removal has 0 there.</summary>
    protected override RecordId IdOf(Session record) => new(record.LastUsed, record.Id.Start, unchecked((long)record.Id.Nonce));

    protected override bool Migrate(ChangeTarget target, ref Session record)
    {
        if (target.Marks is { } marks)
        {
            record.ReplaceAll(marks.Mark);
        }

        return true;
    }

    protected override void Put(ChangeTarget target, Session record) => target.Tables.Sessions.Put(record);

    protected override void Remove(RecordTable table, RecordId id) => table.Sessions.Remove(new SessionId(id.Second, unchecked((ulong)id.Third)));
}

/// <summary>Each <see cref="Session.Released"/>, in the order of the sessions' ids. Needs <see cref="FeatureLevels.SessionReleases"/>.</summary>
internal sealed class ReleaseRecords() : TrackedKind<SessionRelease>(SnapshotSection.Releases)
{
    protected override bool HasView => true;

    /// <summary>A release changes its session, which <see cref="SessionRecords"/> follows.</summary>
    public override void Follow(RecordTable table, ChangeNotes? notes)
    {
    }

    public override void Flush(RecordTable table, ChangeNotes notes)
    {
        foreach (SessionRelease release in table.Sessions.Changed!.Select(id => table.Sessions.Find(id)?.Released).OfType<SessionRelease>())
        {
            Note(notes, release, isAdded: true);
        }
    }

    protected override int Count(RecordTable table) => table.Sessions.Releases.Count();

    protected override IEnumerable<SessionRelease> All(RecordTable table) => [.. table.Sessions.Releases.OrderBy(SessionId.Of)];

    protected override void Write(WireWriter writer, SessionRelease record, bool hasMessages) => record.Write(writer);

    protected override SessionRelease Read(ref WireReader reader) => SessionRelease.Read(ref reader);

    protected override void Add(RecordTable table, IEnumerable<SessionRelease> records, Slot applied)
    {
        foreach (SessionRelease release in records)
        {
            if (!table.Sessions.Release(release))
            {
                throw new InvalidFrameException($"session {SessionId.Of(release)} has a release, and is missing");
            }
        }
    }

    protected override RecordId IdOf(SessionRelease record) => new(record.SessionStart, unchecked((long)record.SessionNonce));

    protected override void Put(ChangeTarget target, SessionRelease record) => Add(target.Tables, [record], target.Slot);

    /// <summary>A release goes when its session is replaced or removed.</summary>
    protected override void Remove(RecordTable table, RecordId id)
    {
    }
}

/// <inheritdoc cref="SessionTable.Horizon"/>
internal sealed class HorizonRecord() : WholeKind<long>(SnapshotSection.Horizon)
{
    protected override bool IsAlwaysThere => true;

    protected override bool IsSingle => true;

    protected override int Count(RecordTable table) => 1;

    protected override IEnumerable<long> All(RecordTable table) => [table.Sessions.Horizon];

    protected override void Write(WireWriter writer, long record, bool hasMessages) => writer.Int64(record);

    protected override long Read(ref WireReader reader) => reader.Int64();

    /// <summary>The horizon never goes back.</summary>
    protected override void Clear(RecordTable table)
    {
    }

    protected override void Add(RecordTable table, IEnumerable<long> records, Slot applied) => table.Sessions.RaiseHorizon(records.Single());
}
