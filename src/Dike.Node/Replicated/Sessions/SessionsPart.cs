using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The horizon, then the sessions in the order of their ids.</summary>
internal sealed class SessionsPart : ReplicatedPart
{
    public override void Save(ReplicatedTables tables, StateHash hash, ContentWriter content)
    {
        content.Section(SnapshotSection.Horizon, 1);
        content.Item.Int64(tables.Sessions.Horizon);
        content.EndItem();
        hash.Append(tables.Sessions.Horizon);
        hash.Section(tables.Sessions.Count);
        content.Section(SnapshotSection.Sessions, tables.Sessions.Count);
        foreach (Session session in tables.Sessions.Sorted())
        {
            hash.Session(session);
            if (content.IsStored)
            {
                SessionCodec.Write(content.Item, session, hasMessages: true);
                content.EndItem();
            }
        }
    }

    public override ReplicatedTables Load(ReplicatedTables tables, StateHash hash, ContentReader content, Slot applied, MachineType type)
    {
        var horizon = new WireReader(content.Single(SnapshotSection.Horizon));
        long greatest = horizon.Int64();
        horizon.End();
        var sessions = new Session[content.Section(SnapshotSection.Sessions)];
        hash.Append(greatest);
        hash.Section(sessions.Length);
        for (int index = 0; index < sessions.Length; index++)
        {
            var reader = new WireReader(content.Item());
            sessions[index] = SessionCodec.Read(ref reader);
            reader.End();
            hash.Session(sessions[index]);
            if (index > 0 && sessions[index].Id.CompareTo(sessions[index - 1].Id) <= 0)
            {
                throw new InvalidFrameException($"session {sessions[index].Id} is out of order");
            }
        }

        return tables with { Sessions = SessionTable.Restore(greatest, sessions) };
    }
}
