using System.Diagnostics;
using Dike.Node.Diagnostics;
using Dike.Testing.Tests.Workflows.Talk;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Handlers;

/// <summary>Nothing listens to Dike's spans here, as in a web app without a tracing library.</summary>
public sealed class HandlerTraceTests
{
    [Fact]
    public async Task LinesOfEveryKindOfCall_HaveTheTraceOfTheirCaller()
    {
        using var lines = new RecordedLines();
        await using DikeTestCluster cluster = await StartAsync(lines);
        IStall stall = cluster.Client.Stall("a");

        await AssertTracedAsync(cluster, lines, 1, () => stall.SellAsync("tea"));
        await AssertTracedAsync(cluster, lines, 1, () => Assert.ThrowsAsync<CommandRejectedException>(() => stall.SellAsync("reject")));
        await AssertTracedAsync(cluster, lines, 1, () => stall.TotalAsync());
        await AssertTracedAsync(cluster, lines, 2, () => cluster.Client.StallPartitions().Keys(["c", "d"]).TotalAsync());
        await AssertTracedAsync(cluster, lines, 2, () => stall.ChatAsync(1));
        await AssertTracedAsync(cluster, lines, 1, () => stall.OrderAsync("b"));
        await AssertTracedAsync(cluster, lines, 6, () => cluster.Client.TransactAsync(
            transaction => Array.ForEach(["a", "b", "c", "d", "e", "f"], key => transaction.Stall(key).Sell("tea"))));

        await stall.SellAsync("untraced");
        await cluster.RunUntilIdleAsync();
        Assert.Null(Assert.Single(lines.Traces).Trace);
    }

    [SlowFact]
    public async Task StackTraceOfAHandler_HasTheTraceOfItsCaller()
    {
        using var lines = new RecordedLines { Category = NodeLog.Category };
        await using DikeTestCluster cluster = await StartAsync(lines);
        using Activity request = new Activity("request").Start();

        await Assert.ThrowsAsync<CommandFailedException>(() => cluster.Client.Stall("a").SellAsync("throw"));
        await cluster.RunUntilIdleAsync();

        Assert.Equal(request.TraceId, lines.Traces.Single(line => line.Text.Contains("threw at slot", StringComparison.Ordinal)).Trace);
    }

    [Fact]
    public async Task LinesOfAWorkflow_KeepTheTraceAcrossARequest()
    {
        using var lines = new RecordedLines(nameof(Chatter));
        await using DikeTestCluster cluster = await StartAsync(lines);
        await cluster.Client.Gate("gate").OpenAsync();

        await AssertTracedAsync(cluster, lines, 3, () => cluster.Client.Chatter("a").StartChatAsync(0, rounds: 1));
    }

    private static async Task AssertTracedAsync(DikeTestCluster cluster, RecordedLines lines, int count, Func<Task> call)
    {
        ActivityTraceId trace;
        using (Activity request = new Activity("request").Start())
        {
            trace = request.TraceId;
            await call();
        }

        await cluster.RunUntilIdleAsync();
        Assert.Equal(Enumerable.Repeat<ActivityTraceId?>(trace, count), lines.Traces.Select(line => line.Trace));
        lines.Traces.Clear();
    }

    private static Task<DikeTestCluster> StartAsync(RecordedLines lines) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { LoggerFactory = lines }.AddStateMachine<Stall>().AddStateMachine<Chatter>().AddStateMachine<Gate>());
}
