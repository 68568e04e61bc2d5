using System.Buffers.Binary;

namespace Dike.Migration;

/// <summary>
/// Rewrites a value so that equal values have the same bytes, such as 10.5m and 10.50m. The result is only compared, and never stored.
/// Cancellations are applied by it, so a change of what is equal needs a feature level.
/// </summary>
internal static class NormalForm
{
    private const int MantissaBytes = 12;

    /// <summary>Whether two equal values of a type can have different bytes.</summary>
    public static bool IsNeeded(Layout layout) => IsNeeded(layout, []);

    /// <summary>The normal form of a value. Bytes that the layout cannot read are their own normal form.</summary>
    public static byte[] Of(Layout layout, ReadOnlySpan<byte> value)
    {
        try
        {
            var output = new List<byte>(value.Length);
            Write(layout, value, output);
            return [.. output];
        }
        catch (MigrationException)
        {
            return value.ToArray();
        }
    }

    private static bool IsNeeded(Layout layout, HashSet<Layout> visited)
    {
        if (layout.Form == LayoutForm.Scalar)
        {
            return layout.Kind is "Decimal" or "DateTime" or "DateTimeOffset" or "Half" or "Single" or "Double";
        }

        IEnumerable<Layout> parts = layout.Parts.Concat(layout.Members.Concat(layout.Cases).Select(member => member.Layout));
        return layout.Form != LayoutForm.Enum && visited.Add(layout) && parts.Any(part => IsNeeded(part, visited));
    }

    private static void Write(Layout layout, ReadOnlySpan<byte> value, List<byte> output)
    {
        if (layout.Form == LayoutForm.Scalar)
        {
            WriteScalar(layout.Kind, value, output);
        }
        else if (layout.Form is LayoutForm.Enum or LayoutForm.Opaque || layout.IsBytes || (!layout.Null.IsEmpty && value.SequenceEqual(layout.Null)))
        {
            output.AddRange(value);
        }
        else if (layout.Form == LayoutForm.Nullable)
        {
            output.Add(value[0]);
            Write(layout.Parts[0], value[1..], output);
        }
        else if (layout.Form == LayoutForm.Collection)
        {
            WriteItems(layout, value, output);
        }
        else if (layout.IsPlain(value))
        {
            WriteMembers(layout, value, output);
        }
        else
        {
            Layout subclass = layout.Cases[layout.CaseOf(value, out int header)].Layout;
            output.AddRange(value[..header]);
            Write(subclass, value[header..], output);
        }
    }

    private static void WriteScalar(string kind, ReadOnlySpan<byte> value, List<byte> output)
    {
        switch (kind)
        {
            case "Decimal":
                WriteDecimal(value, output);
                break;
            case "DateTime" or "DateTimeOffset":
                // As in .NET, only the ticks count. The kind or the offset follows them.
                output.AddRange(value[..sizeof(long)]);
                break;
            case "Half" or "Single" or "Double" when value[^1] == 0x80 && !value[..^1].ContainsAnyExcept((byte)0):
                // Negative zero. All NaNs are written alike.
                output.AddRange(value[..^1]);
                output.Add(0);
                break;
            default:
                output.AddRange(value);
                break;
        }
    }

    /// <summary>Drops trailing zeros, and the sign of zero.</summary>
    private static void WriteDecimal(ReadOnlySpan<byte> value, List<byte> output)
    {
        var mantissa = new UInt128(BinaryPrimitives.ReadUInt32LittleEndian(value[sizeof(ulong)..]), BinaryPrimitives.ReadUInt64LittleEndian(value));
        byte scale = value[^2];
        while (scale > 0 && mantissa % 10 == 0)
        {
            mantissa /= 10;
            scale--;
        }

        Span<byte> digits = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128LittleEndian(digits, mantissa);
        output.AddRange(digits[..MantissaBytes]);
        output.Add(scale);
        output.Add(mantissa == 0 ? (byte)0 : value[^1]);
    }

    /// <summary>Sets and dictionaries are written in the order of their bytes, which may not be that of their normal forms.</summary>
    private static void WriteItems(Layout layout, ReadOnlySpan<byte> value, List<byte> output)
    {
        var items = new List<byte[]>();
        var item = new List<byte>();
        int at = sizeof(int);
        for (int left = BinaryPrimitives.ReadInt32LittleEndian(value); left > 0; left--)
        {
            foreach (Layout part in layout.Parts)
            {
                int length = part.Measure(value[at..]);
                Write(part, value.Slice(at, length), item);
                at += length;
            }

            items.Add([.. item]);
            item.Clear();
        }

        if (layout.Kind is "set" or "map")
        {
            items.Sort(static (one, other) => one.AsSpan().SequenceCompareTo(other));
        }

        output.AddRange(value[..sizeof(int)]);
        items.ForEach(output.AddRange);
    }

    /// <summary>An appended member that was left out counts with its initial value, because an equal one may have been written.</summary>
    private static void WriteMembers(Layout layout, ReadOnlySpan<byte> value, List<byte> output)
    {
        var ranges = new Range[layout.Members.Length];
        layout.Split(value, ranges);
        foreach ((LayoutMember member, Range range) in layout.Members.Zip(ranges))
        {
            ReadOnlySpan<byte> bytes = member.IsAppended && value[range].IsEmpty ? member.FindInitial()?.Bytes : value[range];
            output.Add(bytes.IsEmpty ? (byte)0 : (byte)1);
            if (!bytes.IsEmpty)
            {
                Write(member.Layout, bytes, output);
            }
        }
    }
}
