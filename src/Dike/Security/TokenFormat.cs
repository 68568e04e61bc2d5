namespace Dike.Security;

/// <summary>What a token may look like. It travels in the handshake's line of extensions, where a space would end it.</summary>
internal static class TokenFormat
{
    public const string Advice = "give 16 to 512 printable ASCII characters without spaces, as from 'openssl rand -hex 32'";

    public static bool IsValid(string? token) => token is { Length: >= 16 and <= 512 } && !token.AsSpan().ContainsAnyExceptInRange('!', '~');
}
