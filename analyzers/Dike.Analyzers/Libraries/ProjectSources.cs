using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// The projects that a build references, as an editor has them. <c>Dike.targets</c> has each project list its files and what its compiler was told, and gives lists and files to those that may have machines,
/// as additional files. So a project of helpers pays nothing, and only the bodies that a handler reaches are bound once more.
/// </summary>
/// <param name="root">The compilation that was given the files.</param>
/// <param name="files">All its additional files.</param>
internal sealed class ProjectSources(Compilation root, ImmutableArray<AdditionalText> files)
{
    /// <summary>Behind the name of the assembly. A line is the path of a file, or a setting: <c>#name value</c>. References are given as <c>name=aliases</c>, with bars between them.</summary>
    public const string ListSuffix = ".DikeSources.txt";

    private readonly ILookup<string, AdditionalText> _lists = files.Where(file => file.Path.EndsWith(ListSuffix, StringComparison.Ordinal)).ToLookup(file => Path.GetFileName(file.Path));
    private readonly ConcurrentDictionary<string, Lazy<DeterminismEngine?>> _engines = new();

    public bool AreAny => _lists.Count > 0;

    /// <summary>One for each project, through whichever others it is reached; null for an assembly without a list.</summary>
    public DeterminismEngine? EngineOf(IAssemblySymbol assembly) => _engines.GetOrAdd(assembly.Name, _ => new(() => Open(assembly))).Value;

    private DeterminismEngine? Open(IAssemblySymbol assembly)
    {
        if (_lists[assembly.Name + ListSuffix].FirstOrDefault()?.GetText() is not { } list)
        {
            return null;
        }

        string[] lines = [.. list.Lines.Select(line => line.ToString())];
        ILookup<string, string> aliases = Setting("references").Split('|').Select(entry => entry.Split('=')).ToLookup(parts => parts[0], parts => parts.ElementAtOrDefault(1) ?? "");
        ILookup<string, MetadataReference> references = root.References.ToLookup(reference => root.GetAssemblyOrModuleSymbol(reference)?.Name ?? "");

        // What is known of the projects behind this one depends on which of them have a list here, not on which had one there.
        var parsing = new CSharpParseOptions(
            LanguageVersionFacts.TryParse(Setting("language"), out LanguageVersion version) ? version : LanguageVersion.Default,
            DocumentationMode.None,
            preprocessorSymbols: [.. WordsOf(Setting("symbols")).Where(symbol => !IsOfSources(symbol)), .. root.DefinedSymbols().Where(IsOfSources)]);
        ILookup<string, AdditionalText> byPath = files.ToLookup(file => file.Path);
        IEnumerable<SyntaxTree?> written = lines.SelectMany(path => byPath[path].Take(1)).AsParallel().AsOrdered().Select(file => file.GetText() is { } text ? CSharpSyntaxTree.ParseText(text, parsing, file.Path) : null);
        var project = CSharpCompilation.Create(
            assembly.Name,
            written.OfType<SyntaxTree>().Concat(GeneratedSources.Of(Setting("assembly"), lines).Select(file => CSharpSyntaxTree.ParseText(file.Text, parsing, file.Path))),
            aliases.SelectMany(listed => references[listed.Key].Select(reference => reference.WithAliases(WordsOf(listed.First())))),
            new CSharpCompilationOptions(
                OutputKind.DynamicallyLinkedLibrary,
                checkOverflow: Setting("checked").Equals("true", StringComparison.OrdinalIgnoreCase),
                allowUnsafe: true,
                cryptoPublicKey: assembly.Identity.PublicKey,
                assemblyIdentityComparer: root.Options.AssemblyIdentityComparer));
        string[] unseen = [.. assembly.Modules.SelectMany(module => module.ReferencedAssemblies).Select(used => used.Name).Where(name => !references.Contains(name) || !aliases.Contains(name))];
        return KnownTypes.TryCreate(project) is { } types ? new DeterminismEngine(project, types, this) { Unreferenced = unseen } : null;

        string Setting(string name) => lines.Select(line => line.Split([' '], 2)).FirstOrDefault(parts => parts[0] == "#" + name)?.ElementAtOrDefault(1) ?? "";

        static string[] WordsOf(string text) => text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);

        static bool IsOfSources(string symbol) => symbol.StartsWith(WholeTypes.SourcesOf, StringComparison.Ordinal);
    }
}
