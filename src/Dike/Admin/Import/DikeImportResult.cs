namespace Dike;

/// <summary>The numbers of an import, over all its runs.</summary>
public sealed record DikeImportResult
{
    /// <summary>The rows in the source.</summary>
    public long Rows { get; init; }

    /// <summary>The rows whose command succeeded.</summary>
    public long Applied { get; init; }

    /// <summary>The rows whose command was rejected or threw.</summary>
    public long Rejected { get; init; }

    /// <summary>How many of the applied and rejected rows the journal had from earlier runs.</summary>
    public long DoneEarlier { get; init; }

    /// <summary>How many of the applied rows are in partitions that may have lost acknowledged commands since the import began.</summary>
    public long MayBeLost { get; init; }

    /// <summary>The titles, footers and empty lines of the source. <see cref="DikeImportOptions.OnSkip"/> names them.</summary>
    public long SkippedLines { get; init; }

    /// <summary>Names the import in its cluster, and is the same in all its runs.</summary>
    internal string Name { get; init; } = "";
}
