namespace Dike.TestCluster.Tests.Background;

[StateMachine(ExpireAfter = "30m", OnExpiry = nameof(End)), StateIndex("ByUser", nameof(_user))]
public sealed partial class Login
{
    private string _user = "";

    [Command(Creates = true)]
    public void Open(string user) => _user = user;

    [Command]
    public string Renew() => _user;

    [Query]
    public string User() => _user;

    [Command(Internal = true)]
    private Reply End() => _user == "root" ? Reply.Reject("stays") : Reply.Done;
}

public sealed class LateExpiryTests : BackgroundCluster<Login>
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("query")]
    [InlineData("renew")]
    [InlineData("scans")]
    public async Task AfterAnOutage_ExpiredKeysAreMissing(string call)
    {
        int count = Tier.Pick(quick: 3_000, full: 80_000);
        await StartAsync();
        foreach (int[] chunk in Enumerable.Range(0, count).Chunk(1_000))
        {
            await Task.WhenAll(chunk.Select(number => Cluster.Client.Login($"{number}").OpenAsync("ann")));
        }

        await Cluster.Client.Login("root").OpenAsync("root");
        await Cluster.Nodes[0].KillAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(1));
        await Cluster.Nodes[0].RestartAsync();

        ILogin last = Cluster.Client.Login($"{count - 1}");
        var all = Cluster.Client.LoginPartitions();
        if (call == "scans")
        {
            Task<long>[] counts = [all.CountAsync(), all.ByUser("ann").CountAsync(), all.ByUser("root").CountAsync()];
            Task<List<string>>[] lists =
            [
                all.KeysAsync().ToListAsync().AsTask(),
                all.UserAsync().Select(pair => pair.Key).ToListAsync().AsTask(),
                all.ByUser("ann").KeysAsync().ToListAsync().AsTask(),
            ];
            Assert.Equal((long[])[1, 0, 1], await Task.WhenAll(counts));
            Assert.Equal(["root", "root", ""], (await Task.WhenAll(lists)).Select(keys => string.Join(' ', keys)));
        }
        else
        {
            var rejection = await Assert.ThrowsAsync<CommandRejectedException>(() => call == "query" ? last.UserAsync() : last.RenewAsync());
            Assert.Equal("not-found", rejection.RejectionCode);
        }
    }
}
