using Microsoft.AspNetCore.Authorization;

namespace Dike.TestCluster.Tests.Web;

[StateMachine]
public sealed partial class Strongbox
{
    private int _coins = 10;

    [Command, Authorize("staff")]
    public void Empty() => _coins = 0;

    [Query]
    public int Read() => _coins;
}
