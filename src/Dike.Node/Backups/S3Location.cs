namespace Dike.Node.Backups;

/// <summary>The parts of <c>s3://bucket/key</c>. The key has no outer slashes, and may be empty.</summary>
internal sealed record S3Location(string Bucket, string Key)
{
    private const string Scheme = "s3://";

    /// <summary>Also a mistyped or unknown one, which must not become a local folder.</summary>
    public static bool IsUrl(string location) =>
        location.Contains("://", StringComparison.Ordinal) || location.StartsWith("s3:", StringComparison.OrdinalIgnoreCase);

    /// <summary>Null for anything else, such as a URL with credentials, a port or a query.</summary>
    public static S3Location? Parse(string location)
    {
        if (!location.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) || location.AsSpan().ContainsAny('?', '\\'))
        {
            return null;
        }

        string[] parts = location[Scheme.Length..].TrimEnd('/').Split('/');
        bool isValid = parts[0].All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '_')
            && parts.All(part => part is not ("" or "." or "..") && part == part.Trim());
        return isValid ? new(parts[0], string.Join('/', parts[1..])) : null;
    }
}
