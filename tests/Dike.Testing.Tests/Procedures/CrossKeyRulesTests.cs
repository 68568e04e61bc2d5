using Dike.Testing.Tests.Handlers;
using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>The rules of a command hold for the steps of a procedure, whatever runs it. Routes and access rules have tests of their own.</summary>
public sealed class CrossKeyRulesTests
{
    private const string Name = "Annabel Quist";

    private static readonly OutboxFilter Letters = new(OutboxParts.DeadLetters);

    public static TheoryData<string> Callers => ["client", "timer", "message", "workflow"];

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task ErasedKey_IsCreatedAgainOnlyForAClient(string caller)
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Addressee("ann").EraseAsync();

        string refusal = await DeliverAsync(cluster, caller, "tea");

        Assert.Matches(caller == "client" ? "^$" : "erased", refusal);
        Assert.Equal(caller == "client" ? (" 1", 1) : (" 0", 0), await ReadAsync(cluster));
        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData("timer")]
    [InlineData("message")]
    public async Task DeadLetter_CannotCreateAnErasedKey_HoweverLateItsRetryIs(string caller)
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Addressee("ann").EraseAsync();
        await DeliverAsync(cluster, caller, "tea");
        await cluster.AdvanceTimeAsync(TimeSpan.FromDays(40));

        await cluster.Client.Admin.RetryAllOutboxEntriesAsync(Letters);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

        Assert.Contains("erased", await LetterAsync(cluster), StringComparison.Ordinal);
        Assert.Equal((" 0", 0), await ReadAsync(cluster));
        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task Purge_LeavesNothingOfAKeyThatAProcedureHasErased(string caller)
    {
        await using DikeTestCluster cluster = await StartAsync();
        await DeliverAsync(cluster, caller == "workflow" ? "client" : caller, "tea");
        Assert.NotEmpty(FindName(cluster));

        Assert.Equal("", await DeliverAsync(cluster, caller, "erasure"));
        await cluster.Client.Admin.PurgeAsync();

        Assert.Empty(FindName(cluster));
        Assert.Equal((" 0", 2), await ReadAsync(cluster));
    }

    [Theory]
    [InlineData("client", "unwanted", "^unwanted$")]
    [InlineData("message", "unwanted", @"^Rejected: unwanted \(in Addressee.Take\)$")]
    [InlineData("message", "returned", "^Rejected: returned$")]
    [InlineData("message", "broken", @"^Failed: System.InvalidOperationException \(in Addressee.Take\)$")]
    [InlineData("timer", "unwanted", "^$")]
    [InlineData("timer", "returned", "^$")]
    [InlineData("timer", "broken", @"^Failed: System.InvalidOperationException \(in Addressee.Take\)$")]
    [InlineData("workflow", "broken", "failed")]
    public async Task Purge_LeavesNoRefusalThatQuotesTheKey(string caller, string parcel, string expected)
    {
        await using DikeTestCluster cluster = await StartAsync();
        Assert.Matches(expected, await DeliverAsync(cluster, caller, parcel));

        await cluster.Client.Addressee("ann").EraseAsync();
        await cluster.Client.Admin.DiscardAllOutboxEntriesAsync(Letters);
        await cluster.Client.Admin.PurgeAsync();

        Assert.Empty(FindName(cluster));
        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData("timer")]
    [InlineData("message")]
    public async Task Purge_IsRefused_WhileADeadLetterHasDataForTheErasedKey(string caller)
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Addressee("ann").EraseAsync();
        await DeliverAsync(cluster, caller, $"For {Name}");

        DikeException refusal = await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.Admin.PurgeAsync());
        Assert.Contains("A dead letter runs a procedure", refusal.Message, StringComparison.Ordinal);

        await cluster.Client.Admin.DiscardAllOutboxEntriesAsync(Letters);
        await cluster.Client.Admin.PurgeAsync();
        Assert.Empty(FindName(cluster));
    }

    [Fact]
    public async Task Erasure_ClearsTheResultOfAnotherRingsProcedure_AtOnce()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Addressee("bob").RenameAsync("Bob");
        ICarrier forAnn = cluster.Client.Carrier("c", new DikeCallOptions { IdempotencyKey = "ann" });
        ICarrier forBob = cluster.Client.Carrier("c", new DikeCallOptions { IdempotencyKey = "bob" });
        Assert.Equal((Name, "Bob"), (await forAnn.DeliverAsync("ann", "tea"), await forBob.DeliverAsync("bob", "tea")));

        await cluster.Client.Addressee("ann").EraseAsync();

        await Assert.ThrowsAsync<ReplyFailedException>(() => forAnn.DeliverAsync("ann", "tea"));
        Assert.Equal("Bob", await forBob.DeliverAsync("bob", "tea"));
        Assert.Equal((" 0", 2), await ReadAsync(cluster));
        await cluster.SnapshotAndRestoreAsync();
        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task Step_RenewsItsKey_AndFindsAnExpiredOneMissing(string caller)
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(40));
        await DeliverAsync(cluster, caller, "tea");
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(40));
        Assert.Equal(($"{Name} 1", 1), await ReadAsync(cluster));

        // A step that is rolled back renews nothing.
        await DeliverAsync(cluster, caller, "returned");
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(40));
        await DeliverAsync(cluster, caller, "tea");

        Assert.Equal((" 1", 2), await ReadAsync(cluster));
    }

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task InvalidArgument_AndATakenValue_RefuseTheWholeProcedure(string caller)
    {
        await using DikeTestCluster cluster = await StartAsync();

        Assert.Matches("(?i)failed", await DeliverAsync(cluster, caller, "null"));
        await cluster.Client.Admin.DiscardAllOutboxEntriesAsync(Letters);
        Assert.Contains("unique-taken", await DeliverAsync(cluster, caller, "namesake"), StringComparison.Ordinal);

        Assert.Equal(($"{Name} 0", 0), await ReadAsync(cluster));
    }

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task Logs_HaveEachLineOnce_AndNoArgumentOrResult(string caller)
    {
        var lines = new RecordedLines(nameof(Addressee));
        var ofNode = new AllLines();
        await using DikeTestCluster cluster = await StartAsync(new() { LoggerFactory = lines });
        await using DikeTestCluster other = await StartAsync(new() { LoggerFactory = ofNode });

        await DeliverAsync(cluster, caller, "tea");
        await DeliverAsync(cluster, caller, "namesake");
        await DeliverAsync(other, caller, "a secret parcel");
        await DeliverAsync(other, caller, "namesake");
        await DeliverAsync(other, caller, "null");

        Assert.Equal(["ann: Takes a parcel"], lines.Take());
        Assert.Contains("Takes a parcel", ofNode.Texts);
        Assert.DoesNotMatch($"secret parcel|{Name}", string.Join('\n', ofNode.Texts));
    }

    private static async Task<DikeTestCluster> StartAsync(DikeTestClusterOptions? options = null)
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync((options ?? new()).AddRing<Addressee>().AddRing<Carrier>().AddRing<Dispatcher>());
        await cluster.Client.Addressee("ann").RenameAsync(Name);
        return cluster;
    }

    /// <returns>The refusal as the caller learns of it, or as its dead letter has it; empty if there is none.</returns>
    private static async Task<string> DeliverAsync(DikeTestCluster cluster, string caller, string parcel)
    {
        string id = $"{cluster.Now.Ticks} {parcel.Length}";
        ICarrier carrier = cluster.Client.Carrier("c", new DikeCallOptions { IdempotencyKey = id });
        Exception? error = await Record.ExceptionAsync(() => caller switch
        {
            "client" => carrier.DeliverAsync("ann", parcel),
            "timer" => carrier.DeliverLaterAsync("ann", parcel),
            "message" => carrier.PassOnAsync("ann", parcel),
            _ => cluster.Client.Dispatcher(id).StartRunAsync("ann", parcel),
        });
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        return error switch
        {
            CommandRejectedException rejection => rejection.RejectionCode,
            not null => error.GetType().Name,
            _ when caller == "workflow" => (await cluster.Client.Dispatcher(id).ResultAsync()).Value!,
            _ => await LetterAsync(cluster),
        };
    }

    private static async Task<string> LetterAsync(DikeTestCluster cluster) =>
        (await cluster.Client.Admin.GetOutboxAsync(Letters)).Entries.LastOrDefault()?.LastError ?? "";

    private static async Task<(string Ann, int Delivered)> ReadAsync(DikeTestCluster cluster) =>
        (await cluster.Client.Addressee("ann").TextAsync(), await cluster.Client.Carrier("all").DeliveredAsync());

    private static string[] FindName(DikeTestCluster cluster) => [.. cluster.Cluster.Nodes.SelectMany(node => DiskSearch.Find(node, Name))];
}
