using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using Dike.Json;
using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>Flags or a <c>Version</c>, which have too many values for an ENUM: a named number that is written and shown as a string.</summary>
internal sealed class RankedColumn : Column
{
    private const int VersionParts = 4;
    private const int PartBits = 32;

    private readonly Layout _type;
    private readonly string _name;

    public RankedColumn(Layout type, string name, OwnFunctions functions)
        : base(SqlText.Name(name))
    {
        (_type, _name) = (type, name);
        functions.AddType(name, "HUGEINT");
        functions.AddCast("VARCHAR", Type, (inputs, output, row) => output.Set(row, Parse(inputs[0].GetText(row))));
        functions.AddCast(Type, "VARCHAR", (inputs, output, row) => output.SetText(row, Format(inputs[0].Get<Int128>(row))), NamedTypes.TextCost);

        // These serve the operators on bits, and summarize, which computes with each column of numbers.
        functions.AddCast(Type, "HUGEINT", (inputs, output, row) => output.Set(row, inputs[0].Get<Int128>(row)), NamedTypes.TextCost - 1);
        functions.AddCast(Type, "DOUBLE", (inputs, output, row) => output.Set(row, (double)inputs[0].Get<Int128>(row)), NamedTypes.TextCost + 1);
    }

    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        int length = _type.Measure(bytes);
        if (_type.IsFlags)
        {
            target.Set(row, (Int128)new BigInteger(bytes[..length], JsonScalars.IsUnsigned(_type.Kind)));
        }
        else if (ExportedColumn.TextOf(_type, bytes[..length]) is { } version)
        {
            target.Set(row, RankOf(Version.Parse(version)));
        }
        else
        {
            target.SetNull(row);
        }

        return length;
    }

    /// <summary>A missing part is -1, and sorts first. Only the last two can be missing, so the number stays positive.</summary>
    private static Int128 RankOf(Version version) =>
        new(((ulong)version.Major << PartBits) | (uint)version.Minor, ((ulong)(version.Build + 1L) << PartBits) | (ulong)(version.Revision + 1L));

    private Int128 Parse(string text)
    {
        if (!_type.IsFlags)
        {
            return Version.TryParse(text, out Version? version) ? RankOf(version) : throw new SqlException($"'{text}' is no Version, such as '1.2'.");
        }

        if (Int128.TryParse(text, CultureInfo.InvariantCulture, out Int128 number))
        {
            return number;
        }

        return text.Split(',', StringSplitOptions.TrimEntries)
            .Select(flag => Array.Find(_type.Members, member => member.Name == flag) ?? throw NamedTypes.Unknown(flag, _type, _name))
            .Aggregate(Int128.Zero, (all, flag) => all | (Int128)flag.Id);
    }

    private string Format(Int128 rank)
    {
        if (_type.IsFlags)
        {
            Span<byte> bytes = stackalloc byte[2 * sizeof(long)];
            BinaryPrimitives.WriteInt128LittleEndian(bytes, rank);
            return ExportedColumn.TextOf(_type, bytes[.._type.Size])!;
        }

        IEnumerable<long> parts = Enumerable.Range(0, VersionParts)
            .Select(index => (uint)(rank >> (PartBits * (VersionParts - 1 - index))) - (index < 2 ? 0L : 1L));
        return string.Join('.', parts.Where(part => part >= 0));
    }
}
