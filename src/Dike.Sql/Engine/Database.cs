using DuckDB.NET.Native;
using static DuckDB.NET.Native.NativeMethods;
using static System.FormattableString;

namespace Dike.Sql.Engine;

/// <summary>DuckDB in memory, with one connection. Its settings are locked, and it can reach no file outside its folder and no network.</summary>
/// <remarks>Methods throw <see cref="SqlException"/>.</remarks>
internal sealed class Database : IDisposable
{
    /// <summary>A thread needs about half of this for a join or a sort that spills.</summary>
    private const long BytesPerThread = 256 << 20;

    private readonly DuckDBDatabase _database;

    public Database(string folder, long memoryBytes)
    {
        Functions = new OwnFunctions(this);
        _database = Open(
        [
            ("autoinstall_known_extensions", "false"),
            ("autoload_known_extensions", "false"),
            ("allow_community_extensions", "false"),
            ("allow_persistent_secrets", "false"),
            ("temp_directory", Path.Join(folder, "spill")),
            ("memory_limit", Invariant($"{memoryBytes}B")),
            ("threads", Invariant($"{Math.Clamp(memoryBytes / BytesPerThread, 1, Environment.ProcessorCount)}")),
        ]);
        if (Startup.DuckDBConnect(_database, out DuckDBNativeConnection connection) != DuckDBState.Success)
        {
            throw new SqlException("DuckDB has refused a connection.");
        }

        Connection = connection;
        MemoryBytes = memoryBytes;
        Execute($"""
            set errors_as_json = true;
            set TimeZone = 'UTC';
            set Calendar = 'gregorian';
            set allowed_directories = [{SqlText.Literal(folder)}];
            set enable_external_access = false;
            set lock_configuration = true
            """);
        Arithmetic = new Arithmetic(Functions);
    }

    /// <summary>Takes some rows of a result. The vectors are valid until it returns.</summary>
    public delegate void RowsReceiver(ValueVector[] columns, int rows);

    public DuckDBNativeConnection Connection { get; }

    public long MemoryBytes { get; }

    public OwnFunctions Functions { get; }

    public Arithmetic Arithmetic { get; }

    /// <summary>Runs statements of the tool's own.</summary>
    public void Execute(string sql)
    {
        DuckDBState state = Query.DuckDBQuery(Connection, sql, out DuckDBResult result);
        try
        {
            Require(state == DuckDBState.Success ? null : Query.DuckDBResultError(ref result));
        }
        finally
        {
            result.Close();
        }
    }

    /// <summary>Binds a query without running it, and returns its columns.</summary>
    public SqlField[] Describe(string sql)
    {
        using DuckDBPreparedStatement prepared = PrepareQuery(sql);
        return ColumnsOf(prepared);
    }

    /// <summary>The caller disposes of it.</summary>
    public DuckDBLogicalType OpenType(string type)
    {
        using DuckDBPreparedStatement prepared = PrepareQuery($"select null::{type}");
        return NativeCalls.ColumnType(prepared, 0);
    }

    /// <summary>Runs a query whose only column has strings, and no nulls.</summary>
    public List<string> ReadTexts(string sql)
    {
        List<string> texts = [];
        Read(sql, (columns, rows) => texts.AddRange(Enumerable.Range(0, rows).Select(columns[0].GetText)));
        return texts;
    }

    /// <summary>Runs a query, and passes on its rows as they come.</summary>
    public void Read(string sql, RowsReceiver take)
    {
        using DuckDBPreparedStatement prepared = PrepareQuery(sql);
        SqlType[] types = Array.ConvertAll(ColumnsOf(prepared), column => column.Type);
        DuckDBState state = PreparedStatements.DuckDBExecutePreparedStreaming(prepared, out DuckDBResult result);
        try
        {
            while (state == DuckDBState.Success)
            {
                using DuckDBDataChunk chunk = Query.DuckDBFetchChunk(result);
                if (chunk.IsInvalid)
                {
                    break;
                }

                int rows = (int)DataChunks.DuckDBDataChunkGetSize(chunk);
                take(ValueVector.AllOf(chunk, types, rows), rows);
            }

            Require(Query.DuckDBResultError(ref result));
        }
        finally
        {
            result.Close();
        }
    }

    public void Dispose()
    {
        Connection.Dispose();
        _database.Dispose();
    }

    private static DuckDBDatabase Open((string Name, string Value)[] settings)
    {
        using DuckDBConfig config = CreateConfig();
        foreach ((string name, string value) in settings)
        {
            if (Configuration.DuckDBSetConfig(config, name, value) != DuckDBState.Success)
            {
                throw new SqlException($"DuckDB has refused the setting {name} = {value}.");
            }
        }

        DuckDBState state = Startup.DuckDBOpen(null, out DuckDBDatabase database, config, out string error);
        return state == DuckDBState.Success ? database : throw SqlException.Of(error);
    }

    /// <summary>Is the first call of the library.</summary>
    private static DuckDBConfig CreateConfig()
    {
        try
        {
            _ = Configuration.DuckDBCreateConfig(out DuckDBConfig config);
            return config;
        }
        catch (DllNotFoundException error)
        {
            throw new IOException(
                "DuckDB's library cannot be loaded. On Linux it needs glibc, which Alpine lacks. Run dike sql on another system, such as in a "
                + $"Debian container. {error.Message}",
                error);
        }
    }

    private static SqlField[] ColumnsOf(DuckDBPreparedStatement prepared) =>
    [
        .. from index in Enumerable.Range(0, (int)NativeCalls.ColumnCount(prepared))
           let name = NativeCalls.TakeString(NativeCalls.ColumnName(prepared, index))!
           select new SqlField(name, SqlType.Take(NativeCalls.ColumnType(prepared, index))),
    ];

    private void Require(string? error)
    {
        string? failure = Functions.TakeCastFailure();
        if ((string.IsNullOrEmpty(error) ? failure : error) is { } message)
        {
            throw SqlException.Of(message);
        }
    }

    private DuckDBPreparedStatement PrepareQuery(string sql)
    {
        SqlException? fault = null;
        DuckDBState state = PreparedStatements.DuckDBPrepare(Connection, sql, out DuckDBPreparedStatement prepared);
        string? failure = Functions.TakeCastFailure();
        if (state != DuckDBState.Success)
        {
            fault = SqlException.Of(PreparedStatements.DuckDBPrepareError(prepared));
        }
        else if (failure is not null)
        {
            fault = new SqlException(failure);
        }
        else if (NativeCalls.TypeOf(prepared) != NativeCalls.SelectStatement)
        {
            fault = new SqlException("dike sql only reads, and this statement is not a query.");
        }
        else if (PreparedStatements.DuckDBParams(prepared) > 0)
        {
            fault = new SqlException("The statement has a parameter, such as ? or $1. Write its value in its place.");
        }

        if (fault is not null)
        {
            prepared.Dispose();
            throw fault;
        }

        return prepared;
    }
}
