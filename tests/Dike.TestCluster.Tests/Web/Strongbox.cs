using Dike.Workflows;
using Microsoft.AspNetCore.Authorization;

namespace Dike.TestCluster.Tests.Web;

[StateMachine]
public sealed partial class Strongbox
{
    private int _coins = 10;

    [Command, Authorize("staff")]
    public void Empty() => _coins = 0;

    [Command, Authorize(Roles = "cashier, manager")]
    public void Fill() => _coins = 10;

    [Query]
    public int Read() => _coins;
}

[StateMachine]
public sealed partial class Payout
{
    [Workflow, Authorize("staff")]
    private static async WorkflowTask Pay(WorkflowContext<Payout> flow) => await flow.Delay(TimeSpan.FromDays(1));
}
