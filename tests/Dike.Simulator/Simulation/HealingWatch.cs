using System.Collections.Immutable;
using Dike.Node;
using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// How long each group stands still once the faults are over: from the moment at which a quorum runs and is connected, as seen from outside, to the acknowledgement of a command
/// that was called since. Callers try all the time. The <see cref="ConvergenceChecker"/> judges at the end.
/// </summary>
internal sealed class HealingWatch(SimulatedWorld world)
{
    private const long LookEveryUs = 10_000;
    private const int LooksPerCall = 10;

    /// <summary>How many of these calls a group may have open: the clients try each of them again and again.</summary>
    private const int MostOpen = 8;

    private readonly SortedDictionary<int, Healing> _groups = [];

    /// <summary>Whether every group has acknowledged a command.</summary>
    public bool IsOver => _groups.Values.All(group => group.RecoveredAt is not null);

    /// <summary>How long each group took, in milliseconds.</summary>
    public ImmutableArray<long> TimesMs => [.. _groups.Values.Where(group => group.RecoveredAt is not null).Select(group => (group.RecoveredAt!.Value - group.HealedAt!.Value) / 1_000)];

    /// <summary>From when on a group had a quorum that was connected, in virtual microseconds.</summary>
    public long HealedAt(int group) => _groups[group].HealedAt!.Value;

    /// <summary>The faults are over.</summary>
    public void Begin()
    {
        foreach (int group in world.Rings.Groups)
        {
            var healing = new Healing(group, world.Keys.First(key => world.GroupOf(key) == group));
            _groups.Add(group, healing);
            Look(healing, 0);
        }
    }

    /// <summary>Since when a group counts as healed once a change that was under way has come through: the links among the new members may not be whole yet. That excuses nothing that was late before.</summary>
    public static long? AfterChange(long? healedAt, long now, bool areNewMembersConnected) =>
        areNewMembersConnected || now - healedAt > ConvergenceChecker.RecoveryTimeouts * (long)SimulatedWorld.ElectionTimeout.TotalMicroseconds ? healedAt : null;

    private void Look(Healing healing, int looks)
    {
        int log = world.Rings.LogOf(healing.Group);
        RingCore? newest = world.Nodes.Where(node => node.IsAlive).Select(node => node.Shard.Groups.Find(log)?.Core)
            .MaxBy(core => core?.Log.Members.Configuration);
        if (healing.RecoveredAt is null && newest is not null && newest.Log.Members.Configuration.Value > healing.Configuration.Value)
        {
            healing.Configuration = newest.Log.Members.Configuration;
            healing.HealedAt = AfterChange(healing.HealedAt, world.Now, IsHealed(newest));
        }

        if (healing.HealedAt is null && newest is not null && IsHealed(newest))
        {
            healing.HealedAt = world.Now;
            looks = 0;
        }

        if (healing.HealedAt is not null && looks % LooksPerCall == 0 && healing.Open < MostOpen)
        {
            healing.Open++;
            world.Workload.Extra(
                world.Clients[(healing.Group + looks) % world.Clients.Count], healing.Key, nameof(SimulatedMachine.Add), OperationKind.Command, operation => Ended(healing, operation));
        }

        if (healing.RecoveredAt is null)
        {
            world.Time.In(LookEveryUs, () => Look(healing, looks + 1));
        }
    }

    private static void Ended(Healing healing, Operation operation)
    {
        healing.Open--;
        if (HistoryForm.IsAcknowledged(operation) && operation.CalledAt >= healing.HealedAt)
        {
            healing.RecoveredAt ??= operation.ReturnedAt;
        }
    }

    /// <summary>
    /// Whether a group could go on: one of its members has whole links with a quorum of them, and all of these run and go on running. What nobody could know of a node, such as how long ago it
    /// started or how far its log goes, is no excuse. Where entries are not synced, those that may have forgotten some are in no quorum, and it may take all members.
    /// </summary>
    private bool IsHealed(RingCore newest)
    {
        int[] running =
        [
            .. world.Nodes.Where(node => node.IsAlive && !world.IsEnding(node.Index))
                .Where(node => newest.Log.Members.Current.Any(member => member.Node == node.Name && member.Incarnation == node.Incarnation))
                .Select(node => node.Index),
        ];
        int members = newest.Log.Members.Current.Length;
        int needed = world.Plan.Durability == Durability.Synced ? Quorum.Of(members) : members;
        return running.Any(center => running.Count(other => IsWhole(center, other) && IsWhole(other, center)) >= needed);
    }

    /// <summary>Whether nothing is late in a direction because it was slow before.</summary>
    private bool IsWhole(int from, int to) => world.Links[from, to].LastArrival <= world.Now + LookEveryUs;

    private sealed class Healing(int group, string key)
    {
        public int Group => group;

        public string Key => key;

        public ConfigurationId Configuration { get; set; }

        public long? HealedAt { get; set; }

        public long? RecoveredAt { get; set; }

        public int Open { get; set; }
    }
}
