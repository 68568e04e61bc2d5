using Dike.Sql.Engine;
using Dike.Sql.Statements;
using DuckDB.NET.Native;

namespace Dike.Sql.Output;

/// <summary>Runs a query into a Parquet file. DuckDB writes it in the private folder, which is all that it can reach.</summary>
internal static class ParquetResult
{
    public static async Task WriteAsync(Database database, Query query, string folder, Stream output, CancellationToken cancellationToken)
    {
        string path = Path.Join(folder, "result.parquet");

        // A dictionary would have one entry for 0.0 and -0.0.
        string encoding = query.Columns.Any(column => HasReal(column.Type)) ? ", dictionary_size_limit 0" : "";
        database.Execute($"copy ({query.CastTo(ExactType)}) to {SqlText.Literal(path)} (format parquet{encoding})");
        await using FileStream file = File.OpenRead(path);
        await file.CopyToAsync(output, cancellationToken);
    }

    private static bool HasReal(SqlType type) => type.IsReal || type.Children.Any(child => HasReal(child.Type));

    /// <summary>
    /// A type that Spark and pandas read. Spark refuses UUIDs, nanoseconds and times of day. DuckDB would write an integer of 128 bits, such as
    /// any sum, as a double, and an interval in milliseconds.
    /// </summary>
    private static string ExactType(SqlType type) => type.Id switch
    {
        _ when type.IsNamed => "VARCHAR",
        DuckDBType.Boolean or DuckDBType.TinyInt or DuckDBType.SmallInt or DuckDBType.Integer or DuckDBType.BigInt or DuckDBType.Float
            or DuckDBType.Double or DuckDBType.Blob or DuckDBType.Date or DuckDBType.Timestamp or DuckDBType.TimestampTz => type.Id.ToString(),
        DuckDBType.UnsignedTinyInt or DuckDBType.UnsignedSmallInt or DuckDBType.UnsignedInteger => "BIGINT",
        DuckDBType.UnsignedBigInt or DuckDBType.HugeInt or DuckDBType.UnsignedHugeInt => "DECIMAL(38,0)",
        DuckDBType.Decimal => type.Digits.ToString(),
        DuckDBType.TimestampS or DuckDBType.TimestampMs or DuckDBType.TimestampNs => "TIMESTAMP",
        _ => type.IsJson ? "JSON" : "VARCHAR",
    };
}
