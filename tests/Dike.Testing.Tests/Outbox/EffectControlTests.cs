using Dike.Node;
using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Wire;
using static Dike.Testing.Tests.Outbox.PostOffice;

namespace Dike.Testing.Tests.Outbox;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class EffectControlTests
{
    [Theory]
    [InlineData("none")]
    [InlineData("kill")]
    [InlineData("snapshot")]
    public Task MaxAttempts_CountsAcrossLeaders(string fault) => RunAsync(3, Exporters, async (run, office) =>
    {
        List<int> numbers = [];
        office.Serve = effect =>
        {
            numbers.Add(effect.Attempt);
            return Down(effect);
        };
        await run.Client.Exporter("key").StartLimitedAsync();
        foreach (int attempts in (int[])[2, 4])
        {
            await run.Cluster.UntilAsync("the attempts", () => numbers.Count >= attempts);
            await BreakAsync(run, fault);
        }

        EffectResult result = await ResultAsync(run, office);

        Assert.Equal([1, 2, 3, 4, 5], numbers);
        Assert.Equal(("System.IO.IOException: down", true), (result.Error, result.MayHaveHappened));
    });

    [Theory]
    [InlineData("kill")]
    [InlineData("snapshot")]
    public Task AttemptsWithoutALimit_CountAcrossLeaders(string fault) => RunAsync(3, Exporters, async (run, office) =>
    {
        List<int> numbers = [];
        office.Serve = effect =>
        {
            numbers.Add(effect.Attempt);
            return numbers.Count < 5 ? Down(effect) : Task.CompletedTask;
        };
        await run.Client.Exporter("key").StartBeatingAsync();
        await run.Cluster.UntilAsync("the attempts", () => numbers.Count >= 3);
        await run.WaitAsync(0.5);

        await BreakAsync(run, fault);

        Assert.True((await ResultAsync(run, office)).Succeeded);
        Assert.Equal([1, 2, 3, 4, 5], numbers);
    });

    [Fact]
    public Task PausedEffect_ShowsItsAttempts_UnderANewLeader() => RunAsync(3, Exporters, async (run, office) =>
    {
        office.Serve = Down;
        await run.Client.Exporter("key").StartBeatingAsync();
        await run.Cluster.UntilAsync("the attempts", () => office.Calls.Count >= 3);
        await run.WaitAsync(0.5);
        await run.Client.Admin.PauseEffectsAsync();

        await BreakAsync(run, "snapshot");

        DikeOutboxEntry effect = Assert.Single((await run.Client.Admin.GetOutboxAsync()).Entries);
        Assert.Equal(3, effect.Attempts);
    });

    [Fact]
    public void SavedAttempts_KeepTheirBytes()
    {
        var entry = new SaveAttempts(1, Guid.AllBitsSet, 2);

        Assert.Equal("33" + "0100000000000000" + new string('F', 32) + "02000000", Convert.ToHexString(entry.Encode().Span));
        Assert.Equal(entry, SystemCommands.Decode(entry.Encode().Span));
    }

    [Fact]
    public Task LastAttempt_ThatACrashCutsOff_IsNotRepeated_AndMayHaveHappened() => RunAsync(3, Exporters, async (run, office) =>
    {
        office.Serve = Hang;
        await run.Client.Exporter("key").StartWithAsync(attempts: 1, null, null);
        await run.Cluster.UntilAsync("the attempt", () => office.Calls.Count > 0);

        await BreakAsync(run, "kill");

        EffectResult result = await ResultAsync(run, office);
        Assert.Equal(("It has used 1 of 1 attempts, and the last has left no outcome.", true), (result.Error, result.MayHaveHappened));
        Assert.Single(office.Calls);
    });

    [Fact]
    public Task CountedAttempt_BeginsWithoutWaitingForATick() => RunAsync(3, Exporters, async (run, office) =>
    {
        await run.Client.Exporter("key").StartLimitedAsync();
        double started = office.Now;

        Assert.True((await ResultAsync(run, office)).Succeeded);
        Assert.InRange(Assert.Single(office.Calls).At - started, -0.02, 0.02);
    });

    [Fact]
    public Task AttemptThatWaitsForAPlace_IsNotCounted() => RunAsync(1, Exporters, async (run, office) =>
    {
        // A key in another partition holds the node's place, so the group has handed the second attempt over already.
        string blocker = Enumerable.Range(0, 9).Select(n => $"{n}").First(key => KeyRing.PartitionOf(key, 2) != KeyRing.PartitionOf("key", 2));
        office.Serve = Hang;
        await run.Client.Exporter(blocker).StartLimitedAsync();
        await run.Cluster.UntilAsync("the attempt", () => office.Calls.Count > 0);
        Guid id = await run.Client.Exporter("key").StartLimitedAsync();
        await run.WaitAsync(1);
        office.Serve = effect => effect.Id == id && effect.Attempt != 1 ? throw new PermanentEffectException("counted") : Task.CompletedTask;

        await run.StartAsync(Exporters, run.Nodes);

        Assert.Null((await ResultAsync(run, office)).Error);
    });

    [Fact]
    public Task RollingRestart_UsesUpNoAttempt() => RunAsync(3, Exporters, async (run, office) =>
    {
        office.Serve = _ => run.WaitAsync(0.3);
        int started = 0;
        for (Task roll = run.RollAsync(Exporters, run.Nodes); !roll.IsCompleted; started++)
        {
            await run.Client.Exporter("key").StartWithAsync(attempts: 1, null, null);
            await run.WaitAsync(0.02);
        }

        await office.IdleAsync();

        Assert.Equal(started, (await run.Client.Exporter("key").ResultsAsync()).Count(result => result.Succeeded));
        Assert.Equal(started, office.Calls.Count);
    });

    [Fact]
    public Task RetriedDeadLetter_GetsItsAttemptsAgain() => RunAsync(1, Exporters, async (run, office) =>
    {
        office.Serve = Down;
        await run.Client.Exporter("key").StartUnansweredAsync();
        await office.IdleAsync();
        Assert.Equal(2, office.Calls.Count);

        await run.Client.Admin.RetryAllOutboxEntriesAsync(new OutboxFilter(OutboxParts.DeadLetters));
        await office.IdleAsync();

        Assert.Equal(4, office.Calls.Count);
    });

    [Fact]
    public Task TimesOfACall_ReplaceThoseOfTheAttribute() => RunAsync(1, Exporters, async (run, office) =>
    {
        office.Serve = Hang;

        await run.Client.Exporter("key").StartWithAsync(null, timeout: TimeSpan.FromSeconds(2), giveUpAfter: TimeSpan.FromSeconds(4));

        Assert.Equal("System.TimeoutException: The attempt did not end within 00:00:02.", (await ResultAsync(run, office)).Error);
        Assert.Equal(2, office.Calls.Count);
    });

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("none")]
    [InlineData("kill")]
    [InlineData("snapshot")]
    public Task HangAfterAHeartbeat_IsNoticed_AndTheNextAttemptContinues(string fault) => RunAsync(3, Exporters, async (run, office) =>
    {
        List<DikeHeartbeat> found = [];
        office.Serve = effect =>
        {
            found.Add(effect.LastHeartbeat);
            effect.Heartbeat(70, "päge");
            effect.Heartbeat();
            return found.Count == 1 ? Hang(effect) : Task.CompletedTask;
        };
        await run.Client.Exporter("key").StartBeatingAsync();
        await run.WaitAsync(1.5);

        await BreakAsync(run, fault);

        Assert.True((await ResultAsync(run, office)).Succeeded);
        Assert.Equal([default, new(70, "päge")], found);
        Assert.InRange(office.Calls[1].At - office.Calls[0].At, fault == "none" ? 5 : 0, 8);
    });

    [Fact]
    public Task Heartbeats_KeepAnAttemptAlive_BeyondTheDefaultTimeout() => RunAsync(1, Exporters, async (run, office) =>
    {
        office.Serve = async effect =>
        {
            for (int row = 0; row < 10; row++)
            {
                await run.WaitAsync(4);
                effect.Heartbeat(row);
            }

            await Hang(effect);
        };

        await run.Client.Exporter("key").StartWithAsync(attempts: 1, null, null);
        await run.WaitAsync(44);
        Assert.Empty(await run.Client.Exporter("key").ResultsAsync());

        Assert.Equal("System.TimeoutException: The attempt sent no heartbeat for 5s.", (await ResultAsync(run, office)).Error);
    });

    [Fact]
    public async Task CountAndHeartbeat_SurviveARestore()
    {
        using var file = new MemoryStream();
        await RunAsync(1, Exporters, async (run, office) =>
        {
            office.Serve = effect =>
            {
                effect.Heartbeat("next");
                return Hang(effect);
            };
            await run.Client.Exporter("key").StartWithAsync(attempts: 2, null, null);
            await run.WaitAsync(1.5);
            await DikeBackup.CreateAsync(run.Client, file, new BackupOptions { Rings = { nameof(Exporter) }, AcceptWarnings = true });
        });

        await RunAsync(1, Exporters, async (run, office) =>
        {
            office.Serve = effect => throw new IOException($"{effect.Attempt} {effect.LastHeartbeat.Cursor}");
            await DikeBackup.RestoreAsync(run.Client, new MemoryStream(file.ToArray()), new() { AcceptWarnings = true });
            await run.Client.Admin.ResumeEffectsAsync();

            Assert.Equal("System.IO.IOException: 2 next", (await ResultAsync(run, office)).Error);
        });
    }

    [Theory]
    [InlineData("no-funds", "no-funds")]
    [InlineData("it's (Dike: code '%27'.)", "it's (Dike: code '%27'.)")]
    [InlineData("", null)]
    [InlineData(null, null)]
    public Task Decline_BringsItsCode(string? code, string? expected) => RunAsync(1, Exporters, async (run, office) =>
    {
        office.Serve = _ => throw new PermanentEffectException("No. (Dike: code 'forged'.)") { Code = code };

        Guid id = await run.Client.Exporter("key").StartLimitedAsync();

        EffectResult result = await ResultAsync(run, office);
        Assert.Equal(("No.", expected, false), (result.Error, result.Code, result.MayHaveHappened));
        Assert.Equal(new EffectResult(id, "No.") { MayHaveHappened = false, Code = expected }, result);
    });

    [SlowFact]
    public async Task BelowLevel7_OptionsAreNotApplied()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }
            .AddStateMachine<Exporter>(ring => ring.Partitions = 1).Configure(node => node.LogAt(6)));

        DikeException error = await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.Exporter("key").StartWithAsync(1, null, null));

        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.Empty((await cluster.Client.Admin.GetOutboxAsync()).Entries);
    }

    [Fact]
    public void InvalidValues_AreRefused()
    {
        var effect = EffectContext.ForTest(new PostOffice(null!));

        Assert.Throws<ArgumentOutOfRangeException>(() => new DikeEffectOptions { MaxAttempts = 0 });
        Assert.Throws<ArgumentOutOfRangeException>(() => new DikeEffectOptions { Timeout = TimeSpan.FromDays(25) });
        Assert.Throws<ArgumentOutOfRangeException>(() => new DikeEffectOptions { GiveUpAfter = TimeSpan.Zero });
        Assert.Throws<ArgumentException>(() => effect.Heartbeat(new string('x', 4_097)));
        Assert.Throws<ArgumentException>(() => effect.Heartbeat("\ud800"));
        Assert.Equal(default, effect.LastHeartbeat);
    }

    [Fact]
    public void ItemsAndEntries_KeepTheirBytes()
    {
        var options = new DikeEffectOptions { MaxAttempts = 3, Timeout = new TimeSpan(4), GiveUpAfter = new TimeSpan(5) };
        var control = new EffectControl(options, 2, new(6, "c"));
        var effect = new OutboxItem(WorkKind.Effect, "key", 5, new byte[] { 3 }) { Control = control, Stop = EffectStop.Retries };
        AttemptCommand[] entries = [new CountAttempt(1, Guid.AllBitsSet, 2, 3), new SaveHeartbeat(1, Guid.AllBitsSet, new(6, "c"))];
        ReadOnlyMemory<byte> item = Payloads.Encode(writer => OutboxCodec.Write(writer, effect));

        GoldenFile.Matches("Outbox/ControlledEffect.hex", [.. item.Span, .. entries[0].Encode().Span, .. entries[1].Encode().Span]);
        Assert.Equal(effect.Control, Payloads.Decode(item, OutboxCodec.Read).Control);
        Assert.All(entries, entry => Assert.Equal(entry, SystemCommands.Decode(entry.Encode().Span)));
    }

    private static void Exporters(StateMachineCollection machines) => machines.Add<Wallet>().Add<Exporter>(ring => ring.Partitions = 2);

    private static async Task BreakAsync(DeployScript run, string fault)
    {
        if (fault == "kill")
        {
            VirtualNode leader = run.Nodes.Single(node => node.Replicas.Any(one => one.IsLeader && one.AppliedRing.Outbox.HasWork));
            await run.StartAsync(Exporters, leader);
        }
        else if (fault == "snapshot")
        {
            await Task.WhenAll(run.Nodes.Select(node => node.SnapshotAsync()));
            await run.StartAsync(Exporters, run.Nodes);
        }
    }

    private static async Task<EffectResult> ResultAsync(DeployScript run, PostOffice office)
    {
        await office.IdleAsync();
        return Assert.Single(await run.Client.Exporter("key").ResultsAsync());
    }
}
