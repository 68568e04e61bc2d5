using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A type that the contract does not describe. It refuses every value, so it is harmless only in an empty collection or a null.</summary>
internal sealed class OpaqueColumn(Layout type) : Column("BLOB")
{
    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row) =>
        throw new InvalidDataException($"Only your code can read the [MemoryPackable] type {type.Type.Trim('{', '}')}.");
}
