using Dike.Node;
using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Wire;
using static Dike.Testing.Tests.Outbox.PostOffice;

namespace Dike.Testing.Tests.Outbox;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class StopEffectTests
{
    private const string Stopped = "It was stopped.";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task InTheCommandThatStartsIt_NoAttemptBegins(bool inTransaction) => RunAsync(3, Couriers, async (run, office) =>
    {
        await (inTransaction
            ? run.Client.TransactAsync(transaction =>
            {
                transaction.Wallet("key").Pay(1);
                transaction.Courier("key").SendAndHalt();
            })
            : run.Client.Courier("key").SendAndHaltAsync());

        Assert.Equal((Stopped, false), await ResultAsync(run));
        Assert.Empty(office.Calls);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task BetweenAttempts_EndsAtOnce_AndMayHaveHappened(bool isPaused) => RunAsync(1, Couriers, async (run, office) =>
    {
        office.Serve = _ => throw new RetryEffectException(TimeSpan.FromMinutes(10));
        Guid id = await StartAsync(run, office);
        await (isPaused ? run.Client.Admin.PauseEffectsAsync() : Task.CompletedTask);

        await run.Client.Courier("key").HaltAsync(id, interrupts: false);

        Assert.Equal((Stopped, true), await ResultAsync(run));
        await run.Client.Admin.ResumeEffectsAsync();
        await run.Cluster.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Single(office.Calls);
    });

    [Theory]
    [InlineData("key")]
    [InlineData("other")]
    public Task WhileItWaitsForAPlace_ItNeverBegins(string blocker) => RunAsync(1, Couriers, async (run, office) =>
    {
        // A key in another partition holds the node's place, and not the group's.
        blocker = blocker == "key" ? blocker : Enumerable.Range(0, 9).Select(n => $"{n}").First(key => PartitionOf(key) != PartitionOf("key"));
        var service = new TaskCompletionSource();
        office.Serve = _ => service.Task;
        await StartAsync(run, office, blocker);
        Guid id = await run.Client.Courier("key").SendAsync();
        await run.WaitAsync(0.2);

        await run.Client.Courier("key").HaltAsync(id, interrupts: true);

        Assert.Equal((Stopped, false), await ResultAsync(run));
        service.SetResult();
        await office.IdleAsync();
        Assert.DoesNotContain(office.Calls, call => call.Id == id);

        static int PartitionOf(string key) => KeyRing.PartitionOf(key, 2);
    });

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "System.IO.IOException: down")]
    public Task RunningAttempt_IsTheLast_AndGivesItsOutcome(bool succeeds, string? error) => RunAsync(1, Couriers, async (run, office) =>
    {
        var service = new TaskCompletionSource();
        office.Serve = async effect =>
        {
            await service.Task.WaitAsync(effect.CancellationToken);
            await (succeeds ? Task.CompletedTask : Down(effect));
        };
        await run.Client.Courier("key").HaltAsync(await StartAsync(run, office), interrupts: false);
        await run.WaitAsync(1);
        Assert.Empty(await run.Client.Courier("key").ResultsAsync());

        service.SetResult();

        Assert.Equal((error, true), await ResultAsync(run));
        Assert.Single(office.Calls);
    });

    [Theory]
    [InlineData("throws", "System.Threading.Tasks.TaskCanceledException", 1)]
    [InlineData("returns", null, 1)]
    [InlineData("ignores", "System.TimeoutException", 11)]
    public Task SecondStop_Interrupts_AndAwaitsTheAttempt(string reaction, string? error, int seconds) => RunAsync(1, Couriers, async (run, office) =>
    {
        office.Serve = async effect =>
        {
            Task hanging = reaction == "ignores" ? new TaskCompletionSource().Task : Hang(effect);
            await (reaction == "returns" ? Task.WhenAny(hanging) : hanging);
        };
        Guid id = await StartAsync(run, office);
        await run.Client.Courier("key").HaltAsync(id, interrupts: false);

        await run.Client.Courier("key").HaltAsync(id, interrupts: true);

        (string? found, bool mayHaveHappened) = await ResultAsync(run, seconds);
        Assert.Equal((error, true), (found?.Split(':')[0], mayHaveHappened));
        Assert.Single(office.Calls);
    });

    [Theory]
    [InlineData("pause")]
    [InlineData("kill")]
    [InlineData("snapshot")]
    public Task LostAttempt_IsNotRepeated(string fault) => RunAsync(3, Couriers, async (run, office) =>
    {
        office.Serve = Hang;
        await run.Client.Courier("key").HaltAsync(await StartAsync(run, office), interrupts: false);
        VirtualNode leader = run.Nodes.Single(node => node.Replicas.Any(one => one.IsLeader && one.AppliedRing.Outbox.HasWork));

        await (fault switch
        {
            "pause" => run.Client.Admin.PauseEffectsAsync(),
            "kill" => run.StartAsync(Couriers, leader),
            _ => SnapshotAndKillAsync(),
        });

        Assert.Equal((Stopped, true), await ResultAsync(run, seconds: 5));
        Assert.Single(office.Calls);

        async Task SnapshotAndKillAsync()
        {
            await Task.WhenAll(run.Nodes.Select(node => node.SnapshotAsync()));
            await run.StartAsync(Couriers, run.Nodes);
        }
    });

    [Fact]
    public Task EffectOfAnEarlierLeader_MayHaveHappened() => RunAsync(1, Couriers, async (run, office) =>
    {
        office.Serve = Hang;
        Guid id = await StartAsync(run, office);
        await run.Client.Admin.PauseEffectsAsync();
        await run.StartAsync(Couriers, run.Nodes);

        await run.Client.Courier("key").HaltAsync(id, interrupts: false);

        Assert.Equal((Stopped, true), await ResultAsync(run));
    });

    [Fact]
    public Task AfterItsEnd_NothingHappens() => RunAsync(1, Couriers, async (run, office) =>
    {
        Guid id = await StartAsync(run, office);
        await office.IdleAsync();

        await run.Client.Courier("key").HaltAsync(id, interrupts: true);

        Assert.Equal((null, true), await ResultAsync(run));
    });

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public async Task StoppedEffect_StaysStopped_ThroughARestore(int partitions)
    {
        using var file = new MemoryStream();
        await RunAsync(1, Couriers, async (run, office) =>
        {
            office.Serve = Hang;
            await run.Client.Courier("key").HaltAsync(await StartAsync(run, office), interrupts: false);
            await DikeBackup.CreateAsync(run.Client, file, new BackupOptions { Rings = { nameof(Courier) }, AcceptWarnings = true });
        });

        await RunAsync(1, machines => machines.Add<Wallet>().Add<Courier>(ring => ring.Partitions = partitions), async (run, office) =>
        {
            var options = new RestoreOptions { Partitions = { [nameof(Courier)] = partitions }, AcceptWarnings = true };
            await DikeBackup.RestoreAsync(run.Client, new MemoryStream(file.ToArray()), options);
            await run.Client.Admin.ResumeEffectsAsync();

            Assert.Equal((Stopped, true), await ResultAsync(run));
            Assert.Empty(office.Calls);
        });
        Assert.Equal(5, file.ToArray()["DIKEBAK".Length]);
    }

    [Fact]
    public void Items_KeepTheirBytes()
    {
        var effect = new OutboxItem(WorkKind.Effect, "key", 5, new byte[] { 3 }) { EffectId = Guid.AllBitsSet, Stop = EffectStop.Retries };
        OutboxItem stop = effect with { Kind = WorkKind.EffectStop, Method = 0, Arguments = default, Stop = EffectStop.Attempt };

        GoldenFile.Matches("Outbox/StoppedEffect.hex", [.. Encode(effect).Span, .. Encode(stop).Span]);
        Assert.Equal(EffectStop.Attempt, Payloads.Decode(Encode(stop), OutboxCodec.Read).Stop);

        static ReadOnlyMemory<byte> Encode(OutboxItem item) => Payloads.Encode(writer => OutboxCodec.Write(writer, item));
    }

    private static void Couriers(StateMachineCollection machines) => machines.Add<Wallet>().Add<Courier>(ring => ring.Partitions = 2);

    private static async Task<Guid> StartAsync(DeployScript run, PostOffice office, string key = "key")
    {
        Guid id = await run.Client.Courier(key).SendAsync();
        await run.Cluster.UntilAsync("the first attempt", () => office.Calls.Count > 0);
        return id;
    }

    /// <summary>The only result after some virtual time, which shows that it has not waited for a retry.</summary>
    private static async Task<(string? Error, bool MayHaveHappened)> ResultAsync(DeployScript run, int seconds = 1)
    {
        await run.WaitAsync(seconds);
        EffectResult result = Assert.Single(await run.Client.Courier("key").ResultsAsync());
        return (result.Error, result.MayHaveHappened);
    }
}
