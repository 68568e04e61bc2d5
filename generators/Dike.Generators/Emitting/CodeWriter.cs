using System.Buffers;
using System.Runtime.CompilerServices;

namespace Dike.Generators.Emitting;

/// <summary>Indented source text with <c>\n</c> newlines on every platform. Callers pass text that is already independent of culture.</summary>
internal sealed class CodeWriter
{
    private char[] _text = [];
    private int _length;
    private int _depth;

    /// <summary>Valid until more is written.</summary>
    public ReadOnlySpan<char> Written => _text.AsSpan(0, _length);

    /// <summary>Writes a line, or several; empty ones stay without indentation.</summary>
    public CodeWriter Line(string text = "")
    {
        Append(text.AsSpan());
        Take(1)[0] = '\n';
        return this;
    }

    /// <inheritdoc cref="Line(string)"/>
    public CodeWriter Line([InterpolatedStringHandlerArgument("")] Pieces written) => Line();

    /// <summary>Writes the start of a line, or more of it.</summary>
    public CodeWriter Part([InterpolatedStringHandlerArgument("")] Pieces written) => this;

    /// <summary>Writes a header and an opening brace, and indents what follows.</summary>
    public CodeWriter Open(string header) => Line(header).OpenBlock();

    /// <summary>Writes an opening brace alone, and indents what follows.</summary>
    public CodeWriter OpenBlock()
    {
        Line("{");
        _depth++;
        return this;
    }

    /// <summary>Ends a block. A blank line before it is dropped, so that members can all end with one.</summary>
    public CodeWriter Close(string suffix = "")
    {
        _depth--;
        if (Written.EndsWith("\n\n".AsSpan()))
        {
            _length--;
        }

        return Line("}" + suffix);
    }

    /// <summary>Hands out the text without its last newline: the body of a method.</summary>
    public string ToBody() => End().TrimEnd('\n');

    /// <summary>Hands out the text, and is empty again.</summary>
    public string End()
    {
        string text = Written.ToString();
        ArrayPool<char>.Shared.Return(_text);
        (_text, _length) = ([], 0);
        return text;
    }

    private void Append(ReadOnlySpan<char> text)
    {
        while (!text.IsEmpty)
        {
            int end = text.IndexOfAny('\n', '\r') is >= 0 and int found ? found : text.Length;
            if (end > 0 && (_length == 0 || _text[_length - 1] == '\n'))
            {
                Take(4 * _depth).Fill(' ');
            }

            int kept = end < text.Length && text[end] == '\n' ? end + 1 : end;
            text.Slice(0, kept).CopyTo(Take(kept));
            text = text.Slice(Math.Min(text.Length, end + 1));
        }
    }

    private Span<char> Take(int count)
    {
        if (_length + count > _text.Length)
        {
            char[] larger = ArrayPool<char>.Shared.Rent(4 * (_length + count));
            Written.CopyTo(larger);
            ArrayPool<char>.Shared.Return(_text);
            _text = larger;
        }

        _length += count;
        return _text.AsSpan(_length - count, count);
    }

    /// <summary>Writes the pieces of an interpolated line as they come: to join them first was most of what the generator allocated. No piece may write to the same writer.</summary>
    [InterpolatedStringHandler]
#pragma warning disable CS9113 // The compiler passes the two counts to every such type.
    public readonly struct Pieces(int literalLength, int formattedCount, CodeWriter writer)
#pragma warning restore CS9113
    {
        public void AppendLiteral(string text) => writer.Append(text.AsSpan());

        public void AppendFormatted(string? text) => writer.Append(text.AsSpan());
    }
}
