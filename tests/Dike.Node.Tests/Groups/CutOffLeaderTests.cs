using Dike.Wire;

namespace Dike.Node.Tests.Groups;

public sealed class CutOffLeaderTests
{
    [Fact]
    public void Leader_NoticesThatItLostItsPeers_SendsWaitingCallsAndRetriesElsewhere()
    {
        var harness = new GroupHarness(3);
        HarnessNode old = harness.ElectLeader();
        harness.Isolate(old, unnoticed: true);
        harness.RunUntil(() => harness.Nodes.Any(node => node != old && node.Core.IsLeader));
        var command = new Attempt(harness.NewCaller().Command(Ledger.Add, 5, timeoutMs: 600_000));
        var query = new Attempt(Calls.Query(Ledger.Read, timeoutMs: 600_000));
        old.Submit(command);
        old.Submit(query);
        harness.Settle();
        Assert.False(command.IsAnswered || query.IsAnswered);

        foreach (HarnessNode peer in harness.Nodes.Except([old]))
        {
            harness.Network.Tell(old.Core.Log.Members.Here.Id, peer.Core.Log.Members.Here.Id, isUp: false);
        }

        harness.RunUntil(() => command.IsAnswered && query.IsAnswered);

        Assert.Equal((CallStatus.LeadershipLost, Outcome.Unknown), (command.Result.Status, command.Result.Outcome));
        Assert.Equal((CallStatus.NoQuorum, CallStatus.NoQuorum), (query.Result.Status, harness.CallAt(old, command.Call).Status));
        Assert.Equal(5, Calls.Value(harness.CallAt(harness.Nodes.Single(node => node != old && node.Core.IsLeader), command.Call)));
    }
}
