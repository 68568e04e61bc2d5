using System.IO.Hashing;
using Dike.Testing.Tests.Handlers;
using Dike.Testing.Tests.Memory;
using Dike.Uniqueness;

namespace Dike.Testing.Tests.Uniqueness;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class DeclaredUniqueTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(16)]
    public async Task Rivals_OneWinsEachValue_AndTheOthersLeaveNoKey(int partitions)
    {
        await using DikeTestCluster cluster = await StartAsync(partitions, nodes: 3);
        IDikeClient dike = cluster.Client;

        Exception?[] errors = await Task.WhenAll(Enumerable.Range(0, 60)
            .Select(async id => await Record.ExceptionAsync(() => dike.Member($"m {id}%").SetEmailAsync($"{(id % 2 == 0 ? "a" : "A")}{id % 5}@b"))));

        Assert.Equal(5, errors.Count(error => error is null));
        Assert.Equal(55, errors.Count(error => error is CommandRejectedException { RejectionCode: "unique-taken", UniqueName: "Email" }));
        Assert.Equal(5, await dike.MemberPartitions().CountAsync());
        await cluster.SnapshotAndRestoreAsync();
        foreach (int id in Enumerable.Range(0, 60).Where(id => errors[id] is null))
        {
            Assert.Equal($"m {id}%", await dike.MemberPartitions().OwnerOfEmailAsync($"a{id % 5}@B"));
        }

        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task LookUps_AtOnce_AllEnd()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Member("a").SetEmailAsync("a@b");

        string?[] owners = await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => cluster.Client.MemberPartitions().OwnerOfEmailAsync("a@b")));

        Assert.All(owners, owner => Assert.Equal("a", owner));
    }

    [Fact]
    public async Task NullAndEmpty_AreNoValue_AndChangingTheCaseKeepsTheValue()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        Assert.Null(await dike.MemberPartitions().OwnerOfEmailAsync("a@b"));

        await Task.WhenAll(((string[])["a", "b"]).Select(key => dike.Member(key).SetBothAsync("", new(Realm.North, null))));
        await dike.Member("c").SetEmailAsync("a@b");
        await dike.Member("c").SetEmailAsync("A@B");
        await dike.Member("d").SetEmailAsync(null);

        Assert.Null(await dike.MemberPartitions().OwnerOfEmailAsync(""));
        Assert.Null(await dike.MemberPartitions().OwnerOfTokenAsync(Guid.Empty));
        Assert.Equal("c", await dike.MemberPartitions().OwnerOfEmailAsync("a@b"));
        Assert.Equal(1, await RegistrySize.OfAsync(dike));
    }

    [Fact]
    public async Task Refusal_NamesTheRule_ChangesNothing_AndHoldsNoOtherValue()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        await dike.Member("ann").SetBothAsync("ann@b", new(Realm.North, 7));
        await dike.Member("bob").SetBothAsync("bob@b", new(Realm.South, 7));

        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Member("bob").SetBothAsync("new@b", new(Realm.North, 7)));

        Assert.Equal(("card", Outcome.Refused), (refusal.UniqueName, refusal.Outcome));
        Assert.Contains("_card.Realm and _card.Number", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("bob@b", (await dike.Member("bob").ReadAsync()).Email);
        Assert.Equal("bob", await dike.MemberPartitions().OwnerOfCardAsync(Realm.South, 7));
        await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Member("cy").SetAndRefuseAsync("new@b", throws: false));
        await Assert.ThrowsAsync<CommandFailedException>(() => dike.Member("cy").SetAndRefuseAsync("new@b", throws: true));
        await dike.Member("dee").SetEmailAsync("new@b");
    }

    [Fact]
    public async Task EveryKindOfRollback_RunsTheCommandOnce()
    {
        await using DikeTestCluster cluster = await StartAsync(nodes: 3);
        IDikeClient dike = cluster.Client;
        foreach (Func<string, string, Task<int>> set in (Func<string, string, Task<int>>[])
            [(key, code) => dike.Voucher(key).SetCodeAsync(code), (key, code) => dike.Catalogue(key).SetCodeAsync(code)])
        {
            await set("other", "taken");
            Assert.Equal((1, 2, 3), (await set("key", "x"), await set("key", "x"), await set("key", "y")));
            await Assert.ThrowsAsync<CommandRejectedException>(() => set("key", "taken"));
            Assert.Equal((4, 5), (await set("key", "y"), await set("key", "x")));
        }

        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData("change")]
    [InlineData("forget")]
    [InlineData("erase")]
    public async Task Value_IsFreeAtOnce_AndItsClaimGoes(string way)
    {
        await using DikeTestCluster cluster = await StartAsync(partitions: 4);
        IDikeClient dike = cluster.Client;
        foreach (string key in (string[])["ann", "bob"])
        {
            await dike.Member(key).SetEmailAsync("a@b");
            await (way == "change" ? dike.Member(key).SetEmailAsync("") : dike.Member(key).LeaveAsync(way == "erase"));
        }

        Assert.Null(await dike.MemberPartitions().OwnerOfEmailAsync("a@b"));
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(0, await RegistrySize.OfAsync(dike));
    }

    [Fact]
    public async Task Expiry_FreesTheValue()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Voucher("old").SetCodeAsync("x");

        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(61));

        Assert.Equal(0, await RegistrySize.OfAsync(cluster.Client));
        Assert.Equal(1, await cluster.Client.Voucher("new").SetCodeAsync("x"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    public async Task Transaction_SwapsValues_AndRefusesToShareOne(int partitions)
    {
        await using DikeTestCluster cluster = await StartAsync(partitions);
        IDikeClient dike = cluster.Client;
        await dike.Member("ann").SetEmailAsync("1");
        await dike.Member("bob").SetEmailAsync("2");

        var (ann, code) = await dike.TransactAsync(
            tx =>
            {
                tx.Member("bob").SetEmail("1");
                return (tx.Member("ann").SetEmail("2"), tx.Voucher("v").SetCode("1"));
            },
            new() { IdempotencyKey = "swap" });

        Assert.Equal((2, 1), (ann.Value, code.Value));
        Assert.Equal("bob", await dike.MemberPartitions().OwnerOfEmailAsync("1"));
        Assert.Equal("ann", await dike.MemberPartitions().OwnerOfEmailAsync("2"));
        foreach ((string first, string second) in (ValueTuple<string, string>[])[("3", "3"), ("2", "2"), ("1", "1")])
        {
            var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => dike.TransactAsync(tx =>
            {
                tx.Member("ann").SetEmail(first);
                tx.Member("bob").SetEmail(second);
            }));
            Assert.Equal("Email", refusal.UniqueName);
        }

        Assert.Equal(("2", 2), await dike.Member("ann").ReadAsync());
        Assert.Null(await dike.MemberPartitions().OwnerOfEmailAsync("3"));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(16)]
    public async Task LargestTransaction_RotatesItsValues_AndRefusesToShareOne(int partitions)
    {
        await using DikeTestCluster cluster = await StartAsync(partitions, nodes: 3);
        IDikeClient dike = cluster.Client;

        await SetAsync(id => id);
        await SetAsync(id => (id + 1) % 256);
        await Assert.ThrowsAsync<CommandRejectedException>(() => SetAsync(id => id % 255));

        Assert.Equal("255", await dike.MemberPartitions().OwnerOfEmailAsync("0@b"));
        Assert.Equal("0", await dike.MemberPartitions().OwnerOfEmailAsync("1@b"));

        Task SetAsync(Func<int, int> valueOf) => dike.TransactAsync(tx =>
        {
            foreach (int id in Enumerable.Range(0, 256))
            {
                tx.Member($"{id}").SetEmail($"{valueOf(id)}@b");
            }
        });
    }

    [Fact]
    public async Task IdempotencyKey_RandomValue_AndLateReplies_WorkAsWithoutTheRule()
    {
        await using DikeTestCluster cluster = await StartAsync(nodes: 3);
        IDikeClient dike = cluster.Client;
        var once = new DikeCallOptions { IdempotencyKey = "once" };

        Assert.Equal((1, 1), (await dike.Member("ann", once).SetEmailAsync("a@b"), await dike.Member("ann", once).SetEmailAsync("a@b")));
        Assert.Equal("ann", await dike.MemberPartitions().OwnerOfTokenAsync(await dike.Member("ann").DrawTokenAsync()));
        Assert.Equal("welcome b@b", await dike.Member("bob").SetAndComputeAsync("b@b"));
        Task<int> waiting = dike.Member("cy").SetAndWaitAsync("c@b");
        await dike.Member("cy").AnswerAsync(7);

        Assert.Equal(7, await waiting);
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task CommandsThatAreNotAwaited_KeepTheirOrder()
    {
        await using DikeTestCluster cluster = await StartAsync();
        List<Task<int>> calls = [];
        for (int number = 0; number < 40; number++)
        {
            calls.Add(cluster.Client.Member("ann").SetEmailAsync($"{number / 2}"));
            await cluster.Client.Voucher("pause").SetCodeAsync("");
        }

        Assert.Equal(Enumerable.Range(1, 40), await Task.WhenAll(calls));
    }

    [SlowFact]
    public async Task MessagesTimersAndWorkflows_ObeyTheRule()
    {
        await using DikeTestCluster cluster = await StartAsync(partitions: 4, nodes: 3);
        IDikeClient dike = cluster.Client;
        await dike.Member("ann").SetEmailAsync("taken");

        await dike.Member("office").TellAsync("bob", ["1", "taken", "2", "2", "3"]);
        await dike.Member("cy").SetLaterAsync("later");
        await dike.Member("dee").SetLaterAsync("taken");
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(("3", 4), await dike.Member("bob").ReadAsync());
        Assert.Equal("cy", await dike.MemberPartitions().OwnerOfEmailAsync("later"));
        Assert.Equal((null, 0), await dike.Member("dee").ReadAsync());
        Assert.Equal(2, cluster.Cluster.Replicas.Where(one => one.IsLeader).Sum(one => one.AppliedRing.Outbox.DeadLetters.Count));
        await dike.Enrolment("1").StartEnrolAsync("eve", "eve@b");
        Assert.Equal("changes 1", await dike.Enrolment("1").WaitForEnrolAsync());
        await dike.Enrolment("2").StartEnrolAsync("fay", "eve@b");
        Assert.Equal(DikeUniqueValue.TakenCode, await dike.Enrolment("2").WaitForEnrolAsync());
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task HandlerThatClaims_LogsOnce()
    {
        using var lines = new RecordedLines(nameof(Member));
        var options = new DikeTestClusterOptions { LoggerFactory = lines };
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options.AddRing<Member>());

        await cluster.Client.Member("ann").SetEmailAsync("a@b");
        await cluster.RunUntilIdleAsync();

        Assert.Equal(["ann: Sets a@b"], lines.Take());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restore_WithOrWithoutTheClaims_KeepsTheValuesTaken(bool hasClaims)
    {
        string path = Path.Combine(Directory.CreateTempSubdirectory().FullName, "backup");
        await using (DikeTestCluster first = await StartAsync(partitions: 4))
        {
            await Task.WhenAll(Enumerable.Range(0, 50).Select(id => first.Client.Member($"{id}").SetEmailAsync($"{id}@b")));
            await using FileStream file = File.Create(path);
            var chosen = new BackupOptions { Rings = { nameof(Member) }, AcceptWarnings = true };
            await DikeBackup.CreateAsync(first.Client, file, hasClaims ? null : chosen);
        }

        await using DikeTestCluster cluster = await DikeTestCluster.StartFromBackupAsync(path, OptionsOf(4, 1));
        Directory.Delete(Path.GetDirectoryName(path)!, recursive: true);

        await Assert.ThrowsAsync<CommandRejectedException>(() => cluster.Client.Member("new").SetEmailAsync("49@b"));
        Assert.Equal("7", await cluster.Client.MemberPartitions().OwnerOfEmailAsync("7@b"));
    }

    [SlowFact]
    public async Task Claim_OfALongValueIsSmall_AndAFullNodeTakesNone()
    {
        var heap = new FakeHeap();
        DikeTestClusterOptions options = OptionsOf(partitions: 1, nodes: 1);
        options.ConfigureNode = (node, _) => node.Heap = heap;
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options);
        IDikeClient dike = cluster.Client;
        await dike.Member("ann").SetEmailAsync(new string('a', 500_000));
        await dike.Member("bob").SetEmailAsync("");
        heap.LiveMiB = 72;
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));

        await Assert.ThrowsAsync<DikeAbortedException>(() => dike.Member("bob").SetEmailAsync("b@b"));

        Assert.Equal("", (await dike.Member("bob").ReadAsync()).Email);
        Assert.Equal(1, await RegistrySize.OfAsync(dike));
        Assert.All(
            cluster.Cluster.Replicas.Where(replica => replica.AppliedRing.Description.Ring == UniqueContract.Name),
            replica => Assert.InRange(replica.AppliedRing.States.StoredBytes, 0, 50_000));
    }

    [Fact]
    public void Hash_IsFixed()
    {
        var rule = new UniqueRule("Card", "ignore-case _name:String _number:Int32 _at:DateTimeOffset");

        Assert.Equal(XxHash3.HashToUInt64("Card ignore-case _name:String _number:Int32 _at:DateTimeOffset"u8), rule.Id);
        Assert.Equal("370f1ce9e98b46c9cfb8a19c3e497614", rule.HashOf(["Ann", 7, new DateTimeOffset(2025, 1, 1, 2, 0, 0, TimeSpan.FromHours(2))]));
    }

    private static DikeTestClusterOptions OptionsOf(int partitions, int nodes) => new DikeTestClusterOptions { Nodes = nodes, EvictsAtRandom = true }
        .AddRing<Member>(ring => ring.Partitions = partitions)
        .AddRing<Voucher>(ring => ring.Partitions = 1)
        .AddRing<Catalogue>(ring => ring.Partitions = 1)
        .AddRing<Enrolment>(ring => ring.Partitions = 1);

    private static Task<DikeTestCluster> StartAsync(int partitions = 1, int nodes = 1) => DikeTestCluster.StartAsync(OptionsOf(partitions, nodes));
}
