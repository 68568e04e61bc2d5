using Dike.Node.Replicated;

namespace Dike.Node.Tests.Erasure;

public sealed class ErasedKeysTests
{
    [Fact]
    public void TagTable_AgreesWithASortedDictionary()
    {
        var random = new Random(1);
        var table = new TagTable();
        SortedDictionary<ulong, long> model = [];
        for (int step = 1; step <= 20_000; step++)
        {
            ulong tag = (ulong)random.Next(3_000);
            Assert.Equal(model.TryGetValue(tag, out long value) ? value : null, table.Find(tag));
            if (random.Next(3) == 0)
            {
                table.Remove(tag);
                model.Remove(tag);
            }
            else
            {
                table.Set(tag, step);
                model[tag] = step;
            }

            Assert.Equal(model.Count, table.Count);
            if (step % 1_000 == 0)
            {
                Assert.Equal(model.Where(entry => entry.Key > tag), table.After(tag));
            }
        }

        table.RemoveThrough(19_000);
        Assert.Equal(model.Where(entry => entry.Value > 19_000), table.Sorted());
    }

    [SlowFact]
    public void Expire_DropsExactlyTheOldKeys_InWhateverOrderTheyCame()
    {
        const long Hour = TimeSpan.TicksPerHour;
        var random = new Random(1);
        var keys = new ErasedKeys();
        var outbox = new OutboxTable();
        SortedDictionary<ulong, long> model = [];
        for (long now = 0; now < 3 * ErasedKeys.KeepTicks; now += 7 * Hour)
        {
            for (int added = 0; added < 20; added++)
            {
                ulong tag = (ulong)random.Next(5_000);
                model[tag] = now - (random.Next(4) == 0 ? random.Next(700) * Hour : 0);
                keys.Add(tag, model[tag]);
            }

            keys.Expire(now, outbox, "ring");

            if (now - model.Values.Min() >= ErasedKeys.KeepTicks + Hour)
            {
                model = new(model.Where(entry => now - entry.Value < ErasedKeys.KeepTicks).ToDictionary());
            }

            Assert.True(model.Select(entry => (entry.Value, entry.Key)).Order().SequenceEqual(keys.ToArray()), $"They differ at {now}.");
        }
    }

    /// <summary>Every child of a split loads all of them, also from the snapshots of an earlier release.</summary>
    [Fact]
    public void Load_TakesNoMoreMemoryThanItsEstimate()
    {
        (long, ulong)[] stored = [.. Enumerable.Range(0, 22_000).Select(number => ((long)number, KeyTag.Of("ring", $"{number}")))];
        var keys = new ErasedKeys();
        long before = GC.GetAllocatedBytesForCurrentThread();

        keys.Load(stored);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, keys.MemoryBytes);
        Assert.InRange(keys.MemoryBytes, 1, 20 * stored.Length);
        Assert.Equal(stored, keys.ToArray());
    }
}
