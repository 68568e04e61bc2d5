namespace Dike;

/// <summary>How the source of an import was written.</summary>
public enum DikeImportFormat
{
    /// <summary>CSV or JSON lines. A file that could be in PostgreSQL's text format is refused.</summary>
    Detect = 0,

    /// <summary>CSV with any separator. A backslash is an ordinary character.</summary>
    Csv = 1,

    /// <summary>PostgreSQL's <c>COPY</c> with <c>CSV HEADER</c>. It has no titles or totals, and an empty cell without quotes is null.</summary>
    Postgres = 2,

    /// <summary>PostgreSQL's <c>COPY</c> in its text format with <c>HEADER</c>: tabs, backslash escapes, and <c>\N</c> for null.</summary>
    PostgresText = 3,
}
