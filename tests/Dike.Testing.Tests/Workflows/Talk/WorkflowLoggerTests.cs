using Dike.Testing.Tests.Handlers;
using Dike.Workflows;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Workflows.Talk;

public sealed class WorkflowLoggerTests : IDisposable
{
    private readonly RecordedLines _lines = new(nameof(Chatter));

    public void Dispose() => _lines.Dispose();

    [Theory]
    [InlineData(3)]
    [InlineData(40)]
    public async Task EachLine_IsWrittenOnce_DespiteReplaysAndFailovers(int ticks)
    {
        await using DikeTestCluster cluster = await StartAsync();
        IChatter chatter = cluster.Client.Chatter("a");
        await cluster.Client.Gate("gate").OpenAsync();

        await chatter.SignalAsync(new Tick());
        await chatter.StartChatAsync(ticks, rounds: 2);
        for (int tick = 1; tick < 2 * ticks; tick++)
        {
            await chatter.SignalAsync(new Tick());
            if (tick == ticks - 2)
            {
                await cluster.RunUntilIdleAsync();
                await cluster.LeaderOf<Chatter>("a").KillAsync();
            }
        }

        await chatter.WaitForChatAsync();
        await cluster.RunUntilIdleAsync();
        string[] round = ["a: begins", .. Enumerable.Range(0, ticks).Select(tick => $"a: tick {tick}"), "a: ends"];
        Assert.EndsWith(" > round 1", _lines.All.Last().Scopes, StringComparison.Ordinal);
        Assert.Equal([.. round, .. round, "a: passed"], _lines.Take());
    }

    [Fact]
    public async Task StatusAndRetry_RepeatNoLine_AndLoseNone()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IChatter chatter = cluster.Client.Chatter("a");
        await chatter.StartChatAsync(ticks: 0, rounds: 1);
        await cluster.RunUntilIdleAsync();
        Assert.Equal(WorkflowPhase.Failed, (await chatter.StatusAsync()).Phase);

        await chatter.SignalAsync(new Tick());
        await cluster.Client.Gate("gate").OpenAsync();
        await chatter.RetryAsync();
        await cluster.RunUntilIdleAsync();

        Assert.Equal(["a: begins", "a: ends", "a: heard", "a: passed"], _lines.Take());
    }

    [Fact]
    public async Task Cancel_LogsOnlyTheFinally()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Chatter("a").StartChatAsync(ticks: 2, rounds: 1);
        await cluster.Client.Chatter("a").SignalAsync(new Tick());
        await cluster.Client.Chatter("a").CancelAsync();
        await cluster.RunUntilIdleAsync();

        Assert.Equal(["a: begins", "a: tick 0", "a: ends"], _lines.Take());
    }

    private Task<DikeTestCluster> StartAsync() => DikeTestCluster.StartAsync(new DikeTestClusterOptions { LoggerFactory = _lines }
        .AddStateMachine<Chatter>(ring => ring.Partitions = 1).AddStateMachine<Gate>(ring => ring.Partitions = 1));
}
