using Dike.Node.Groups;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

/// <summary>When several rules would refuse a call, their order decides which error its caller sees.</summary>
public sealed class AdmissionOrderTests
{
    private readonly GroupHarness _harness = new(3);

    [Fact]
    public void CallWithManyFaults_HearsOfThemInTheOrderOfTheRules()
    {
        RingCore leader = _harness.ElectLeader().Core;
        RingCore follower = _harness.Nodes.First(node => !node.Core.IsLeader).Core;
        Call valid = _harness.NewCaller().Command(Ledger.Add, 1);
        Call late = valid with { TimeoutMs = 0 };
        Call wrong = late with { Machine = "Other" };

        Assert.Equal("restore", Submit(follower, wrong, "restore upgrade space").Message);
        Assert.Equal("upgrade", Submit(follower, wrong, "upgrade space").Message);
        Assert.Equal(CallStatus.ContractMismatch, Submit(follower, wrong, "space").Status);
        Assert.Equal(CallStatus.NotLeader, Submit(follower, late, "space").Status);
        Assert.Equal(CallStatus.Expired, Submit(leader, late, "space").Status);
        Assert.Equal("space", Submit(leader, valid, "space backup memory").Message);
        Assert.Equal("backup", Submit(leader, valid, "backup memory").Message);
        Assert.Equal("memory", Submit(leader, valid, "memory").Message);
    }

    [Fact]
    public void RetryOfAnAppliedCommand_GetsItsResultDespiteEveryShortage()
    {
        Call add = _harness.NewCaller().Command(Ledger.Add, 15);
        _harness.CallLeader(add);

        Assert.Equal(15, Calls.Value(Submit(_harness.Leader!.Core, add, "space backup memory")));
    }

    private static CallResult Submit(RingCore core, Call call, string faults)
    {
        var outputs = new GroupOutputs();
        core.Submit(
            new CallTicket(outputs, 1), call, new Moment(core.AppliedRing.LogTime, core.View.SteppedAtMs, 0), outputs, new FaultyNode(faults));
        return Assert.Single(outputs.Answers).Result;
    }

    private sealed class FaultyNode(string faults) : INodeAdmission
    {
        public CallResult? RefuseBeforeRestore(in IncomingCall call) => Refuse(call, "restore");

        public CallResult? RefuseBeforeUpgrade(in IncomingCall call) => Refuse(call, "upgrade");

        public CallResult? RefuseWithoutSpace(in IncomingCall call) => Refuse(call, "space");

        public CallResult? RefuseDuringBackup(in IncomingCall call) => Refuse(call, "backup");

        public CallResult? RefuseWithoutMemory(in IncomingCall call) => Refuse(call, "memory");

        public void Describe(ref IncomingCall call)
        {
        }

        private CallResult? Refuse(in IncomingCall call, string fault) => faults.Split(' ').Contains(fault) ? call.RetryLater(fault) : null;
    }
}
