using static Dike.Testing.Tests.Procedures.ProcedureCostTests;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>An allocation that no replica can make fails only its call. No replica halts, and one that never ran the call agrees.</summary>
public sealed class FailedAllocationTests
{
    private const int Absurd = 1 << 30;

    [Theory]
    [InlineData("command")]
    [InlineData("command with a state collection")]
    [InlineData("procedure")]
    [InlineData("step")]
    public Task AbsurdArray_IsRejected_WhileOtherCallsGoOn(string place) => RunAsync(async (bank, surveyor) =>
    {
        await bank.Dike.Folio("a").TellAsync("b");
        await surveyor.ReserveAsync("a", 1, 1);
        Task Reserve() => place switch
        {
            "command" => bank.Dike.Folio("a").ReserveAsync(Absurd),
            "procedure" => surveyor.ReserveAsync("a", Absurd, 1),
            "step" => surveyor.ReserveAsync("a", 1, Absurd),
            _ => bank.Dike.Binder("a").ReserveAsync(Absurd),
        };
        DateTimeOffset start = bank.Cluster.Loop.Now;

        Task[] calls = [bank.RunAsync("add a 1"), Reserve(), Reserve(), bank.RunAsync("add a 1"), bank.ReadAsync("cents a")];

        foreach (Task absurd in calls[1..3])
        {
            var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => absurd);
            Assert.Equal(("cannot-finish", Outcome.Refused), (refusal.RejectionCode, refusal.Outcome));
        }

        await Task.WhenAll(calls[0], calls[3], calls[4]);
        Assert.InRange(bank.Cluster.Loop.Now - start, TimeSpan.Zero, TimeSpan.FromMilliseconds(300));
        Assert.Equal((1, 2), (await bank.Dike.Folio("a").LinesAsync(), await bank.Dike.Binder("a").LinesAsync()));
        IEnumerable<string> warnings = (await bank.Dike.Admin.GetStatusAsync()).SelectMany(node => node.Warnings);
        Assert.Contains(warnings, warning => warning.Contains("Reserve on key", StringComparison.Ordinal));
        await bank.Cluster.Nodes[0].StartAsync();
    });

    [Fact]
    public Task AbsurdArray_WhileANodeIsDown_IsRejectedAtItsReturn_WithoutAHalt() => RunAsync(async (bank, _) =>
    {
        await bank.Dike.Folio("a").AddAsync(1);
        bank.Cluster.AllowHalts();
        await bank.Cluster.Nodes[2].StopAsync();

        Task absurd = bank.Dike.Folio("a", new DikeCallOptions { MaxWait = TimeSpan.FromMinutes(1) }).ReserveAsync(Absurd);
        await bank.PauseAsync(TimeSpan.FromSeconds(10));

        Assert.All(bank.Cluster.Replicas.Where(replica => replica.Machine == nameof(Folio)), replica => Assert.Contains(
            "start any that is down", replica.Log.Loop.QuarantineReason, StringComparison.Ordinal));
        await bank.Cluster.Nodes[2].StartAsync();
        Assert.Equal("cannot-finish", (await Assert.ThrowsAsync<CommandRejectedException>(() => absurd)).RejectionCode);
        Assert.Equal(1, await bank.Dike.Folio("a").LinesAsync());
        Assert.DoesNotContain(bank.Cluster.Nodes.SelectMany(node => node.Shard!.Groups.All), host => host.IsHalted);
    });
}
