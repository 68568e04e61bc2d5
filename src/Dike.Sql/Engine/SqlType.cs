using DuckDB.NET.Native;
using static DuckDB.NET.Native.NativeMethods.LogicalType;

namespace Dike.Sql.Engine;

internal sealed record SqlField(string Name, SqlType Type);

/// <summary>A type of DuckDB as a tree.</summary>
/// <param name="Id">Its kind.</param>
/// <param name="Children">A struct's fields, or the item of a list or array. The item of a map is a struct of key and value.</param>
internal sealed record SqlType(DuckDBType Id, SqlField[] Children)
{
    public bool IsJson => Alias == "JSON";

    /// <summary>Whether it is one of <see cref="OwnFunctions.AddType"/>, whose values are shown as strings.</summary>
    public bool IsNamed => Alias is not null && !IsJson;

    public bool IsList => Id is DuckDBType.List or DuckDBType.Array or DuckDBType.Map;

    public bool IsReal => Id is DuckDBType.Float or DuckDBType.Double;

    public bool IsNumber => IsReal || (!IsNamed && Id is (>= DuckDBType.TinyInt and <= DuckDBType.UnsignedBigInt)
        or DuckDBType.HugeInt or DuckDBType.UnsignedHugeInt or DuckDBType.Decimal or DuckDBType.VarInt);

    public SqlType Item => Children[0].Type;

    /// <summary>Only of a decimal.</summary>
    public DecimalType Digits { get; private init; }

    private string? Alias { get; init; }

    /// <summary>Reads a type, and releases its handle.</summary>
    public static SqlType Take(DuckDBLogicalType handle)
    {
        using DuckDBLogicalType type = handle;
        DuckDBType id = DuckDBGetTypeId(type);
        return id switch
        {
            DuckDBType.List => new(id, [new("", Take(DuckDBListTypeChildType(type)))]),
            DuckDBType.Array => new(id, [new("", Take(DuckDBArrayTypeChildType(type)))]),
            DuckDBType.Map => new(id, [new("", EntryOf(type))]),
            DuckDBType.Struct => new(id, [.. Enumerable.Range(0, (int)DuckDBStructTypeChildCount(type)).Select(index => FieldOf(type, index))]),
            DuckDBType.Decimal => new(id, []) { Digits = new(DuckDBDecimalWidth(type), DuckDBDecimalScale(type)) },
            _ => new(id, []) { Alias = AliasOf(type) },
        };
    }

    /// <summary>The SQL of a type with the same structs, lists and maps, and with other types inside them.</summary>
    public string Spell(Func<SqlType, string> scalar) => Id switch
    {
        DuckDBType.List or DuckDBType.Array => Item.Spell(scalar) + "[]",
        DuckDBType.Map => $"MAP({string.Join(", ", Item.Children.Select(part => part.Type.Spell(scalar)))})",
        DuckDBType.Struct => SqlText.Struct(Children.Select(field => (field.Name, field.Type.Spell(scalar)))),
        _ => scalar(this),
    };

    private static SqlType EntryOf(DuckDBLogicalType map) =>
        new(DuckDBType.Struct, [new("key", Take(DuckDBMapTypeKeyType(map))), new("value", Take(DuckDBMapTypeValueType(map)))]);

    /// <summary>The fields of <c>row(1, 2)</c> have no names.</summary>
    private static SqlField FieldOf(DuckDBLogicalType type, int index) => new(
        DuckDBStructTypeChildName(type, index) is { Length: > 0 } name ? name : FormattableString.Invariant($"Item{index + 1}"),
        Take(DuckDBStructTypeChildType(type, index)));

    private static string? AliasOf(DuckDBLogicalType type) => NativeCalls.TakeString(NativeCalls.AliasOf(type));
}
