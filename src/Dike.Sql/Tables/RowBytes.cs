using System.Buffers;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Sql.Tables;

/// <summary>Encodes a row of the tool's own tables as a state, so that the same columns read both.</summary>
internal sealed class RowBytes
{
    public static readonly Layout Text = Scalar("String");
    public static readonly Layout Json = Scalar("JsonElement");
    public static readonly Layout Number = Scalar("Int64");
    public static readonly Layout Id = Scalar("Guid");
    public static readonly Layout Flag = Scalar("Boolean");
    public static readonly Layout Time = new(LayoutForm.Nullable, "", "") { Parts = [Scalar("DateTimeOffset")] };
    public static readonly Layout Texts = new(LayoutForm.Collection, "", "list") { Parts = [Text] };

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly WireWriter _writer;

    public RowBytes() => _writer = new WireWriter(_bytes);

    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    public static Layout LayoutOf(params (string Name, Layout Type)[] columns) =>
        new(LayoutForm.State, "", "") { Members = [.. columns.Select((column, index) => new LayoutMember(column.Name, index + 1, "", column.Type))] };

    /// <summary>The enum's values must count from 0.</summary>
    public static Layout EnumOf<T>()
        where T : struct, Enum =>
        new(LayoutForm.Enum, typeof(T).Name, "Byte")
        {
            Label = typeof(T).Name,
            Members = [.. Enum.GetNames<T>().Select((name, value) => new LayoutMember(name, value, "", Text))],
        };

    public RowBytes AddText(string? text)
    {
        if (text is null)
        {
            _writer.Raw(Text.Null);
        }
        else
        {
            _writer.String(text);
        }

        return this;
    }

    public RowBytes AddTexts(IReadOnlyList<string> texts)
    {
        _writer.Int32(texts.Count);
        return texts.Aggregate(this, (row, text) => row.AddText(text));
    }

    public RowBytes AddEnum(int value)
    {
        _writer.Byte(checked((byte)value));
        return this;
    }

    public RowBytes AddNumber(long value)
    {
        _writer.Int64(value);
        return this;
    }

    public RowBytes AddId(Guid value)
    {
        _writer.Raw(value.ToByteArray());
        return this;
    }

    public RowBytes AddFlag(bool value)
    {
        _writer.Bool(value);
        return this;
    }

    public RowBytes AddTime(DateTimeOffset? time)
    {
        _writer.Bool(time is not null);
        if (time is { UtcTicks: long ticks })
        {
            _writer.Int64(ticks);
            _writer.UInt16(0);
        }

        return this;
    }

    private static Layout Scalar(string kind) => new(LayoutForm.Scalar, kind, kind);
}
