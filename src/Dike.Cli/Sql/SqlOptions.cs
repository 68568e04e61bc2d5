namespace Dike.Cli.Sql;

internal enum SqlFormat
{
    Table,
    Csv,
    JsonLines,
    Parquet,
}

/// <summary>The command line of <c>sql</c>, without the connection. The statement is null for a prompt.</summary>
internal sealed record SqlOptions(string? Statement, SqlFormat Format, long MemoryBytes)
{
    public string? Output { get; init; }

    public bool HasDecimalComma { get; init; }

    public string? Backup { get; init; }

    public string? ErasedIn { get; init; }

    /// <summary>Empty for all rings.</summary>
    public string[] Rings { get; init; } = [];
}
