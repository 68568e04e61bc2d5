using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Tests.Groups.Packed;

public sealed class PackedTablesTests
{
    [Fact]
    public void IdempotencyKeys_WithEqualPrefixesAndTimes_StayApart()
    {
        var random = new Random(1);
        var table = new IdempotencyTable();
        var model = new Dictionary<UInt128, long>();
        for (int step = 0; step < 3000; step++)
        {
            (UInt128 id, long time) = (new((ulong)random.Next(5) << 40, (ulong)random.Next(40)), step / 30);
            table.Expire(time);
            Assert.Equal(model.GetValueOrDefault(id) > time ? model[id] : null, table.Find(id)?.Expires);
            table.Put(Record(id, model[id] = time + random.Next(1, 9)));
            Assert.Equal(model.Values.Count(expires => expires > time), table.Count);
        }

        table.Expire(long.MaxValue);
        Assert.Equal(0, table.Bytes);
    }

    [Fact]
    public void FullTable_KnowsWhenItHasRoom()
    {
        var table = new IdempotencyTable();
        Array.ForEach([30u, 10u, 20u], time => table.Put(Record(time, time)));

        Assert.Equal([0L, 10, 20, 30], new[] { table.Bytes + 1, table.Bytes, table.Bytes / 2, 1 }.Select(table.HasRoomFrom));
    }

    [Fact]
    public void Snapshot_StreamsTheTimersAndKeysOfItsSlot()
    {
        var group = new GroupHarness(1);
        group.CallLeader(group.NewCaller().Command(Ledger.Add, 1, "key"));
        AppliedRing applier = group.Leader!.Core.AppliedRing;
        for (int index = 0; index < 500; index++)
        {
            applier.Sessions.Idempotency.Put(Record((uint)index, index));
            applier.Timers.Add(new PendingTimer(new TimerId(1, Slot.First, index), $"key{index}", Ledger.Add, new byte[8]));
        }

        UInt128 hash = applier.ComputeHash();
        var writer = new SnapshotWriter(applier, 1, "Ledger", 0, blockBytes: 1000);
        for (int turn = 1; !writer.IsDone; turn++)
        {
            Assert.InRange(writer.Bytes, 0, turn * 1200);
            applier.Sessions.Idempotency.Expire(20 * turn);
            applier.Timers.Forget($"key{500 - turn}");
            writer.Continue(1000);
        }

        Assert.Equal(new Checkpoint(applier.Applied, applier.Chain.Value, hash), writer.Checkpoint);
    }

    private static IdempotencyRecord Record(UInt128 id, long expires) => new(id, expires, default, StoredResult.Done(Slot.First, new byte[8]));
}
