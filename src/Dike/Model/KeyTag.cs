using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Dike;

/// <summary>Names a key of a ring without its text, so that an erasure can find what belongs to it. Part of the snapshot format.</summary>
internal static class KeyTag
{
    /// <summary>On a result from before tags, or from a backup. It may belong to any key.</summary>
    public const ulong Unknown = 0;

    /// <summary>On a result that holds nothing of any key.</summary>
    public const ulong None = 1;

    public static ulong Of(string ring, string key) => Math.Max(None + 1, Hash(key, unchecked((long)Hash(ring, 0))));

    /// <summary>Stands for all keys of a ring. No key is empty.</summary>
    public static ulong OfRing(string ring) => Of(ring, "");

    /// <summary>Names one deletion of a ring, whose name may be used again.</summary>
    public static ulong OfDeletion(string ring, long utcTicks) => Math.Max(None + 1, Hash(ring, utcTicks));

    private static ulong Hash(string text, long seed) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(text.AsSpan()), seed);
}
