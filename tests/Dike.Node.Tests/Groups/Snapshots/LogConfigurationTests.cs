using System.Collections.Immutable;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>Who may say in which configuration the first slot of a log was decided.</summary>
public sealed class LogConfigurationTests
{
    private static readonly ImmutableArray<Member> Members = [new(new ReplicaId(1), 2, "a", 11), new(new ReplicaId(2), 1, "b", 22)];

    [Fact]
    public void Founding_Founder_KnowsIt()
    {
        LogConfiguration founding = LogConfiguration.Founding(new Replica(Members[0], Members, RecoveredState.Empty, new PaxosOptions()));

        Assert.True(founding.IsKnown);
        Assert.Equal(Members, founding.Members);
    }

    /// <summary>The members it was told are those of the configuration that invited it, and the log may be older: a snapshot of an early slot would name the wrong ones (seed 809).</summary>
    [Fact]
    public void Founding_Newcomer_HasToReadTheLog() =>
        Assert.False(LogConfiguration.Founding(new Replica(new Member(new ReplicaId(9), 0, "c", 33), Members, RecoveredState.Empty, new PaxosOptions())).IsKnown);
}
