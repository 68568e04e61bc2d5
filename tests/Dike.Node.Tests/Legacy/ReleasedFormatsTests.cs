using System.Buffers.Binary;
using System.IO.Compression;
using System.Runtime.InteropServices;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;
using Dike.Wire;
using Dike.Workflows;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Tests.Legacy;

/// <summary>The archives of release 0.6, which the release guards open, must hold the formats that it has added.</summary>
public sealed class ReleasedFormatsTests : IDisposable
{
    private readonly string _directory = System.IO.Directory.CreateTempSubdirectory("dike-test-").FullName;
    private readonly List<(GroupId Group, EntryBatch Batch)> _batches = [];
    private readonly Dictionary<GroupId, Slot> _snapshots = [];

    private string Node => Path.Combine(_directory, "node-0");

    private GroupId SharedLog => _batches.First(one => BatchCodec.HostedGroupOf(one.Batch.Payload.Span) != 0).Group;

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public async Task SharedLog_HasADeployWithChangeSets_AndTheNewSystemCommandsInItsTail(string store)
    {
        await ReadAsync(store);
        EntryBatch[] log = [.. _batches.Where(one => one.Group == SharedLog).Select(one => one.Batch)];
        IEnumerable<SystemCommandKind> tail = EntriesOf(log.Where(batch => batch.First > _snapshots[SharedLog]))
            .Where(entry => entry is { Kind: LogEntryKind.Leader } or { Kind: LogEntryKind.Command, Method: TransactionPart.Tag })
            .Select(entry => (SystemCommandKind)entry.Arguments.Span[0]);
        HashSet<SystemCommandKind> added =
        [
            SystemCommandKind.WithdrawCall, SystemCommandKind.SingleEntry, SystemCommandKind.LocalMessages, SystemCommandKind.LocalResults,
            SystemCommandKind.SaveAttempts,
        ];

        Assert.Empty(added.Except(tail));
        Assert.Contains(EntriesOf(log), entry => entry.Kind == LogEntryKind.RingChange);
        Assert.Contains(EntriesOf(log), entry => entry.Kind == LogEntryKind.SetPiece);
        RevisionChange deploy = log.Select(RevisionChange.In).OfType<RevisionChange>().Last();
        Assert.Equal(RevisionChangeKind.Switch, deploy.Kind);
        Assert.Equal("Lamp", Assert.Single(deploy.To.Machines, machine => machine.IsDormant).Name);
    }

    [Theory]
    [InlineData("memory", 4)]
    [InlineData("disk", 5)]
    public async Task Snapshots_AreOfASharedLog_AndOfTwoChildrenWithChangeSets(string store, byte sharedKind)
    {
        await ReadAsync(store);

        Assert.Equal([.. "DIKESNA"u8, 8, sharedKind], SnapshotOf(SharedLog)[..9]);
        Assert.All(_snapshots.Keys.OrderBy(group => group.Value).TakeLast(2), child =>
        {
            Assert.Equal([.. "DIKESNA"u8, 7], SnapshotOf(child)[..8]);
            Assert.True(SnapshotOf(child).AsSpan().IndexOf("DIKECHG"u8) > 0);
        });
        using var directory = DataDirectory.Open(Node);
        Assert.Equal(3, directory.ReadDocument("cluster-map")![0]);
    }

    [Fact]
    public async Task Snapshot_OfTheSharedLog_HasHistoriesOfFormats3And4()
    {
        await ReadAsync("memory");
        byte[] snapshot = SnapshotOf(SharedLog);

        Assert.Empty(((byte[])[3, 4]).Except(HistoriesIn(snapshot)));
    }

    public void Dispose() => System.IO.Directory.Delete(_directory, recursive: true);

    private static IEnumerable<LogEntry> EntriesOf(IEnumerable<EntryBatch> batches) =>
        batches.SelectMany(batch => BatchCodec.Decode(batch.Payload).Entries);

    /// <summary>The format of each history. This project lacks their machines, so it tries every place that has a length before it.</summary>
    private static IEnumerable<byte> HistoriesIn(byte[] snapshot)
    {
        for (int at = sizeof(int); at < snapshot.Length; at++)
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(snapshot.AsSpan(at - sizeof(int)));
            if (snapshot[at] is 3 or 4 && length > 0 && length <= snapshot.Length - at && IsHistory(snapshot[at..(at + length)]))
            {
                yield return snapshot[at];
            }
        }
    }

    private static bool IsHistory(byte[] bytes) =>
        Record.Exception(() => HistoryCodec.Read(ImmutableCollectionsMarshal.AsImmutableArray(bytes))) is null;

    private byte[] SnapshotOf(GroupId group) =>
        File.ReadAllBytes(Path.Combine(Node, "snapshots", FormattableString.Invariant($"{group.Value}-{_snapshots[group].Value:D20}.snapshot")));

    private async Task ReadAsync(string store)
    {
        string archive = Path.Combine(AppContext.BaseDirectory, "Data", $"7b06f86-markets-{store}-killed.zip");
        await ZipFile.ExtractToDirectoryAsync(archive, _directory, TestContext.Current.CancellationToken);
        using var directory = DataDirectory.Open(Node);
        await using var journal = WriteAheadLog.Open(directory, JournalFiles.OwnerOf(directory)!, new WriteAheadLogOptions(), NullLogger.Instance);
        journal.Recover(record =>
        {
            IEnumerable<EntryBatch> batches = record.Write switch
            {
                AcceptWrite write => write.Batches,
                SyncWrite write => write.Batches,
                LearnWrite write => write.Batches,
                _ => [],
            };
            _batches.AddRange(batches.Where(batch => batch.Kind == EntryKind.Commands).Select(batch => (record.Group, batch)));
            if (((record.Write as SnapshotWrite)?.Snapshot ?? (record.Write as CheckpointWrite)?.State.Snapshot) is { } snapshot)
            {
                _snapshots[record.Group] = snapshot.Slot;
            }
        });
    }
}
