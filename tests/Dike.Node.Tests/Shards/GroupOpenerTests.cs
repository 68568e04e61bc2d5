using Dike.Node.Groups.Messages;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

public sealed class GroupOpenerTests
{
    /// <summary>With an empty log in an earlier configuration, it and one stale member would be a quorum that decides slots anew.</summary>
    [Fact]
    public async Task DeletedFounder_StaysClosed_AndComesBackOnlyInTheInvitingConfiguration()
    {
        await using var store = new MemoryLogStore();
        ShardSetup setup = PlainSetup.Of(store, members: 3);
        setup.Recovered[GroupId.Directory] = RecoveredState.Tombstone(new ConfigurationId(2));
        var opener = new GroupOpener(setup, new(setup.Membership), (_, error) => Assert.Fail(error.Message));
        var invite = new Invite(new Member(new ReplicaId(9), 0, "node-0", 1), new ConfigurationId(4), [new Member(new ReplicaId(2), 1, "node-1", 2)]);
        List<LogRecord> journal = [new(GroupId.Directory, new PromiseWrite(1, ConfigurationId.First, new Ballot(1, 1, new ReplicaId(1))))];

        Assert.Null(opener.OpenDirectory());
        Assert.Null(opener.OpenInvited(GroupId.Directory, invite, null, journal: null));
        GroupHost host = opener.OpenInvited(GroupId.Directory, invite, null, journal)!;

        RecoveredState replayed = LogReplay.Replay(RecoveredState.Empty, journal.Select(record => record.Write));
        Assert.Equal((invite.Configuration, ReplicaRole.Learner), (host.Core.Log.Members.Configuration, host.Core.Log.Members.Role));
        Assert.Equal((invite.Configuration, false, Ballot.None), (replayed.Configuration, replayed.IsVoter, replayed.Promised));
    }
}
