using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Libraries;

/// <summary>What another assembly was compiled from: its files, and what its compiler was told. It holds no symbols.</summary>
internal sealed class ProjectCode
{
    private readonly Lazy<SyntaxTree[]> _files;

    /// <param name="texts">Gone through and parsed when the files are first asked for.</param>
    /// <param name="language">The version of C#.</param>
    /// <param name="symbols">Those of the preprocessor.</param>
    public ProjectCode(IEnumerable<(string Path, SourceText Text)> texts, LanguageVersion language, string[] symbols)
    {
        var parsing = new CSharpParseOptions(language, DocumentationMode.None, preprocessorSymbols: symbols);
        _files = new(() => [.. texts.AsParallel().AsOrdered().Select(file => CSharpSyntaxTree.ParseText(file.Text, parsing, file.Path))]);
        HasAllFacts = symbols.Contains(FactsGenerator.Always);
    }

    public SyntaxTree[] Files => _files.Value;

    public bool HasAllFacts { get; }

    public bool ChecksOverflow { get; init; }

    /// <summary>Whether what generators have written into it is not among the files.</summary>
    public bool LacksGenerated { get; init; }

    public (string Name, string[] Aliases)[] References { get; init; } = [];

    /// <param name="list">As <c>Dike.targets</c> writes it. A line is the path of a file, or a setting: <c>#name value</c>. References are given as <c>name=aliases</c>, with bars between them.</param>
    /// <param name="files">The additional files of the build, by their paths.</param>
    public static ProjectCode Of(SourceText list, ILookup<string, AdditionalText> files)
    {
        string[] lines = [.. list.Lines.Select(line => line.ToString())];
        IEnumerable<(string, SourceText)> written =
            from path in lines
            let text = files[path].FirstOrDefault()?.GetText()
            where text is not null
            select (path, text);
        var generated = EmbeddedSources.GeneratedInto(Setting("assembly"), lines);
        return new(written.Concat(generated ?? []), LanguageVersionFacts.TryParse(Setting("language"), out LanguageVersion version) ? version : LanguageVersion.Default, WordsOf(Setting("symbols")))
        {
            ChecksOverflow = Setting("checked").Equals(bool.TrueString, StringComparison.OrdinalIgnoreCase),
            LacksGenerated = generated is null,
            References = [.. Setting("references").Split('|').Select(entry => entry.Split('=')).Select(parts => (parts[0], WordsOf(parts.ElementAtOrDefault(1) ?? "")))],
        };

        string Setting(string setting) => lines.Select(line => line.Split([' '], 2)).FirstOrDefault(parts => parts[0] == "#" + setting)?.ElementAtOrDefault(1) ?? "";
    }

    public static string[] WordsOf(string text) => text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
}
