using Dike.Backup;
using Dike.Client;
using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Testing.Tests.Asks;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class AskTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(3, "<3>", "3")]
    [InlineData(0, "Rejected none: Take söme.", "")]
    [InlineData(-1, "Failed : Shelf.Take was not applied. It threw System.ArgumentOutOfRangeException.", "")]
    public Task Outcome_ComesBack_AndLeavesNoDeadLetter(int count, string buyer, string shelf) => RunAsync(3, async run =>
    {
        await run.Client.Buyer("key").BuyAsync(count);

        Assert.Equal((buyer, shelf), (await RepliesAsync(run), await run.Client.Shelf("key").LinesAsync()));
    });

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(Errand.Label, "<Sticker { Text = red, Size = 2 }>", "")]
    [InlineData(Errand.Pair, "<.1, 2.>", "")]
    [InlineData(Errand.Maybe, "<>", "")]
    [InlineData(Errand.Pack, "<Crate { Size = 4 }>", "")]
    [InlineData(Errand.Ignore, "Succeeded", "")]
    [InlineData(Errand.Queue, "Failed : Shelf.Queue was not applied. It returns Reply.Defer.*", "")]
    [InlineData(Errand.Compute, "Failed : The command was applied, .*Reply.From.", "")]
    [InlineData(Errand.Relay, "Succeeded", "<9>")]
    [InlineData(Errand.Ordered, "<1>; <3>", "1; 2; 3")]
    [InlineData(Errand.Cancelled, "", "1")]
    [InlineData(Errand.Forgotten, "", "1")]
    public Task Request_OfEachKind_HasItsReply(object errand, string buyer, string shelf) => RunAsync(1, async run =>
    {
        await run.Client.Buyer("key").RunAsync((Errand)errand);

        Assert.Matches($"^{buyer}$", await RepliesAsync(run));
        Assert.Equal(shelf, await run.Client.Shelf("key").LinesAsync());
    });

    [Fact]
    public Task WrongReplyCommandOrTimeout_FailsTheAskingCommand() => RunAsync(1, async run =>
    {
        var error = await Assert.ThrowsAsync<CommandFailedException>(() => run.Client.Buyer("key").RunAsync(Errand.Misdirected));
        await Assert.ThrowsAsync<CommandFailedException>(() => run.Client.Buyer("key").BuyAsync(1, timeout: TimeSpan.Zero));

        Assert.Matches("Buyer.Buy cannot take a reply", error.Message);
    });

    [SlowFact]
    public Task Timeout_ComesOnceForEachTypeOfValue_AndTheRequestStillRuns() => RunAsync(3, async run =>
    {
        foreach (Errand errand in (Errand[])[Errand.Label, Errand.Pair, Errand.Maybe, Errand.Pack, Errand.Relay])
        {
            await run.Client.Buyer("key").RunAsync(errand, "later", TimeSpan.FromSeconds(20));
        }

        await DeployAsync<Buyer, Shelf>(run);
        Assert.Empty(await run.Client.Buyer("key").LinesAsync());
        await run.WaitAsync(21);
        await CreateLaterAsync(run);

        Assert.Matches("^(TimedOut[^;]*may be applied later.(; )?){5}$", await RepliesAsync(run));
        Assert.Equal("<9>", await run.Client.Shelf("key", new() { Ring = "later" }).LinesAsync());
    });

    [Fact]
    public Task Timeout_WakesAGroupThatHasNothingElseToDo() => RunAsync(3, async run =>
    {
        await HoldRepliesAsync(run);
        await run.Client.Buyer("key").BuyAsync(1, timeout: TimeSpan.FromSeconds(5));
        await run.WaitAsync(5.2);

        Assert.All(run.Cluster.Replicas, replica => Assert.Equal(0, replica.AppliedRing.Outbox.Waits.Count + replica.AppliedRing.Outbox.Inbox.Count));
        Assert.Matches("^TimedOut[^;]*$", await RepliesAsync(run));
    });

    [Fact]
    public Task Forget_EndsEarlierWaits() => RunAsync(1, async run =>
    {
        await run.Client.Buyer("key").BuyAsync(1, "later");
        await run.Client.Buyer("key").RunAsync(Errand.Forgotten);
        await CreateLaterAsync(run);

        Assert.Empty(await RepliesAsync(run));
    });

    [Fact]
    public Task AskingAgainAfterEachReply_IsNoLoop() => RunAsync(1, async run =>
    {
        await run.Client.Buyer("key").CountAsync();
        await run.Client.Admin.StopMessageLoopsAsync();

        Assert.Equal("<1100>", await RepliesAsync(run));
        Assert.All(run.Cluster.Replicas, replica => Assert.Null(replica.AppliedRing.Outbox.LastLoop));
    });

    [Theory]
    [InlineData(OutboxEntryKind.Message, "")]
    [InlineData(OutboxEntryKind.Request, "1")]
    public Task DiscardedRequest_IsAnswered(OutboxEntryKind kind, string shelf) => RunAsync(1, async run =>
    {
        await run.Client.Buyer("key").BuyAsync(1, "later");
        DikeOutboxEntry entry = (await run.Client.Admin.GetOutboxAsync()).Entries.Single(one => one.Kind == kind);

        await run.Client.Admin.DiscardOutboxEntryAsync(entry.Id);
        await CreateLaterAsync(run);

        Assert.Equal(("Take", "later"), (entry.Method, entry.PeerRing));
        Assert.Matches("^Failed : An operator has discarded the request. The command may have been applied[^;]*$", await RepliesAsync(run));
        Assert.Equal(shelf, await run.Client.Shelf("key", new() { Ring = "later" }).LinesAsync());
    });

    [Fact]
    public Task DeployOfBothSides_ConvertsAPendingReply_ByTheMigrationOfTheResult() => WithPendingAsync(async run =>
    {
        await DeployAsync<GramBuyer, GramShelf>(run);
        await CreateLaterAsync(run);

        Assert.Equal("<2000>; <3000>", await RepliesAsync(run));
    });

    [Theory]
    [InlineData(false, "<3000>")]
    [InlineData(true, "Failed : The command was applied, .*discarded it.")]
    public Task ReplyThatTheAskerCannotRead_WaitsForADeployOrADiscard(bool discards, string expected) => WithPendingAsync(async run =>
    {
        await DeployAsync<Buyer, GramShelf>(run);
        await CreateLaterAsync(run);
        await run.Cluster.UntilAsync(
            "a refusal", () => run.Cluster.Replicas.Any(one => one.Outbox.Error?.Contains("ToGrams", StringComparison.Ordinal) == true));

        await (discards
            ? run.Client.Admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.Messages) { Ring = "later" })
            : DeployAsync<GramBuyer, GramShelf>(run));

        Assert.Matches($"^<2>; {expected}$", await RepliesAsync(run));
    });

    [Fact]
    public Task RemovedCommand_FailsItsRequests_AndKeepsItsReplies() => WithPendingAsync(async run =>
    {
        await DeployAsync<Buyer, EmptyShelf>(run);
        await CreateLaterAsync(run);

        Assert.Equal("<2>; Failed : Shelf.Take was not applied. A deploy has removed it.", await RepliesAsync(run));
    });

    [Fact]
    public Task ReplyCommand_CanGoOnlyOnPurpose() => WithPendingAsync(async run =>
    {
        Assert.Matches("pending reply of Buyer.Taken .*method:Taken", RefusalOf(new MachineType<CarelessBuyer>()));
        Assert.Matches("Buyer.Taken waits for a reply", RefusalOf(new MachineType<ConfusedBuyer>()));
        await DeployAsync<RetiredBuyer, Shelf>(run);
        await CreateLaterAsync(run);

        Assert.Empty(await RepliesAsync(run));

        string RefusalOf(MachineType next)
        {
            AppliedRing buyer = run.Cluster.Replicas.Single(one => one.Machine == nameof(Buyer)).AppliedRing;
            return Assert.Throws<Migration.MigrationException>(() => CallMigration.From(buyer.Type.Schema.Text, next)!.Migrate(buyer.Tables)).Message;
        }
    });

    [Fact]
    public Task Backup_WithRequests_HasFormat5() => WithPendingAsync(async run =>
    {
        using var file = new MemoryStream();

        await DikeBackup.CreateAsync(run.Client, file, new() { Rings = { nameof(Buyer), nameof(Shelf) }, AcceptWarnings = true });

        Assert.Equal(5, file.ToArray()[7]);
    });

    /// <summary>The file is that of the test above, as format 4 has it.</summary>
    [Theory]
    [InlineData(false, "<2>; <3>")]
    [InlineData(true, "<2000>; <3000>")]
    public Task StoredBackup_KeepsItsRequestsAndReplies(bool migrates, string expected) => RunAsync(1, async run =>
    {
        await (migrates ? DeployAsync<GramBuyer, GramShelf>(run) : Task.CompletedTask);

        await DikeBackup.RestoreAsync(run.Client, new MemoryStream(Stored()), new() { AcceptWarnings = true });
        await CreateLaterAsync(run);

        Assert.Equal(expected, await RepliesAsync(run));

        static byte[] Stored() => File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Asks", "format4-requests.dikebak"));
    });

    [Fact]
    public void LogEntries_KeepTheirBytes()
    {
        var ask = new AskNote(Guid.AllBitsSet, "Buyer", "Take", 7) { Due = 9 };
        var request = new Letter(1, "from", new(5, "to", new byte[] { 3 }), new(1, 2, 3, HasLooped: false)) { Ask = ask };
        Letter reply = request.WithoutCommand() with { Chain = null, Ask = ask with { Outcome = AskOutcome.Rejected, Code = "no", Error = "No." } };
        ReadOnlySpan<byte> delivery = new Delivery(SystemCommandKind.Messages, 1, 77, "far", [request, reply]).Encode().Span;

        GoldenFile.Matches("Asks/AskLog.hex", [.. delivery, .. new TimeOutRequests().Encode().Span]);
        Assert.Equal(delivery, SystemCommands.Decode(delivery).Encode().Span);
    }

    [Fact]
    public void UnitTest_SeesWhatWasAsked()
    {
        var context = CommandContext.ForTest();

        Guid id = new Buyer().Buy(3, context, timeout: TimeSpan.FromHours(1));

        Assert.Equal(new AskedCall(id, new("Shelf", "key", "Take", 3), "Taken", TimeSpan.FromHours(1)), Assert.Single(context.Asked));
        Assert.Empty(context.Sent);
    }

    private static Task RunAsync(int nodes, Func<DeployScript, Task> script) => DeployScript.RunAsync(nodes, async run =>
    {
        await DeployAsync<Buyer, Shelf>(run);
        await script(run);
    });

    /// <summary>A fence holds back the reply of 2 until a restart, and the request of 3 lacks its ring.</summary>
    private static Task WithPendingAsync(Func<DeployScript, Task> script) => RunAsync(1, async run =>
    {
        await HoldRepliesAsync(run);
        await run.Client.Buyer("key").BuyAsync(2);
        await run.Client.Buyer("key").BuyAsync(3, "later");
        await run.WaitAsync(0.3);
        Assert.Contains((await run.Client.Admin.GetOutboxAsync()).Entries, entry => entry.Method == "reply to Take");
        await script(run);
    });

    private static async Task HoldRepliesAsync(DeployScript run)
    {
        var backup = new BackupCalls(ToolChannel.Of(run.Client.Admin), "The backup", 7, CancellationToken.None);
        await backup.ToLeaderAsync(new RingPartition(nameof(Buyer), 0), BackupAction.Fence, 10_000);
    }

    private static async Task DeployAsync<TBuyer, TShelf>(DeployScript run)
        where TBuyer : class, IStateMachine<TBuyer>
        where TShelf : class, IStateMachine<TShelf>
    {
        await run.StopAllAsync();
        await run.StartAsync(all => all.Add<Wallet>().Add<TBuyer>(ring => ring.Partitions = 1).Add<TShelf>(ring => ring.Partitions = 1), run.Nodes);
        await run.Cluster.UntilAsync("the rings", () => run.Cluster.Rings.Length >= 3);
        await run.Cluster.SettleAsync();
    }

    /// <summary>Only after the replies of the first ring, which have no order with those of another.</summary>
    private static async Task CreateLaterAsync(DeployScript run)
    {
        await run.Cluster.UntilAsync(
            "replies", () => run.Cluster.Replicas.All(one => one.Machine != nameof(Shelf) || !one.AppliedRing.Outbox.HasWork));
        await run.Client.Admin.CreateRingAsync(nameof(Shelf), 1, 1, "later");
    }

    private static async Task<string> RepliesAsync(DeployScript run)
    {
        await new IdleWait(run.Cluster).RunAsync();
        Assert.Empty((await run.Client.Admin.GetOutboxAsync()).Entries);
        return await run.Client.Buyer("key").LinesAsync();
    }
}
