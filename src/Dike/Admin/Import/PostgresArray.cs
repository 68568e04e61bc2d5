using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Dike.Migration;
using static System.FormattableString;

namespace Dike.Import;

/// <summary>Turns one array such as <c>{red,"dark blue",NULL}</c> into JSON. It nests only as deep as the type of its list.</summary>
internal sealed class PostgresArray(string text, CellText texts, RowLimits limits)
{
    private static readonly JsonWriterOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private int _at;
    private int _values;

    /// <summary>Whether PostgreSQL would hold the type in an array.</summary>
    public static bool IsList(Layout type) => type is { Form: LayoutForm.Collection, Parts: [_], IsBytes: false };

    /// <exception cref="FormatException">The text is no array of that type.</exception>
    public JsonElement Read(Layout type)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json, Compact))
        {
            List(writer, type);
        }

        return _at == text.Length ? limits.Parse(Encoding.UTF8.GetString(json.WrittenSpan)) : throw Expected("its end");
    }

    private void List(Utf8JsonWriter writer, Layout type)
    {
        Require('{');
        writer.WriteStartArray();
        if (!Take('}'))
        {
            do
            {
                limits.CheckValues(++_values);
                Item(writer, type.Item.Form == LayoutForm.Nullable ? type.Item.Item : type.Item);
            }
            while (Take(','));

            Require('}');
        }

        writer.WriteEndArray();
    }

    private void Item(Utf8JsonWriter writer, Layout type)
    {
        if (IsList(type))
        {
            List(writer, type);
            return;
        }

        bool isQuoted = Take('"');
        string item = isQuoted ? Quoted() : Plain();
        if (!isQuoted && item.Equals("NULL", StringComparison.OrdinalIgnoreCase))
        {
            writer.WriteNullValue();
        }
        else if (texts.AsJsonString(type, item) is { } simple)
        {
            writer.WriteStringValue(simple);
        }
        else
        {
            writer.WriteRawValue(item);
        }
    }

    private string Plain()
    {
        int length = text.AsSpan(_at).IndexOfAny(",{}\"\\");
        string item = length < 0 ? "" : text.AsSpan(_at, length).Trim(' ').ToString();
        if (item.Length == 0)
        {
            throw Expected("a value");
        }

        _at += length;
        return item;
    }

    private string Quoted()
    {
        var item = new StringBuilder();
        for (; _at < text.Length && text[_at] != '"'; _at++)
        {
            if (text[_at] == '\\' && _at + 1 < text.Length)
            {
                _at++;
            }

            item.Append(text[_at]);
        }

        Require('"');
        return item.ToString();
    }

    /// <summary>Skips spaces, and then the character if it is next.</summary>
    private bool Take(char wanted)
    {
        while (_at < text.Length && text[_at] == ' ')
        {
            _at++;
        }

        if (_at == text.Length || text[_at] != wanted)
        {
            return false;
        }

        _at++;
        return true;
    }

    private void Require(char wanted)
    {
        if (!Take(wanted))
        {
            throw Expected($"'{wanted}'");
        }
    }

    private FormatException Expected(string what) =>
        new(Invariant($"expected a JSON array, or a PostgreSQL array with {what} at character {_at + 1}."));
}
