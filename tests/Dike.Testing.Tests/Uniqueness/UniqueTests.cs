using Dike.Uniqueness;

namespace Dike.Testing.Tests.Uniqueness;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class UniqueTests
{
    [Fact]
    public async Task Claim_ByRivals_OneWinsAndOnlyItCanRelease()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        string[] ids = ["änn", "böb", "😀"];

        Exception?[] errors = await Task.WhenAll(ids.Select(async id => await Record.ExceptionAsync(() => dike.TransactAsync(tx =>
        {
            tx.Unique("email", "a@b").Claim(id);
            tx.Subscriber(id).SetEmail("a@b");
        }))));

        string winner = ids[Array.IndexOf(errors, null)];
        DikeUniqueValue value = dike.Unique("email", "a@b");
        Assert.Equal(2, errors.Count(error => error is CommandRejectedException { RejectionCode: DikeUniqueValue.TakenCode }));
        Assert.Equal([winner], await dike.SubscriberPartitions().KeysAsync().ToListAsync());
        await cluster.SnapshotAndRestoreAsync();
        await value.ClaimAsync(winner);
        Assert.Equal(DikeUniqueValue.NotOwnerCode, (await Assert.ThrowsAsync<CommandRejectedException>(() => value.ReleaseAsync("x"))).RejectionCode);
        Assert.Equal(winner, await value.OwnerAsync());
        Assert.Null(await dike.Unique("login", "a@b").OwnerAsync());
        await value.ReleaseAsync(winner);
        await value.ReleaseAsync(winner);
        Assert.Null(await value.OwnerAsync());
    }

    [Theory]
    [InlineData("Ann", true, "Ann")]
    [InlineData("Ann", false, "Ann")]
    [InlineData("ann", true, "ANN")]
    [InlineData("ANN", false, "ann")]
    public async Task MixedIgnoreCase_MeansTheSameValue(string first, bool ignoreCase, string second)
    {
        await using DikeTestCluster cluster = await StartAsync();
        DikeUniqueValue one = cluster.Client.Unique("name", first, ignoreCase);
        DikeUniqueValue other = cluster.Client.Unique("name", second, !ignoreCase);
        await one.ClaimAsync("1");

        Assert.Equal(DikeUniqueValue.TakenCode, (await Assert.ThrowsAsync<CommandRejectedException>(() => other.ClaimAsync("2"))).RejectionCode);
        Assert.Equal("1", await other.OwnerAsync());
        await other.ReleaseAsync("1");
        Assert.Null(await one.OwnerAsync());
    }

    [Fact]
    public async Task Spellings_WithoutIgnoreCase_HaveTheirOwnOwners()
    {
        await using DikeTestCluster cluster = await StartAsync();
        DikeUniqueValue any = cluster.Client.Unique("name", "ann", ignoreCase: true);
        await cluster.Client.Unique("name", "Ann").ClaimAsync("1");
        await cluster.Client.Unique("name", "ann").ClaimAsync("2");

        Assert.Null(await cluster.Client.Unique("name", "ANN").OwnerAsync());
        Assert.Equal("unique-ambiguous", (await Assert.ThrowsAsync<CommandRejectedException>(() => any.OwnerAsync())).RejectionCode);
        await any.ReleaseAsync("1");
        Assert.Equal("2", await any.OwnerAsync());
    }

    [Fact]
    public async Task Claim_ForAKeyThatExpires_EndsWithTheLastKeyOfThatName()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        await ClaimAsync("short", "ann", subscriber: "bob");
        await ClaimAsync("long", "cy", subscriber: "cy");

        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(61));

        Assert.Null(await dike.Unique("email", "short").OwnerAsync());
        Assert.Equal("cy", await dike.Unique("email", "long").OwnerAsync());
        await ClaimAsync("short", "dee", subscriber: "dee");
        Assert.Equal("email", (await Assert.ThrowsAsync<CommandRejectedException>(() => ClaimAsync("long", "dee", "dee"))).UniqueName);

        Task ClaimAsync(string value, string owner, string subscriber) => dike.TransactAsync(tx =>
        {
            tx.Unique("email", value).Claim(owner);
            tx.Signup(owner).Visit();
            tx.Subscriber(subscriber).SetEmail(value);
        });
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, null)]
    [InlineData(false, "once")]
    public async Task Claim_OfAnOwnerThatIsGone_TakesTheValue_ButAReservationStays(bool erases, string? idempotencyKey)
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        await dike.Unique("email", "admin@b").ClaimAsync("reserved");
        await SignUpAsync(dike, "ann", "a@b");

        await dike.Subscriber("ann").LeaveAsync(erases);
        await SignUpAsync(dike, "bob", "A@b", new() { IdempotencyKey = idempotencyKey });

        Assert.Equal("bob", await dike.Unique("email", "a@b", ignoreCase: true).OwnerAsync());
        await Assert.ThrowsAsync<CommandRejectedException>(() => SignUpAsync(dike, "cy", "admin@b"));
        await Assert.ThrowsAsync<CommandRejectedException>(() => SignUpAsync(dike, "cy", "a@b"));
    }

    [SlowFact]
    public async Task OwnerThatReturns_RacesWithARival_AndOnlyOneHasTheValue()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        for (int round = 0; round < 24; round++)
        {
            string email = $"{round}@b";
            await SignUpAsync(dike, $"old{round}", email);
            await dike.Subscriber($"old{round}").LeaveAsync(erases: false);

            ValueTask<Exception?> rival = Record.ExceptionAsync(() => SignUpAsync(dike, $"new{round}", email));
            for (int step = 0; step < round; step++)
            {
                await dike.Subscriber("other").EmailAsync();
            }

            Exception?[] errors = [await Record.ExceptionAsync(() => SignUpAsync(dike, $"old{round}", email)), await rival];
            Assert.Single(errors, error => error is null);
        }
    }

    [Fact]
    public async Task EmptyValue_IsNoValue()
    {
        await using DikeTestCluster cluster = await StartAsync();

        await SignUpAsync(cluster.Client, "ann", "");
        await SignUpAsync(cluster.Client, "bob", "");
        await cluster.Client.Unique("email", null).ClaimAsync("cy");

        Assert.Null(await cluster.Client.Unique("email", "").OwnerAsync());
        Assert.Equal(0, await RegistrySize.OfAsync(cluster.Client));
    }

    [Theory]
    [InlineData("customer-address-email")]
    [InlineData("customer-address-phone")]
    public async Task Refusal_NamesTheSetThatIsTaken(string taken)
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Unique(taken, "x").ClaimAsync("ann");

        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => cluster.Client.TransactAsync(tx =>
        {
            tx.Unique("customer-address-email", "x").Claim("bob");
            tx.Unique("customer-address-phone", "x").Claim("bob");
        }));

        Assert.Equal(taken, refusal.UniqueName);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task PurgeOrSweep_RemovesTheClaimOfAnErasedOwner(bool purges)
    {
        await using DikeTestCluster cluster = await StartAsync();
        await SignUpAsync(cluster.Client, "ann", "a@b");
        await cluster.Client.Subscriber("ann").LeaveAsync(erases: true);

        await (purges ? cluster.Client.Admin.PurgeAsync() : cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(61)));
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(0, await RegistrySize.OfAsync(cluster.Client));
    }

    [Fact]
    public async Task Claim_OddValues_StayApart()
    {
        await using DikeTestCluster cluster = await StartAsync();
        string[] values = ["", " ", "\0", "\uD800", "\uD801", "\uFFFD", "a/b", new('x', 1 << 20), new string('x', 1 << 20) + "y"];

        await Task.WhenAll(values.Select((value, id) => cluster.Client.Unique("set", value, ignoreCase: true).ClaimAsync($"{id}")));

        Assert.Equal("4", await cluster.Client.Unique("set", "\uD801", ignoreCase: true).OwnerAsync());
        Assert.Throws<ArgumentException>(() => cluster.Client.Unique("", "value"));
        await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.Unique("set", "value").ClaimAsync(""));
    }

    [Fact]
    public async Task Claim_InAKeyedTransactionWithValues_Repeats()
    {
        await using DikeTestCluster cluster = await StartAsync();

        for (int attempt = 0; attempt < 2; attempt++)
        {
            TransactionResult<int> changes = await cluster.Client.TransactAsync(
                tx =>
                {
                    tx.Unique("email", "a@b").Claim("ann");
                    return tx.Subscriber("ann").SetEmail("a@b");
                },
                new() { IdempotencyKey = "once", Ring = nameof(Subscriber) });
            Assert.Equal(1, changes.Value);
        }
    }

    [Theory]
    [InlineData("Ann@EXAMPLE.org", "ann@example.org")]
    [InlineData("ÄŽЯΣς\u212Aẞß", "äžяσσkßß")]
    [InlineData("Iİı", "iİı")]
    [InlineData("\U00010400", "\U00010428")]
    public void Fold_IsFixed(string text, string folded) => Assert.Equal(folded, CaseFolding.Fold(text));

    [Fact]
    public void KeyOf_IsFixed()
    {
        Assert.Equal(
            "email/031a2e0b4499d708589902c6ccec9b04a1c6299f596f9046ac03b287e5e2aac3", UniqueContract.KeyOf("email", "A@b"));
        Assert.Equal(UniqueContract.KeyOf("email", "a@b"), "email/" + UniqueContract.SpellingOf("a@b", ignoreCase: false));
    }

    /// <summary>The guide's recipe, run twice, while one key changes its address after the scan has read it.</summary>
    [Fact]
    public async Task Backfill_FindsDuplicatesAndClaimsNoFormerAddress()
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeClient dike = cluster.Client;
        await Task.WhenAll(((string[])["a@b", "A@B", "old"]).Select((email, id) => dike.Subscriber($"{id}").SetEmailAsync(email)));
        var scanned = await dike.SubscriberPartitions().EmailAsync().ToListAsync();
        await dike.Subscriber("2").SetEmailAsync("new");
        List<string> duplicates = [];

        foreach ((string id, string email) in scanned.Concat(scanned))
        {
            Exception? error = await Record.ExceptionAsync(() => dike.TransactAsync(tx =>
            {
                tx.Subscriber(id).RequireEmail(email);
                tx.Unique("email", email, ignoreCase: true).Claim(id);
            }));
            duplicates.AddRange(error is CommandRejectedException { RejectionCode: DikeUniqueValue.TakenCode } ? [id] : []);
        }

        string loser = await dike.Unique("email", "a@B", ignoreCase: true).OwnerAsync() == "0" ? "1" : "0";
        Assert.Equal([loser, loser], duplicates);
        Assert.Null(await dike.Unique("email", "old", ignoreCase: true).OwnerAsync());
    }

    private static Task SignUpAsync(IDikeClient dike, string id, string email, DikeCallOptions? options = null) => dike.TransactAsync(
        tx =>
        {
            tx.Unique("email", email, ignoreCase: true).Claim(id);
            tx.Subscriber(id).SetEmail(email);
        },
        options);

    private static Task<DikeTestCluster> StartAsync() => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Subscriber>().AddStateMachine<Signup>().AddUniqueValues());
}

[StateMachine(ExpireAfter = "1h")]
public sealed partial class Signup
{
    private int _visits;

    [Command]
    public int Visit() => ++_visits;
}

[StateMachine]
public sealed partial class Subscriber
{
    private string _email = "";
    private int _changes;

    [Command]
    public int SetEmail(string email)
    {
        _email = email;
        return ++_changes;
    }

    [Command]
    public void Leave(bool erases, CommandContext context)
    {
        _changes++;
        if (erases)
        {
            context.Erase();
        }
        else
        {
            context.Forget();
        }
    }

    [Command]
    public Reply RequireEmail(string email) => _email == email ? Reply.Done : Reply.Reject("changed");

    [Query]
    public string Email() => _email;
}
