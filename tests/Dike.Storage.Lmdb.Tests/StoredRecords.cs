using System.Buffers.Binary;
using LightningDB;

namespace Dike.Storage.Lmdb.Tests;

/// <summary>The records in a file that no store has open, large ones piece by piece: read, and changed as a bad disk does.</summary>
internal static class StoredRecords
{
    /// <summary>How long the header of a record is; its outline follows, then its payloads.</summary>
    public const int HeaderBytes = 80;
    private const int OutlineLengthAt = 76;

    public static int PayloadsAt(byte[] record) => HeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(record.AsSpan(OutlineLengthAt));

    public static List<(byte[] Position, byte[] Record)> Read(string file)
    {
        using LightningEnvironment environment = Open(file);
        using LightningTransaction transaction = environment.BeginTransaction(TransactionBeginFlags.ReadOnly);
        using LightningCursor cursor = transaction.CreateCursor(transaction.OpenDatabase("records"));
        var records = new List<(byte[] Position, byte[] Record)>();
        for ((MDBResultCode result, MDBValue key, MDBValue value) = cursor.Next(); result == MDBResultCode.Success; (result, key, value) = cursor.Next())
        {
            records.Add((key.CopyToNewArray(), value.CopyToNewArray()));
        }

        return records;
    }

    public static void Put(string file, byte[] key, byte[] value, string table = "records")
    {
        using LightningEnvironment environment = Open(file);
        using LightningTransaction transaction = environment.BeginTransaction();
        Assert.Equal(MDBResultCode.Success, transaction.Put(transaction.OpenDatabase(table), key, value));
        Assert.Equal(MDBResultCode.Success, transaction.Commit());
    }

    private static LightningEnvironment Open(string file)
    {
        var environment = new LightningEnvironment(file, new EnvironmentConfiguration { MaxDatabases = 2 });
        environment.Open(EnvironmentOpenFlags.NoSubDir);
        return environment;
    }
}
