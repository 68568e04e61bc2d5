namespace Dike.Import;

/// <summary>Reads a stream that can seek as checked rows. It needs no cluster and writes nothing.</summary>
internal sealed class ImportSource
{
    private readonly ImportFaults _faults;
    private readonly SkippedLines _skipped;
    private readonly RowEncoder _encoder;

    /// <exception cref="InvalidDataException">The header has faults, or a row is too large.</exception>
    public ImportSource(Stream stream, ImportTarget target, DikeImportOptions options, RowLimits limits)
    {
        _faults = new ImportFaults(options.OnFault);
        _skipped = new SkippedLines(options.OnSkip);
        var text = new SourceText(stream, options.Encoding, limits, _faults);
        var matcher = new ColumnMatcher(target, options, _faults);
        Format = text.IsJson && options.Format == DikeImportFormat.Detect
            ? new JsonRows(text, matcher, _faults, _skipped)
            : new CsvRows(text, matcher, options, _faults, _skipped);
        _encoder = new RowEncoder(target, new CellText(options, (Format as CsvRows)?.Separator), limits, _faults);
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
}
