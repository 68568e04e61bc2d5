using System.Globalization;
using Dike.Analyzers.Catalogue;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Engine;

/// <summary>What <c>.editorconfig</c> says for the file of a handler. Applied while searching, so that summaries serve files with different options.</summary>
internal sealed class CheckOptions
{
    public const string MaxMethodsKey = "dike.max_methods";
    public const string MaxDepthKey = "dike.max_depth";
    public const int DefaultLimit = 2000;

    private const string AssumeKey = "dike.assume_deterministic";
    private const string FloatKey = "dike.flag_float";

    public static readonly CheckOptions Defaults = new(null);

    private readonly AnalyzerConfigOptions? _options;
    private readonly HashSet<string> _assumed;
    private readonly bool _flagsFloat = true;

    /// <param name="options">Null for the defaults.</param>
    public CheckOptions(AnalyzerConfigOptions? options)
    {
        _options = options;
        (MaxMethods, MaxDepth) = (Limit(MaxMethodsKey), Limit(MaxDepthKey));

        // In such a file # starts a comment.
        _assumed = [.. (Text(AssumeKey) ?? "").Split('|').Select(id => id.Trim().Replace("..ctor", ".#ctor")).Where(id => id.Length > 0)];
        Problems.AddRange(_assumed.Where(id => !DocumentationIds.IsWellFormed(id)).Select(id => (AssumeKey, id, "write documentation ids such as T:Shop.Tax or M:Shop.Tax.Of(*), with | between them")));
        if (Text(FloatKey) is { } flag && !bool.TryParse(flag, out _flagsFloat))
        {
            _flagsFloat = true;
            Problems.Add((FloatKey, flag, "write true or false"));
        }
    }

    /// <summary>How many bodies are followed from one handler before the search is cut and said so.</summary>
    public int MaxMethods { get; }

    /// <summary>The same for calls, one inside the other.</summary>
    public int MaxDepth { get; }

    /// <summary>The values that could not be read; the default holds for each.</summary>
    public List<(string Key, string Value, string Advice)> Problems { get; } = [];

    /// <summary>The limit that has stopped a search at this depth.</summary>
    public (string Option, int Limit) LimitAt(int depth) => depth > MaxDepth ? (MaxDepthKey, MaxDepth) : (MaxMethodsKey, MaxMethods);

    public bool Assumes(ISymbol? member) => _assumed.Count > 0 && member is not null && DocumentationIds.Scopes(member).SelectMany(DocumentationIds.Of).Any(_assumed.Contains);

    /// <summary>What is taken on trust is deterministic; it may still change the state where it must not.</summary>
    public bool Wants(Finding finding) => (_flagsFloat || finding.Fault != Fault.Float) && (finding.Fault > Fault.Unknown || !finding.Steps.Any(step => Assumes(step.Member)));

    private string? Text(string key) => _options is not null && _options.TryGetValue(key, out string? text) && text != "unset" ? text : null;

    private int Limit(string key)
    {
        if (int.TryParse(Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out int limit) && limit > 0)
        {
            return limit;
        }

        if (Text(key) is { } text)
        {
            Problems.Add((key, text, "write a whole number from 1"));
        }

        return DefaultLimit;
    }
}
