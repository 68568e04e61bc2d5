using System.CommandLine;
using System.CommandLine.Parsing;
using Dike.Json;
using Dike.Migration;

namespace Dike.Cli.Calls;

/// <summary>The values of a call as they were typed: first by position, and then as <c>name=value</c>.</summary>
/// <param name="Words">One for each value.</param>
/// <param name="AllowsNames">False on a command line with <c>--</c>, so that a script can pass any string.</param>
internal sealed record CallWords(string[] Words, bool AllowsNames)
{
    public const string AsText = "To pass it as text, put the values after a separate '--'.";

    public static CallWords Of(ParseResult parsed, Argument<string[]> values) =>
        new(parsed.GetValue(values) ?? [], parsed.Tokens.All(token => token.Type != TokenType.DoubleDash));

    /// <returns>The values in the order of the parameters, with null for one that is left out.</returns>
    /// <exception cref="UsageException">A name is unknown or repeated, or a value without one follows it.</exception>
    public string?[] InOrderOf(LayoutMember[] parameters, TextWriter? warnings)
    {
        if (!AllowsNames)
        {
            return Words;
        }

        List<string?> values = [.. Words.TakeWhile(word => IndexOf(word) < 0)];
        string[] named = Words[values.Count..];
        string names = string.Join(", ", parameters.Select(one => one.Name));
        if (values.Find(word => LooksNamed(word!)) is { } doubtful)
        {
            string problem = $"'{doubtful}' names none of the parameters ({names})";
            if (named.Length > 0)
            {
                throw new UsageException($"{problem}. {AsText}");
            }

            warnings?.WriteLine($"Warning: {problem}, so all of it is the value.");
        }

        foreach (string word in named)
        {
            int index = IndexOf(word);
            if (index < 0)
            {
                throw new UsageException($"'{word}' follows a named value, but names none of the parameters ({names}). {AsText}");
            }

            values.AddRange(new string?[Math.Max(0, index + 1 - values.Count)]);
            values[index] = values[index] is null
                ? word.Split('=', 2)[1]
                : throw new UsageException($"'{word}' is a second value for {parameters[index].Name}. {AsText}");
        }

        return [.. values];

        int IndexOf(string word) => word.Split('=', 2) is [string name, _] && Names.FindIdentifier(parameters, one => one.Name, name) is { } found
            ? Array.IndexOf(parameters, found)
            : -1;
    }

    /// <summary>Base64, JSON and URLs do not.</summary>
    private static bool LooksNamed(string word) =>
        word.Split('=', 2) is [[_, ..] name, [not '=', ..]] && name.All(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_');
}
