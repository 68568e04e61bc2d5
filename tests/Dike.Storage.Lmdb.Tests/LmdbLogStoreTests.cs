using System.Buffers;
using System.Text;
using Dike.Paxos;
using Dike.Testing;
using LightningDB;

namespace Dike.Storage.Lmdb.Tests;

/// <summary>The compliance cases, and that space is used again and grows up to its limit.</summary>
public sealed class LmdbLogStoreTests : IDisposable
{
    private const string Owner = "\ncluster 00112233-4455-6677-8899-aabbccddeeff\nnode node-1\nincarnation 0000000000000abc";
    private static readonly Ballot Ballot = new(1, 1, new ReplicaId(1));
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(30);
    private readonly LmdbDirectory _place = new();

    public static TheoryData<string> Cases => [.. LogStoreCompliance.Cases.Select(one => one.Name)];

    public void Dispose() => _place.Dispose();

    [Theory]
    [MemberData(nameof(Cases))]
    public Task Lmdb_Case_KeepsThePromise(string name) => LogStoreCompliance.Cases.Single(one => one.Name == name).RunAsync(() => _place.Open());

    /// <summary>The file is full soon, and no write fits any more.</summary>
    [Fact]
    public Task Lmdb_FailedWrite_KeepsThePromise() => LogStoreCompliance.FailedWrite(() => { }).RunAsync(() => _place.Open(new LmdbStorageOptions { MaxBytes = 1 << 20 }));

    [Fact]
    public Task Lmdb_AnotherNode_KeepsThePromise() =>
        LogStoreCompliance.AnotherNode(() => _place.Open(identity: LmdbDirectory.Owner with { Incarnation = 1 })).RunAsync(() => _place.Open());

    /// <summary>A later build must read what this one has written. The record is as in the journal, whose golden bytes these are.</summary>
    [Fact]
    public async Task Append_KnownRecord_IsStoredInTheGoldenBytes()
    {
        await using (LmdbLogStore store = _place.Open())
        {
            await AppendAsync(store, [new LogRecord(new GroupId(1), new PromiseWrite(2, ConfigurationId.First, new Ballot(2, 3, new ReplicaId(2))))]);
        }

        Assert.Equal(
            [
                $"node {Hex("owner")} {Hex("format 2" + Owner)}",
                $"node {Hex("start")} 0000000000000000",
                "records 0000000000000001 bdfafd04cef020bcc294d3380580062d00000000010150000100000001000000020000000000000002000000000000000300000002000000010000000000000000000000000000000000000000000000",
            ],
            Entries());
    }

    [Fact]
    public async Task Append_LargeRecord_IsStoredInPieces()
    {
        await using (LmdbLogStore store = _place.Open())
        {
            await AppendAsync(store, [Accept(1, new byte[9_000])]);
        }

        Assert.Equal(
            [("0000000000000001", 4_064), ("000000000000000100000001", 4_064), ("000000000000000100000002", 984)],
            StoredRecords.Read(_place.File).Select(piece => (Convert.ToHexString(piece.Position), piece.Record.Length)));
    }

    /// <summary>The build that wrote it would take pieces for damage, so it must refuse the file from then on.</summary>
    [Fact]
    public async Task Start_FileOfFormat1_IsReadAndMarkedAnew()
    {
        await _place.Open().DisposeAsync();
        byte[] payload = [.. Enumerable.Range(0, 9_000).Select(number => (byte)number)];
        var record = new ArrayBufferWriter<byte>();
        LogRecordCodec.Write(Accept(1, payload), record);
        StoredRecords.Put(_place.File, [0, 0, 0, 0, 0, 0, 0, 1], record.WrittenSpan.ToArray());
        StoredRecords.Put(_place.File, [.. "owner"u8], Encoding.UTF8.GetBytes("format 1" + Owner), table: "node");
        StoredRecords.Put(_place.File, [.. "start"u8], new byte[sizeof(long)], table: "node");

        await using (LmdbLogStore store = _place.Open())
        {
            Func<LogRecord[], Task> appendAsync = Start(store);
            Assert.Equal(payload, Assert.Single(store.Read(new GroupId(1), new Slot(1), new Slot(1))).Payload.ToArray());
            await appendAsync([Checkpoint(1)]);
        }

        Assert.Equal($"node {Hex("owner")} {Hex("format 2" + Owner)}", Entries()[0]);
        Assert.Single(StoredRecords.Read(_place.File));
    }

    [Fact]
    public async Task Append_FileIsFull_SaysWhatToRaise()
    {
        await using LmdbLogStore store = _place.Open(new LmdbStorageOptions { MaxBytes = 1 << 20 });

        IOException error = await Assert.ThrowsAsync<IOException>(() => AppendAsync(store, [Accept(1, new byte[2 << 20])]));

        Assert.Contains("MaxBytes allows 1048576 bytes. Raise it", error.Message, StringComparison.Ordinal);
    }

    /// <summary>What groups cannot do without is still taken.</summary>
    [Fact]
    public async Task Shortage_LessIsFreeThanTheReserve_IsSaidWhileTheLogGoesOn()
    {
        await using LmdbLogStore store = _place.Open(new LmdbStorageOptions { ReserveBytes = long.MaxValue });

        Assert.Contains(_place.File, store.Shortage, StringComparison.Ordinal);
        await AppendAsync(store, [Accept(1, [1])]);
    }

    /// <summary>Without commands no snapshot is due, so the store has to ask for what makes room.</summary>
    [Fact]
    public async Task Shortage_FileIsNearItsLimit_IsSaidAlsoAfterARestartUntilACheckpointHasMadeRoom()
    {
        var options = new LmdbStorageOptions { MaxBytes = 8 << 20 };
        await using (LmdbLogStore store = _place.Open(options))
        {
            await AppendAsync(store, [Accept(1, [1]) with { Group = GroupId.Directory }, .. Enumerable.Range(1, 20).Select(slot => Accept(slot, new byte[1 << 18]))]);
            Assert.Null(store.Shortage);
            Assert.Empty(store.TakeCheckpointRequests());
        }

        await using (LmdbLogStore store = _place.Open(options))
        {
            await AppendAsync(store, [.. Enumerable.Range(21, 5).Select(slot => Accept(slot, new byte[1 << 18]))]);
            Assert.Contains("MaxBytes allows 8388608", store.Shortage, StringComparison.Ordinal);
            Assert.Equal([new GroupId(1)], store.TakeCheckpointRequests());
            Assert.Empty(store.TakeCheckpointRequests());
        }

        await using LmdbLogStore reopened = _place.Open(options);
        Assert.NotNull(reopened.Shortage);
        await AppendAsync(reopened, [Checkpoint(25)]);
        Assert.Null(reopened.Shortage);
    }

    /// <summary>Four times as much as the file may hold goes through it.</summary>
    [Fact]
    public async Task Append_CheckpointsForLong_SpaceIsUsedAgain()
    {
        var options = new LmdbStorageOptions { MaxBytes = 2 << 20 };
        await using (LmdbLogStore store = _place.Open(options))
        {
            await AppendAsync(store, [.. Enumerable.Range(1, 128).SelectMany(slot => new[] { Accept(slot, new byte[1 << 16]), Checkpoint(slot) })], perAppend: 2);
        }

        await using LmdbLogStore reopened = _place.Open(options);
        List<LogRecord> left = [];
        reopened.Recover(left.Add);
        Assert.Equal(128, Assert.IsType<CheckpointWrite>(Assert.Single(left).Write).Last.Value);
        Assert.InRange(new FileInfo(_place.File).Length, 1, 2 << 20);
    }

    /// <summary>Records of other groups stay behind between those that go, and each fill has larger records than the holes that the one before has left.</summary>
    [Fact]
    public async Task Append_FilledAgainAndAgain_TakesAllThatComesBeforeAShortage()
    {
        await using LmdbLogStore store = _place.Open(new LmdbStorageOptions { MaxBytes = 8 << 20 });
        Func<LogRecord[], Task> appendAsync = Start(store);
        (long slot, int other) = (0, 1);
        foreach (int bytes in new[] { 1 << 16, 1 << 17, 1 << 18, 1 << 19, 1 << 20, 1 << 16 })
        {
            long first = slot;
            while (store.Shortage is null)
            {
                await appendAsync([Accept(++slot, new byte[bytes]), Accept(1, new byte[3_000]) with { Group = new GroupId(++other) }]);
            }

            Assert.InRange((slot - first) * bytes, 4 << 20, 7 << 20);
            await appendAsync([Checkpoint(slot)]);
        }
    }

    /// <summary>LMDB does not give away the pages that the last commit has freed.</summary>
    [Fact]
    public async Task Append_RightBehindACheckpoint_HasTheRoomThatItHasMade()
    {
        await using LmdbLogStore store = _place.Open(new LmdbStorageOptions { MaxBytes = 8 << 20 });

        await AppendAsync(store, [Accept(1, new byte[6 << 20]), Checkpoint(1), Accept(2, new byte[5 << 20])], perAppend: 1);

        Assert.Equal(5 << 20, Assert.Single(store.Read(new GroupId(1), new Slot(2), new Slot(2))).Payload.Length);
    }

    [Fact]
    public async Task Append_MoreThanTheFirstMapHolds_Grows()
    {
        await using (LmdbLogStore store = _place.Open())
        {
            await AppendAsync(store, [.. Enumerable.Range(1, 12).Select(slot => Accept(slot, new byte[2 << 20]))]);
        }

        await using LmdbLogStore reopened = _place.Open();
        List<LogRecord> left = [];
        reopened.Recover(left.Add);
        Assert.Equal(12, left.Count);
    }

    private static string Hex(string text) => Convert.ToHexStringLower(Encoding.UTF8.GetBytes(text));

    /// <summary>What is in the file: table, key and value.</summary>
    private List<string> Entries()
    {
        using var environment = new LightningEnvironment(_place.File, new EnvironmentConfiguration { MaxDatabases = 2 });
        environment.Open(EnvironmentOpenFlags.NoSubDir);
        using LightningTransaction transaction = environment.BeginTransaction(TransactionBeginFlags.ReadOnly);
        var entries = new List<string>();
        foreach (string table in new[] { "node", "records" })
        {
            using LightningCursor cursor = transaction.CreateCursor(transaction.OpenDatabase(table));
            for ((MDBResultCode result, MDBValue key, MDBValue value) = cursor.Next(); result == MDBResultCode.Success; (result, key, value) = cursor.Next())
            {
                entries.Add($"{table} {Convert.ToHexStringLower(key.AsSpan())} {Convert.ToHexStringLower(value.AsSpan())}");
            }
        }

        return entries;
    }

    private static LogRecord Accept(long slot, byte[] payload) =>
        new(new GroupId(1), new AcceptWrite(slot, ConfigurationId.First, Ballot, [new EntryBatch(new Slot(slot), 1, EntryKind.Commands, payload)]));

    /// <summary>A snapshot stands for everything through a slot, and nothing comes behind it.</summary>
    private static LogRecord Checkpoint(long slot)
    {
        var snapshot = new SnapshotInfo(new Slot(slot), ConfigurationId.First, [new Member(new ReplicaId(1), 1, "one", 1)], 1, 1);
        return new(new GroupId(1), new CheckpointWrite(slot, new RecoveredState(ConfigurationId.First, Ballot, Ballot, new Slot(slot), []) { Snapshot = snapshot }, new Slot(slot)));
    }

    /// <summary>Appends to a store that was just opened.</summary>
    private static async Task AppendAsync(LmdbLogStore store, LogRecord[] records, int perAppend = int.MaxValue)
    {
        Func<LogRecord[], Task> appendAsync = Start(store);
        foreach (LogRecord[] some in records.Chunk(perAppend))
        {
            await appendAsync(some);
        }
    }

    /// <summary>Starts a store that was just opened. What it gives appends, waits for the sync, and fails with the store.</summary>
    private static Func<LogRecord[], Task> Start(LmdbLogStore store)
    {
        store.Recover(_ => { });
        var failed = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        SemaphoreSlim synced = new(0);
        store.Start(_ => synced.Release(), failed.SetResult);
        return async records =>
        {
            LogPosition last = store.Append(records);
            while (store.SyncedUpTo.CompareTo(last) < 0)
            {
                Task reported = synced.WaitAsync();
                if (await Task.WhenAny(reported, failed.Task).WaitAsync(Bound) == failed.Task)
                {
                    throw await failed.Task;
                }
            }
        };
    }
}
