using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>Only the newest entries are in memory; who lacks older ones gets them from the store.</summary>
public sealed class RecentEntriesTests
{
    internal static readonly GroupOptions ShortChunks = new() { MaxCheckpointLogBytes = 500, Paxos = new PaxosOptions { MaxChunkBytes = 500 } };
    private const int RecentBytes = 1_000;
    private const int Commands = 60;
    private static readonly GroupId Group = new(1);
    private readonly NodeStorage[] _disks = [new(), new(), new()];
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);
    private readonly List<Action> _heldReads = [];
    private readonly ShardCluster _cluster;
    private readonly int _leader;
    private readonly int _laggard;
    private Func<EntryBatch, EntryBatch> _spoil = static batch => batch;
    private bool _holdsReads;
    private int _reads;

    public RecentEntriesTests()
    {
        _cluster = new ShardCluster(3, ShortChunks, node => _disks[node], node => _disks[node])
        {
            Equip = (node, setup) => setup with { RecentLogBytes = RecentBytes, RunAside = read => Aside(node, read), Store = new SpoilingStore(setup.Store, batch => _spoil(batch)) },
        };
        for (int node = 0; node < _disks.Length; node++)
        {
            int at = node;
            _disks[node].Post = input => _cluster.Post(at, input);
            _cluster.Stop(node);
            _cluster.Start(node);
        }

        _cluster.CreateRing("r", 1, 3);
        _leader = _cluster.LeaderOf(Group);
        _laggard = (_leader + 1) % 3;
        _cluster.Stop(_laggard);
        Work(Commands);
        _cluster.Run(2);
    }

    private RingCore Leader => _cluster.Find(_leader, Group)!;

    [Fact]
    public void Tick_TheLogIsLong_OnlyItsEndStaysInMemory()
    {
        Assert.InRange(Leader.Log.Stored.BytesInMemory, RecentBytes, RecentBytes + 200);
        Assert.Contains("Add", Leader.Log.Orders.See(new Slot(5)).Holds, StringComparison.Ordinal);
    }

    [Fact]
    public void Start_AFollowerLacksWhatIsReleased_IsFedFromTheStore()
    {
        CatchUp();

        Assert.True(_reads > 5, $"{_reads} reads");
        Assert.Null(Leader.Log.Replica.Snapshot);
    }

    [Fact]
    public void Start_TheStoreIsSlow_CommandsGoOnAndFewReadsWait()
    {
        _holdsReads = true;
        _cluster.Start(_laggard);
        _cluster.Run(60 * ShardCluster.TicksPerSecond);
        Work(3);
        Assert.Equal(16, _heldReads.Count);

        _holdsReads = false;
        _heldReads.ForEach(static read => read());
        AwaitSameState();
    }

    [Fact]
    public void Receive_TheLinkIsAnotherOneByThen_NothingIsSent()
    {
        _holdsReads = true;
        _cluster.Start(_laggard);
        _cluster.RunUntil(() => _heldReads.Count > 0, "a read");
        Action old = _heldReads[0];
        _cluster.Crash(_laggard);
        _cluster.Start(_laggard);
        _cluster.Run(2);
        int chunks = 0;
        _cluster.OnEnvelope = (_, _, envelope) => chunks += envelope.Group == Group && !envelope.AskedEntries.IsEmpty ? 1 : 0;

        old();
        _cluster.Run(2);

        Assert.Equal(0, chunks);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Start_TheStoreFailsOrGivesOtherBytes_ASnapshotIsSentInstead(bool fails)
    {
        _spoil = batch => fails ? throw new IOException("bad sector") : batch.First.Value == 20 ? batch with { Payload = new byte[batch.Payload.Length] } : batch;
        Assert.Contains("cannot be read", Leader.Log.Orders.See(new Slot(20)).Obstacle, StringComparison.Ordinal);

        CatchUp();

        Assert.NotNull(_cluster.Find(_laggard, Group)!.Log.Replica.Snapshot);
    }

    private void CatchUp()
    {
        _cluster.Start(_laggard);
        AwaitSameState();
    }

    private void AwaitSameState()
    {
        _cluster.RunUntil(() => _cluster.Find(_laggard, Group)?.AppliedRing.Applied == Leader.AppliedRing.Applied, "the follower");
        Assert.Equal(Leader.View.Chain, _cluster.Find(_laggard, Group)!.View.Chain);
        Assert.All(Enumerable.Range(0, 3), node => Assert.Null(_cluster.HaltedBy(node, Group)));
    }

    private void Aside(int node, Func<ShardInput> read)
    {
        _reads++;
        if (_holdsReads)
        {
            _heldReads.Add(() => _cluster.Post(node, read()));
        }
        else
        {
            _cluster.Post(node, read());
        }
    }

    private void Work(int commands)
    {
        for (int command = 0; command < commands; command++)
        {
            Assert.Equal(CallStatus.Done, _cluster.CallAt(_leader, _caller.Command(Ledger.Add, 1) with { Group = Group.Value }).Status);
        }
    }

    private sealed class SpoilingStore(ILogStore store, Func<EntryBatch, EntryBatch> spoil) : ILogStore
    {
        public LogPosition SyncedUpTo => store.SyncedUpTo;

        public void Recover(Action<LogRecord> visit) => store.Recover(visit);

        public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed) => store.Start(onSynced, onFailed);

        public LogPosition Append(ReadOnlySpan<LogRecord> records) => store.Append(records);

        public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => [.. store.Read(group, first, last).Select(spoil)];

        public ValueTask DisposeAsync() => store.DisposeAsync();
    }
}
