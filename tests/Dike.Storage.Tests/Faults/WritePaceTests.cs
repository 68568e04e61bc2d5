using Dike.Storage.Files;
using Microsoft.Extensions.Time.Testing;

namespace Dike.Storage.Tests.Faults;

/// <summary>Only a busy journal yields, and a crowded host cannot make it wait for long.</summary>
public sealed class WritePaceTests
{
    [Theory]
    [InlineData(100, WritePace.FewRecords, 0)]
    [InlineData(1, 10_000, 0)]
    [InlineData(10, 20, 1)]
    public void AwaitMore_YieldsOnlyUnderLastingLoad(int writes, int records, int expected)
    {
        int yields = 0;
        var pace = new WritePace(new FakeTimeProvider(), () => yields++);
        Write(pace, writes, records);

        pace.AwaitMore();

        Assert.Equal(expected, yields);
        Write(pace, writes: 20, records: 2);
        Assert.False(pace.IsBusy);
    }

    [Theory]
    [InlineData(1, 1000)]
    [InlineData(10, 100)]
    public void AwaitMore_LongYields_TakeATenthOfTheTime(int yieldMs, int expectedMs)
    {
        var clock = new FakeTimeProvider();
        var pace = new WritePace(clock, () => clock.Advance(TimeSpan.FromMilliseconds(yieldMs)));
        Write(pace, writes: 10, records: 20);
        long start = clock.GetTimestamp();

        for (int write = 0; write < 1000; write++)
        {
            pace.AwaitMore();
            clock.Advance(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal(TimeSpan.FromMilliseconds(1000 + expectedMs), clock.GetElapsedTime(start));
    }

    private static void Write(WritePace pace, int writes, int records)
    {
        for (int write = 0; write < writes; write++)
        {
            pace.OnWrite(records);
        }
    }
}
