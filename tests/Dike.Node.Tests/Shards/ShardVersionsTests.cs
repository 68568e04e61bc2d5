using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Node.Tests.Groups.Versions;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

public sealed class ShardVersionsTests
{
    private static readonly GroupId Ring = new(1);

    /// <summary>Whoever is told otherwise raises MinVersion, and the next start cannot read its log.</summary>
    [Fact]
    public void Status_SnapshotBehindANewVersionIsNotDurable_StillNamesTheOldOne()
    {
        var disk = new HungSnapshots();
        var cluster = new ShardCluster(1, snapshots: _ => disk);
        cluster.CreateRing("r", 1);
        Assert.Equal(CallStatus.Done, cluster.CallAt(0, new Caller(DateTime.UnixEpoch.Ticks, 7).Command(Ledger.Add, 1)).Status);
        cluster.Equip = (_, setup) => setup with { Machines = new StateMachineCollection().Add(new LedgerBuild(4, 2)) };
        cluster.Stop(0);
        cluster.Start(0);
        cluster.RunUntil(() => disk.IsAsked, "a snapshot");

        var answers = new Pages();
        cluster.Post(0, new StatusAsked(answers, new GetStatus(1, Ring.Value)));
        cluster.Run(1);

        GroupStatus status = Assert.Single(Assert.Single(answers.All).Groups);
        Assert.Equal((3, 4, 0), (status.OldestVersion, status.Version, status.Snapshot));
    }

    private sealed class Pages : IAnswerSink
    {
        public List<StatusPage> All { get; } = [];

        public void Answer(Frame answer) => All.Add((StatusPage)answer);
    }

    private sealed class HungSnapshots : ISnapshotRunner
    {
        public bool IsAsked { get; private set; }

        public RestoredState? Load(GroupId group, SnapshotInfo? snapshot, MachineType machine) => null;

        public void Run(GroupId group, SnapshotRequest request) => IsAsked = true;
    }
}
