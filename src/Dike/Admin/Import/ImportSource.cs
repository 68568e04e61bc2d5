using Dike.Json;

namespace Dike.Import;

/// <summary>Reads a stream that can seek as checked rows. It needs no cluster and writes nothing.</summary>
internal sealed class ImportSource
{
    private readonly ImportFaults _faults;
    private readonly SkippedLines _skipped;
    private readonly RowEncoder _encoder;

    /// <exception cref="InvalidDataException">The arguments have code, the header has faults, or a row is too large.</exception>
    public ImportSource(Stream stream, ImportTarget target, DikeImportOptions options, RowLimits limits)
    {
        var guard = new ArgumentGuard(target.Schema, target.Arguments, new(options.SkipValidation, options.Unchecked));
        if (guard.Refusal is { } refusal)
        {
            throw ImportFaults.Refuse($"{refusal} {guard.WaysOut} (Unchecked).");
        }

        if (options.Format is DikeImportFormat.Postgres or DikeImportFormat.PostgresText && IsCutOff(stream))
        {
            throw ImportFaults.Refuse($"The file ends within a line, unlike PostgreSQL's. It may be cut off, so copy the table again.");
        }

        _faults = new ImportFaults(options.OnFault);
        _skipped = new SkippedLines(options.OnSkip);
        var text = new SourceText(stream, options.Encoding, limits, _faults);
        var matcher = new ColumnMatcher(target, options, _faults);
        Format = text.IsJson && options.Format == DikeImportFormat.Detect
            ? new JsonRows(text, matcher, _faults, _skipped)
            : new CsvRows(text, matcher, options, _faults, _skipped);
        _encoder = new RowEncoder(target, new CellText(options, (Format as CsvRows)?.Separator), limits, _faults) { Guard = guard };
    }

    public IRowSource Format { get; }

    public long Skipped => _skipped.Count;

    /// <summary>The rows before the first fault, each with its cell <see cref="ColumnMatcher.Error"/>.</summary>
    /// <exception cref="InvalidDataException">At the end, if there were faults.</exception>
    public IEnumerable<(ImportRow Row, string Error)> Read(CancellationToken cancellationToken)
    {
        foreach (SourceRow read in Format.Read())
        {
            cancellationToken.ThrowIfCancellationRequested();
            ImportRow row = _encoder.Encode(read);
            if (_faults.Count == 0)
            {
                yield return (row, _encoder.StringAt(read, read.Columns.Error));
            }
        }

        _skipped.End();
        _faults.ThrowIfAny();
    }

    /// <summary>A shell may have turned the file into UTF-16, whose line end can have a zero as its last byte.</summary>
    private static bool IsCutOff(Stream stream)
    {
        if (stream.Length == 0)
        {
            return false;
        }

        long position = stream.Position;
        stream.Seek(-1, SeekOrigin.End);
        int last = stream.ReadByte();
        stream.Position = position;
        return last is not ('\n' or 0);
    }
}
