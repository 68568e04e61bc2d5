namespace Dike;

/// <summary>Writes a code between apostrophes in an error, for types whose released schema has no member for it.</summary>
internal static class FailureCodes
{
    /// <summary>The result has no apostrophe or opening parenthesis, so a code can neither end its quotes nor hold a mark.</summary>
    public static string Escape(string code) => code
        .Replace("%", "%25", StringComparison.Ordinal)
        .Replace("'", "%27", StringComparison.Ordinal)
        .Replace("(", "%28", StringComparison.Ordinal);

    public static string Unescape(string stored) => stored
        .Replace("%28", "(", StringComparison.Ordinal)
        .Replace("%27", "'", StringComparison.Ordinal)
        .Replace("%25", "%", StringComparison.Ordinal);
}
