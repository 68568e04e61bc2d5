using Dike.Import;

namespace Dike;

/// <summary>Loads rows of CSV or JSON lines into a ring.</summary>
public static class DikeImport
{
    /// <summary>
    /// Checks all rows, and then calls a command for each. The rows of one key run in their order. After an interruption, call it again with the
    /// same rows and options: it continues, and applies no row twice.
    /// </summary>
    /// <param name="client">A client of the cluster.</param>
    /// <param name="source">Is read once to its end, and stays open.</param>
    /// <param name="options">The command, the journal's directory, and how to read the rows.</param>
    /// <param name="cancellationToken">Stops the import, once the rows in flight are answered.</param>
    /// <returns>What became of the rows, over all runs.</returns>
    /// <exception cref="InvalidDataException">The rows have faults, or sending them could apply one twice. This run sent nothing.</exception>
    /// <exception cref="DikeException">The ring or the command does not exist, or the cluster interrupted the import.</exception>
    /// <exception cref="IOException">The journal cannot be written, or another import is using it.</exception>
    public static Task<DikeImportResult> RunAsync(
        IDikeClient client, Stream source, DikeImportOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrEmpty(options.JournalDirectory);
        if (options.HeaderLine < 1 || !Enum.IsDefined(options.Format))
        {
            throw new ArgumentException("HeaderLine must be at least 1, and Format one of its named values.", nameof(options));
        }

        return options.DecimalSeparator is null or '.' or ','
            ? ImportRun.RunAsync(client, source, options, cancellationToken)
            : throw new ArgumentException("DecimalSeparator must be a point or a comma.", nameof(options));
    }
}
