using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;
using System.Text;
using Dike.Migration;

namespace Dike.Workflows;

/// <summary>
/// Hashes the arguments of a step member by member, so that a build whose types have other members can compare those that both have.
/// Each entry holds the hash of a member's path in its high half, and that of its value in its low half. Histories store the entries.
/// </summary>
internal sealed class ArgumentDigest
{
    private const int MaxEntries = 32;

    private readonly SortedDictionary<uint, uint> _values = [];

    /// <returns>The entries in ascending order. Empty if the bytes cannot be read.</returns>
    public static ulong[] Of(CommandRequest? request)
    {
        if (request is not { Arguments.Length: > 0, Machine: { } machine } || machine.FindLayout(request.Method.Tag) is not { } layout)
        {
            return [];
        }

        try
        {
            var digest = new ArgumentDigest();
            digest.AddMembers(layout, request.Arguments, path: 0, item: 0);
            return [.. digest._values.Take(MaxEntries).Select(entry => ((ulong)entry.Key << 32) | entry.Value)];
        }
        catch (MigrationException)
        {
            return [];
        }
    }

    /// <summary>Whether a member that both have has different values.</summary>
    public static bool Differ(ulong[] recorded, ulong[] now) => recorded.Any(one => now.Any(other => one >> 32 == other >> 32 && one != other));

    private static uint Mix(uint seed, ReadOnlySpan<byte> bytes) => XxHash32.HashToUInt32(bytes, unchecked((int)seed));

    private static uint Mix(uint seed, string text) => Mix(seed, Encoding.UTF8.GetBytes(text));

    private static bool IsInteger(Layout layout) =>
        layout.Form is LayoutForm.Scalar or LayoutForm.Enum && layout.Kind is "Byte" or "SByte" or "Int16" or "UInt16" or "Int32" or "UInt32"
            or "Int64" or "UInt64" or "Int128" or "UInt128";

    /// <summary>Values of different sorts are not compared. An integer stays comparable when it is widened.</summary>
    private static string SortOf(Layout layout) => layout.Form switch
    {
        LayoutForm.Nullable => SortOf(layout.Parts[0]),
        _ when IsInteger(layout) => "integer",
        LayoutForm.Scalar => layout.Kind,
        LayoutForm.Collection => "collection",
        _ => "object",
    };

    /// <param name="layout">The type.</param>
    /// <param name="value">Its bytes.</param>
    /// <param name="path">The hash of the names that lead to it. All items of a collection share one.</param>
    /// <param name="item">The hash of its positions in the lists around it.</param>
    private void Add(Layout layout, ReadOnlySpan<byte> value, uint path, uint item)
    {
        if (!layout.Null.IsEmpty && value.SequenceEqual(layout.Null))
        {
            Note(layout, path, Mix(item, "null"));
        }
        else if (layout.Form == LayoutForm.Nullable)
        {
            Add(layout.Parts[0], value[1..], path, item);
        }
        else if (IsInteger(layout))
        {
            Note(layout, path, Mix(item, new BigInteger(value, isUnsigned: layout.Kind is "Byte" or ['U', ..]).ToByteArray()));
        }
        else if (layout.Form is LayoutForm.Scalar or LayoutForm.Enum or LayoutForm.Opaque || layout.IsBytes)
        {
            Note(layout, path, Mix(item, value));
        }
        else if (layout.Form == LayoutForm.Collection)
        {
            Note(layout, path, Mix(item, value[..sizeof(int)]));
            AddItems(layout, value, path, item);
        }
        else if (layout.IsPlain(value))
        {
            Note(layout, path, Mix(item, "object"));
            AddMembers(layout, value, path, item);
        }
        else
        {
            Layout subclass = layout.Cases[layout.CaseOf(value, out int header)].Layout;
            Add(subclass, value[header..], path, item);
        }
    }

    private void AddMembers(Layout layout, ReadOnlySpan<byte> value, uint path, uint item)
    {
        var ranges = new Range[layout.Members.Length];
        layout.Split(value, ranges);
        for (int index = 0; index < ranges.Length; index++)
        {
            LayoutMember member = layout.Members[index];
            ReadOnlySpan<byte> bytes = member.IsAppended && value[ranges[index]].IsEmpty ? member.FindInitial()?.Bytes : value[ranges[index]];
            if (!bytes.IsEmpty)
            {
                Add(member.Layout, bytes, Mix(path, member.Name), item);
            }
        }
    }

    /// <summary>Sets and dictionaries are written in the order of their bytes, which a new member can change.</summary>
    private void AddItems(Layout layout, ReadOnlySpan<byte> value, uint path, uint item)
    {
        int count = BinaryPrimitives.ReadInt32LittleEndian(value);
        uint[] paths = [Mix(path, "[0]"), Mix(path, "[1]")];
        int at = sizeof(int);
        for (int index = 0; index < count; index++)
        {
            if (layout.Kind is not ("set" or "map"))
            {
                item = Mix(item, "next"u8);
            }

            for (int part = 0; part < layout.Parts.Length; part++)
            {
                int length = layout.Parts[part].Measure(value[at..]);
                Add(layout.Parts[part], value.Slice(at, length), paths[part], item);
                at += length;
            }
        }
    }

    private void Note(Layout layout, uint path, uint hash)
    {
        uint key = Mix(path, SortOf(layout));
        _values[key] = unchecked(_values.GetValueOrDefault(key) + hash);
    }
}
