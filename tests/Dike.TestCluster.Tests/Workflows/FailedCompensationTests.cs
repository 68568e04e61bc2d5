using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class FailedCompensationTests : WorkflowCluster
{
    [Fact]
    public async Task SecondCancel_IsRejected_UnlessItTerminates()
    {
        Outside.Broken.Add("sorry");
        await ThenRunAsync(Purchase.StartBuyAsync(2));
        await ThenRunAsync(Purchase.CancelAsync());

        Assert.Equal("not-compensated", await RejectionAsync(Purchase.CancelAsync()));
        Assert.Single(await OutboxAsync());

        await Purchase.CancelAsync(WorkflowCancelMode.Terminate);
        Assert.Equal((WorkflowPhase.Cancelled, 3), ((await Purchase.StatusAsync()).Phase, await LeftAsync()));
    }
}
