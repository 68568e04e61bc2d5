using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Persistence;

/// <summary>Sorts the records of a node's journal by group and folds each group's into what its replica starts from.</summary>
internal static class JournalReplay
{
    /// <param name="store">The journal.</param>
    /// <param name="onFaulty">Told of each group whose log lacks the payload of entries that the other members may still have, and of the damage.</param>
    /// <exception cref="LogDamagedException">Synced records cannot be read back, or entries of a group that has no other member.</exception>
    /// <exception cref="LogReplayException">The records of a group cannot follow each other.</exception>
    public static (Dictionary<GroupId, RecoveredState> Groups, long Records) Run(ILogStore store, Action<GroupId, LogDamagedException>? onFaulty = null)
    {
        var replays = new Dictionary<GroupId, LogReplay>();
        var damages = new SortedDictionary<int, LogDamagedException>();
        long records = 0;
        store.Recover(record =>
        {
            if (!replays.TryGetValue(record.Group, out LogReplay? replay))
            {
                replays.Add(record.Group, replay = new LogReplay());
            }

            replay.Add(record.Write);
            records++;
            if (record.Damage is not null)
            {
                damages.TryAdd(record.Group.Value, record.Damage);
            }
        });
        var groups = replays.ToDictionary(replay => replay.Key, replay => replay.Value.ToState());
        foreach ((int number, LogDamagedException damage) in damages)
        {
            // Later records may have made up for it, or nobody needs those slots any more.
            RecoveredState state = groups[new GroupId(number)];
            if (state.IsFaulty && state.Members.Length == 1 && state.Members[0].Id == state.Self)
            {
                throw damage;
            }

            if (state.IsFaulty)
            {
                onFaulty?.Invoke(new GroupId(number), damage);
            }
        }

        return (groups, records);
    }
}
