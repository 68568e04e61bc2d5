namespace Dike.EndToEnd.Tests;

public sealed class WebHostTests
{
    private const int Writers = 8;
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task ThreeProcesses_RollingRestartUnderLoad_EveryWriteSucceedsOnce()
    {
        Tier.FullOnly();
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGTERM.");
        using var bound = new CancellationTokenSource(Bound);
        using WebNode a = new("a"), b = new("b"), c = new("c");
        WebNode[] nodes = [a, b, c];
        string seeds = string.Join(',', nodes.Select(node => node.Address));
        Array.ForEach(nodes, node => node.Start(seeds));
        await Task.WhenAll(nodes.Select(node => node.ReadyAsync(bound.Token)));
        long[] counts = new long[Writers];
        await WriteUntilAsync(Task.CompletedTask, nodes);

        foreach (WebNode node in nodes)
        {
            // As behind a load balancer, requests enter at the other two. Their calls still go to the groups that this one leads.
            await WriteUntilAsync(RestartAsync(node), [.. nodes.Except([node])]);
        }

        await WriteUntilAsync(Task.CompletedTask, nodes);

        async Task RestartAsync(WebNode node)
        {
            await node.AddAsync("lets-the-writers-begin", bound.Token);
            await node.TerminateAsync(bound.Token);
            node.Start(seeds);
            await node.ReadyAsync(bound.Token);
        }

        Task WriteUntilAsync(Task end, WebNode[] entries) => Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            do
            {
                long expected = ++counts[writer];
                Assert.Equal(expected, await entries[(expected + writer) % entries.Length].AddAsync($"key-{writer}", bound.Token));
            }
            while (!end.IsCompleted);
        }).Append(end));
    }

    [SlowFact]
    public async Task Node_IsRefusedAfterItsStart_ProcessExitsWithAnError()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGTERM.");
        using var bound = new CancellationTokenSource(Bound);
        using var node = new WebNode("a");
        node.Start(node.Address);
        await node.ReadyAsync(bound.Token);
        await node.AddAsync("k", bound.Token);
        await node.TerminateAsync(bound.Token);

        node.Start(node.Address, partitions: "8");
        SampleRun run = await node.ExitAsync(bound.Token);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("exists with 4 partitions, asked for were 8", run.Output + run.Error, StringComparison.Ordinal);
    }
}
