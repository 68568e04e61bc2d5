namespace Dike.Node.Tests.Running;

[StateMachine]
public sealed partial class Spinner
{
    private long _turns;

    [Command]
    public long Turn(string brake) => _turns += Brakes.Spin(brake);

    [Command]
    public void Exhaust() => _turns += _turns >= 0 ? throw new InsufficientMemoryException() : 1;

    [Query]
    public long Look(string brake) => Brakes.Spin(brake) * _turns;

    [Query]
    public long Dawdle() => Brakes.Dawdle() * _turns;

    [Procedure(ReadOnly = true)]
    private static long DawdleLong(ProcedureContext call) => Enumerable.Range(0, 50_000).Sum(_ => call.Spinner("s").Dawdle());
}

/// <summary>Keeps a handler busy for as long as its test needs.</summary>
public static class Brakes
{
    public static System.Collections.Concurrent.ConcurrentDictionary<string, bool> Open { get; } = new();

    public static long Dawdle()
    {
        Thread.SpinWait(1_000_000);
        return 1;
    }

    public static long Spin(string brake)
    {
        while (Open.ContainsKey(brake))
        {
        }

        return 1;
    }
}

/// <summary>Real nodes, with the test as their supervisor.</summary>
public sealed class EndlessHandlerTests
{
    [SlowTheory]
    [InlineData(nameof(Spinner.Turn), 1)]
    [InlineData(nameof(Spinner.Exhaust), 2)]
    [InlineData(nameof(Spinner.Look), 1)]
    public async Task Handler_ThatCannotFinish_EndsItsNode_WhichServesAgainAfterItsRestarts(string method, int restarts)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, static (_, options) =>
        {
            options.StateMachines.AddRing<Spinner>();
            options.Limits.MaxHandlerTime = TimeSpan.FromSeconds(1);
        });
        await using DikeClient client = await cluster.ConnectAsync();
        ISpinner spinner = client.Spinner("s", new() { Timeout = 4 * TestCluster.Bound });
        await spinner.TurnAsync("");

        Brakes.Open[method] = true;
        Task call = method switch
        {
            nameof(Spinner.Turn) => spinner.TurnAsync(method),
            nameof(Spinner.Look) => spinner.LookAsync(method),
            _ => spinner.ExhaustAsync(),
        };
        try
        {
            for (int left = restarts; left > 0; left--)
            {
                Exception end = await Assert.ThrowsAnyAsync<Exception>(() => cluster.Nodes[0]!.Completion.WaitAsync(2 * TestCluster.Bound));
                Assert.Contains($"Spinner.{method} on key 's'", end.Message, StringComparison.Ordinal);
                await cluster.StartNodeAsync(0);
            }

            DikeException error = await Assert.ThrowsAnyAsync<DikeException>(() => call);
            Assert.Contains(method == nameof(Spinner.Look) ? "may have crashed" : "cannot-finish", error.Message, StringComparison.Ordinal);
        }
        finally
        {
            Brakes.Open.TryRemove(method, out _);
        }

        Assert.Equal(2, await spinner.TurnAsync(""));
    }

    /// <summary>The procedure would take minutes, and keep the command from its answer.</summary>
    [SlowFact]
    public async Task ReadOnlyProcedure_IsAbandoned_WhenItsCallerHasGivenUp()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, static (_, options) => options.StateMachines.AddRing<Spinner>());
        await using DikeClient client = await cluster.ConnectAsync();
        ISpinner spinner = client.Spinner("s", new() { Timeout = TestCluster.Bound });
        await spinner.TurnAsync("");

        await Assert.ThrowsAnyAsync<DikeException>(() => client.Spinner("s", new() { Timeout = TimeSpan.FromMilliseconds(300) }).DawdleLongAsync());

        Assert.Equal(2, await spinner.TurnAsync(""));
        Assert.False(cluster.Nodes[0]!.Completion.IsCompleted);
    }
}
