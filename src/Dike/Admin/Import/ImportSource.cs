using Dike.Json;

namespace Dike.Import;

/// <summary>Reads a stream that can seek as checked rows. It needs no cluster and writes nothing.</summary>
internal sealed class ImportSource
{
    private readonly Stream _stream;
    private readonly ImportTarget _target;
    private readonly DikeImportOptions _options;
    private readonly SourceText _text;
    private readonly ImportFaults _faults;
    private readonly SkippedLines _skipped;
    private readonly IRowSource _format;
    private readonly ColumnReadings _readings;
    private readonly RowEncoder _encoder;
    private CancellationToken _cancellationToken;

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

        _stream = stream;
        _target = target;
        _options = options;
        _faults = new ImportFaults(options.OnFault);
        _skipped = new SkippedLines(options.OnSkip);
        _text = new SourceText(stream, options.Encoding, limits, _faults);
        if (_text.HasJsonItems && options.Format != DikeImportFormat.Detect)
        {
            throw ImportFaults.Refuse($"The file is JSON. Leave out --format (Format).");
        }

        _format = Open(_faults, _skipped);
        char? separator = (_format as CsvRows)?.Separator;
        _readings = new ColumnReadings(ReadAgain, separator, options.OnSkip);
        _encoder = new RowEncoder(target, TextsOf, limits, _faults) { Guard = guard };

        CellText TextsOf(string member) => new(options, separator, (text, one, other) => _readings.Settle(member, text, one, other));
    }

    /// <summary>What a file of rejected rows begins with, after all rows were read.</summary>
    public string RejectsHeader => _format.RejectsHeader(_readings.Taken);

    public long Skipped => _skipped.Count;

    /// <summary>The rows before the first fault, each with its cell <see cref="ColumnMatcher.Error"/>.</summary>
    /// <exception cref="InvalidDataException">At the end, if there were faults.</exception>
    public IEnumerable<(ImportRow Row, string Error)> Read(CancellationToken cancellationToken)
    {
        _cancellationToken = cancellationToken;
        foreach (SourceRow read in _format.Read())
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

    /// <inheritdoc cref="IRowSource.Rejected"/>
    public string Rejected(string text, string origin, string error) => _format.Rejected(text, origin, error, _readings.Taken);

    private IRowSource Open(ImportFaults faults, SkippedLines skipped)
    {
        var matcher = new ColumnMatcher(_target, _options, faults, skipped);
        if (_text.IsJson && _options.Format == DikeImportFormat.Detect)
        {
            return new JsonRows(_text, matcher, faults, skipped) { TakesAllRows = _options.AllRows };
        }

        // A line that is a valid row with any option must not be skipped without it.
        DikeImportOptions lenient = _options with { TimeZone = TimeZoneInfo.Utc, DayFirst = null, DecimalSeparator = null, OnSkip = null };
        RowEncoder[] probes = [ProbeOf((_, one, _) => one), ProbeOf((_, _, other) => other)];
        return new CsvRows(_text, matcher, _options, faults, skipped, row => Array.Exists(probes, probe => probe.Fits(row)));

        RowEncoder ProbeOf(Func<string, Reading, Reading, Reading?> settle) =>
            new(_target, _ => new CellText(lenient, ',', settle), _text.Limits, ImportFaults.Silent());
    }

    /// <summary>Runs in the middle of <see cref="Read"/>, whose reader continues at the stream's position.</summary>
    private void ReadAgain(Action<SourceRow, WebMember[]> take)
    {
        long position = _stream.Position;
        foreach (SourceRow row in Open(ImportFaults.Silent(), new SkippedLines(report: null)).Read())
        {
            _cancellationToken.ThrowIfCancellationRequested();
            take(row, _target.Json.MembersOf(row.Columns.Owner));
        }

        _stream.Position = position;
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
