using System.Buffers;
using System.IO.Hashing;
using Dike.Node.Identity;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Cli.Tests.Commands;

/// <summary>The data directory of a stopped node, with a group of its own and that group's snapshot.</summary>
internal static class NodeDirectory
{
    private const int SegmentBytes = 64 * 1024;
    private static readonly ReplicaId Replica = new(1);
    private static readonly Ballot Ballot = new(2, 1, Replica);

    /// <summary>Makes it.</summary>
    /// <param name="path">Where.</param>
    /// <param name="isKilled">Whether the node died: then nothing says that the last record was synced.</param>
    /// <param name="others">The other nodes of its cluster.</param>
    public static async Task MakeAsync(string path, bool isKilled = false, params string[] others)
    {
        var identity = new NodeIdentity("node-1", 0xAB, 1);
        IEnumerable<FoundingMember> members = others.Select((node, index) => new FoundingMember(node, 0xAC + (ulong)index, new ReplicaId((uint)index + 2)));
        var membership = new ClusterMembership(
            new Guid("00112233-4455-6677-8899-aabbccddeeff"), "shop", [new FoundingMember(identity.Name, identity.Incarnation, Replica), .. members]);
        byte[] state = new byte[5_000];
        var snapshot = new SnapshotInfo(
            new Slot(1), ConfigurationId.First, [new Member(Replica, 1, identity.Name, identity.Incarnation)], state.Length, XxHash128.HashToUInt128(state));
        LogWrite[] writes =
        [
            new PromiseWrite(1, ConfigurationId.First, Ballot),
            new SyncWrite(2, ConfigurationId.First, Ballot, Slot.None, [new EntryBatch(new Slot(1), 1, EntryKind.EpochStart, default)]),
            new DecidedWrite(3, ConfigurationId.First, new Slot(1)),
            new SnapshotWrite(4, ConfigurationId.First, snapshot),
            new AcceptWrite(5, ConfigurationId.First, Ballot, [new EntryBatch(new Slot(2), 3, EntryKind.Commands, new byte[300])]),
        ];
        using DataDirectory directory = DataDirectory.Open(path);
        Write(directory, NodeFiles.IdentityDocument, identity.Write);
        Write(directory, NodeFiles.MembershipDocument, membership.Write);
        if (others.Length > 0)
        {
            PeerBoots.Begin(directory);
        }

        SnapshotFiles.Open(directory).Save(new GroupId(7), snapshot, [state]);
        WriteAheadLog log = WriteAheadLog.Open(
            directory,
            new StoreIdentity(membership.ClusterId, identity.Name, identity.Incarnation),
            new WriteAheadLogOptions { SegmentBytes = SegmentBytes, IdleMarkDelay = Timeout.InfiniteTimeSpan },
            NullLogger.Instance);
        log.Recover(_ => { });
        var synced = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        log.Start(position => synced.TrySetResult(), synced.SetException);
        log.Append([.. writes.Select(write => new LogRecord(new GroupId(7), write))]);
        await synced.Task;
        if (isKilled)
        {
            log.Abandon();
        }

        await log.DisposeAsync();
    }

    private static void Write(DataDirectory directory, string name, Action<WireWriter> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(new WireWriter(output));
        directory.WriteDocument(name, output.WrittenSpan);
    }
}
