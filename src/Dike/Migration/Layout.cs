using System.Buffers.Binary;
using Dike.Compatibility;

namespace Dike.Migration;

internal enum LayoutForm
{
    /// <summary>A <c>[MemoryPackable]</c> type, or one that the contract does not describe.</summary>
    Opaque,
    Scalar,
    Enum,
    Nullable,
    Collection,
    Union,
    Class,
    Struct,
    Tuple,
    State,
    Arguments,
}

/// <summary>How one build writes a type; see docs/reference/types.md. Only <see cref="LayoutReader"/> changes it.</summary>
/// <param name="form">Its form.</param>
/// <param name="type">The type as the contract spells it.</param>
/// <param name="kind">The name of a scalar, of an enum's integer, or of a kind of collection.</param>
internal sealed class Layout(LayoutForm form, string type, string kind)
{
    public const byte NullHeader = 255;
    public const byte WideTag = 250;

    public LayoutForm Form => form;

    public string Type => type;

    public string Kind => kind;

    /// <summary>The size of every value, or 0 if it varies.</summary>
    public int Size { get; } = WireType.HasLength(kind) ? 0 : WireType.SizeOf(kind) ?? 0;

    /// <summary>What messages and <see cref="StateMachineAttribute.Removed"/> put before the name of a member.</summary>
    public string Label { get; init; } = "";

    /// <summary>Where a collection or tuple stands. See <see cref="SchemaNote.Tuple"/> for the places of its parts.</summary>
    public string Place { get; init; } = "";

    public bool IsFlags { get; init; }

    /// <summary>Reads past an opaque value.</summary>
    public MigrationStep? Reader { get; init; }

    /// <summary>See <see cref="SchemaNote.Generic"/>.</summary>
    public string[] GenericNames { get; init; } = [];

    /// <summary>The item, the key and the value, or the value of a nullable.</summary>
    public Layout[] Parts { get; set; } = [];

    public LayoutMember[] Members
    {
        get;
        set
        {
            field = value;
            RequiredMembers = value.Count(member => !member.IsAppended);
        }
    } = [];

    /// <summary>The number of members that every value has.</summary>
    public int RequiredMembers { get; private set; }

    public LayoutMember[] Cases { get; set; } = [];

    public ObjectMethod[] Methods { get; set; } = [];

    public bool HasMembers => form >= LayoutForm.Class;

    public bool HasHeader => form is LayoutForm.Class or LayoutForm.Union;

    public bool IsBytes => kind is "list" or "memory" && Parts is [{ Type: "Byte" }];

    /// <summary>Whether a value can be written as plain text, without JSON.</summary>
    public bool IsSimple => form is LayoutForm.Scalar or LayoutForm.Enum && kind != "JsonElement";

    /// <summary>Whether the only member is a scalar, as in a typed id. In JSON, that scalar can stand for the object.</summary>
    public bool IsWrapper =>
        form is LayoutForm.Class or LayoutForm.Struct && Cases is [] && Members is [{ Layout: { Form: LayoutForm.Scalar, IsSimple: true } }];

    /// <summary>Whether it is a dictionary whose keys can be the names in a JSON object.</summary>
    public bool HasSimpleKeys => kind is "map" or "ordered" && Parts is [{ IsSimple: true } or { IsWrapper: true }, _];

    /// <summary>The <see cref="Parts"/> as one type: a key and its value have the bytes of a tuple.</summary>
    public Layout Item => Parts is [var only] ? only : new(LayoutForm.Tuple, $"tuple<{string.Join(", ", Parts.Select(part => part.Type))}>", "tuple")
    {
        Place = Place,
        Members = [.. Parts.Select((part, index) => new LayoutMember("", index + 1, "", part))],
    };

    /// <summary>The bytes of null, or nothing if the type has none.</summary>
    public ReadOnlySpan<byte> Null => form switch
    {
        LayoutForm.Class or LayoutForm.Union => [NullHeader],
        LayoutForm.Nullable => [0],
        LayoutForm.Collection when kind != "memory" => [255, 255, 255, 255],
        LayoutForm.Scalar when kind is "String" or "Uri" or "Version" => [255, 255, 255, 255],
        _ => [],
    };

    /// <summary>The bytes of <c>default</c>, or null if the contract does not tell them.</summary>
    public byte[]? Zero() => Zero(0);

    /// <summary>The bytes of an empty string or collection, or null for another type.</summary>
    public byte[]? Empty() => form == LayoutForm.Collection || kind == "String" ? new byte[sizeof(int)] : null;

    /// <summary>Whether a value consists of this type's members: it is neither null nor of a subclass.</summary>
    public bool IsPlain(ReadOnlySpan<byte> value) => !HasHeader || (form == LayoutForm.Class && Take(value, 1)[0] < WideTag);

    /// <summary>The length of the value at the start of <paramref name="bytes"/>.</summary>
    public int Measure(ReadOnlySpan<byte> bytes, int depth = 0) => Size > 0 ? Take(bytes, Size).Length : form switch
    {
        _ when depth > WireType.MaxDepth => throw Malformed(),
        LayoutForm.Opaque => MeasureOpaque(bytes),
        LayoutForm.Scalar or LayoutForm.Collection => MeasureCounted(bytes, depth),
        LayoutForm.Nullable => Take(bytes, 1)[0] == 0 ? 1 : 1 + Parts[0].Measure(bytes[1..], depth + 1),
        _ when IsPlain(bytes) => Split(bytes, [], depth),
        _ when Take(bytes, 1)[0] == NullHeader => 1,
        _ => Cases[CaseOf(bytes, out int header)].Layout.Measure(bytes[header..], depth + 1) + header,
    };

    /// <summary>Finds the members of a plain value, and returns its length. The range of an absent member is left as it is.</summary>
    public int Split(ReadOnlySpan<byte> bytes, Span<Range> ranges, int depth = 0)
    {
        LayoutMember[] members = Members;
        (int at, int count) = form == LayoutForm.Class ? (1, bytes[0]) : (0, members.Length);
        if (count > members.Length || (count < members.Length && !members[count].IsAppended))
        {
            throw Malformed();
        }

        for (int index = 0; index < count && (at < bytes.Length || form == LayoutForm.Class || !members[index].IsAppended); index++)
        {
            int start = at;
            at += members[index].Layout.Measure(bytes[at..], depth + 1);
            if (!ranges.IsEmpty)
            {
                ranges[index] = start..at;
            }
        }

        return at;
    }

    /// <summary>The index of a tagged value's class in <see cref="Cases"/>.</summary>
    public int CaseOf(ReadOnlySpan<byte> value, out int header)
    {
        header = value[0] == WideTag ? 1 + sizeof(ushort) : 1;
        decimal tag = header == 1 ? value[0] : BinaryPrimitives.ReadUInt16LittleEndian(Take(value, header)[1..]);
        return FindCase(tag) is >= 0 and int index ? index : throw Malformed();
    }

    /// <summary>The index of a tag in <see cref="Cases"/>, or -1.</summary>
    public int FindCase(decimal tag)
    {
        for (int index = 0; index < Cases.Length; index++)
        {
            if (Cases[index].Id == tag)
            {
                return index;
            }
        }

        return -1;
    }

    /// <summary>Whether two types have the same members with the same types, in any order.</summary>
    public bool Matches(Layout other) => LayoutMatch.Of(this, other, [], byTypeName: false);

    /// <summary>The same, but a type of the user's with the same name may have other members.</summary>
    public bool Resembles(Layout other) => LayoutMatch.Of(this, other, [], byTypeName: true);

    public MigrationException Malformed() => new($"The bytes are not a value of {type} as the contract of their build describes it.");

    private byte[]? Zero(int depth)
    {
        if (form is not (LayoutForm.Struct or LayoutForm.Tuple))
        {
            return !Null.IsEmpty ? Null.ToArray() : Size > 0 ? new byte[Size] : kind == "BigInteger" ? [1, 0, 0, 0, 0] : Empty();
        }

        // The id 0 is that of a surrogate, and only the converter knows what it makes of a default.
        byte[]?[] parts = [.. Members.Select(member => member.Id == 0 || depth > WireType.MaxDepth ? null : member.Layout.Zero(depth + 1))];
        return parts.Contains(null) ? null : [.. parts.SelectMany(part => part!)];
    }

    private int MeasureCounted(ReadOnlySpan<byte> bytes, int depth)
    {
        int at = sizeof(int);
        int count = BinaryPrimitives.ReadInt32LittleEndian(Take(bytes, at));
        if (form == LayoutForm.Scalar)
        {
            return Take(bytes, at + (count < 0 ? sizeof(char) * (long)~count : count)).Length;
        }

        if (count < -1 || count > bytes.Length)
        {
            throw Malformed();
        }

        if (Parts is [{ Size: > 0 } item])
        {
            return Take(bytes, at + ((long)Math.Max(count, 0) * item.Size)).Length;
        }

        for (; count > 0; count--)
        {
            foreach (Layout part in Parts)
            {
                at += part.Measure(bytes[at..], depth + 1);
            }
        }

        return at;
    }

    private int MeasureOpaque(ReadOnlySpan<byte> bytes)
    {
        MigrationStep reader = Reader ?? throw new MigrationException(
            $"The data holds the [MemoryPackable] type {type}, which this build cannot read. Keep using that type, under that name.");
        reader.Run(bytes, type, out int consumed);
        return consumed;
    }

    private ReadOnlySpan<byte> Take(ReadOnlySpan<byte> bytes, long count) => count <= bytes.Length ? bytes[..(int)count] : throw Malformed();
}
