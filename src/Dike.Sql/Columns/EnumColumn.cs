using System.Buffers.Binary;
using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>An enum without flags, as a named ENUM in the order of its values. It always has 0, the value of a member that was never set.</summary>
internal sealed class EnumColumn : Column
{
    private readonly Layout _type;
    private readonly (string Name, decimal Id)[] _values;

    /// <summary>The index in <see cref="_values"/> for the bits of each value.</summary>
    private readonly Dictionary<ulong, int> _indexes;

    public EnumColumn(Layout type, string name, OwnFunctions functions)
        : base(SqlText.Name(name))
    {
        _type = type;
        (string Name, decimal Id)[] all = [.. type.Members.Select(member => (member.Name, member.Id)), ("0", 0)];
        _values = [.. all.DistinctBy(value => value.Id).OrderBy(value => value.Id)];
        ulong mask = ulong.MaxValue >> (8 * (sizeof(ulong) - type.Size));
        _indexes = _values.Index().ToDictionary(one => (ulong)(Int128)one.Item.Id & mask, one => one.Index);
        Dictionary<string, int> byName = all.ToDictionary(value => value.Name, value => _indexes[(ulong)(Int128)value.Id & mask]);

        functions.AddType(name, $"ENUM({string.Join(", ", _values.Select(value => SqlText.Literal(value.Name)))})");
        functions.AddCast("VARCHAR", Type, (inputs, output, row) =>
        {
            string text = inputs[0].GetText(row);
            Set(output, row, byName.TryGetValue(text, out int index) ? index : throw NamedTypes.Unknown(text, type, name));
        });
        functions.AddCast(Type, "VARCHAR", (inputs, output, row) => output.SetText(row, Get(inputs[0], row).Name), NamedTypes.TextCost);
        functions.AddCast(Type, "BIGINT", (inputs, output, row) => output.Set(row, (long)Get(inputs[0], row).Id));
        functions.AddCast(Type, "INTEGER", (inputs, output, row) => output.Set(row, (int)Get(inputs[0], row).Id));
    }

    /// <summary>The length of an index in DuckDB.</summary>
    private int IndexSize => _values.Length switch
    {
        <= byte.MaxValue => sizeof(byte),
        <= ushort.MaxValue => sizeof(ushort),
        _ => sizeof(uint),
    };

    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        ReadOnlySpan<byte> value = bytes[.._type.Size];
        if (!_indexes.TryGetValue(Widen(value), out int index))
        {
            throw new OverflowException($"{ExportedColumn.TextOf(_type, value)} has no name in the enum {_type.Label}.");
        }

        Set(target, row, index);
        return value.Length;
    }

    private static ulong Widen(ReadOnlySpan<byte> bytes)
    {
        Span<byte> wide = stackalloc byte[sizeof(ulong)];
        wide.Clear();
        bytes.CopyTo(wide);
        return BinaryPrimitives.ReadUInt64LittleEndian(wide);
    }

    private (string Name, decimal Id) Get(ValueVector values, int row) => _values[Widen(values.Slot(row, IndexSize))];

    private void Set(ValueVector values, int row, int index)
    {
        Span<byte> wide = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(wide, index);
        wide[..IndexSize].CopyTo(values.Slot(row, IndexSize));
    }
}
