using Dike.Testing;
using Locks;

namespace Dike.EndToEnd.Tests;

public sealed class LocksSampleTests
{
    private static readonly TimeSpan Term = TimeSpan.FromSeconds(10);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SlowFact]
    public async Task Program_PrintsWhatItsReadmeShows()
    {
        using var program = new WatchedProcess([WatchedProcess.Sample("Locks")]);
        string readme = await File.ReadAllTextAsync(Path.Combine(SampleProcess.Root, "samples", "Locks", "README.md"), Token);

        Assert.Equal(0, await program.ExitAsync());
        Assert.Contains($"```text\n{program.Output}\n```", readme.ReplaceLineEndings("\n"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waiters_LeaderIsKilled_GetTheLockInOrder()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Lease>();
        ILease lease = cluster.Client.Lease("report");
        await lease.AcquireAsync("a", Term, Token);
        Task<Grant> second = lease.AcquireAsync("b", Term, Token), third = lease.AcquireAsync("c", Term, Token);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        await cluster.LeaderOf<Lease>("report").KillAsync();
        await cluster.AdvanceTimeAsync(Term);

        Assert.Equal(2, (await second).Token);
        await lease.ReleaseAsync(1, Token);
        Assert.Equal("b", (await lease.HolderAsync(Token))?.Owner);
        await lease.ReleaseAsync(2, Token);
        Assert.Equal(3, (await third).Token);
    }

    [Fact]
    public async Task Renew_OutlastsTheFirstTimer_ButNotItsOwn()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Lease>();
        ILease lease = cluster.Client.Lease("report");
        Grant renewed = await lease.RenewAsync((await lease.AcquireAsync("a", Term, Token)).Token, 3 * Term, Token);

        await cluster.AdvanceTimeAsync(2 * Term);
        Assert.Equal(renewed, await lease.HolderAsync(Token));
        await cluster.AdvanceTimeAsync(2 * Term);

        Assert.Equal("lease-lost", await RejectionAsync(lease.RenewAsync(renewed.Token, Term, Token)));
        Assert.Equal("invalid-duration", await RejectionAsync(lease.AcquireAsync("a", TimeSpan.MaxValue, Token)));
    }

    private static async Task<string> RejectionAsync(Task call) => (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode;
}
