using System.Buffers.Binary;
using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Storage.Lmdb.Tests;

/// <summary>A record that the disk has damaged costs the payload of commands, if nothing else of it is damaged, and otherwise the whole log; never is a wrong one given back.</summary>
public sealed class LmdbDamageTests : IDisposable
{
    private const int FirstAt = StoredRecords.HeaderBytes + (2 * 32);
    private const int SecondAt = FirstAt + 100;
    private const int EndAt = SecondAt + 50;
    private readonly LmdbDirectory _place = new();

    public void Dispose() => _place.Dispose();

    [Theory]
    [InlineData(FirstAt, true, false)]
    [InlineData(SecondAt - 1, true, false)]
    [InlineData(SecondAt, false, true)]
    [InlineData(EndAt - 1, false, true)]
    [InlineData(EndAt, false, false)]
    public async Task Recover_PayloadOfCommandsDamaged_LosesJustThat(int at, bool isFirstLost, bool isSecondLost)
    {
        EntryBatch first = Batch(7, EntryKind.Commands, 100);
        EntryBatch second = Batch(8, EntryKind.Commands, 50);
        await WriteAsync(first, second);
        Change(record => record[at] ^= 1);

        LogRecord read = Assert.Single(await RecoverAsync());

        Assert.Equal<EntryBatch>([isFirstLost ? Lost(first) : first, isSecondLost ? Lost(second) : second], Assert.IsType<AcceptWrite>(read.Write).Batches);
        Assert.Equal(isFirstLost || isSecondLost, read.Damage is not null);
        if (read.Damage is { } damage)
        {
            Assert.Equal((_place.File, true), (damage.Path, damage.IsLoss));
            Assert.Contains($"position 1 in '{_place.File}' cannot be used: the payload of group 3 slots {(isFirstLost ? "7..7" : "8..8")} is damaged", damage.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(21)]
    [InlineData(StoredRecords.HeaderBytes - 1)]
    [InlineData(StoredRecords.HeaderBytes)]
    [InlineData(FirstAt - 1)]
    public async Task Recover_AnythingElseDamaged_IsRefusedAsALoss(int at)
    {
        await WriteAsync(Batch(7, EntryKind.Commands, 100), Batch(8, EntryKind.Commands, 50));
        Change(record => record[at] ^= 1);

        Assert.True((await RefusedAsync()).IsLoss);
    }

    /// <summary>Who ends a configuration must be known before anybody can be asked.</summary>
    [Fact]
    public async Task Recover_StopSignDamaged_IsRefusedAsALoss()
    {
        await WriteAsync(Batch(7, EntryKind.StopSign, 100));
        Change(record => record[StoredRecords.PayloadsAt(record)] ^= 1);

        LogDamagedException refused = await RefusedAsync();

        Assert.True(refused.IsLoss);
        Assert.Contains("group 3 slots 7..7 has a payload whose checksum does not fit", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recover_RecordCutOrOutOfPlace_IsRefusedAsALoss()
    {
        await WriteAsync(Batch(7, EntryKind.Commands, 100));
        (byte[] position, byte[] record) = Assert.Single(StoredRecords.Read(_place.File));

        StoredRecords.Put(_place.File, position, record[..^8]);
        Assert.True((await RefusedAsync()).IsLoss);

        StoredRecords.Put(_place.File, position, record);
        StoredRecords.Put(_place.File, new byte[sizeof(long)], record);
        Assert.True((await RefusedAsync()).IsLoss);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    [InlineData(4, true)]
    public async Task Recover_PieceOverwrittenOrAdded_IsNeverTakenForWhole(byte piece, bool isRefused)
    {
        await WriteAsync(Batch(7, EntryKind.Commands, 9_000));

        StoredRecords.Put(_place.File, [0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, piece], new byte[4_064]);

        Assert.True((isRefused ? await RefusedAsync() : Assert.Single(await RecoverAsync()).Damage)?.IsLoss);
    }

    /// <summary>An older build must not have the node give up what a newer one can read.</summary>
    [Theory]
    [InlineData(20, "unknown kind 77")]
    [InlineData(21, "version 77, this build reads version 1")]
    public async Task Recover_RecordOfALaterRelease_IsRefusedButNoLoss(int at, string reason)
    {
        await WriteAsync(Batch(7, EntryKind.Commands, 100));
        Change(record =>
        {
            record[at] = 77;
            BinaryPrimitives.WriteUInt64LittleEndian(record, XxHash3.HashToUInt64(record.AsSpan(sizeof(ulong)..StoredRecords.HeaderBytes)));
        });

        LogDamagedException refused = await RefusedAsync();

        Assert.False(refused.IsLoss);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    private static EntryBatch Batch(long slot, EntryKind kind, int bytes) => new(new Slot(slot), 1, kind, Enumerable.Range(1, bytes).Select(i => (byte)(i + slot)).ToArray());

    private static EntryBatch Lost(EntryBatch batch) => batch with { Payload = default, Lost = new LostPayload(batch.Payload.Length, XxHash3.HashToUInt64(batch.Payload.Span)) };

    private async Task WriteAsync(params EntryBatch[] batches)
    {
        await using LmdbLogStore store = _place.Open();
        store.Recover(_ => { });
        store.Start(_ => { }, _ => { });
        store.Append([new LogRecord(new GroupId(3), new AcceptWrite(1, ConfigurationId.First, new Ballot(1, 1, new ReplicaId(1)), [.. batches]))]);
    }

    /// <summary>Changes the one record that there is.</summary>
    private void Change(Action<byte[]> change)
    {
        (byte[] position, byte[] record) = Assert.Single(StoredRecords.Read(_place.File));
        change(record);
        StoredRecords.Put(_place.File, position, record);
    }

    private async Task<List<LogRecord>> RecoverAsync()
    {
        await using LmdbLogStore store = _place.Open();
        List<LogRecord> records = [];
        store.Recover(records.Add);
        return records;
    }

    private Task<LogDamagedException> RefusedAsync() => Assert.ThrowsAsync<LogDamagedException>(RecoverAsync);
}
