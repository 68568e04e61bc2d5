using Dike.Backup;
using Dike.Client;
using Dike.Node;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Testing.Tests.Outbox;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class MessageTests
{
    [SlowFact]
    public Task DeadTarget_DelaysNoOther_AndGetsAllInOrderWhenItReturns() => RunAsync(3, async run =>
    {
        RingRoute ring = (await run.Client.Admin.CreateRingAsync("Safe", 3, 1, "lone")).Rings.Single(one => one.Name == "lone");
        await run.Cluster.BalanceAsync();
        (string lost, string alive) = (KeyOn(run.Nodes[2]), KeyOn(run.Nodes[0]));
        run.Nodes[2].Kill();
        await run.WaitAsync(2);

        for (int cents = 1; cents <= 3; cents++)
        {
            await run.Client.Till("key").BankAsync("lone", lost, cents);
            await run.Client.Till("key").BankAsync("lone", alive, cents);
        }

        await run.WaitAsync(0.1);
        Assert.Equal("1 coins;2 coins;3 coins;", await ContentAsync(run, "lone", alive));
        await UntilErrorAsync(run, $"key '{lost}' in ring 'lone'");
        await run.Cluster.StartAsync(run.Nodes[2]);
        await DrainAsync(run);
        Assert.Equal("1 coins;2 coins;3 coins;", await ContentAsync(run, "lone", lost));

        string KeyOn(VirtualNode node) => Enumerable.Range(0, 100).Select(key => $"{key}")
            .First(key => run.Cluster.LeaderOf(ring.Partitions[ring.PartitionOf(key)].Group) == node);
    });

    [Fact]
    public Task FullOutbox_RefusesNewCommands_AnswersRepeats_AndDropsNothing() => RunAsync(1, async run =>
    {
        ITill once = run.Client.Till("key", new() { IdempotencyKey = "first" });
        int sent = await once.BankAsync("later", "key", 1);

        var full = await Assert.ThrowsAsync<DikeOverloadedException>(async () =>
        {
            while (sent < 100)
            {
                sent = await run.Client.Till("key").BankAsync("later", "key", sent + 1);
            }
        });

        Assert.Equal(Outcome.NotApplied, full.Outcome);
        Assert.Matches($"outbox .* is full, with {sent} messages.*MaxOutboxBytes", full.Message);
        Assert.Equal((1, sent), (await once.BankAsync("later", "key", 1), await run.Client.Till("key").SentAsync()));
        await UntilErrorAsync(run, "There is no ring 'later'");
        await run.Client.Admin.CreateRingAsync("Safe", 2, 1, "later");
        await DrainAsync(run);
        Assert.Equal(string.Concat(Enumerable.Range(1, sent).Select(cents => $"{cents} coins;")), await ContentAsync(run, "later"));
        Assert.Equal(sent + 1, await run.Client.Till("key").BankAsync("later", "key", 0));
    });

    [Fact]
    public Task Target_ThatIsFullOfDeadLetters_LeavesMessagesWithTheirSender() => RunAsync(1, async run =>
    {
        for (int sent = 0; sent < 12; sent++)
        {
            await run.Client.Till("key").BankAsync("Safe", "key", -1);
            await run.WaitAsync(0.2);
        }

        await run.WaitAsync(10);

        await UntilErrorAsync(run, "ring 'Safe' is full");
        Assert.Equal(12, run.Cluster.Replicas.Sum(replica => replica.AppliedRing.Outbox.Count));
    });

    [Fact]
    public Task BackupFence_HoldsMessages_AndOneThatArrivesAfterItExpiredFailsTheBackup() => RunAsync(1, async run =>
    {
        await run.Client.Admin.CreateRingAsync("Safe", 1, 1, "one");
        var backup = new BackupCalls(ToolChannel.Of(run.Client.Admin), "The backup", 7, CancellationToken.None);
        var target = new RingPartition("one", 0);
        long fenced = (await backup.ToLeaderAsync(target, BackupAction.Fence, 2_000)).Slot;

        await run.Client.Till("key").BankAsync("one", "key", 1);
        await run.WaitAsync(1);
        Assert.Equal("", await ContentAsync(run, "one"));
        await DrainAsync(run);

        var error = await Assert.ThrowsAnyAsync<DikeException>(() => backup.ToLeaderAsync(target, BackupAction.Unfence, fenced));
        Assert.Contains("a message arrived during the capture", error.Message, StringComparison.Ordinal);
    });

    [Fact]
    public Task FullGroups_ThatSendToEachOther_DoNotDeadlock() => RunAsync(1, async run =>
    {
        await run.Client.Till("a").SpreadAsync(20, depth: 3);

        await DrainAsync(run);

        Assert.Equal(20 + 40 + 80, await run.Client.Till("a").SentAsync() + await run.Client.Till("b").SentAsync());
    });

    [Fact]
    public Task Command_ThatSendsTooMuchOrToNoKey_FailsAndSendsNothing() => RunAsync(1, async run =>
    {
        var many = await Assert.ThrowsAsync<CommandFailedException>(() => run.Client.Till("a").SpreadAsync(10_001, depth: 1));
        var empty = await Assert.ThrowsAsync<CommandRejectedException>(() => run.Client.Till("a").BankAsync("Safe", "", 1));
        await Assert.ThrowsAsync<CommandFailedException>(() => run.Client.Till("a").BankAsync(new string('r', 600), "key", 1));

        Assert.Contains("may leave 10,000 messages", many.Message, StringComparison.Ordinal);
        Assert.Equal("invalid-key", empty.RejectionCode);
        Assert.DoesNotContain(run.Cluster.Replicas, replica => replica.AppliedRing.Outbox.Head.IsUsed);
    });

    [Fact]
    public Task PendingMessages_AreConvertedForANewTarget_OrWaitForOneThatHasTheirCommand() => RunAsync(1, async run =>
    {
        await run.Client.Till("key").BankAsync("later", "key", 1);
        await run.Client.Till("key").KnockAsync("later");
        await run.Client.Till("key").BankAsync("later", "key", 2);

        await DeployAsync(run, machines => machines.Add<NewSafe>());
        await run.Client.Admin.CreateRingAsync("Safe", 1, 1, "later");
        await run.WaitAsync(2);
        await UntilErrorAsync(run, "it has no command Knock");
        Assert.Equal("coins 1;", await ContentAsync(run, "later"));
        var till = run.Cluster.Replicas.Single(replica => replica.AppliedRing.Outbox.Count > 0);
        Assert.Matches("^It waits for an earlier message, Knock", till.Outbox.Describe(till.AppliedRing.Outbox.Messages.All.Last()).Error);

        await DeployAsync(run, machines => machines.Add<Safe>());
        await DrainAsync(run);
        Assert.Equal("coins 1;knock;2 coins;", await ContentAsync(run, "later"));
    });

    [SlowFact]
    public Task PendingEffect_RunsInTheBuildThatFixesIt() => DeployScript.RunAsync(3, async run =>
    {
        await run.RollAsync<ReportingWallet>(run.Nodes);
        await run.PayAsync(5);
        await UntilErrorAsync(run, "no report of 5");

        await run.RollAsync<FixedReportingWallet>(run.Nodes);
        await DrainAsync(run);

        Assert.Equal(1011, await run.SpentAsync());
    });

    [Fact]
    public Task Build_ThatLacksAPendingEffect_IsRefused() => DeployScript.RunAsync(1, async run =>
    {
        await run.RollAsync<ReportingWallet>(run.Nodes);
        await run.PayAsync(5);
        await run.StopAllAsync();

        var gone = await Assert.ThrowsAnyAsync<DikeException>(() => run.StartAsync<Wallet>(run.Nodes));
        var changed = await Assert.ThrowsAnyAsync<DikeException>(() => run.StartAsync<SelfReportingWallet>(run.Nodes));

        Assert.Contains("Wallet.Report for key 'key' cannot be migrated", gone.Message, StringComparison.Ordinal);
        Assert.Contains("Wallet.Report has pending calls as an effect", changed.Message, StringComparison.Ordinal);
    });

    private static Task RunAsync(int nodes, Func<DeployScript, Task> script) => DeployScript.RunAsync(nodes, async run =>
    {
        run.Configure = (_, node) => node.Limits.MaxOutboxBytes = 4 << 10;
        await DeployAsync(run, machines => machines.Add<Safe>());
        await script(run);
    });

    private static async Task DeployAsync(DeployScript run, Action<StateMachineCollection> addSafe)
    {
        await run.StopAllAsync();
        await run.StartAsync(machines => addSafe(machines.Add<Wallet>().Add<Till>()), run.Nodes);
        await run.Cluster.UntilAsync("the rings", () => run.Cluster.Rings.Length >= 3);
        await run.Cluster.SettleAsync();
    }

    private static Task<string> ContentAsync(DeployScript run, string ring, string key = "key") =>
        run.Client.Safe(key, new() { Ring = ring }).ContentAsync();

    private static Task DrainAsync(DeployScript run) =>
        run.Cluster.UntilAsync("empty outboxes", () => run.Cluster.Replicas.All(replica => replica.AppliedRing.Outbox.Count == 0));

    private static Task UntilErrorAsync(DeployScript run, string words) => run.Cluster.UntilAsync(
        words, () => run.Cluster.Replicas.Any(replica => replica.Outbox.Error?.Contains(words, StringComparison.Ordinal) == true));
}
