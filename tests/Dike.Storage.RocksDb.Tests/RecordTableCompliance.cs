using Dike.Node.Packed;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>States and idempotency records behave alike in memory and on RocksDB, while another thread merges the layers.</summary>
public sealed class RecordTableCompliance : IDisposable
{
    private static readonly string[] Letters = ["\0", "a", "\u00E9", "\uD7FF", "\uE000", "\U00010000"];

    private readonly StoreFolder _folder = new();
    private readonly Random _random = new(1);
    private readonly Queue<(LayerLease Lease, RecordTotals Totals)> _frozen = new();
    private DiskRecords? _disk;
    private Exception? _failure;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void States_BehaveLikeASortedDictionary(bool isOnDisk)
    {
        var states = new PackedStates();
        var model = new SortedDictionary<string, (string State, long Changed)>(StringComparer.Ordinal);
        Run(isOnDisk, states.MoveTo, step =>
        {
            string key = string.Concat(_random.GetItems(Letters, _random.Next(4)));
            bool isFound = states.TryGet(key, out ReadOnlyMemory<byte> found, out long changed);
            Assert.Equal(model.GetValueOrDefault(key), isFound ? (Convert.ToHexString(found.Span), changed) : default);
            Assert.True(model.Keys.SkipWhile(one => string.CompareOrdinal(one, key) < 0).Take(9).SequenceEqual(states.KeysFrom(key).Take(9)));
            Assert.Equal(model.Count, states.Count);
            if (_random.Next(3) == 0)
            {
                model.Remove(key);
                states.Remove(key);
                return;
            }

            byte[] state = _random.GetItems<byte>([0, 255], _random.Next(_random.Next(20) == 0 ? 40_000 : 9));
            model[key] = (Convert.ToHexString(state), step);
            states.Put(key, state, step);
        });
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void IdempotencyRecords_LiveUntilTheyExpire(bool isOnDisk)
    {
        var table = new IdempotencyTable();
        var model = new Dictionary<UInt128, long>();
        Run(isOnDisk, table.MoveTo, step =>
        {
            (UInt128 id, long time) = ((ulong)_random.Next(400), step / 20);
            table.Expire(time);
            Assert.Equal(model.GetValueOrDefault(id) > time ? model[id] : null, table.Find(id)?.Expires);
            table.Put(new IdempotencyRecord(id, model[id] = time + _random.Next(1, 20), default, StoredResult.Done(Slot.First, new byte[8])));
            long[] alive = [.. model.Values.Where(expires => expires > time)];
            Assert.Equal((alive.Length, alive.Min()), (table.Count, table.HasRoomFrom(table.Bytes)));
        });
        table.Expire(long.MaxValue);
        Assert.Equal((0, default), (table.Bytes, _disk?.Totals ?? default));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Scan_ContinuesWhileItsRecordsGrowOrGo(bool isOnDisk)
    {
        IOrderedMap map = isOnDisk ? new DiskMap(OpenDisk(), RecordSpace.States) : new PackedMap();
        byte[] keys = [.. Enumerable.Range(0, 120).Select(key => (byte)key)];
        Array.ForEach(keys, key => map.Put([key], [0]));

        List<byte> seen = [];
        foreach (byte key in map.Scan([]).Select(record => record.Key.Span[0]).Take(2 * keys.Length))
        {
            seen.Add(key);
            map.Put([key], [0], new byte[_random.Next(5000)]);
            map.TryGet([(byte)_random.Next(keys.Length)], out _);
            if (key % 2 == 0)
            {
                map.Remove([key]);
            }
        }

        Assert.Equal(keys, seen);
        Assert.Equal(keys.Where(key => key % 2 == 1), map.View().Select(record => record.Key.Span[0]));
    }

    [Fact]
    public void IndexEntry_WithoutItsRecord_IsNoNewKey()
    {
        DiskRecords disk = OpenDisk();
        disk.Put([RecordSpace.ResultIds, .. new byte[16]], new byte[8]);

        Assert.Throws<InvalidFrameException>(() => IdempotencyTable.OpenPacked(disk).Find(0));
    }

    public void Dispose() => _folder.Dispose();

    private DiskRecords OpenDisk()
    {
        var setup = new RecordStoreSetup(_ => _folder.Reopen()) { BatchBytes = 1000 };
        var disk = new RecordDisk(setup.Open(_folder.Data), setup, TaskScheduler.Default, error => _failure = error, 0);
        return new DiskRecords(disk.Of(1).Begin(null, Slot.None));
    }

    private void Run(bool isOnDisk, Action<DiskRecords> move, Action<int> change)
    {
        for (int step = 1; step <= 2000; step++)
        {
            change(step);
            if (isOnDisk && step == 100)
            {
                move(_disk = OpenDisk());
            }
            else if (_disk is not null && _random.Next(30) == 0)
            {
                Freeze(_disk.Lease, new Slot(step));
            }
        }

        Assert.Null(_failure);
    }

    /// <summary>A frozen layer must keep the records that its totals stand for.</summary>
    private void Freeze(LayerLease top, Slot slot)
    {
        _frozen.Enqueue((top.Group.Freeze(top, slot), top.Layer.Totals));
        top.Layer.Place.Parent!.Seal();
        while (_frozen.Count > _random.Next(5))
        {
            (LayerLease lease, RecordTotals totals) = _frozen.Dequeue();
            var scale = new RecordScale();
            Assert.Equal(totals, CutState.Scan(lease.Layer, [])
                .Aggregate(default(RecordTotals), (sum, record) => sum + scale.Weigh(record.Key.Span, record.Value.Span)));
            lease.Dispose();
        }
    }
}
