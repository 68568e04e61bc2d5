using Dike.Node.Packed;
using Dike.Node.Replicated;

namespace Dike.Node.Tests.Groups.Packed;

public sealed class PackedMapTests
{
    [SlowTheory]
    [InlineData(1, 12)]
    [InlineData(2, 300)]
    [InlineData(3, 5_000)]
    [InlineData(4, 80_000)]
    public void MapAndItsViews_BehaveLikeASortedDictionary(int seed, int mostBytes)
    {
        var random = new Random(seed);
        var map = new PackedMap();
        var model = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (int round = 0; round < 12; round++)
        {
            (IEnumerable<PackedRecord> view, var before) = (map.View(), model.ToArray());
            for (int step = 0; step < 600; step++)
            {
                Change(removes: random.Next(12) < round);
            }

            Assert.True(before.SequenceEqual(view.Select(Text)));
            byte[] first = Key();
            string hex = Convert.ToHexString(first);
            Assert.True(model.SkipWhile(pair => string.CompareOrdinal(pair.Key, hex) < 0).SequenceEqual(map.From(first).Select(Text)));
        }

        Assert.All(model.Keys, key => Assert.True(map.Remove(Convert.FromHexString(key))));
        Assert.Equal((0, 0L), (map.Count, map.Bytes));

        byte[] Key() => random.GetItems<byte>([0, 1, 128, 255], random.Next(7));

        void Change(bool removes)
        {
            (byte[] key, byte[] value) = (Key(), new byte[random.Next(random.Next(10) == 0 ? mostBytes : 12)]);
            string hex = Convert.ToHexString(key);
            Assert.Equal(model.GetValueOrDefault(hex), map.TryGet(key, out var found) ? Convert.ToHexString(found.Span) : null);
            Assert.Equal(model.Values.Sum(one => one.Length / 2), map.ValueBytes);
            if (removes)
            {
                Assert.Equal(model.Remove(hex), map.Remove(key));
                return;
            }

            random.NextBytes(value);
            value.CopyTo(map.Put(key, value.Length));
            model[hex] = Convert.ToHexString(value);
        }
    }

    [Theory]
    [InlineData(12)]
    [InlineData(600)]
    [InlineData(80_000)]
    public void Append_GivesWhatPutGives_AndLeavesViewsAlone(int mostBytes)
    {
        var random = new Random(mostBytes);
        (PackedMap appended, PackedMap put) = (new(), new());
        IEnumerable<PackedRecord> view = [];
        for (int number = 0; number < 2_000; number++)
        {
            byte[] key = [(byte)(number / 256), (byte)(number % 256)];
            byte[] value = random.GetItems<byte>([1, 2, 3], random.Next(random.Next(10) == 0 ? mostBytes : 12));
            view = number == 1_000 ? appended.View() : view;
            appended.Append(key, key, value);
            put.Put(key, key, value);
        }

        Assert.Equal((put.Count, put.ValueBytes, 1_000), (appended.Count, appended.ValueBytes, view.Count()));
        Assert.True(put.View().Select(Text).SequenceEqual(appended.View().Select(Text)));
        Assert.All(put.View().Reverse(), record => Assert.True(appended.Remove(record.Key.Span)));
    }

    [Fact]
    public void Keys_AreInOrdinalOrder_BeyondTheBasicPlaneToo()
    {
        var random = new Random(1);
        string[] letters = ["\0", "a", "\u00E9", "\uD7FF", "\uE000", "\uFFFD", "\U00010000", "\U0010FFFF"];
        string[] keys = [.. Enumerable.Range(0, 900).Select(_ => string.Concat(random.GetItems(letters, random.Next(5)))).Distinct()];
        var states = new PackedStates();

        Array.ForEach(keys, key => states.Put(key, [7], long.MaxValue >> (8 * key.Length)));

        Assert.Equal(keys.Order(StringComparer.Ordinal), states.KeysFrom(""), StringComparer.Ordinal);
        Assert.All(keys, key => Assert.True(
            states.TryGet(key, out var state, out long changed) && state.Span is [7] && changed == long.MaxValue >> (8 * key.Length)));
    }

    private static KeyValuePair<string, string> Text(PackedRecord record) =>
        new(Convert.ToHexString(record.Key.Span), Convert.ToHexString(record.Value.Span));
}
