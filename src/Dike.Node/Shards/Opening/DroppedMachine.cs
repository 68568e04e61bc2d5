using Dike.Client;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Describes a replica whose machine this build lacks. It stays on disk, and holds up a deploy only if it may have data.</summary>
internal static class DroppedMachine
{
    private const string Unregistered = "is not registered here";

    /// <summary>Whether a replica's problem is a <see cref="Problem"/>, which names its own remedy.</summary>
    public static bool IsCauseOf(string problem) => problem.Contains(Unregistered, StringComparison.Ordinal);

    public static bool IsEmpty(string? problem) => LostRing.IsEmpty(problem);

    public static string Problem(string ring, string machine, bool isEmpty) => isEmpty
        ? $"Its machine '{machine}' {Unregistered}. {HowToDelete(ring)}{LostRing.EmptyMark}"
        : $"Its machine '{machine}' {Unregistered}, and ring '{ring}' has data, which is kept. Start a build that has the machine. "
            + $"{LostRing.HowToKeep(machine)} {HowToDelete(ring)}";

    public static string HowToDelete(string ring) => LostRing.HowToDelete(ring);

    /// <summary>Whether a replica has neither records in its snapshot nor commands after it. What cannot be read counts as data.</summary>
    public static bool IsEmpty(ShardSetup setup, GroupId group)
    {
        RecoveredState state = setup.Recovered.GetValueOrDefault(group, RecoveredState.Empty);
        try
        {
            return !state.Log.Exists(HasCommands) && (state.Snapshot is null || setup.Snapshots.IsEmpty(group, state.Snapshot));
        }
        catch (Exception error) when (error is InvalidFrameException or LogDamagedException)
        {
            return false;
        }
    }

    /// <summary>Whether a snapshot has no key, pending work or event. It needs no machine, because it imports nothing.</summary>
    public static bool IsEmpty(ISnapshotStore store, GroupId group, SnapshotInfo snapshot)
    {
        using ISnapshotReader? found = store.Find(group, snapshot.Slot, snapshot.ContentHash);
        if (found is null)
        {
            return false;
        }

        var content = new ContentReader(SnapshotContent.Of(found));
        content.Begin();
        if (content.HasChanges)
        {
            // Its sets may add keys. An ordinary snapshot replaces it seconds after its split.
            return false;
        }

        while (!content.IsNext(SnapshotSection.States))
        {
            SnapshotSection section = Enum.GetValues<SnapshotSection>().FirstOrDefault(content.IsNext);
            for (int left = content.Section(section); left > 0; left--)
            {
                if (section is SnapshotSection.Timers or SnapshotSection.Transactions or SnapshotSection.Outbox or SnapshotSection.Events)
                {
                    return false;
                }

                content.Item();
            }
        }

        return content.Section(SnapshotSection.States) == 0;
    }

    private static bool HasCommands(EntryBatch batch) => batch.Kind == EntryKind.Commands
        && BatchCodec.Decode(batch.Payload).Entries.Any(entry => entry.Kind is LogEntryKind.Command or LogEntryKind.Restore);
}
