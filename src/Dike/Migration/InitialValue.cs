using System.Security.Cryptography;

namespace Dike.Migration;

/// <summary>The value that a member starts with.</summary>
/// <param name="Text">As a schema stores it.</param>
/// <param name="Bytes">Null for a long value of another build, whose schema has only a hash.</param>
internal sealed record InitialValue(string Text, byte[]? Bytes)
{
    private const int MaxSpelledBytes = 256;

    public static InitialValue? Of(byte[]? bytes) => bytes is null ? null : new(TextOf(bytes), bytes);

    public static InitialValue? Parse(string text) => text.StartsWith('#') ? new(text, null)
        : text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit) ? new(text, Convert.FromHexString(text))
        : null;

    /// <summary>Whether the bytes are those of zero, null or an empty collection.</summary>
    public static bool IsBlank(ReadOnlySpan<byte> value) => value is [255] or [255, 255, 255, 255] || !value.ContainsAnyExcept((byte)0);

    public bool Is(ReadOnlySpan<byte> value) => Bytes is null ? TextOf(value) == Text : value.SequenceEqual(Bytes);

    private static string TextOf(ReadOnlySpan<byte> value) =>
        value.Length <= MaxSpelledBytes ? Convert.ToHexStringLower(value) : "#" + Convert.ToHexStringLower(SHA256.HashData(value));
}
