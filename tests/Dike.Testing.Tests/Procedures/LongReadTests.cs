using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Reports give way to other callers, and a read reaches no second node after a crash.</summary>
public sealed class LongReadTests
{
    /// <summary>In virtual time, a thousand calls count as a millisecond.</summary>
    private const int ReportKeys = 5_000;

    [Fact]
    public Task Report_RunsOnAFollower_AndSeesEachAcknowledgedCommand() => ProcedureCostTests.RunAsync(async (bank, surveyor) =>
    {
        await surveyor.CountLinesAsync(false, ReportKeys);
        RingCore leader = LeaderOf(bank);
        await surveyor.CountLinesAsync(false, 0);
        int onLeader = leader.AppliedRing.Commands.Procedures.LastCalls;

        for (int lines = 1; lines <= 10; lines++)
        {
            await bank.Dike.Folio($"k{lines}").AddAsync(1);
            Assert.Equal(lines, await surveyor.CountLinesAsync(false, 3_000 + lines));
        }

        Assert.Equal(onLeader, leader.AppliedRing.Commands.Procedures.LastCalls);
        Assert.Single(bank.Rings(nameof(Surveyor)), ring => ring.Commands.Procedures.LastCalls == 3_010);
    });

    [Fact]
    public Task Report_WithoutASpareFollower_StaysOnTheLeader_AndCommandsGoFirst() => ProcedureCostTests.RunAsync(async (bank, surveyor) =>
    {
        await bank.Dike.Folio("k0").AddAsync(1);
        VirtualNode follower = await KillFollowerAsync(bank);
        await surveyor.CountLinesAsync(false, ReportKeys);

        Task<int>[] reports = [.. Enumerable.Range(0, 40).Select(_ => surveyor.CountLinesAsync(false, ReportKeys))];
        await bank.Dike.Folio("other").AddAsync(1);

        Assert.InRange(reports.Count(report => report.IsCompleted), 0, 5);
        Assert.All(await Task.WhenAll(reports), lines => Assert.Equal(1, lines));
        await bank.Cluster.StartAsync([follower]);
    });

    [Fact]
    public Task Reports_ThatWouldMissTheirTimeout_AreRefusedAtOnce() => ProcedureCostTests.RunAsync(async (bank, _) =>
    {
        ISurveyor hasty = bank.Dike.Surveyor("s", new() { Timeout = TimeSpan.FromMilliseconds(100) });
        await hasty.CountLinesAsync(false, ReportKeys);

        Task<int>[] reports = [.. Enumerable.Range(0, 60).Select(_ => hasty.CountLinesAsync(false, ReportKeys))];
        var refusal = await Assert.ThrowsAsync<DikeOverloadedException>(() => Task.WhenAll(reports));

        Assert.Contains("would miss its timeout", refusal.Message, StringComparison.Ordinal);
        Assert.InRange(reports.Count(report => report.IsCompletedSuccessfully), 10, 30);
        Assert.All(reports.Where(report => report.IsFaulted), report => Assert.IsType<DikeOverloadedException>(report.Exception!.InnerException));
    });

    [Theory]
    [InlineData("a", false, false)]
    [InlineData("a", true, false)]
    [InlineData("b", false, true)]
    [InlineData(null, false, true)]
    public Task Read_ThatANodeRunsAtItsCrash_ReachesNoOther(string? runningKey, bool isWatch, bool isCarried) => Bank.RunAsync(async bank =>
    {
        await bank.Dike.Pouch("a").CentsAsync();
        AppliedRing pouches = bank.Rings(nameof(Pouch)).First();
        VirtualNode leader = bank.Cluster.LeaderOf(pouches.Description.Group.Value)!;
        uint cents = pouches.Contract.Methods.Single(method => method.Name == nameof(Pouch.Cents)).Tag;
        var running = new RunningHandler();
        var watch = new RunningReadWatch([running], leader.Runtime!.Parts.Acceptor.TellClients);
        running.Enter(new HandlerCall(pouches.Description, pouches.Contract, cents, runningKey ?? "a", default));
        watch.Look();
        watch.Look();
        if (runningKey is null)
        {
            running.Leave();
            watch.Look();
        }

        await bank.PauseAsync(TimeSpan.FromMilliseconds(10));
        leader.Process!.Pause(TimeSpan.FromSeconds(10));
        Task<long> read = isWatch ? bank.Dike.Pouch("a").WatchCentsAsync().FirstAsync().AsTask() : bank.Dike.Pouch("a").CentsAsync();
        await bank.PauseAsync(TimeSpan.FromMilliseconds(300));
        leader.Kill();

        if (isCarried)
        {
            Assert.Equal(10, await read);
        }
        else
        {
            Assert.Contains("may have crashed", (await Assert.ThrowsAsync<DikeUnavailableException>(() => read)).Message, StringComparison.Ordinal);
        }

        await bank.Cluster.StartAsync([leader]);
    });

    private static RingCore LeaderOf(Bank bank)
    {
        int group = bank.Rings(nameof(Surveyor)).First().Description.Group.Value;
        return bank.Cluster.LeaderOf(group)!.ReplicaOf(group)!;
    }

    private static async Task<VirtualNode> KillFollowerAsync(Bank bank)
    {
        VirtualNode follower = bank.Cluster.Nodes.First(node => node.Name != LeaderOf(bank).Log.Members.Here.Node);
        follower.Kill();
        await bank.PauseAsync(TimeSpan.FromSeconds(3));
        return follower;
    }
}
