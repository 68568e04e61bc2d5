using Dike.Node.Groups;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using static Dike.Testing.Tests.Outbox.PostOffice;

namespace Dike.Testing.Tests.Outbox;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class HandoverTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(3)]
    public Task StopAndLeadershipsReturn_RepeatNothing(int nodes) => RepeatsNothingAsync(nodes, async (run, office) =>
    {
        VirtualNode leader = office.Leader;
        double start = office.Now;
        await leader.StopAsync();
        Assert.InRange(office.Now - start, 0, 2.5);
        await run.Cluster.StartAsync(leader);
        await run.Cluster.UntilAsync("leadership's return", () => office.Leader == leader);
    });

    [SlowFact]
    public Task StopOfAllNodes_RepeatsNothing() => RepeatsNothingAsync(3, async (run, _) =>
    {
        await run.StopAllAsync();
        await run.Cluster.StartAsync(run.Nodes);
    });

    [SlowFact]
    public Task Transfer_RepeatsNothing() => RepeatsNothingAsync(3, TransferAsync);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public Task Move_RepeatsNothing(bool movesLeader) => RepeatsNothingAsync(3, async (run, office) =>
    {
        VirtualNode source = run.Nodes.First(node => node == office.Leader == movesLeader);
        await run.Cluster.Admin.PauseRebalancingAsync();
        VirtualNode target = run.Cluster.AddNode();
        await run.StartAsync(Build<Mailer>, target);
        await run.WaitAsync(3);
        await run.Cluster.Admin.MoveReplicaAsync(nameof(Mailer), 0, source.Name, target.Name);
        await run.Cluster.UntilAsync("the move", () => source.Replicas.Count(one => one.Machine == nameof(Mailer)) == 2);
    });

    [SlowFact]
    public Task Deploy_RepeatsNothing() => RepeatsNothingAsync(3, async (run, _) =>
    {
        await run.RollAsync(Build<NextMailer>, run.Nodes);
        Assert.Equal(3, run.Switches);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task HangingWork_DelaysAHandover_ByMaxStopDelay_AndNoCommand(bool stops) => RunAsync(3, async (run, office) =>
    {
        office.Serve = Hang;
        await office.PostOnTenKeysAsync(Postage.Tracked, 1);

        // Transfers keep a distance from those of the start.
        await run.WaitAsync(5);
        double start = office.Now;

        Task handover = stops ? office.Leader.StopAsync() : TransferAsync(run, office);
        await run.WaitAsync(1);
        await office.PostOnTenKeysAsync(Postage.Tracked, 1);
        Assert.InRange(office.Now - start, 1, 1.2);
        await handover;

        Assert.InRange(office.Now - start, 5, 5.5);
    });

    [SlowFact]
    public Task HandoverThatIsCalledOff_LetsWorkContinue() => RepeatsNothingAsync(3, async (run, office) =>
    {
        RingCore leader = office.Leader.Replicas.First(one => one.IsLeader && one.Machine == nameof(Mailer));
        Assert.False(leader.Drain.TryDrain(leader.View.SteppedAtMs));
        await run.WaitAsync(2);
        Assert.False(leader.Drain.IsBusy);
    });

    [Fact]
    public Task StartingHost_GetsNoLeadershipBack() => RunAsync(3, async (run, office) =>
    {
        VirtualNode leader = office.Leader;
        HostPhase phase = HostPhase.Starting;
        run.Configure = (_, node) => node.HostPhase = () => phase;
        await run.RollAsync(Build<Mailer>, leader);
        await run.WaitAsync(15);

        Assert.NotSame(leader, office.Leader);
        phase = HostPhase.Running;
        await run.WaitAsync(1);
        Assert.Same(leader, office.Leader);
    });

    [Theory]
    [InlineData(10, 10)]
    [InlineData(1_000, 30)]
    public Task PendingWork_WaitsForTheHost_WithinABound(double hostTakes, double waits) => RunAsync(1, async (run, office) =>
    {
        run.Nodes[0].Options!.HostPhase = () => HostPhase.Stopping;
        await office.PostOnTenKeysAsync(Postage.Plain, 2);
        await run.StopAllAsync();

        double start = office.Now;
        run.Configure = (_, node) => node.HostPhase = () => office.Now < start + hostTakes ? HostPhase.Starting : HostPhase.Running;
        await run.Cluster.StartAsync(run.Nodes);
        await office.IdleAsync();

        Assert.Equal((20, 20), (office.Calls.Count, office.Events.Count));
        Assert.InRange(office.Calls[0].At - start, waits, waits + 1);
        Assert.InRange(office.Events[0].At - start, waits, waits + 1);
    });

    private static async Task TransferAsync(DeployScript run, PostOffice office)
    {
        VirtualNode next = run.Nodes.First(node => node != office.Leader);
        await run.Cluster.Admin.TransferLeadershipAsync(nameof(Mailer), 0, next.Name);
        await run.Cluster.UntilAsync("the transfer", () => office.Leader == next);
    }

    private static Task RepeatsNothingAsync(int nodes, Func<DeployScript, PostOffice, Task> handOver) => RunAsync(nodes, async (run, office) =>
    {
        office.Serve = _ => run.WaitAsync(0.8 + (office.Calls.Count % 13 / 10.0));
        office.Consume = () => run.WaitAsync(1.7);
        await office.PostOnTenKeysAsync(Postage.Plain, 30);
        await office.PostOnTenKeysAsync(Postage.Tracked, 200);
        await run.WaitAsync(1);

        await handOver(run, office);

        Assert.True(office.Calls.Count < 2_300 && office.Events.Count < 2_300, "The work has ended before the handover.");
        office.Serve = _ => Task.CompletedTask;
        office.Consume = () => Task.CompletedTask;
        await office.IdleAsync();
        Assert.Equal((2_300, 2_300), (office.Calls.Count, office.Events.Count));
        Assert.Distinct(office.Calls.Select(call => call.Id));
        Assert.Distinct(office.Events.Select(one => one.Id));
    });
}
