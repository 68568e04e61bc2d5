using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class LapsingTicketTests
{
    private static readonly DikeCallOptions Hasty = new() { Timeout = TimeSpan.FromMilliseconds(300) };
    private static readonly DikeCallOptions Patient = new() { MaxWait = TimeSpan.FromMinutes(10) };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task CallerThatTimedOut_IsPassedOver()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<TicketWindow>();
        ITicketWindow window = cluster.Client.TicketWindow("a");
        Task<int> first = cluster.Client.TicketWindow("a", Hasty).QueueAsync(Token);
        Task<int> second = cluster.Client.TicketWindow("a", Patient).QueueAsync(Token);

        var error = await Assert.ThrowsAsync<DikeTimeoutException>(() => first);

        Assert.Equal(1, await window.ServeAsync(Token));
        Assert.Equal(1, await second);
        Assert.Equal((CommandId.None, Outcome.Unknown), (error.CommandId, error.Outcome));
        Assert.Contains("Its ticket lapses, so a retry is a new call.", error.Message, StringComparison.Ordinal);
        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public async Task CallersThatCancelled_ArePassedOver(int callers)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<TicketWindow>();
        ITicketWindow window = cluster.Client.TicketWindow("a", Patient);
        using var leaving = new CancellationTokenSource();
        Task<int>[] waits = [.. Enumerable.Range(0, callers).Select(_ => window.QueueAsync(leaving.Token))];
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        await leaving.CancelAsync();
        await Assert.ThrowsAsync<DikeCanceledException>(() => Task.WhenAll(waits));
        await cluster.AdvanceTimeAsync(TimeSpan.FromMilliseconds(50));

        Assert.Equal(0, await window.ServeAsync(Token));
    }

    [Fact]
    public async Task Ticket_SurvivesAFailover()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<TicketWindow>();
        Task<int> wait = cluster.Client.TicketWindow("a", Patient).QueueAsync(Token);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        await cluster.PartitionAsync(cluster.LeaderOf<TicketWindow>("a"));
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));
        await cluster.HealAsync();

        Assert.Equal(1, await cluster.Client.TicketWindow("a").ServeAsync(Token));
        Assert.Equal(1, await wait);
    }

    [Fact]
    public async Task CallerWithAnIdempotencyKey_KeepsItsTicket()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<TicketWindow>();
        ITicketWindow keyed = cluster.Client.TicketWindow("a", new DikeCallOptions { IdempotencyKey = "once", Timeout = Hasty.Timeout });
        await Assert.ThrowsAsync<DikeTimeoutException>(() => keyed.QueueAsync(Token));

        Assert.Equal(1, await cluster.Client.TicketWindow("a").ServeAsync(Token));
        Assert.Equal(1, await keyed.QueueAsync(Token));
    }
}

[StateMachine]
internal sealed partial class TicketWindow
{
    private readonly Queue<Deferred<int>> _waiting = [];

    [Command]
    public Reply<int> Queue()
    {
        Reply<int> later = Reply.Defer(out Deferred<int> ticket);
        _waiting.Enqueue(ticket);
        return later;
    }

    /// <summary>Answers all who still wait, and counts them.</summary>
    [Command]
    public int Serve(CommandContext context)
    {
        int served = 0;
        while (_waiting.TryDequeue(out Deferred<int> next))
        {
            if (context.Complete(next, served + 1))
            {
                served++;
            }
        }

        return served;
    }
}
