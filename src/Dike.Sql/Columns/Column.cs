using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>Turns the values at one place of a state into one SQL type, which depends only on the declared type.</summary>
internal abstract class Column(string sqlType)
{
    public string Type => sqlType;

    /// <param name="bytes">Begin with a value as docs/reference/types.md describes it.</param>
    /// <param name="target">Has <see cref="Type"/>.</param>
    /// <param name="row">Its row that gets the value.</param>
    /// <returns>The value's length.</returns>
    /// <exception cref="OverflowException">The type lacks this value, which the table's text form has. The target is then unusable.</exception>
    /// <exception cref="InvalidDataException">No table can have this value. Likewise.</exception>
    public abstract int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row);
}
