using System.Buffers.Binary;
using Dike.Migration;

namespace Dike.Divergence;

/// <summary>Walks two exports of one machine side by side, up to their first difference.</summary>
internal sealed class StateDiff
{
    private const int Differs = -1;
    private const int MaxDepth = 64;
    private const string Unsure = " or a later member";

    // Built from the inside out, so that equal values allocate nothing.
    private string _path = "";

    /// <summary>A path such as <c>_orders[17].Total</c>. Null if the states are equal, or the schema does not describe them.</summary>
    public static string? FirstMember(MachineSchema schema, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        if (one.IsEmpty || other.IsEmpty || one.SequenceEqual(other))
        {
            return null;
        }

        try
        {
            var diff = new StateDiff();
            return diff.Compare(new LayoutReader(schema, schema).State(), one[1..], other[1..], 0) == Differs ? diff._path.TrimStart('.') : null;
        }
        catch (Exception error) when (error is MigrationException or ArgumentException or IndexOutOfRangeException)
        {
            return null;
        }
    }

    private static bool Has(Layout layout, int member, ReadOnlySpan<byte> value, int at) =>
        layout.Form == LayoutForm.Class ? member < value[0] : at < value.Length || !layout.Members[member].IsAppended;

    private static string LastMember(Layout layout, ReadOnlySpan<byte> value)
    {
        var ranges = new Range[layout.Members.Length];
        layout.Split(value, ranges);
        return layout.Members[Array.FindLastIndex(ranges, range => range.End.Value > 0)].Name;
    }

    private static bool IsKeyed(Layout collection) => collection.Kind is "map" or "ordered" or "set";

    private static string Subscript(Layout collection, int index, ReadOnlySpan<byte> item) =>
        IsKeyed(collection) ? $"[{KeyText.Of(collection.Parts[0], item)}]" : FormattableString.Invariant($"[{index}]");

    private static int CompareBytes(int length, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        other.StartsWith(one[..length]) ? length : Differs;

    /// <returns>The length of the value that both begin with, or <see cref="Differs"/>.</returns>
    private int Compare(Layout layout, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, int depth) => layout.Form switch
    {
        LayoutForm.Opaque when layout.Reader is null => At(Unsure),
        _ when depth > MaxDepth || (!layout.Null.IsEmpty && (one.StartsWith(layout.Null) || other.StartsWith(layout.Null))) =>
            CompareBytes(layout.Measure(one), one, other),
        LayoutForm.Nullable => CompareAfter(1, layout.Parts[0], one, other, depth),
        LayoutForm.Collection => CompareItems(layout, one, other, depth),
        _ when layout.HasMembers && layout.IsPlain(one) => layout.IsPlain(other) ? CompareMembers(layout, one, other, depth) : Differs,
        _ when layout.HasHeader && layout.Cases[layout.CaseOf(one, out int header)] is var subclass =>
            CompareAfter(header, subclass.Layout, one, other, depth),
        _ => CompareBytes(layout.Measure(one), one, other),
    };

    private int CompareAfter(int header, Layout layout, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, int depth) =>
        other.StartsWith(one[..header]) ? Continue(header, layout, one, other, depth) : Differs;

    private int Continue(int at, Layout layout, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, int depth) =>
        Compare(layout, one[at..], other[at..], depth + 1) is >= 0 and int length ? at + length : Differs;

    private int CompareMembers(Layout layout, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, int depth)
    {
        int at = layout.HasHeader ? 1 : 0;
        for (int index = 0; index < layout.Members.Length; index++)
        {
            (bool inOne, bool inOther) = (Has(layout, index, one, at), Has(layout, index, other, at));
            if (!inOne || !inOther)
            {
                // Trailing members with initial values are left out, so only the last one written is sure to differ.
                return inOne == inOther ? at : At("." + LastMember(layout, inOne ? one : other));
            }

            at = Continue(at, layout.Members[index].Layout, one, other, depth);
            if (at == Differs)
            {
                return At("." + layout.Members[index].Name);
            }
        }

        return at;
    }

    private int CompareItems(Layout layout, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, int depth)
    {
        (int count, int otherCount) = (BinaryPrimitives.ReadInt32LittleEndian(one), BinaryPrimitives.ReadInt32LittleEndian(other));
        (int at, int common) = (sizeof(int), Math.Min(count, otherCount));
        for (int index = 0; index < common; index++)
        {
            int end = Continue(at, layout.Parts[0], one, other, depth);
            if (end == Differs && IsKeyed(layout))
            {
                // Entries are sorted by their bytes, so the other state lacks the smaller key.
                _path = _path.EndsWith(Unsure, StringComparison.Ordinal) ? Unsure : "";
                return At(Subscript(layout, index, one[at..].SequenceCompareTo(other[at..]) < 0 ? one[at..] : other[at..]));
            }

            end = end != Differs && layout.Parts is [_, var value] ? Continue(end, value, one, other, depth) : end;
            if (end == Differs)
            {
                return At(Subscript(layout, index, one[at..]));
            }

            at = end;
        }

        return count == otherCount ? at : At(Subscript(layout, common, count > common ? one[at..] : other[at..]));
    }

    private int At(string step)
    {
        _path = step + _path;
        return Differs;
    }
}
