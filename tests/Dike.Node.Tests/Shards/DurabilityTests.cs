using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>
/// Groups that do not wait for the syncs of their entries. What they answered survives the crash of a minority; after that of a majority they go on with the best that is left, once all are back,
/// and never while somebody is away who may know more. "Crash" loses whatever the journal was not given yet.
/// </summary>
public sealed class DurabilityTests
{
    private static readonly GroupId Group = UnsyncedGroup.Id;
    private readonly UnsyncedGroup _group = new();
    private readonly ShardCluster _cluster;

    public DurabilityTests() => _cluster = _group.Cluster;

    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Commands_AreAnsweredWithoutTheJournal(Durability durability)
    {
        _group.Begin(durability);
        long records = _cluster.Records;

        _group.Append(1, 20);

        Assert.Equal(records, _cluster.Records);
        Assert.Equal(Enumerable.Range(1, 20).Select(token => (long)token), _group.Tokens());
    }

    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Crash_OfEachNodeInTurn_LosesNothing(Durability durability)
    {
        _group.Begin(durability);
        for (int round = 0; round < 6; round++)
        {
            int crashed = round % 3;
            _group.Append((round * 20) + 1, 10);
            _cluster.Crash(crashed);
            _group.Append((round * 20) + 11, 10);
            _cluster.Start(crashed);
            _cluster.RunUntil(() => IsCurrent(crashed), $"what node {crashed} had missed");
        }

        Assert.Equal(Enumerable.Range(1, 120).Select(token => (long)token), _group.Tokens());
        Assert.Equal(1u, _cluster.Find(0, Group)!.Log.Members.Configuration.Value);
    }

    /// <summary>What the last run died of may come now: only what is on the disk can be found out and put in quarantine.</summary>
    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Start_AfterAKill_WhatWasMissedIsOnTheDiskWhenItIsApplied(Durability durability)
    {
        _group.Begin(durability);
        int killed = (_cluster.LeaderOf(Group) + 1) % 3;
        _cluster.Crash(killed);
        _group.Append(1, 20);
        _group.Disks[killed].IsUnclean = true;

        _cluster.Start(killed);
        _cluster.RunUntil(() => IsCurrent(killed), "what it had missed");
        Slot applied = _cluster.Find(killed, Group)!.AppliedRing.Applied;
        _cluster.Crash(killed);

        List<LogWrite> disk = [];
        _cluster.Wipe(killed, 99).Store.Recover(record => disk.AddRange(record.Group == Group ? [record.Write] : []));
        Assert.Equal(applied, LogReplay.Replay(RecoveredState.Empty, disk).Last);
    }

    /// <summary>Two of three may have forgotten what they answered for; the third may know it.</summary>
    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Crash_OfAMajority_WaitsForTheOneThatKnows(Durability durability)
    {
        _group.Begin(durability);
        _group.Append(1, 30);
        int leader = _cluster.LeaderOf(Group);
        int[] others = [(leader + 1) % 3, (leader + 2) % 3];
        foreach (int node in (int[])[leader, .. others])
        {
            _cluster.Crash(node);
        }

        Array.ForEach(others, _cluster.Start);
        _cluster.Run(10 * ShardCluster.TicksPerSecond);
        Assert.Equal(-1, _cluster.FindLeader(Group));

        _cluster.Start(leader);
        _group.Append(1001, 1);

        _cluster.RunUntil(() => Enumerable.Range(0, 3)
            .All(node => _cluster.Find(node, Group)!.Log.Members.Configuration.Value == 2 && IsCurrent(node)), "the next configuration on all nodes");
        long[] left = _group.Tokens();
        Assert.Equal(1001, left[^1]);
        Assert.Equal(Enumerable.Range(1, left.Length - 1).Select(token => (long)token), left[..^1]);
    }

    /// <summary>The one that did not crash holds everything: with it nothing is lost, although it is no quorum.</summary>
    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Crash_OfAMajority_ASurvivorKeepsEverything(Durability durability)
    {
        _group.Begin(durability);
        _group.Append(1, 100);
        int leader = _cluster.LeaderOf(Group);
        int[] crashed = [leader, (leader + 1) % 3];
        Array.ForEach(crashed, _cluster.Crash);
        Array.ForEach(crashed, _cluster.Start);

        _group.Append(101, 1);

        Assert.Equal(Enumerable.Range(1, 101).Select(token => (long)token), _group.Tokens());
    }

    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Stop_OfAllNodes_LosesNothing(Durability durability)
    {
        _group.Begin(durability);
        _group.Append(1, 30);
        for (int node = 0; node < 3; node++)
        {
            _cluster.Stop(node);
        }

        _cluster.Start(0);
        _cluster.Start(1);

        Assert.Equal(Enumerable.Range(1, 30).Select(token => (long)token), _group.Tokens());
        Assert.Equal(1u, _cluster.Find(0, Group)!.Log.Members.Configuration.Value);
    }

    /// <summary>The setting was changed while the nodes were down: what the journal holds was written under the old one.</summary>
    [Theory]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void Start_AsSyncedAfterACrash_IsStillInDoubt(Durability durability)
    {
        _group.Begin(durability);
        _group.Append(1, 30);
        for (int node = 0; node < 3; node++)
        {
            _cluster.Crash(node);
        }

        _group.Durability = Durability.Synced;
        _cluster.Start(0);
        _cluster.Start(1);
        _cluster.Run(10 * ShardCluster.TicksPerSecond);
        Assert.Equal(-1, _cluster.FindLeader(Group));

        _cluster.Start(2);
        _group.Append(1001, 1);
        _cluster.RunUntil(() => Enumerable.Range(0, 3).All(IsCurrent), "the same log everywhere");
        for (int node = 0; node < 3; node++)
        {
            _cluster.Crash(node);
        }

        _cluster.Start(0);
        _cluster.Start(1);
        Assert.Equal(1001, _group.Tokens()[^1]);
    }

    /// <summary>Members change, snapshots are taken and installed, and every node is killed again and again, one at a time.</summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(Durability.Buffered)]
    [InlineData(Durability.Memory)]
    public void ChangeMembers_WithCrashesBetween_LosesNothing(Durability durability)
    {
        _group.Begin(durability);
        int token = 0;
        foreach (int[] members in (int[][])[[0], [0, 1, 2], [1], [2, 1, 0], [2], [0, 1, 2]])
        {
            _group.Append(token + 1, 40);
            token += 40;
            _cluster.ChangeMembers(Group, members);
            for (int node = 0; node < 3; node++)
            {
                if (members.Length == 3 || !members.Contains(node))
                {
                    _cluster.Crash(node);
                    _cluster.Start(node);
                    _cluster.RunUntil(() => !members.Contains(node) || IsCurrent(node), $"what node {node} had missed");
                }
            }
        }

        Assert.Equal(Enumerable.Range(1, token).Select(each => (long)each), _group.Tokens());
    }

    private bool IsCurrent(int node) =>
        _cluster.FindLeader(Group) is >= 0 and int leader && _cluster.Find(node, Group) is { } replica
            && replica.AppliedRing.Applied == _cluster.Find(leader, Group)!.AppliedRing.Applied
            && replica.Log.Replica.Decided == replica.AppliedRing.Applied;
}
