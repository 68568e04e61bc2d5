using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>What a simulated store gives back of a group's entries while it runs.</summary>
internal static class StoredEntries
{
    /// <summary>Says what must come back by a replay of the synced records, which knows of no index, and holds the production journal to that if there is one.</summary>
    /// <exception cref="IOException">The disk fails.</exception>
    public static IReadOnlyList<EntryBatch> Read(IEnumerable<LogRecord> synced, SimulatedJournal? journal, GroupId group, Slot first, Slot last)
    {
        var replay = new LogReplay();
        foreach (LogRecord record in synced.Where(record => record.Group == group))
        {
            replay.Add(record.Write);
        }

        RecoveredState known = replay.ToState();
        if (first <= known.Snapshot?.Slot)
        {
            return journal?.Read(group, first, last) ?? [];
        }

        EntryBatch[] held = [.. known.Log.Where(batch => batch.First >= first && batch.Last <= last)];
        Invariant.Require(held.Length > 0 && held[^1].Last == last, $"slots {first} to {last} of group {group} are read, the synced log ends at {known.Last}");
        IReadOnlyList<EntryBatch> found = journal?.Read(group, first, last) ?? held;
        Invariant.Require(found.SequenceEqual(journal?.DamagedBy is null ? held : held.Take(found.Count)), $"{found.Count} of {held.Length} batches of group {group} from slot {first} are read back, or others");
        return found;
    }
}
