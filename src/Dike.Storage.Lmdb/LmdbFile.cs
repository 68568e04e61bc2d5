using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Dike.Paxos;
using LightningDB;

namespace Dike.Storage.Lmdb;

/// <summary>
/// The one file of a node's log in LMDB: the table <c>records</c> with the <see cref="RecordPieces"/>, and the table <c>node</c>, which says whose it is and where the last run began. A change is
/// one transaction, synced when it returns. Changed by one thread at a time: opener, then the store's own.
/// </summary>
internal sealed class LmdbFile : IDisposable
{
    private const string StoreName = "lmdb";
    private const string FileName = "log.lmdb";
    private const string Format = "format 2";

    /// <summary>Had each record in one piece. It is read as it is, and marked anew before a record is written.</summary>
    private const string OlderFormat = "format 1";
    private const long FirstMapBytes = 16 << 20;
    private const long MapUnit = 64 << 10;
    private static readonly byte[] OwnerKey = "owner"u8.ToArray();
    private static readonly byte[] StartKey = "start"u8.ToArray();
    private readonly string _path;
    private readonly string _owner;
    private readonly long _maxBytes;
    private readonly long _reserveBytes;
    private readonly LightningEnvironment _environment;
    private readonly ArrayBufferWriter<byte> _record = new();

    // Held by who reads, and by who moves or ends the map: LMDB allows neither during a transaction.
    private readonly Lock _mapGate = new();
    private bool _isClosed;
    private LightningDatabase? _node;
    private LightningDatabase? _records;
    private long _usedBytes;

    private LmdbFile(string path, StoreIdentity identity, LmdbStorageOptions options)
    {
        _path = path;
        _owner = $"cluster {identity.ClusterId}\nnode {identity.NodeName}\nincarnation {identity.Incarnation:x16}";
        _maxBytes = options.MaxBytes / MapUnit * MapUnit;
        _reserveBytes = options.ReserveBytes;
        _environment = new LightningEnvironment(path, new EnvironmentConfiguration { MapSize = Math.Min(FirstMapBytes, _maxBytes), MaxDatabases = 2 });
    }

    /// <summary>The position behind which the last run began to append; null if there was none.</summary>
    public long? LastStart { get; private set; }

    /// <summary>Whether the records have come within the reserve of what the file may hold. Safe to read from any thread.</summary>
    public bool IsNearLimit => Interlocked.Read(ref _usedBytes) > _maxBytes - Math.Min(_reserveBytes, _maxBytes / 4);

    /// <summary>Why there is no space for more commands, or null. Safe to read from any thread.</summary>
    public string? Shortage => IsNearLimit
        ? $"There is no space for more in '{_path}': its records take {Interlocked.Read(ref _usedBytes)} bytes, {nameof(LmdbStorageOptions.MaxBytes)} allows {_maxBytes}. Raise it unless snapshots make room."
        : DiskShortage;

    /// <summary>Asked of the disk each time: the first write that it refuses ends the node.</summary>
    private string? DiskShortage
    {
        get
        {
            try
            {
                (long free, long total) = Files.DiskSpace.Of(Path.GetDirectoryName(_path)!);

                // Some file systems do not say how much they have.
                return free < _reserveBytes && total > 0 ? $"There is no space for more in '{_path}': {free} bytes are free, {_reserveBytes} are kept in reserve." : null;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // A disk that is in trouble says so to the next write, or to the probe.
                return null;
            }
        }
    }

    /// <summary>Opens the file of a node, or makes it in a directory that never had a log.</summary>
    /// <exception cref="LogDamagedException">It is missing, damaged, or belongs to another node or format, or another store keeps this node's log.</exception>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static LmdbFile Open(DataDirectory directory, StoreIdentity identity, LmdbStorageOptions options)
    {
        bool isKnown = StoreMark.IsSet(directory, StoreName);
        string path = Path.Combine(directory.Location, FileName);
        if (isKnown && !File.Exists(path))
        {
            throw Gone(path);
        }

        RequireLibrary();
        LmdbFile? file = null;
        try
        {
            file = new LmdbFile(path, identity, options);
            Files.OwnerOnly.Restrict(path);
            file._environment.Open(
                EnvironmentOpenFlags.NoSubDir | EnvironmentOpenFlags.NoThreadLocalStorage, UnixAccessMode.OwnerRead | UnixAccessMode.OwnerWrite);
            file.CheckOwner(isKnown);
            if (!isKnown)
            {
                // Behind the file's first sync, and before its first record: it also makes the file's name durable, which stands in the same directory.
                StoreMark.Set(directory, StoreName);
            }

            return file;
        }
        catch (LightningException error)
        {
            file?.Dispose();

            // The package wraps what LMDB says of a file that it cannot open.
            LightningException cause = error.InnerException as LightningException ?? error;
            throw new LogDamagedException($"The LMDB file '{path}' cannot be opened: it is damaged, or this user may not write it. {cause.Message}. Nothing was changed.", path, 0, error)
            {
                // A node that never had a log has lost none: the file is somebody else's.
                IsLoss = isKnown && IsDamage((MDBResultCode)cause.StatusCode),
            };
        }
        catch
        {
            file?.Dispose();
            throw;
        }
    }

    /// <summary>Reads every record with its position, in order. One that lacks nothing but the payload of commands comes without it.</summary>
    /// <exception cref="LogDamagedException">One cannot be read.</exception>
    public void ReadAll(Action<LogPosition, LogRecord> visit)
    {
        using LightningTransaction transaction = _environment.BeginTransaction(TransactionBeginFlags.ReadOnly);
        using LightningCursor cursor = transaction.CreateCursor(_records!);
        var record = new ArrayBufferWriter<byte>();
        LogPosition last = default;
        MDBResultCode result = cursor.First().resultCode;
        while (result == MDBResultCode.Success)
        {
            // LMDB has no checksums for the keys.
            ReadOnlySpan<byte> key = cursor.GetCurrent().key.AsSpan();
            LogPosition position = key.Length == sizeof(long) ? new(BinaryPrimitives.ReadInt64BigEndian(key)) : default;
            if (position.CompareTo(last) <= 0)
            {
                throw Damaged($"a record at position {position} comes behind position {last}", isLoss: true);
            }

            last = position;
            record.ResetWrittenCount();
            result = RecordPieces.Read(cursor, position.Value, record);
            if (result is MDBResultCode.Success or MDBResultCode.NotFound)
            {
                visit(position, LogRecordCodec.Recover(record.WrittenSpan.ToArray(), position, _path));
            }
        }

        if (result != MDBResultCode.NotFound)
        {
            throw Damaged($"its records cannot be read ({result})", IsDamage(result));
        }
    }

    /// <summary>Some entries of the record at a position, see <see cref="LogRecordCodec.ReadEntries"/>; none if it is gone. Safe to call from any thread.</summary>
    /// <exception cref="IOException">LMDB cannot look for it.</exception>
    public IReadOnlyList<EntryBatch> Read(LogPosition position, GroupId group, Slot first, Slot last)
    {
        try
        {
            var record = new ArrayBufferWriter<byte>();
            lock (_mapGate)
            {
                // A failed write closes the file while others still read.
                using LightningTransaction? transaction = _isClosed ? null : _environment.BeginTransaction(TransactionBeginFlags.ReadOnly);
                using LightningCursor? cursor = transaction?.CreateCursor(_records!);
                if (cursor?.Set(RecordPieces.Key(position.Value)) != MDBResultCode.Success
                    || RecordPieces.Read(cursor, position.Value, record) is not (MDBResultCode.Success or MDBResultCode.NotFound))
                {
                    return [];
                }
            }

            return LogRecordCodec.ReadEntries(record.WrittenSpan, group, first, last);
        }
        catch (LightningException error)
        {
            throw new IOException($"The LMDB file '{_path}' could not be read ({(MDBResultCode)error.StatusCode}).", error);
        }
    }

    /// <summary>Notes the position behind which this run appends, and its format.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void NoteStart(long position)
    {
        Commit(transaction => PutOwner(transaction) is not MDBResultCode.Success and var failure ? failure : transaction.Put(_node!, StartKey, RecordPieces.Key(position)));
        LastStart = position;
    }

    /// <summary>Writes records behind each other and deletes others, all or nothing; synced when this returns.</summary>
    /// <param name="first">The position of the first record.</param>
    /// <param name="records">The records.</param>
    /// <param name="released">The positions of those that nobody needs any more once these are there.</param>
    /// <exception cref="IOException">It could not be written or synced, or the file would be too large.</exception>
    public void Write(long first, IReadOnlyList<LogRecord> records, IReadOnlyList<LogPosition> released) => Commit(transaction =>
    {
        MDBResultCode result = MDBResultCode.Success;
        for (int i = 0; i < records.Count && result == MDBResultCode.Success; i++)
        {
            _record.ResetWrittenCount();
            LogRecordCodec.Write(records[i], _record);
            result = RecordPieces.Append(transaction, _records!, first + i, _record.WrittenSpan);
        }

        for (int i = 0; i < released.Count && result == MDBResultCode.Success; i++)
        {
            result = RecordPieces.Delete(transaction, _records!, released[i].Value);
        }

        return result;
    });

    public void Dispose()
    {
        lock (_mapGate)
        {
            _isClosed = true;
            _environment.Dispose();
        }
    }

    /// <summary>Loads LMDB before an environment is made: where that fails for want of the library, its finalizer ends the process.</summary>
    private static void RequireLibrary()
    {
        try
        {
            NativeLibrary.Load("lmdb", typeof(LightningEnvironment).Assembly, null);
        }
        catch (DllNotFoundException error)
        {
            throw new IOException($"LMDB's own library cannot be loaded. On Linux the one that comes with the package needs glibc 2.38; docs/reference/platforms.md says what to do on an older system. {error.Message}", error);
        }
    }

    private static LogDamagedException Gone(string path) => new(
        $"The LMDB file '{path}' is gone, and with it the votes of this node. Restore the whole data directory, or start the node with an empty one, so that it comes back as a new member. Nothing was changed.",
        path,
        0)
    {
        IsLoss = true,
    };

    private static bool IsDamage(MDBResultCode result) => result is MDBResultCode.Corrupted or MDBResultCode.PageNotFound or MDBResultCode.Invalid;

    private MDBResultCode PutOwner(LightningTransaction transaction) => transaction.Put(_node!, OwnerKey, Encoding.UTF8.GetBytes($"{Format}\n{_owner}"));

    private void CheckOwner(bool isKnown)
    {
        using LightningTransaction transaction = _environment.BeginTransaction();
        var made = new DatabaseConfiguration { Flags = DatabaseOpenFlags.Create };
        _node = transaction.OpenDatabase("node", made);
        _records = transaction.OpenDatabase("records", made);
        if (!transaction.TryGet(_node, OwnerKey, out byte[]? found) || found is null)
        {
            (isKnown ? throw Gone(_path) : PutOwner(transaction)).ThrowOnError();
        }
        else
        {
            string[] parts = Encoding.UTF8.GetString(found).Split('\n', 2);
            if (parts is not [Format or OlderFormat, string owner])
            {
                throw Damaged($"it has {parts[0]}, this build reads {Format}");
            }

            if (owner != _owner)
            {
                throw Damaged($"it belongs to {owner.ReplaceLineEndings(", ")}, but this is {_owner.ReplaceLineEndings(", ")}");
            }
        }

        LastStart = transaction.TryGet(_node, StartKey, out byte[]? start) ? BinaryPrimitives.ReadInt64BigEndian(start) : null;
        _usedBytes = UsedBytes(transaction);
        transaction.Commit().ThrowOnError();
    }

    /// <summary>What the pages of the records take. The file's length says nothing: it does not shrink, and its free pages are used again.</summary>
    private long UsedBytes(LightningTransaction transaction)
    {
        Stats stats = transaction.GetStats(_records!);
        return (stats.BranchPages + stats.LeafPages + stats.OverflowPages) * stats.PageSize;
    }

    /// <summary>Carries out a change. A full map is no failure of the disk: nothing of the change was written, so room is made and the change done again.</summary>
    private void Commit(Func<LightningTransaction, MDBResultCode> change)
    {
        MDBResultCode result;
        while ((result = TryCommit(change)) == MDBResultCode.MapFull && _environment.Info.MapSize < _maxBytes)
        {
            lock (_mapGate)
            {
                _environment.MapSize = Math.Min(2 * _environment.Info.MapSize / MapUnit * MapUnit, _maxBytes);
            }
        }

        if (result == MDBResultCode.MapFull)
        {
            // Pages that a commit has freed are held back until another one has followed it, and while somebody reads them.
            lock (_mapGate)
            {
                result = TryCommit(PutOwner) is not MDBResultCode.Success and var failure ? failure : TryCommit(change);
            }
        }

        if (result != MDBResultCode.Success)
        {
            throw new IOException(result == MDBResultCode.MapFull
                ? $"The LMDB file '{_path}' is full: {nameof(LmdbStorageOptions.MaxBytes)} allows {_maxBytes} bytes. Raise it and start the node again."
                : $"The LMDB file '{_path}' could not be written ({result}).");
        }
    }

    private MDBResultCode TryCommit(Func<LightningTransaction, MDBResultCode> change)
    {
        try
        {
            using LightningTransaction transaction = _environment.BeginTransaction();
            MDBResultCode result = change(transaction);
            if (result != MDBResultCode.Success)
            {
                return result;
            }

            long used = UsedBytes(transaction);
            result = transaction.Commit();
            if (result == MDBResultCode.Success)
            {
                Interlocked.Exchange(ref _usedBytes, used);
            }

            return result;
        }
        catch (LightningException error)
        {
            throw new IOException($"The LMDB file '{_path}' could not be written ({(MDBResultCode)error.StatusCode}).", error);
        }
    }

    private LogDamagedException Damaged(string fault, bool isLoss = false) =>
        new($"The LMDB file '{_path}' cannot be used: {fault}. Restore the data directory. Nothing was changed.", _path, 0) { IsLoss = isLoss };
}
