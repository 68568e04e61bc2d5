using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Node.Persistence;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>
/// The document with each group's <see cref="CleanStop"/>. It holds only for the next start, so a run that cannot write it, or is killed,
/// leaves nothing wrong behind.
/// </summary>
internal sealed class CleanStops(DataDirectory directory, NodeIdentity identity)
{
    public const string DocumentName = "clean-stop";

    private const byte Format = 1;

    /// <summary>The directory has no revision and so no stop. Its number stands for the groups that the run has created.</summary>
    private static GroupId NewGroups => GroupId.Directory;

    /// <summary>What holds however a run with <see cref="OutputGate"/>s ends: only earlier runs have answered commands after a snapshot.</summary>
    public static Dictionary<GroupId, CleanStop> WithOutputGates(
        IReadOnlyDictionary<GroupId, CleanStop> earlier, IReadOnlyDictionary<GroupId, RecoveredState> logs)
    {
        Dictionary<GroupId, CleanStop> stops = logs.ToDictionary(
            log => log.Key,
            log => earlier.TryGetValue(log.Key, out CleanStop stop) && stop.Revision == 0 ? stop : new CleanStop(log.Value.Last, Revision: 0));
        stops[NewGroups] = new CleanStop(Slot.None, Revision: 0);
        return stops;
    }

    public Dictionary<GroupId, CleanStop> Read(IEnumerable<GroupId> groups, Action<string> onLost)
    {
        Dictionary<GroupId, CleanStop> stops = [];
        if (Documents.ReadUnlessLost(directory, DocumentName, onLost) is not { } document)
        {
            return stops;
        }

        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "record of the last clean stop");
        (ulong incarnation, ulong boot) = (reader.UInt64(), reader.UInt64());
        for (int left = reader.Count(sizeof(int) + (2 * sizeof(long))); left > 0; left--)
        {
            stops[new GroupId(reader.Int32())] = new CleanStop(new Slot(reader.Int64()), reader.UInt64());
        }

        reader.End();
        if (stops.Remove(NewGroups, out CleanStop ofNew))
        {
            foreach (GroupId group in groups.Where(group => group != NewGroups))
            {
                stops.TryAdd(group, ofNew);
            }
        }

        return incarnation == identity.Incarnation && boot + 1 == identity.Boot ? stops : [];
    }

    public void Write(IReadOnlyDictionary<GroupId, CleanStop> stops)
    {
        try
        {
            if (stops.Count > 0)
            {
                Documents.Write(directory, DocumentName, writer => Write(writer, stops));
            }
        }
        catch (DiskFullException)
        {
            // The next start takes this run for one that was killed.
        }
    }

    private void Write(WireWriter writer, IReadOnlyDictionary<GroupId, CleanStop> stops)
    {
        writer.Byte(Format);
        writer.UInt64(identity.Incarnation);
        writer.UInt64(identity.Boot);
        writer.Int32(stops.Count);
        foreach ((GroupId group, CleanStop stop) in stops.OrderBy(pair => pair.Key.Value))
        {
            writer.Int32(group.Value);
            writer.Int64(stop.Applied.Value);
            writer.UInt64(stop.Revision);
        }
    }
}
