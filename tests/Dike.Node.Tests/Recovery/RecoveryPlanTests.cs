using Dike.Node.Directory;
using Dike.Node.Recovery;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Recovery;

/// <summary>What becomes of each group when node "a" goes on alone, and what is said about it.</summary>
public sealed class RecoveryPlanTests
{
    private static readonly byte[] Command = Remains.CreateRing("r", 1, 3);
    private readonly Dictionary<GroupId, RecoveredState> _logs = new() { [GroupId.Directory] = Remains.Recovered(Command) };
    private readonly DirectoryMachine _directory = new();

    [Fact]
    public void Make_FollowerOfALostLeader_SaysHowFarItGotAndWhoIsGivenUp()
    {
        SurvivingGroup directory = Assert.Single(Make().Groups);

        Assert.Equal((0, 2L, 1L, "2.1.2"), (directory.Group, directory.Last, directory.Decided, directory.Ballot));
        Assert.Equal(["b", "c"], directory.GivenUp);
        Assert.Equal(new DateTime(2024, 5, 6, 7, 8, 9, DateTimeKind.Utc), directory.Written);
        Assert.Contains("it followed 'b' then", directory.MayBeLost, StringComparison.Ordinal);
    }

    [Fact]
    public void Make_RingOfThreeReplicas_AlsoWhereNothingWasWrittenYet()
    {
        CreateRing("r", partitions: 2, replicas: 3);
        _logs[new GroupId(1)] = Remains.Recovered(Command);

        RecoveryPlan plan = Make();

        Assert.Equal([(0, 2L), (1, 2L), (2, 0L)], plan.Groups.Select(group => (group.Group, group.Last)));
        Assert.Empty(plan.Lost);
        Assert.Equal([0, 1, 2], plan.Records.Select(record => record.Group.Value).Distinct());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Make_PartitionsOnOtherNodesAlone_LostAndBeginAnewOnlyIfWanted(bool beginsAnew)
    {
        CreateRing("alone", partitions: 3, replicas: 1);

        RecoveryPlan plan = Make(beginsAnew);

        Assert.Equal(["b", "c"], plan.Lost.SelectMany(lost => lost.Members).Order());
        Assert.All(plan.Lost, lost => Assert.Equal(beginsAnew, lost.BeginsAnew));
        Assert.Equal(beginsAnew, plan.Records.Any(record => record.Group.Value == plan.Lost[0].Group));
        Assert.Equal("Nothing: this replica was the only member.", plan.Groups[^1].MayBeLost);
        Assert.DoesNotContain(plan.Records, record => record.Group.Value == plan.Groups[^1].Group);
    }

    /// <summary>It is still named, but an empty state in its place needs the operator's word.</summary>
    [Fact]
    public void Make_DamageHasLeftALearnerWithNothing_ItsGroupIsLost()
    {
        CreateRing("r", partitions: 1, replicas: 3);
        _logs[new GroupId(1)] = RecoveredState.Empty with { IsVoter = false };

        Assert.Equal(1, Assert.Single(Make().Lost).Group);
    }

    [Fact]
    public void Make_AlreadyAlone_NothingToWrite()
    {
        (_, RecoveredState after) = SoleMember.Write(_logs[GroupId.Directory], ConfigurationId.First, new Member(new ReplicaId(1), 1, "a", 11));
        _logs[GroupId.Directory] = after;

        Assert.Empty(Make().Records);
    }

    [Fact]
    public void Make_CameBackEmptyAndWasNeverAdmitted_Refused()
    {
        _logs[GroupId.Directory] = _logs[GroupId.Directory] with { Promised = Ballot.None, Accepted = Ballot.None, IsVoter = false, Self = new ReplicaId(77), Members = Remains.Founders };

        Assert.Contains("never admitted", Assert.Throws<DikeConfigurationException>(() => Make()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Make_ReplicaWasRefuted_SaysThatItStaysStopped()
    {
        SurvivingGroup directory = Make(isRefuted: true).Groups[0];

        Assert.Contains("stays stopped", directory.MayBeLost, StringComparison.Ordinal);
    }

    private RecoveryPlan Make(bool beginsAnew = false, bool isRefuted = false) =>
        RecoveryPlan.Make(new SurvivingNode(Remains.Self, Remains.Cluster, _logs, (_, _) => _directory, _ => isRefuted), beginsAnew);

    private void CreateRing(string name, int partitions, int replicas) =>
        _ = _directory.CreateRing(name, "Tally", partitions, replicas, ["a", "b", "c"], [11, 22, 33]);
}
