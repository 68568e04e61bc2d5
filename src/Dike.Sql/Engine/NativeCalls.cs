using System.Runtime.InteropServices;
using DuckDB.NET.Native;

namespace Dike.Sql.Engine;

/// <summary>The parts of DuckDB's C API that DuckDB.NET does not bind, or not for callbacks.</summary>
internal static unsafe partial class NativeCalls
{
    public const int SelectStatement = 1;

    private const string Library = "duckdb";

    /// <summary>Reads a string that the caller must free.</summary>
    public static string? TakeString(nint text)
    {
        string? read = Marshal.PtrToStringUTF8(text);
        NativeMethods.Helpers.DuckDBFree(text);
        return read;
    }

    [LibraryImport(Library, EntryPoint = "duckdb_logical_type_get_alias")]
    public static partial nint AliasOf(DuckDBLogicalType type);

    [LibraryImport(Library, EntryPoint = "duckdb_prepared_statement_type")]
    public static partial int TypeOf(DuckDBPreparedStatement statement);

    [LibraryImport(Library, EntryPoint = "duckdb_prepared_statement_column_count")]
    public static partial long ColumnCount(DuckDBPreparedStatement statement);

    [LibraryImport(Library, EntryPoint = "duckdb_prepared_statement_column_name")]
    public static partial nint ColumnName(DuckDBPreparedStatement statement, long column);

    [LibraryImport(Library, EntryPoint = "duckdb_prepared_statement_column_logical_type")]
    public static partial DuckDBLogicalType ColumnType(DuckDBPreparedStatement statement, long column);

    [LibraryImport(Library, EntryPoint = "duckdb_logical_type_set_alias", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void SetAlias(DuckDBLogicalType type, string alias);

    [LibraryImport(Library, EntryPoint = "duckdb_register_logical_type")]
    public static partial DuckDBState RegisterType(DuckDBNativeConnection connection, DuckDBLogicalType type, nint info);

    [LibraryImport(Library, EntryPoint = "duckdb_create_cast_function")]
    public static partial nint CreateCast();

    [LibraryImport(Library, EntryPoint = "duckdb_cast_function_set_source_type")]
    public static partial void SetCastSource(nint cast, DuckDBLogicalType type);

    [LibraryImport(Library, EntryPoint = "duckdb_cast_function_set_target_type")]
    public static partial void SetCastTarget(nint cast, DuckDBLogicalType type);

    [LibraryImport(Library, EntryPoint = "duckdb_cast_function_set_implicit_cast_cost")]
    public static partial void SetCastCost(nint cast, long cost);

    [LibraryImport(Library, EntryPoint = "duckdb_cast_function_set_function")]
    public static partial void SetCastBody(nint cast, delegate* unmanaged[Cdecl]<nint, ulong, nint, nint, byte> body);

    [LibraryImport(Library, EntryPoint = "duckdb_cast_function_set_extra_info")]
    public static partial void SetCastState(nint cast, nint state, delegate* unmanaged[Cdecl]<nint, void> free);

    [LibraryImport(Library, EntryPoint = "duckdb_cast_function_get_extra_info")]
    public static partial nint CastState(nint call);

    [LibraryImport(Library, EntryPoint = "duckdb_cast_function_set_error", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void FailCast(nint call, string message);

    [LibraryImport(Library, EntryPoint = "duckdb_register_cast_function")]
    public static partial DuckDBState RegisterCast(DuckDBNativeConnection connection, nint cast);

    [LibraryImport(Library, EntryPoint = "duckdb_destroy_cast_function")]
    public static partial void DestroyCast(ref nint cast);

    [LibraryImport(Library, EntryPoint = "duckdb_create_scalar_function")]
    public static partial nint CreateFunction();

    [LibraryImport(Library, EntryPoint = "duckdb_scalar_function_set_name", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void SetFunctionName(nint function, string name);

    [LibraryImport(Library, EntryPoint = "duckdb_scalar_function_add_parameter")]
    public static partial void AddParameter(nint function, DuckDBLogicalType type);

    [LibraryImport(Library, EntryPoint = "duckdb_scalar_function_set_return_type")]
    public static partial void SetResult(nint function, DuckDBLogicalType type);

    [LibraryImport(Library, EntryPoint = "duckdb_scalar_function_set_function")]
    public static partial void SetFunctionBody(nint function, delegate* unmanaged[Cdecl]<nint, nint, nint, void> body);

    [LibraryImport(Library, EntryPoint = "duckdb_scalar_function_set_extra_info")]
    public static partial void SetFunctionState(nint function, nint state, delegate* unmanaged[Cdecl]<nint, void> free);

    [LibraryImport(Library, EntryPoint = "duckdb_scalar_function_get_extra_info")]
    public static partial nint FunctionState(nint call);

    [LibraryImport(Library, EntryPoint = "duckdb_scalar_function_set_error", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void FailFunction(nint call, string message);

    [LibraryImport(Library, EntryPoint = "duckdb_register_scalar_function")]
    public static partial DuckDBState RegisterFunction(DuckDBNativeConnection connection, nint function);

    [LibraryImport(Library, EntryPoint = "duckdb_destroy_scalar_function")]
    public static partial void DestroyFunction(ref nint function);

    [LibraryImport(Library, EntryPoint = "duckdb_data_chunk_get_size")]
    public static partial ulong RowsOf(nint chunk);

    [LibraryImport(Library, EntryPoint = "duckdb_data_chunk_get_vector")]
    public static partial nint VectorOf(nint chunk, ulong column);
}
