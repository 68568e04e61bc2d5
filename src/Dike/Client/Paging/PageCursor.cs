using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;

namespace Dike.Client;

/// <summary>
/// A page's last key as base64url: the format number, a checksum and the key. It names no partition, so it outlives moves and restores.
/// </summary>
internal static class PageCursor
{
    private const byte Format = 1;
    private const int HeadBytes = 1 + sizeof(uint);

    public static string Of(string key)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(key);
        return Base64Url.EncodeToString([Format, .. XxHash32.Hash(bytes), .. bytes]);
    }

    /// <exception cref="ArgumentException">No page with this prefix has given it.</exception>
    public static string KeyOf(string cursor, string prefix)
    {
        byte[] bytes = new byte[HeadBytes + KeyRing.MaxKeyBytes];
        Base64Url.DecodeFromChars(cursor, bytes, out _, out int length);
        string key = Encoding.UTF8.GetString(bytes, HeadBytes, Math.Max(0, length - HeadBytes));
        return Of(key) == cursor && key.StartsWith(prefix, StringComparison.Ordinal) ? key : throw PageErrors.Mark(new ArgumentException(
            "The cursor is damaged, or belongs to another prefix. Pass a page's NextCursor unchanged, or null for the first page. Nothing was sent.",
            nameof(cursor)));
    }
}
