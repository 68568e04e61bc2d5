using System.Text;

namespace Dike.Import;

/// <summary>Finds the encoding and the format of a stream that can seek, and reads it from its start.</summary>
internal sealed class SourceText
{
    /// <summary>Stands for bytes that the encoding lacks, so that a fault can name their line. Unicode reserves it for such use.</summary>
    public const string Undecodable = "\uffff";

    public const string EncodingAdvice =
        "its bytes do not fit the encoding. Save the file as UTF-8, or give --encoding (Encoding), such as windows-1252.";

    private readonly Stream _stream;
    private readonly Encoding _encoding;

    /// <exception cref="InvalidDataException">The stream is no text, or a line is too long.</exception>
    public SourceText(Stream stream, Encoding? given, RowLimits limits, ImportFaults faults)
    {
        _stream = stream;
        Limits = limits;
        stream.Position = 0;
        byte[] start = new byte[4];
        Encoding found = start[..stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)] switch
        {
            [0x50, 0x4B, 3, 4] or [0xD0, 0xCF, 0x11, 0xE0] or [0x1F, 0x8B, ..] =>
                throw ImportFaults.Refuse($"The file is a workbook or an archive. Save it as CSV, or unpack it."),
            [0xEF, 0xBB, 0xBF, ..] => Encoding.UTF8,
            [0xFF, 0xFE, 0, 0] => Encoding.UTF32,
            [0xFF, 0xFE, ..] or [> 0, 0, > 0, 0] => Encoding.Unicode,
            [0xFE, 0xFF, ..] or [0, > 0, 0, > 0] => Encoding.BigEndianUnicode,
            _ => given ?? Encoding.UTF8,
        };
        _encoding = Marking(found);
        using StreamReader reader = Open();
        char[] first = new char[1024];
        string text = string.Concat(first[..reader.ReadBlock(first)].Where(one => !char.IsWhiteSpace(one)));
        IsJson = text is [] or ['{', ..] || (text is ['/' or '#' or '`', ..] && text.Contains("}{\"", StringComparison.Ordinal));
        HasJsonItems = text is ['[', '{', ..] or "[]" || first.AsSpan().TrimStart() is ['{', '\r' or '\n', ..];
        if (HasJsonItems)
        {
            // Its lines may have any length, so JsonItems checks each object.
            IsJson = true;
            return;
        }

        using StreamReader all = Open();
        limits.Check(all, 1, syntax: null, faults);
        IsRejects = HasRejectsColumns(Lines().FirstOrDefault() ?? "");

        // Rejected rows are written as UTF-8, perhaps saved again without a byte-order mark, and imported with the encoding of their source.
        if (ReferenceEquals(found, given) && IsRejects && IsUtf8())
        {
            _encoding = Marking(Encoding.UTF8);
        }
    }

    public bool IsJson { get; }

    /// <summary>Whether it is a JSON array, or has objects of several lines.</summary>
    public bool HasJsonItems { get; }

    public bool IsRejects { get; }

    public RowLimits Limits { get; }

    public StreamReader Open() => Open(_encoding);

    public IEnumerable<string> Lines()
    {
        using StreamReader reader = Open();
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }

    private static Encoding Marking(Encoding encoding)
    {
        var marking = (Encoding)encoding.Clone();
        marking.DecoderFallback = new DecoderReplacementFallback(Undecodable);
        return marking;
    }

    private static bool HasRejectsColumns(string line) => line.Contains(CsvRejects.KeyMark, StringComparison.Ordinal)
        || (line.Contains(ColumnMatcher.Origin, StringComparison.Ordinal) && line.Contains(ColumnMatcher.Error, StringComparison.Ordinal));

    private StreamReader Open(Encoding encoding)
    {
        _stream.Position = 0;
        return new StreamReader(_stream, encoding, detectEncodingFromByteOrderMarks: false, bufferSize: 16 << 10, leaveOpen: true);
    }

    /// <summary>Text in another encoding is hardly ever valid UTF-8, unless it is all ASCII.</summary>
    private bool IsUtf8()
    {
        using StreamReader reader = Open(Marking(Encoding.UTF8));
        Span<char> buffer = stackalloc char[4096];
        bool isAscii = true;
        for (int count = reader.Read(buffer); count > 0; count = reader.Read(buffer))
        {
            if (buffer[..count].Contains(Undecodable[0]))
            {
                return false;
            }

            isAscii &= Ascii.IsValid(buffer[..count]);
        }

        return !isAscii;
    }
}
