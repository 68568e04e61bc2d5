using Dike.Node;
using static Dike.Testing.Tests.Outbox.PostOffice;

namespace Dike.Testing.Tests.Outbox;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class CertainFailureTests
{
    [Theory]
    [InlineData(true, "no")]
    [InlineData(false, "System.IO.IOException: no")]
    public Task Failure_SaysWhetherItMayHaveHappened_AlsoAfterASnapshot(bool isDeclined, string error) => RunAsync(1, Couriers, async (run, office) =>
    {
        // The service's own words must not pass for the mark.
        office.Serve = _ => isDeclined ? throw new PermanentEffectException("no") : throw new IOException("no (Dike: it had no effect.)");
        await run.Client.Courier("key").SendAsync();
        await run.Client.Courier("key").PrepareAsync();
        await office.IdleAsync();

        await run.Cluster.SnapshotAndRestoreAsync(run.Nodes);

        EffectResult plain = Assert.Single(await run.Client.Courier("key").ResultsAsync());
        (EffectResult<int> weight, EffectResult<string> label) = await run.Client.Courier("key").PapersAsync();
        Assert.Equal((error, !isDeclined), (plain.Error, plain.MayHaveHappened));
        Assert.Equal((error, !isDeclined), (weight.Error, weight.MayHaveHappened));
        Assert.Equal((error, !isDeclined), (label.Error, label.MayHaveHappened));
    });

    [Fact]
    public void UnitTest_MakesADeclinedResult()
    {
        var declined = new EffectResult(Guid.Empty, "no") { MayHaveHappened = false };

        Assert.Equal(("no", false, false), (declined.Error, declined.Succeeded, declined.MayHaveHappened));
        Assert.False((declined with { Error = "never" }).MayHaveHappened);
        Assert.True((declined with { Error = null }).MayHaveHappened);
        Assert.Equal(new EffectResult(Guid.Empty, "no"), declined with { MayHaveHappened = true });
        Assert.False(new EffectResult<int>(Guid.Empty, 1, "no") { MayHaveHappened = false }.MayHaveHappened);
        Assert.True(new EffectResult<int>(Guid.Empty, 1) { MayHaveHappened = false }.MayHaveHappened);
    }

    [Theory]
    [InlineData(AskOutcome.Succeeded, null, true)]
    [InlineData(AskOutcome.Rejected, "no", false)]
    [InlineData(AskOutcome.TimedOut, null, true)]
    [InlineData(AskOutcome.Failed, null, true)]
    [InlineData(AskOutcome.Failed, "Shelf.Take was not applied. It threw System.Exception.", false)]
    [InlineData(AskOutcome.Failed, "The command was applied, but Shelf.Take was not applied. ", true)]
    public void Request_MayHaveHappened_UnlessItWasRejectedOrNotApplied(AskOutcome outcome, string? error, bool expected)
    {
        Assert.Equal(expected, new AskResult(Guid.Empty, outcome, null, error).MayHaveHappened);
        Assert.Equal(expected, new AskResult<int>(Guid.Empty, 1, outcome, null, error).MayHaveHappened);
    }

    [Fact]
    public void Results_PrintAsInEarlierReleases()
    {
        Guid id = Guid.Empty;

        Assert.Equal($"EffectResult {{ Id = {id}, Error = no, Succeeded = False }}", $"{new EffectResult(id, "no") { MayHaveHappened = false }}");
        Assert.Equal($"EffectResult {{ Id = {id}, Value = 1, Error = , Succeeded = True }}", $"{new EffectResult<int>(id, 1)}");
        Assert.Equal($"AskResult {{ Id = {id}, Code = , Outcome = Succeeded, Error = , Succeeded = True }}", $"{new AskResult(id)}");
        Assert.Equal(
            $"AskResult {{ Id = {id}, Code = , Value = 1, Outcome = Succeeded, Error = , Succeeded = True }}", $"{new AskResult<int>(id, 1)}");
    }

    private static void Couriers(StateMachineCollection machines) => machines.Add<Deploys.Wallet>().Add<Courier>();
}
