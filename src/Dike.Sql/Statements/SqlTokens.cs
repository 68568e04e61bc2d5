using System.Text.RegularExpressions;

namespace Dike.Sql.Statements;

/// <summary>Finds comments, strings, names, words, and the signs that give a statement its structure. It passes over other operators.</summary>
internal static partial class SqlTokens
{
    public static IEnumerable<Match> Of(string text) => Token().Matches(text).Where(token => token.Value is not (['-', '-', ..] or ['/', '*', ..]));

    [GeneratedRegex(
        """
        --[^\n]*
        | /\* (?> /\* (?<open>) | \*/ (?<-open>) | (?!\*/) . )* (\*/ | \z)
        | [eE]' (\\. | '' | [^'\\])* ('|\z)
        | ' [^']* ('|\z)
        | " [^"]* ("|\z)
        | (?<tag> \$ ([^\W\d]\w*)? \$) .*? (\k<tag> | \z)
        | \w [\w$]*
        | [;().]
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Token();
}
