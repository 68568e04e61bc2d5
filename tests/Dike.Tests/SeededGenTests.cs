using System.Collections.Concurrent;
using CsCheck;

namespace Dike.Tests;

public sealed class SeededGenTests
{
    private const int Count = 100;

    [Fact]
    public void Sample_OnOneThreadAndOnSeveral_DrawsTheSameDistinctInputs()
    {
        Guid[] first = Draw(threads: 1);

        Assert.Equal(first, Draw(threads: 4));
        Assert.Equal(Count, first.Distinct().Count());
    }

    private static Guid[] Draw(int threads)
    {
        ConcurrentBag<Guid> drawn = [];
        Gen.Guid.Seeded().Sample(drawn.Add, iter: Count, threads: threads);
        return [.. drawn.Order()];
    }
}
