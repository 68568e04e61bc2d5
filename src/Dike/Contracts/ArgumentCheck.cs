using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Dike.Compatibility;
using Dike.Migration;

namespace Dike;

/// <summary>Whether bytes are arguments that a build can read.</summary>
internal enum Fit
{
    Yes,
    No,

    /// <summary>The bytes fit up to a value that the contract does not describe, and whose end is therefore unknown.</summary>
    Unknown,
}

/// <summary>
/// Checks the lengths, counts and tags of arguments without allocating, so that a leader proposes only what the builds can read.
/// Commands also check their timers and messages with it, so a changed verdict could change the result of a logged command.
/// </summary>
internal static class ArgumentCheck
{
    public static Fit Check(this Layout parameters, ReadOnlySpan<byte> arguments)
    {
        foreach (LayoutMember parameter in parameters.Members)
        {
            if (arguments.IsEmpty && parameter.IsAppended)
            {
                return Fit.Yes;
            }

            if (Skip(parameter.Layout, ref arguments, parameter.TakesNull, 0) is not Fit.Yes and var fit)
            {
                return fit;
            }
        }

        return arguments.IsEmpty ? Fit.Yes : Fit.No;
    }

    /// <summary>Inlined, so that a value of fixed size costs no call.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Fit Skip(Layout type, ref ReadOnlySpan<byte> rest, bool takesNull, int depth) => type.Form switch
    {
        _ when depth > WireType.MaxDepth => Fit.Unknown,
        _ when type.Size > 0 => Take(ref rest, type.Size),
        LayoutForm.Scalar or LayoutForm.Collection => SkipCounted(type, ref rest, takesNull, depth),
        LayoutForm.Struct or LayoutForm.Tuple when type.Members.Length > 0 => SkipMembers(type.Members, ref rest, depth),
        LayoutForm.Union when type.Cases.Length == 0 => Fit.Unknown,
        LayoutForm.Nullable or LayoutForm.Class or LayoutForm.Union => rest.IsEmpty ? Fit.No : SkipHeaded(type, ref rest, takesNull, depth),
        _ => Fit.Unknown,
    };

    private static Fit SkipCounted(Layout type, ref ReadOnlySpan<byte> rest, bool takesNull, int depth)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(rest, out int count))
        {
            return Fit.No;
        }

        rest = rest[sizeof(int)..];
        if (count == -1)
        {
            return takesNull ? Fit.Yes : Fit.No;
        }

        if (type.Form == LayoutForm.Scalar)
        {
            return Take(ref rest, count < 0 ? sizeof(char) * (long)~count : count);
        }

        if (type.Parts is [{ Size: > 0 } item])
        {
            return Take(ref rest, (long)count * item.Size);
        }

        Fit fit = count < 0 || count > rest.Length ? Fit.No : Fit.Yes;
        for (; fit == Fit.Yes && count > 0; count--)
        {
            for (int index = 0; fit == Fit.Yes && index < type.Parts.Length; index++)
            {
                fit = Skip(type.Parts[index], ref rest, takesNull: true, depth + 1);
            }
        }

        return fit;
    }

    private static Fit SkipHeaded(Layout type, ref ReadOnlySpan<byte> rest, bool takesNull, int depth)
    {
        int header = rest[0];
        rest = rest[1..];
        if (type.Form == LayoutForm.Nullable)
        {
            return header switch { 0 => Fit.Yes, 1 => Skip(type.Parts[0], ref rest, takesNull: true, depth + 1), _ => Fit.No };
        }

        if (header == Layout.NullHeader)
        {
            return takesNull ? Fit.Yes : Fit.No;
        }

        if (type.Form == LayoutForm.Class && (header != Layout.WideTag || type.Cases.Length == 0))
        {
            ReadOnlySpan<LayoutMember> members = type.Members;
            return header >= type.RequiredMembers && header <= members.Length ? SkipMembers(members[..header], ref rest, depth) : Fit.No;
        }

        if (header == Layout.WideTag && BinaryPrimitives.TryReadUInt16LittleEndian(rest, out ushort tag))
        {
            header = tag;
            rest = rest[sizeof(ushort)..];
        }

        return type.FindCase(header) is >= 0 and int index ? Skip(type.Cases[index].Layout, ref rest, takesNull: true, depth + 1) : Fit.No;
    }

    private static Fit SkipMembers(scoped ReadOnlySpan<LayoutMember> members, ref ReadOnlySpan<byte> rest, int depth)
    {
        Fit fit = Fit.Yes;
        for (int index = 0; fit == Fit.Yes && index < members.Length; index++)
        {
            fit = Skip(members[index].Layout, ref rest, takesNull: true, depth + 1);
        }

        return fit;
    }

    private static Fit Take(ref ReadOnlySpan<byte> rest, long bytes)
    {
        if (bytes < 0 || bytes > rest.Length)
        {
            return Fit.No;
        }

        rest = rest[(int)bytes..];
        return Fit.Yes;
    }
}
