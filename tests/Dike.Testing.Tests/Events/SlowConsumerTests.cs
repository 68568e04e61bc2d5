namespace Dike.Testing.Tests.Events;

public sealed class SlowConsumerTests : ConsumerScript
{
    [Theory]
    [InlineData(0, 0.2, 40)]
    [InlineData(20, 0, 12)]
    [InlineData(0, 0, 8)]
    public Task Backlog_IsHandledOnce_InBatchesThatFitTheTimeout(double secondsPerBatch, double secondsPerEvent, int most) => RunAsync(async () =>
    {
        List<int> sizes = [];
        Ear.WorkAsync = size =>
        {
            sizes.Add(size);
            return Run.WaitAsync(secondsPerBatch + (size * secondsPerEvent));
        };

        await Run.RingAsync("a", 500);
        for (int second = 0; second < 300 && Ear.Heard.Count < 500; second++)
        {
            await Run.WaitAsync(1);
        }

        Assert.Equal(Enumerable.Range(1, 500), Ear.Heard.Times());
        Assert.Equal(500, sizes.Sum());
        Assert.InRange(sizes.Count, 1, most);
    });
}
