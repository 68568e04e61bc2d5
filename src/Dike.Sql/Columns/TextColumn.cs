using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A <c>string</c>, <c>char</c>, <c>Uri</c> or <c>JsonElement</c>.</summary>
/// <param name="kind">The name of that type.</param>
/// <param name="takesAll">Whether it escapes a string that has a lone surrogate, and keeps JSON as a string.</param>
internal sealed class TextColumn(string kind, bool takesAll) : Column(kind == "JsonElement" && !takesAll ? "JSON" : "VARCHAR")
{
    private const int Null = -1;
    private const byte LastUriPrefix = 2;

    private readonly bool _isChar = kind == "Char";
    private readonly bool _isUri = kind == "Uri";
    private readonly bool _isJson = kind == "JsonElement" && !takesAll;

    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        int length = Read(bytes, out ReadOnlySpan<byte> text, out Form form);
        if (form == Form.Null)
        {
            target.SetNull(row);
        }
        else if (form == Form.Utf16)
        {
            target.SetText(row, Decode(MemoryMarshal.Cast<byte, char>(text)));
        }
        else if (!Utf8.IsValid(text))
        {
            throw new InvalidDataException("A string is not valid UTF-8.");
        }
        else if (_isJson && !IsStrictJson(text))
        {
            throw new OverflowException("A JsonElement is not strict JSON.");
        }
        else
        {
            target.SetBytes(row, _isUri && text is [<= LastUriPrefix, ..] ? text[1..] : text);
        }

        return length;
    }

    private static string Escape(ReadOnlySpan<char> text)
    {
        var escaped = new StringBuilder();
        while (!text.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(text, out _, out int length) == OperationStatus.Done)
            {
                escaped.Append(text[0] == '\\' ? @"\\" : text[..length]);
            }
            else
            {
                escaped.Append(CultureInfo.InvariantCulture, $@"\u{(int)text[0]:x4}");
            }

            text = text[length..];
        }

        return escaped.ToString();
    }

    /// <summary>A <c>JsonElement</c> may have comments, trailing commas and escapes of lone surrogates, all of which DuckDB refuses.</summary>
    private static bool IsStrictJson(ReadOnlySpan<byte> text)
    {
        try
        {
            for (var reader = new Utf8JsonReader(text); reader.Read();)
            {
                _ = reader.ValueIsEscaped ? reader.GetString() : null;
            }

            return true;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>A string is stored in UTF-16 only if it has a lone surrogate.</summary>
    private string Decode(ReadOnlySpan<char> text)
    {
        if (_isChar && !char.IsSurrogate(text[0]))
        {
            return text.ToString();
        }

        return takesAll
            ? Escape(_isUri && text is [<= (char)LastUriPrefix, ..] ? text[1..] : text)
            : throw new OverflowException("A string has a lone surrogate, which SQL cannot hold.");
    }

    private int Read(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> text, out Form form)
    {
        if (_isChar)
        {
            text = bytes[..sizeof(char)];
            form = Form.Utf16;
            return sizeof(char);
        }

        int count = BinaryPrimitives.ReadInt32LittleEndian(bytes);
        text = bytes.Slice(sizeof(int), count < 0 ? ~count * sizeof(char) : count);
        form = count switch
        {
            Null => Form.Null,
            < 0 => Form.Utf16,
            _ => Form.Utf8,
        };
        return sizeof(int) + text.Length;
    }

    private enum Form
    {
        Null,
        Utf8,
        Utf16,
    }
}
