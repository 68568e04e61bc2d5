using Microsoft.Extensions.DependencyInjection;

namespace Dike.Node.Tests.Running;

public sealed class RetryTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task AppliedCommand_RetryIsCanceledOrFindsNoNode_IsUnknown(bool isTransaction)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.StateMachines.OptionsOf("Tally").Partitions = 1);
        var id = new CommandId(DateTime.UtcNow.Ticks, 7, 1);
        Task PayAsync(IDikeClient dike, CancellationToken token) => isTransaction
            ? dike.TransactAsync(transaction => transaction.Tally("k").Add(1), new() { CommandId = id }, token)
            : dike.Tally("k", new() { CommandId = id }).AddAsync(1, token);
        await PayAsync(cluster.Client, default);
        await cluster.StopNodeAsync(0);
        await using DikeClient restarted = DikeClient.Create(cluster.Addresses, new() { Timeout = TimeSpan.FromMilliseconds(50) });

        var canceled = await Assert.ThrowsAsync<DikeCanceledException>(() => PayAsync(restarted, new CancellationToken(true)));
        var unavailable = await Assert.ThrowsAsync<DikeUnavailableException>(() => PayAsync(restarted, default));

        Assert.Equal((Outcome.Unknown, id), (canceled.Outcome, canceled.CommandId));
        Assert.Equal((Outcome.Unknown, id), (unavailable.Outcome, unavailable.CommandId));
    }

    [SlowFact]
    public async Task PlannedStop_WhileAReplyIsComputed_CallerGetsIt()
    {
        var oracle = new SlowOracle();
        await using ServiceProvider services = new ServiceCollection().AddSingleton<IOracle>(oracle).BuildServiceProvider();
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) => options.Services = services);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await using DikeClient outside = await cluster.ConnectAsync();
        Task<string> answer = outside.Tally("k").AddAndAskAsync(1);
        await oracle.Asked.Task.WaitAsync(TestCluster.Bound);
        int leader = await cluster.LeaderOfAsync("Tally", 0);

        Task stop = cluster.StopNodeAsync(leader);
        await Eventually.GetAsync(() => cluster.LeaderOfAsync("Tally", 0), next => next != leader, "the hand-over");
        oracle.Answer.SetResult("late");

        Assert.Equal("late", await answer);
        await stop;
    }

    private sealed class SlowOracle : IOracle
    {
        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<string> Answer { get; } = new();

        public Task<string> AnswerAsync(long sum)
        {
            Asked.SetResult();
            return Answer.Task;
        }
    }
}
