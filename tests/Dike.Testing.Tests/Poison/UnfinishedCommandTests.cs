using Dike.Node.Groups;
using Dike.Testing.Virtual;
using static Dike.Testing.Tests.Poison.SkipRetryTests;

namespace Dike.Testing.Tests.Poison;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>With a supervisor and no operator, the members reject a command that none can finish, and never one that any has applied.</summary>
public sealed class UnfinishedCommandTests
{
    private static readonly DikeCallOptions Patient = new() { MaxWait = TimeSpan.FromMinutes(5) };

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task Command_ThatCrashesAll_IsRejected_AndNamedInTheStatus(int nodes) => RunAsync(nodes, async (cluster, client) =>
    {
        int steps = await client.Mine("a").StepsAsync();
        Task call = client.Mine("a", Patient).StepAsync(true);

        int restarts = await SuperviseAsync(cluster, () => call.IsCompleted);

        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => call);
        Assert.Equal(("cannot-finish", Outcome.Refused, 2 * nodes), (refusal.RejectionCode, refusal.Outcome, restarts));
        await client.Mine("a").StepAsync(false);
        Assert.Equal(steps + 1, await client.Mine("a").StepsAsync());
        await AssertAgreeAsync(client);
        IEnumerable<string> warnings = (await client.Admin.GetStatusAsync()).SelectMany(node => node.Warnings);
        Assert.Contains(warnings, warning => warning.Contains("Mine.Step on key 'a'", StringComparison.Ordinal));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task TimerOrMessage_ThatCrashesAll_BecomesADeadLetter(bool isTimer) => RunAsync(3, async (cluster, client) =>
    {
        await (isTimer ? client.Mine("a").ArmAsync() : client.Mine("a").TellAsync("b"));

        await SuperviseAsync(cluster, () => cluster.Replicas.Sum(replica => replica.AppliedRing.Outbox.DeadLetters.Count) == 3);

        await client.Mine("a").StepAsync(false);
        await AssertAgreeAsync(client);
    });

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(1, true)]
    public Task Command_ThatOneReplicaHasAnswered_IsNeverRejected(int nodes, bool losesPower) => RunAsync(nodes, async (cluster, client) =>
    {
        string fuse = $"answered {nodes} {losesPower}";
        int steps = await client.Mine("a").StepsAsync();
        Fuses.Set(fuse, runs: 1);
        await client.Mine("a").StepOnAsync(fuse);
        await Task.WhenAll(cluster.Nodes.Select(node => losesPower ? RebootAsync(node) : node.StartAsync()));

        await SuperviseAsync(cluster, () => cluster.Replicas.Count(IsQuarantined) == nodes);
        await cluster.Loop.DelayAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(nodes, cluster.Replicas.Count(IsQuarantined));
        Fuses.Set(fuse, runs: int.MaxValue);
        RingCore stuck = cluster.Replicas.First(IsQuarantined);
        await client.Admin.RetryAsync(stuck.Description.Group.Value, stuck.AppliedRing.Applied.Value + 1);
        Assert.Equal(steps + 1, await client.Mine("a", Patient).StepsAsync());
    });

    [Fact]
    public Task Replica_ThatAloneHasCrashed_TriesAgain_WhenAnotherHasAppliedTheCommand() => RunAsync(3, async (cluster, client) =>
    {
        const string Fuse = "alone";
        Fuses.Set(Fuse, runs: 2);
        await client.Mine("a").StepOnAsync(Fuse);

        await SuperviseAsync(cluster, () => cluster.Replicas.Any(IsQuarantined), TimeSpan.FromMilliseconds(1));
        Fuses.Set(Fuse, runs: int.MaxValue);
        await SuperviseAsync(cluster, () => !cluster.Replicas.Any(IsQuarantined));

        await AssertAgreeAsync(client);
        Assert.DoesNotContain(cluster.Replicas, replica => replica.AppliedRing.Skipped.HasAfter(default));
    });

    private static async Task AssertAgreeAsync(IDikeClient client) =>
        Assert.All(await client.Admin.Cluster.CheckAsync(nameof(Mine)), check => Assert.True(check.Agrees));

    private static bool IsQuarantined(RingCore replica) => replica.Log.Loop.QuarantineReason is not null;

    /// <returns>How many processes it has restarted.</returns>
    private static async Task<int> SuperviseAsync(VirtualCluster cluster, Func<bool> isDone, TimeSpan? interval = null)
    {
        int restarts = 0;
        while (!isDone())
        {
            await cluster.Loop.DelayAsync(interval ?? TimeSpan.FromMilliseconds(100));
            VirtualNode[] crashed = [.. cluster.Nodes.Where(HasCrashed)];
            restarts += crashed.Length;
            await Task.WhenAll(crashed.Select(node => node.StartAsync()));
        }

        return restarts;
    }
}
