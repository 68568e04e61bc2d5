using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The slot of a key's last change, which stands before its state in a packed record.</summary>
internal static class RecordSlot
{
    public const int MaxBytes = 9;

    /// <returns>Where the state starts.</returns>
    public static int Read(ReadOnlySpan<byte> value, out long changed)
    {
        changed = 0;
        for (int index = 0; index < Math.Min(value.Length, MaxBytes); index++)
        {
            changed |= (value[index] & 0x7FL) << (7 * index);
            if (value[index] < 0x80)
            {
                return index + 1;
            }
        }

        throw new InvalidFrameException("a key's record has no slot");
    }

    /// <returns>The part of <paramref name="slot"/> that was written.</returns>
    public static ReadOnlySpan<byte> Write(Span<byte> slot, long changed)
    {
        int length = 0;
        for (; changed >= 0x80; changed >>= 7)
        {
            slot[length++] = (byte)((changed & 0x7F) | 0x80);
        }

        slot[length++] = (byte)changed;
        return slot[..length];
    }
}
