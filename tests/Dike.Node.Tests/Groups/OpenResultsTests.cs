using CsCheck;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Tests.Groups;

public sealed class OpenResultsTests
{
    [Fact]
    public void Changes_InAnyOrder_AreThoseOfASortedDictionary() => Gen.Select(Gen.Int[0, 5], Gen.ULong[1, 40]).Array[0, 200].Seeded().Sample(steps =>
    {
        var open = new OpenResults();
        var twin = new SortedDictionary<ulong, StoredResult>();
        long slot = 0;
        foreach ((int kind, ulong sequence) in steps)
        {
            var result = StoredResult.Deferred(new Slot(++slot));
            Assert.Same(twin.GetValueOrDefault(sequence), open.Find(sequence));
            if (kind == 0)
            {
                open.DropThrough(sequence / 2);
                twin = new(twin.Where(pair => pair.Key > sequence / 2).ToDictionary());
            }
            else if (kind == 1 && twin.ContainsKey(sequence))
            {
                open.Replace(sequence, twin[sequence] = result);
            }
            else
            {
                Assert.Equal(twin.TryAdd(sequence, result), open.TryAdd(sequence, result));
            }

            Assert.Equal(twin.Select(pair => (pair.Key, pair.Value)), open.All.ToArray());
        }
    });
}
