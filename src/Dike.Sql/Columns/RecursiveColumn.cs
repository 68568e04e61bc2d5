using System.Text;
using Dike.Cli.Export;
using Dike.Json;
using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A type inside itself. No SQL type contains itself, so the value is JSON as in an export.</summary>
internal sealed class RecursiveColumn(Layout type) : Column("JSON")
{
    private static readonly UnicodeEncoding StrictUtf16 = new(bigEndian: false, byteOrderMark: false, throwOnInvalidBytes: true);

    private readonly string? _clash = WebJson.NameClashes(type).FirstOrDefault();

    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        if (Render(bytes, out int length) is { } json)
        {
            target.SetText(row, _clash is null ? json : throw new InvalidDataException($"A recursive type becomes JSON. {_clash}"));
        }
        else
        {
            target.SetNull(row);
        }

        return length;
    }

    private string? Render(ReadOnlySpan<byte> bytes, out int length)
    {
        length = type.Measure(bytes);
        try
        {
            return JsonRenderer.RenderForWeb(type, bytes[..length].ToArray(), StrictUtf16)?.ToJsonString(RowWriter.Compact);
        }
        catch (Exception error) when (error is DecoderFallbackException or InvalidOperationException)
        {
            throw new InvalidDataException("A recursive type becomes JSON, which cannot hold the lone surrogate in one of its strings.", error);
        }
    }
}
