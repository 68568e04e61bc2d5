using Dike.Migration;

namespace Dike;

internal enum IndexStepKind
{
    /// <summary>To a member of an object.</summary>
    Member,

    /// <summary>To the initial value of a member that only the declaring build has.</summary>
    Initial,

    /// <summary>To each item of a collection.</summary>
    Items,

    /// <summary>To the number of a collection's items.</summary>
    Count,
}

/// <summary>One step of an <see cref="IndexPath"/>.</summary>
/// <param name="Kind">Where it leads.</param>
/// <param name="Owner">The object or collection.</param>
/// <param name="Position">The member's place in the object, or the part of each item.</param>
/// <param name="Type">The type that it leads to.</param>
/// <param name="Absent">The value of a member that the bytes leave out.</param>
internal sealed record IndexStep(IndexStepKind Kind, Layout Owner, int Position, Layout Type, byte[]? Absent = null)
{
    public static Layout WithoutNull(Layout type) => type.Form == LayoutForm.Nullable ? type.Parts[0] : type;

    /// <summary>The bytes from the value on. A collection begins with its count.</summary>
    public ReadOnlySpan<byte> Find(ReadOnlySpan<byte> value) => Kind switch
    {
        IndexStepKind.Member => FindMember(value),
        IndexStepKind.Initial => Absent ?? throw Owner.Malformed(),
        _ => value,
    };

    private ReadOnlySpan<byte> FindMember(ReadOnlySpan<byte> value)
    {
        if (Owner.HasHeader)
        {
            value = !Owner.IsPlain(value) ? throw Owner.Malformed() : Position < value[0] ? value[1..] : [];
        }

        for (int index = 0; index < Position && !value.IsEmpty; index++)
        {
            value = value[Owner.Members[index].Layout.Measure(value)..];
        }

        return value.IsEmpty ? Absent ?? throw Owner.Malformed() : value;
    }
}
