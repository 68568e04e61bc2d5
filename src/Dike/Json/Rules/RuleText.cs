using System.Globalization;
using System.Text.RegularExpressions;
using Dike.Compatibility;

namespace Dike.Json;

/// <summary>A validation attribute as its <see cref="SchemaNote.Rule"/> note has it.</summary>
internal sealed class RuleText
{
    private readonly Dictionary<string, string> _named = [];

    public RuleText(string note)
    {
        string[] words = note.Split(' ');
        IsCustom = words[0].StartsWith(SchemaNote.CustomRule, StringComparison.Ordinal);
        string type = IsCustom ? words[0][SchemaNote.CustomRule.Length..] : words[0];
        Name = type.EndsWith(nameof(Attribute), StringComparison.Ordinal) ? type[..^nameof(Attribute).Length] : type;
        foreach (string[] word in words.Skip(1).Select(one => one.Split('=', 2)))
        {
            if (word is [_])
            {
                Arguments.Add(null);
            }
            else if (word[0].Length == 0)
            {
                Arguments.Add(Regex.Unescape(word[1]));
            }
            else
            {
                _named[word[0]] = Regex.Unescape(word[1]);
            }
        }
    }

    /// <summary>As it is written in brackets, such as <c>Range</c>.</summary>
    public string Name { get; }

    /// <summary>Whether it needs the app's code, or the object itself.</summary>
    public bool IsCustom { get; }

    /// <summary>Those of the constructor, in the invariant culture.</summary>
    public List<string?> Arguments { get; } = [];

    public string? this[string property] => _named.GetValueOrDefault(property);

    public bool IsSet(string property) => this[property] == bool.TrueString;

    /// <exception cref="FormatException">It is no number.</exception>
    public static int Number(string? text) => int.Parse(text ?? "", CultureInfo.InvariantCulture);
}
