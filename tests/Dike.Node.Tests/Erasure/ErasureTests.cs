using Dike.Client;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Testing;
using Dike.Testing.Tests.Erasure;
using Dike.Testing.Workloads;
using Dike.Wire;
using Guest = Dike.Testing.Tests.Erasure.Guest;

namespace Dike.Node.Tests.Erasure;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class ErasureTests : IAsyncDisposable
{
    private static readonly DikeCallOptions Once = new() { IdempotencyKey = "once" };

    private readonly Reception _reception = new();
    private DikeTestCluster? _cluster;

    private DikeTestCluster Cluster => _cluster!;

    private IDikeClient Client => Cluster.Client;

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? default;

    [SlowFact]
    public Task Workload_Passes() => new ErasureWorkload(11).RunAsync();

    [Fact]
    public async Task Erase_StoredResults_LoseTheirDataAndDoNotRunAgain()
    {
        await StartAsync();
        var other = new DikeCallOptions { IdempotencyKey = "other" };
        await Client.Guest("ann", Once).SayAsync("secret");
        await Client.Guest("bob", Once).SayAsync("public");
        await Assert.ThrowsAsync<CommandRejectedException>(() => Client.Guest("ann", other).ExpectAsync(""));
        await Cluster.SnapshotAndRestoreAsync();

        await Client.Guest("ann").EraseAsync();

        var lost = await Assert.ThrowsAsync<ReplyFailedException>(() => Client.Guest("ann", Once).SayAsync("secret"));
        var rejected = await Assert.ThrowsAsync<CommandRejectedException>(() => Client.Guest("ann", other).ExpectAsync(""));
        Assert.Equal((Outcome.Applied, "differs", ""), (lost.Outcome, rejected.RejectionCode, await Client.Guest("ann").TextAsync()));
        Assert.DoesNotContain("secret", rejected.Message, StringComparison.Ordinal);
        Assert.Equal("public", await Client.Guest("bob", Once).SayAsync("public"));
    }

    [Fact]
    public async Task Purge_KeyInUseAgain_KeepsItsNewResults()
    {
        await StartAsync();
        await Client.Guest("ann").EraseAsync();
        await Client.Guest("ann", Once).SayAsync("new");

        await Client.Admin.PurgeAsync();

        Assert.Equal("new", await Client.Guest("ann", Once).SayAsync("new"));
    }

    [Fact]
    public async Task Erase_RejectedOrAborted_RemovesNothing()
    {
        await StartAsync();
        await Client.Guest("ann").SayAsync("stay");
        await Client.Guest("bob").SayAsync("too");

        await Assert.ThrowsAsync<CommandRejectedException>(() => Client.Guest("ann").EraseAsync());
        await Assert.ThrowsAsync<CommandRejectedException>(() => Client.TransactAsync(tx =>
        {
            tx.Guest("bob").Erase();
            tx.Guest("ann").Erase();
        }));

        Assert.Equal(["stay", "too"], await HistoryAsync());
    }

    [Fact]
    public async Task Erase_StateOfAPartition_Fails()
    {
        _cluster = await DikeTestCluster.StartAsync<Unique>(nodes: 1);

        await AssertFailsAsync<CommandFailedException>(Client.TransactAsync(tx => tx.Unique("key", "Unique").Erase()), "a state for each key");
    }

    [Theory]
    [InlineData(Durability.Synced)]
    [InlineData(Durability.Buffered)]
    public async Task Erase_Events_ReadersAndConsumersPassTheHoles(Durability durability)
    {
        await StartAsync(configure: node => node.StateMachines.OptionsOf(nameof(Guest)).Durability = durability);
        await Client.Admin.PauseEffectsAsync();
        await Client.Guest("ann").SayAsync("secret");
        string cursor = await Client.GuestEvents().GetCursorAsync();
        await Client.Guest("bob").SayAsync("public");
        await Client.Guest("ann").SayAsync("secret");

        await Client.Guest("ann").EraseAsync();
        await Cluster.SnapshotAndRestoreAsync();
        await Client.Admin.ResumeEffectsAsync();
        await Cluster.RunUntilIdleAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(["public"], await HistoryAsync(cursor));
        Assert.Equal(["public"], _reception.Heard);
        Assert.Equal(0, (await Client.Admin.GetConsumersAsync()).Consumers.Single().Lag);
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(8));
        await Client.Guest("ann").SayAsync("again");
        Assert.Equal(["again"], await HistoryAsync());
    }

    [SlowFact]
    public async Task Erase_PendingWork_GoesButForThatOfTheErasingCommand()
    {
        await StartAsync();
        await Client.Guest("ann").SayAsync("bad");
        await Cluster.RunUntilIdleAsync();
        await Client.Admin.PauseEffectsAsync();
        await Client.Guest("ann").PostAsync();
        Assert.Equal(2, (await Client.Admin.GetOutboxAsync()).Entries.Length);

        await Client.Guest("ann").DepartAsync();

        Assert.False(Assert.Single((await Client.Admin.GetOutboxAsync()).Entries).IsDeadLetter);
        Assert.Equal(["bye"], await HistoryAsync());
        await AssertFailsAsync<DikeUnavailableException>(Client.Admin.PurgeAsync(TimeSpan.FromSeconds(2)), "effect of an erased key is pending");
        await Client.Admin.ResumeEffectsAsync();
        await Client.Admin.PurgeAsync();
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("other")]
    [InlineData(nameof(Guest))]
    [InlineData(null)]
    public async Task Purge_ThatMeetsASplitOrANewRing_StartsAgain(string? splitRing)
    {
        await StartAsync();
        await Client.Admin.CreateRingAsync(nameof(Guest), 1, 1, "other");
        await Client.Guest("ann").SayAsync("secret");
        await Client.Admin.PauseEffectsAsync();
        await Client.Guest("ann").DepartAsync();
        Task purge = Client.Admin.PurgeAsync(TimeSpan.FromSeconds(30));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        await (splitRing is null ? Client.Admin.CreateRingAsync(nameof(Guest), 1, 1, "new") : Client.Admin.Cluster.SplitRingAsync(splitRing, 4));
        Assert.False(purge.IsCompleted);
        await Client.Admin.ResumeEffectsAsync();

        await purge;
        await Cluster.Nodes[0].KillAsync();
        Assert.Empty(DiskSearch.Find(Cluster.Nodes[0].Node, "secret"));
    }

    [Fact]
    public async Task Erase_RequestUnderWay_ArrivesAndItsReplyIsDropped()
    {
        await StartAsync();
        await Client.Guest("<ann>").InquireAsync("bob", "later");
        await Client.Guest("<ann>").EraseAsync();
        await AssertFailsAsync<DikeUnavailableException>(Client.Admin.PurgeAsync(TimeSpan.FromSeconds(3)), "is pending");
        await Client.Admin.CreateRingAsync(nameof(Guest), 1, 1, "later");

        await Client.Admin.PurgeAsync();

        Assert.Equal("asked", await Client.Guest("bob", new() { Ring = "later" }).TextAsync());
        await Cluster.Nodes[0].KillAsync();
        Assert.Empty(DiskSearch.Find(Cluster.Nodes[0].Node, "<ann>"));
    }

    [Fact]
    public async Task Request_ToAnErasedKey_IsRejected()
    {
        await StartAsync();
        await Client.Guest("ann").EraseAsync();

        await Client.Guest("bob").InquireAsync("ann", null);
        await Cluster.RunUntilIdleAsync();

        Assert.Equal(("", "Rejected"), (await Client.Guest("ann").TextAsync(), await Client.Guest("bob").TextAsync()));
        Assert.Empty(await HistoryAsync());
    }

    [Fact]
    public async Task Purge_ThatWaitsInSeveralPartitions_ReportsItOnce()
    {
        await StartAsync();
        await Client.Admin.CreateRingAsync(nameof(Guest), 4, 1, "wide");
        await Client.Admin.PauseEffectsAsync();
        await Task.WhenAll(Enumerable.Range(0, 16).Select(key => Client.Guest($"{key}", new() { Ring = "wide" }).DepartAsync()));
        var progress = new Reports();

        await AssertFailsAsync<DikeUnavailableException>(Client.Admin.PurgeAsync(TimeSpan.FromSeconds(10), progress), "is pending");

        Assert.Contains("effect of an erased key is pending", Assert.Single(progress), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Purge_DeadLetterFromAnErasedKey_IsLeftToTheOperator()
    {
        await StartAsync();
        await Client.Guest("ann").TellAsync("bob", "money");
        await Client.Guest("ann").EraseAsync();

        await AssertFailsAsync<DikeConfigurationException>(Client.Admin.PurgeAsync(), "A dead letter");

        await Client.Admin.DiscardOutboxEntryAsync((await Client.Admin.GetOutboxAsync()).Entries.Single().Id);
        await Client.Admin.PurgeAsync();
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Purge_RingDeletedAfterTheErasure_ClearsItsTransactions_AndSparesItsSuccessors(bool force)
    {
        await StartAsync();
        foreach (string secret in (string[])["<first>", "<second>"])
        {
            await Client.Admin.CreateRingAsync(nameof(Guest), 1, 1, "old");
            await SayAsync(secret);
            await Client.Admin.PurgeAsync();
            Assert.Equal(secret, (await SayAsync(secret)).Value);
            await Client.Guest("ann", new() { Ring = "old" }).EraseAsync();
            await DeleteOldRingAsync(force);

            await Client.Admin.PurgeAsync();

            await Cluster.Nodes[0].KillAsync();
            Assert.Empty(DiskSearch.Find(Cluster.Nodes[0].Node, secret));
            await Cluster.Nodes[0].RestartAsync();
        }

        Task<TransactionResult<string>> SayAsync(string text) => Client.TransactAsync(
            tx =>
            {
                tx.Guest("bob").Say("public");
                return tx.Guest("ann", "old").Say(text);
            },
            new() { IdempotencyKey = $"{text.Length}" });
    }

    [Fact]
    public async Task Purge_RequestForADeletedRing_IsLeftToTheOperator()
    {
        await StartAsync();
        await Client.Admin.CreateRingAsync(nameof(Guest), 1, 1, "old");
        await DeleteOldRingAsync(force: false);
        await Client.Guest("bob").InquireAsync("ann", "old");

        await AssertFailsAsync<DikeUnavailableException>(Client.Admin.PurgeAsync(TimeSpan.FromSeconds(3)), "for a deleted ring");

        await Client.Admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.Messages));
        await Client.Admin.PurgeAsync();
    }

    [Fact]
    public async Task Purge_NodeIsDown_NamesItAndSucceedsOnceItIsBack()
    {
        await StartAsync(nodes: 3);
        await Client.Guest("ann").SayAsync("secret");
        await Cluster.SnapshotAndRestoreAsync();
        await Cluster.Nodes[2].KillAsync();
        await Client.Guest("ann").EraseAsync();

        await AssertFailsAsync<DikeUnavailableException>(Client.Admin.PurgeAsync(), "'node-3'");

        Assert.NotEmpty(DiskSearch.Find(Cluster.Nodes[2].Node, "secret"));
        await Cluster.Nodes[2].RestartAsync();
        await Client.Admin.PurgeAsync();
        await Cluster.Nodes[2].KillAsync();
        Assert.Empty(DiskSearch.Find(Cluster.Nodes[2].Node, "secret"));
    }

    /// <summary>Otherwise a restarted node could send the key's name to one that has ended the second round.</summary>
    [SlowFact]
    public async Task Purge_FirstRound_DropsTheHistoryOfRecordsDurably()
    {
        _cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions
        {
            Nodes = 1,
            ConfigureNode = (node, options) => options.RecordStore = new RecordStoreSetup(_ => node.Disk.OpenRecords(), false),
        }.AddStateMachine<Guest>(ring => ring.Partitions = 1));
        await Client.Guest("<ann>").SayAsync("secret");
        await Cluster.SnapshotAndRestoreAsync();
        await Client.Guest("<ann>").EraseAsync();
        await Cluster.SnapshotAndRestoreAsync();
        Assert.True(KeepsNameAfterAnyCrash());
        RingCore replica = Cluster.Nodes[0].Node.Replicas.Single(one => one.Machine == nameof(Guest));
        var order = new ClusterOrder(ClusterAction.Purge)
        {
            Node = "node-1",
            Barriers = [(replica.Description.Group.Value, replica.AppliedRing.Applied.Value)],
        };
        var request = new ClusterRequest(order) { Timeout = TimeSpan.FromSeconds(5) };

        for (int polls = 0; !(await ToolChannel.Of(Client.Admin).CallAsync(request, default)).Value.IsEmpty; polls++)
        {
            Assert.InRange(polls, 0, 100);
            await Cluster.AdvanceTimeAsync(TimeSpan.FromMilliseconds(50));
        }

        Assert.False(KeepsNameAfterAnyCrash());

        bool KeepsNameAfterAnyCrash() => Enumerable.Range(0, 50)
            .SelectMany(seed => Cluster.Nodes[0].Node.Disk.Records!.AfterCrash(new((ulong)seed, 1)).Scan([], GroupKeys.End, int.MaxValue))
            .Any(record => record.Key.Span.IndexOf("<ann>"u8) >= 0);
    }

    [Fact]
    public async Task Purge_AfterARestoreFromLevel6_IsRefusedUntilTheResultsExpire()
    {
        await StartAsync(configure: node => node.LogAt(6));
        await Client.Guest("ann", Once).SayAsync("secret");
        await Client.Guest("bob", Once).SayAsync("public");
        await Client.Guest("ann").EraseAsync();
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(Client, backup);
        await Cluster.DisposeAsync();
        await StartAsync();
        backup.Position = 0;
        Assert.Equal(3, backup.ToArray()["DIKEBAK".Length]);
        await DikeBackup.RestoreAsync(Client, backup);

        Assert.Equal(["public"], await HistoryAsync());
        await AssertFailsAsync<ReplyFailedException>(Client.Guest("ann", Once).SayAsync("secret"), "erased");
        await AssertFailsAsync<DikeConfigurationException>(Client.Admin.PurgeAsync(), "from a backup");
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2));
        await Client.Admin.PurgeAsync();
    }

    [SlowFact]
    public async Task Purge_MoreErasuresThanAPage_ReachesTheLast()
    {
        await StartAsync();
        string[] keys = [.. Enumerable.Range(0, PurgeOrder.MaxTags + 1).Select(key => $"{key}").OrderBy(key => KeyTag.Of(nameof(Guest), key))];
        await Client.Guest(keys[^1]).TellAsync("bob", "money");
        await Task.WhenAll(keys.Select(key => Client.Guest(key).EraseAsync()));
        await Cluster.SnapshotAndRestoreAsync();

        await AssertFailsAsync<DikeConfigurationException>(Client.Admin.PurgeAsync(), "A dead letter");
    }

    [Theory]
    [InlineData("810700000000000000")]
    [InlineData("82010000000700000000000000")]
    public void Result_WithATag_KeepsItsBytes(string tag)
    {
        byte[] untagged = Payloads.Encode(writer => ResultCodec.Write(writer, StoredResult.Done(new(1), new byte[1]), true)).ToArray();
        byte[] stored = [.. Convert.FromHexString(tag), .. untagged];

        StoredResult result = Payloads.Decode(stored, ResultCodec.Read);

        Assert.Equal(7UL, Assert.Single(result.Owners));
        Assert.Equal(stored, Payloads.Encode(writer => ResultCodec.Write(writer, result, true)).ToArray());
        Assert.Equal(15146888168783322144UL, KeyTag.Of("Guest", "ann"));
    }

    private static async Task AssertFailsAsync<T>(Task call, string text)
        where T : Exception => Assert.Contains(text, (await Assert.ThrowsAnyAsync<T>(() => call)).Message, StringComparison.Ordinal);

    private async Task DeleteOldRingAsync(bool force)
    {
        await Client.Admin.Cluster.DeleteRingAsync("old", force);
        while ((await Client.Admin.GetRoutingTableAsync()).Rings.Any(ring => ring.Name == "old"))
        {
            await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        }
    }

    private ValueTask<List<string>> HistoryAsync(string? cursor = null) =>
        Client.GuestEvents().ReadHistoryAsync(cursor).Select(one => ((Said)one.Data!).Text).ToListAsync();

    private async Task StartAsync(int nodes = 1, Action<DikeNodeOptions>? configure = null) => _cluster = await DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = nodes, Services = _reception }
            .AddStateMachine<Guest>(ring => ring.Partitions = 1)
            .AddConsumer<Guest, Reception>("reception")
            .Configure(node => configure?.Invoke(node)));

    private sealed class Reports : List<string>, IProgress<string>
    {
        public void Report(string value) => Add(value);
    }
}
