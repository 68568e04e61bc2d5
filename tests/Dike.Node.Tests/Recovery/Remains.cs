using System.Collections.Immutable;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Tests.Recovery;

/// <summary>What node "a" of a cluster of three has when the two others are gone: logs as a follower of "b" writes them.</summary>
internal static class Remains
{
    public static readonly NodeIdentity Self = new("a", 11, 4);

    public static readonly ClusterMembership Cluster = new(
        new Guid("01020304-0506-4708-890a-0b0c0d0e0f10"), "shop", [new("a", 11, new ReplicaId(1)), new("b", 22, new ReplicaId(2)), new("c", 33, new ReplicaId(3))]);

    public static readonly ImmutableArray<Member> Founders =
        [.. Cluster.Members.Select((member, rank) => new Member(member.Replica, (ushort)(3 - rank), member.Node, member.Incarnation))];

    public static readonly Ballot OfB = new(2, 1, new ReplicaId(2));

    private static readonly long Time = new DateTime(2024, 5, 6, 7, 8, 9, DateTimeKind.Utc).Ticks;

    /// <summary>The records of a follower that knows the first slot to be decided, and has one command more.</summary>
    public static ImmutableArray<LogWrite> Follower(ReadOnlyMemory<byte> command) =>
    [
        new PromiseWrite(1, ConfigurationId.First, OfB),
        new SyncWrite(2, ConfigurationId.First, OfB, Slot.None, [new EntryBatch(Slot.First, 1, EntryKind.EpochStart, default)]),
        new DecidedWrite(3, ConfigurationId.First, Slot.First),
        new AcceptWrite(4, ConfigurationId.First, OfB, [new EntryBatch(new Slot(2), 1, EntryKind.Commands, command)]),
    ];

    /// <summary>What a follower starts from.</summary>
    public static RecoveredState Recovered(ReadOnlyMemory<byte> command) => LogReplay.Replay(RecoveredState.Empty, Follower(command));

    /// <summary>The command that creates a ring, as the directory's log holds it.</summary>
    public static byte[] CreateRing(string name, int partitions, int replicas)
    {
        var request = new CreateRing(1, name, "Tally", partitions, replicas, 1000);
        Call call = RingRequests.MakeCall(new Nobody(), request, Cluster, [.. Cluster.Members.Select(member => member.Incarnation)], new CommandId(Time, 1, 1)).Call;
        return BatchCodec.Encode(new BatchHeader(1, Time, 5, TimeSpan.TicksPerHour, 0), [LogEntry.Command(call, new Holder(22, 1))]);
    }

    private sealed class Nobody : IAnswerSink
    {
        public void Answer(Frame answer) => Assert.Fail("nobody has asked");
    }
}
