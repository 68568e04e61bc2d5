using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

public sealed class RecoveryChoiceTests
{
    private static readonly PartitionPlacement Five = new() { Ring = "r", Configuration = 2, Members = ["a", "b", "c", "d", "e"], Desired = [] };

    private static readonly ReplicaPosition Voter =
        new() { Node = "a", Configuration = 2, Members = Five.Members, IsVoter = true, IsSound = true, Ballot = 5, Decided = 10, Last = 12 };

    [Theory]
    [InlineData(true, 2, 5, 9, 13, "b")]
    [InlineData(true, 2, 6, 10, 11, "b")]
    [InlineData(true, 2, 4, 10, 20, "a")]
    [InlineData(true, 1, 9, 8, 20, "a")]
    [InlineData(false, 3, 0, 4, 4, "a")]
    [InlineData(false, 2, 0, 11, 11, "a")]
    [InlineData(false, 2, 0, 13, 13, "b")]
    public void Make_KeepsTheNewestLog(bool isVoter, uint configuration, long ballot, long decided, long last, string expected)
    {
        ReplicaPosition other =
            Voter with { Node = "b", IsVoter = isVoter, Configuration = configuration, Ballot = ballot, Decided = decided, Last = last };

        PartitionRecovery recovery = RecoveryChoice.Make(Five, [Voter, other, Voter with { Node = "c", IsSound = false, Last = 99 }]);

        Assert.Equal((expected, true, "cde"), (recovery.Node, recovery.MayLoseCommands, string.Concat(recovery.Missing)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Make_OneOfTwoMembers_LosesNothingUnlessItIsInDoubt(bool isInDoubt) => Assert.Equal(
        isInDoubt,
        RecoveryChoice.Make(Five with { Members = ["a", "b"] }, [Voter with { Members = ["a", "b"], MayLackEntries = isInDoubt }]).MayLoseCommands);

    [Theory]
    [InlineData(0, "no-replica")]
    [InlineData(3, "has-quorum")]
    public void Make_WithoutNeedOrMeans_IsRefused(int voters, string code) =>
        Assert.Equal(code, Assert.Throws<CommandRejectedException>(() => RecoveryChoice.Make(Five, Enumerable.Repeat(Voter, voters))).RejectionCode);

    [Fact]
    public void TimedOutOrder_SaysThatItMayStillHappen()
    {
        var call = new PendingCall(1, new ClusterRequest(new(ClusterAction.SetReplicas)) { Timeout = TimeSpan.Zero }, TimeSpan.Zero);
        call.LoseSight();

        DikeTimeoutException error = Fail.TimedOut(call, isTransient: true);

        Assert.Equal(Outcome.Unknown, error.Outcome);
        Assert.Contains("may still be carried out", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void RefusedOrder_HasAnUnknownOutcome_AfterALostAnswer()
    {
        var call = new PendingCall(1, new ClusterRequest(new(ClusterAction.Reseed)) { Timeout = TimeSpan.Zero }, TimeSpan.Zero);
        Assert.Equal(Outcome.Refused, Fail.Rejected(call, "busy", "Wait.", default).Outcome);

        call.LoseSight();

        Assert.Equal(Outcome.Unknown, Fail.Rejected(call, "busy", "Wait.", default).Outcome);
    }
}
