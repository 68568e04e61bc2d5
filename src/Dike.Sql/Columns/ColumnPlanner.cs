using System.Buffers.Binary;
using Dike.Json;
using Dike.Migration;

namespace Dike.Sql.Columns;

/// <summary>Makes the <see cref="Column"/> of a type.</summary>
/// <param name="types">Null for the text form of a table, which has strings wherever SQL's type lacks some values.</param>
/// <param name="notes">Gets what a reader should know about the columns, also while they are written.</param>
internal sealed class ColumnPlanner(NamedTypes? types, List<string> notes)
{
    /// <summary>The types around the current place.</summary>
    private readonly HashSet<Layout> _outer = [];

    /// <param name="type">The declared type.</param>
    /// <param name="place">What notes call the column, such as <c>Order.lines[].Amount</c>.</param>
    public Column Plan(Layout type, string place)
    {
        if (!_outer.Add(type))
        {
            return new RecursiveColumn(type);
        }

        Column column = type.Form switch
        {
            LayoutForm.Opaque => new OpaqueColumn(type),
            LayoutForm.Scalar => Scalar(type, place),
            LayoutForm.Enum => types?.Of(type) ?? new ExportedColumn(type),
            LayoutForm.Nullable => new NullableColumn(Plan(type.Item, place)),
            LayoutForm.Collection => Collection(type, place),
            _ when type.Cases.Any(one => !one.Layout.HasMembers) => new OpaqueColumn(type),
            _ when type is { Members: [_, ..], Cases: [] } => Record(type, place),
            _ => Variant(type, place),
        };
        _outer.Remove(type);
        return column;
    }

    public string[] NamesOf(IEnumerable<LayoutMember> members, string place, params string[] reserved) =>
        SqlNames.OfMembers([.. members.Select(member => member.Name)], reserved, place, notes);

    private Column Scalar(Layout type, string place) => type.Kind switch
    {
        "Boolean" => new FixedColumn("BOOLEAN", type.Size),
        "SByte" => FixedColumn.OfInteger<sbyte>(type.Size),
        "Byte" => FixedColumn.OfInteger<byte>(type.Size),
        "Int16" => FixedColumn.OfInteger<short>(type.Size),
        "UInt16" => FixedColumn.OfInteger<ushort>(type.Size),
        "Int32" => FixedColumn.OfInteger<int>(type.Size),
        "UInt32" => FixedColumn.OfInteger<uint>(type.Size),
        "Int64" => new FixedColumn("BIGINT", type.Size),
        "UInt64" => new FixedColumn("HUGEINT", type.Size, FixedColumn.FromUInt64),
        "Int128" => new FixedColumn("HUGEINT", type.Size),
        "Half" => new FixedColumn("FLOAT", type.Size, FixedColumn.FromHalf),
        "Single" => new FixedColumn("FLOAT", type.Size),
        "Double" => new FixedColumn("DOUBLE", type.Size),
        "Guid" => new FixedColumn("UUID", type.Size, FixedColumn.FromGuid),
        "DateOnly" => new FixedColumn("DATE", type.Size, FixedColumn.FromDate),
        "String" or "Char" or "Uri" or "JsonElement" => new TextColumn(type.Kind, takesAll: types is null),
        _ when types is null => new ExportedColumn(type),
        "UInt128" or "BigInteger" => new HugeColumn(type),
        "Decimal" => new DecimalColumn(),
        "DateTime" => DateTimes(type, place),
        "DateTimeOffset" => new FixedColumn("TIMESTAMPTZ", type.Size, FixedColumn.FromInstant),
        "TimeOnly" => new FixedColumn("TIME", type.Size, FixedColumn.FromTime),
        "TimeSpan" => new FixedColumn("INTERVAL", type.Size, FixedColumn.FromDuration),
        "Version" => types.Of(type),
        _ => new OpaqueColumn(type),
    };

    /// <summary>C# compares the ticks and ignores the kind, and so does this column.</summary>
    private FixedColumn DateTimes(Layout type, string place)
    {
        bool isTold = false;
        return new FixedColumn("TIMESTAMPTZ", type.Size, (value, target, row) =>
        {
            FixedColumn.FromInstant(value, target, row);
            if (!isTold && (DateTimeKind)value[^1] != DateTimeKind.Utc && BinaryPrimitives.ReadInt64LittleEndian(value) != 0)
            {
                isTold = true;
                notes.Add($"{place} has times without a kind, which count as UTC. If they are local times, cast the column to timestamp.");
            }
        });
    }

    private Column Collection(Layout type, string place)
    {
        if (type.Kind is "map" or "ordered")
        {
            RecordColumn pair = Pair(type, place, "key", "value");
            return new ListColumn(pair, pair.MapType);
        }

        if (type.Kind == "heap")
        {
            return new ListColumn(Pair(type, place + "[]", "Priority", "Element"));
        }

        return type.IsBytes ? new BlobColumn() : new ListColumn(Plan(type.Item, place + "[]"));
    }

    private RecordColumn Pair(Layout collection, string place, params string[] names)
    {
        Layout pair = collection.Item;
        pair.Members = [.. pair.Members.Zip(names, (member, name) => member with { Name = name })];
        return Record(pair, place);
    }

    private RecordColumn Record(Layout type, string place)
    {
        string[] names = NamesOf(type.Members, place);
        return new(type, names, [.. type.Members.Zip(names, (member, name) => Plan(member.Layout, $"{place}.{name}"))]);
    }

    private VariantColumn Variant(Layout type, string place)
    {
        Layout[] layouts = [.. type.Cases.Select(one => one.Layout), .. type.HasMembers ? [type] : Array.Empty<Layout>()];
        string[] all = Array.ConvertAll(layouts, one => one.Type);
        (string Name, RecordColumn Record)[] classes =
            [.. from one in layouts let name = JsonRenderer.NameOf(one.Type, all) select (name, Record(one, $"{place}.{name}"))];
        (string, string)[] filled = [.. classes.Where(one => !one.Record.IsEmpty).Select(one => (one.Name, one.Name))];
        return new VariantColumn(type, classes, SqlNames.Distinguish(filled, reserved: [], place, notes));
    }
}
