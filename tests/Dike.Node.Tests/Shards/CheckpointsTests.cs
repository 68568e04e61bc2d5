using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>What groups at rest move for the journal is in the way of commands, and on a full disk it takes what is left.</summary>
public sealed class CheckpointsTests : IAsyncDisposable
{
    private const int Groups = 30;
    private readonly AskingStore _store = new();
    private readonly List<LogRecord> _records = [];
    private readonly Dictionary<GroupId, RecoveredState> _recovered;
    private readonly Checkpoints _checkpoints;

    public CheckpointsTests()
    {
        _store.Asked = [.. Enumerable.Range(1, Groups).Select(group => new GroupId(group))];
        _recovered = _store.Asked.ToDictionary(group => group, _ => Recovered(400 << 10));
        _checkpoints = new Checkpoints(PlainSetup.Of(_store) with { Recovered = _recovered }, new GroupTable());
    }

    [Fact]
    public void Tick_ManyGroupsAreAsked_WritesAMebibyteInATurn()
    {
        Tick(1);
        Assert.Equal(3, _records.Count);

        Tick(Groups);
        Assert.Equal(Groups, _records.Count);
    }

    [Fact]
    public void Tick_DiskIsFull_WritesFourMebibytesUntilItHasSpace()
    {
        _store.Shortage = "no space";
        Tick(Groups);
        Assert.Equal(11, _records.Count);

        _store.Shortage = null;
        Tick(Groups);
        Assert.Equal(Groups, _records.Count);
    }

    /// <summary>More than the journal may have left: written now it would end the node.</summary>
    [Fact]
    public void Tick_DiskIsFullAndAGroupIsLarge_ItIsLeftOutUntilThereIsSpace()
    {
        var large = new GroupId(2);
        _recovered[large] = Recovered(5 << 20);
        _store.Asked = [new(1), large, new(3)];
        _store.Shortage = "no space";
        Tick(3);
        Assert.Equal([1, 3], _records.Select(record => record.Group.Value));

        _store.Asked = [large];
        _store.Shortage = null;
        Tick(1);
        Assert.Equal(large, _records[^1].Group);
    }

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    private static RecoveredState Recovered(int bytes)
    {
        var ballot = new Ballot(1, 1, new ReplicaId(1));
        return RecoveredState.Empty with { Promised = ballot, Accepted = ballot, Log = [new EntryBatch(Slot.First, 1, EntryKind.Commands, new byte[bytes])] };
    }

    private void Tick(int times)
    {
        for (int tick = 0; tick < times; tick++)
        {
            _checkpoints.Tick(_records, default);
        }
    }

    private sealed class AskingStore : ILogStore
    {
        public GroupId[] Asked { get; set; } = [];

        public string? Shortage { get; set; }

        public LogPosition SyncedUpTo => default;

        public IReadOnlyList<GroupId> TakeCheckpointRequests()
        {
            GroupId[] asked = Asked;
            Asked = [];
            return asked;
        }

        public void Recover(Action<LogRecord> visit)
        {
        }

        public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed)
        {
        }

        public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => throw new NotSupportedException("Its logs are short, and stay in memory.");

        public LogPosition Append(ReadOnlySpan<LogRecord> records) => default;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
