using System.Globalization;
using System.Text;

namespace Dike;

/// <summary>Escapes the characters with which a key or name could forge a log line, reorder text or control a terminal.</summary>
internal static class PlainText
{
    /// <summary>Returns the same instance if nothing needs escaping. The escapes are also valid in a JSON string.</summary>
    /// <param name="text">Any string.</param>
    /// <param name="keepsLayout">Whether line ends and tabs stay as they are.</param>
    public static string Escape(string text, bool keepsLayout = false)
    {
        StringBuilder? escaped = null;
        for (int at = 0; at < text.Length; at++)
        {
            if (IsControl(text[at]) && !(keepsLayout && text.AsSpan(at) is ['\n' or '\t', ..] or ['\r', '\n', ..]))
            {
                escaped ??= new StringBuilder().Append(text, 0, at);
                escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)text[at]:x4}");
            }
            else
            {
                escaped?.Append(text[at]);
            }
        }

        return escaped?.ToString() ?? text;
    }

    // The ranges hold the line and paragraph separators, and the bidirectional overrides and isolates.
    private static bool IsControl(char character) =>
        char.IsControl(character) || character is (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
