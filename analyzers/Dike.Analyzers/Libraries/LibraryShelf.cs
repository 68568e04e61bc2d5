using System.Collections.Concurrent;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// What is known of members of other assemblies, whose bodies the compiler does not show: their <see cref="Facts"/>, which they carry or their project's sources give, or else that the whole
/// library uses nothing suspect, or else nothing, which is then said.
/// </summary>
internal sealed class LibraryShelf(Compilation compilation, KnownTypes known, ProjectSources? sources)
{
    private readonly ConcurrentDictionary<IAssemblySymbol, Lazy<Library>> _libraries = new(SymbolEqualityComparer.Default);
    private readonly Lazy<bool> _hasAnyFacts = new(() => sources?.AreAny == true || compilation.SourceModule.ReferencedAssemblySymbols.Any(assembly =>
        !assembly.Name.StartsWith("System.", StringComparison.Ordinal) && (compilation.GetMetadataReference(assembly) is CompilationReference || Facts.AreIn(assembly))));

    /// <summary>Whether any library has facts, or a source.</summary>
    public bool HasAnyFacts => _hasAnyFacts.Value;

    public MemberSummary SummaryOf(ISymbol member, CancellationToken cancellation)
    {
        Library library = LibraryOf(member);
        string? facts = library.Facts[member.GetDocumentationCommentId() ?? ""].FirstOrDefault();

        // The generator that writes facts does not see what others write. The sources have that, but may lack a reference which it had.
        if ((facts is null || (facts.Contains(Facts.Gap) && library.Project.Value?.Unreferenced.Length == 0)) && InProject(library, member) is { } own)
        {
            facts = Facts.Write(library.Project.Value!.With(cancellation), own);
        }

        MemberSummary summary = facts is null ? new() : Facts.Read(facts, member, compilation);
        if (facts is null && HeirCalls.AreMadeBy(member) && !member.IsAbstract && known.IsHandler(member))
        {
            summary.Edges.AddRange(HeirCalls.PossibleIn(member));
        }

        if (facts is null && !IsMadeByCompiler(member) && (library.Doubt.Value ?? DoubtAboutArguments(member, library)) is { } doubt)
        {
            var unknown = new Finding(Fault.Unknown, Verdict.Info, library.IsOfUser ? $"{doubt}; {ToCheck(member.ContainingAssembly.Name)}; or {Vouch()}" : $"{doubt}; {Vouch()}", []);
            summary.Findings.Add(library.Alarms.Value.Select(alarm => Raised(unknown, alarm)).FirstOrDefault() ?? unknown);
        }

        for (int index = 0; facts is not null && index < summary.Findings.Count; index++)
        {
            summary.Findings[index] = summary.Findings[index] is { Fault: Fault.Unknown } said ? Weighed(said) : summary.Findings[index];
        }

        return summary;

        // A library is compiled against reference assemblies, so its facts may not know what is seen from here: an alarm, or that nothing can give one.
        Finding Weighed(Finding said) =>
            said.Advice == Facts.Gap ? library.Alarms.Value.Select(alarm => said with { Verdict = Verdict.Warning, Advice = $"some code of {alarm.Assembly} uses {alarm.Use}, and {Facts.Gap}" }).FirstOrDefault() ?? said
            : library.IsOfUser && HiddenBy(member.ContainingAssembly).Any(hidden => IsAbout(said, hidden)) ? said with { Verdict = Verdict.Warning }
            : library.Alarms.Value.Where(alarm => IsAbout(said, alarm.Assembly)).Select(alarm => Raised(said, alarm)).FirstOrDefault() ?? said;

        static bool IsAbout(Finding said, string assembly) => said.Advice.StartsWith(LibraryScreen.Unseen(assembly), StringComparison.Ordinal);

        string Vouch() => $"if it is deterministic, say so with [assembly: Deterministic(\"{member.GetDocumentationCommentId()}\")]";

        Finding Raised(Finding unknown, (string Assembly, string Use) alarm) =>
            unknown with { Verdict = Verdict.Warning, Advice = $"some code of {alarm.Assembly} uses {alarm.Use}; {ToCheck(facts is null ? member.ContainingAssembly.Name : alarm.Assembly)}; or {Vouch()}" };
    }

    /// <summary>Whether its summary comes from what its code does.</summary>
    public bool HasFactsOf(ISymbol member) =>
        LibraryOf(member) is var library && (library.Facts.Contains(member.OriginalDefinition.GetDocumentationCommentId() ?? "") || InProject(library, member.OriginalDefinition) is not null);

    private Library LibraryOf(ISymbol member) => _libraries.GetOrAdd(member.ContainingAssembly, assembly => new(() => Open(assembly))).Value;

    /// <summary>The assemblies that it uses and this compilation has not got.</summary>
    private IEnumerable<string> HiddenBy(IAssemblySymbol assembly) =>
        assembly.Modules.SelectMany(module => module.ReferencedAssemblies).Select(used => used.Name).Except(compilation.ReferencedAssemblyNames.Select(had => had.Name));

    private static string ToCheck(string project) => $"to have it checked, let {project} reference Dike, and if that is not enough set DikeFacts to true";

    /// <summary>Screening does not show what a member changes, nor in which order it takes items. Of a package, which nobody can give facts, that is said only for collections.</summary>
    private static string? DoubtAboutArguments(ISymbol member, Library library) =>
        member is IMethodSymbol method && (method.Parameters.Any(given => Mutability.CanChange(given.Type) && (library.IsOfUser || SequenceTypes.IsCollection(given.Type)))
            || (library.IsOfUser && method is { IsStatic: false, MethodKind: MethodKind.Ordinary } && Mutability.CanChange(method.ContainingType)))
            ? "nothing says whether it changes what it is given, or depends on its order"
            : null;

    /// <summary>Automatic accessors, and the constructor of a struct that has none.</summary>
    private static bool IsMadeByCompiler(ISymbol member) =>
        member is IMethodSymbol method && (method is { IsImplicitlyDeclared: true, ContainingType.IsValueType: true } || SymbolNames.HasAttribute(method, "System.Runtime.CompilerServices.CompilerGeneratedAttribute"));

    /// <summary>The member as the sources of its project have it.</summary>
    private static ISymbol? InProject(Library library, ISymbol member) => library.Project.Value is not { Compilation: var project } ? null
        : member.IsOf(project) ? member
        : PartsIn(project, member.ContainingType).SelectMany(type => type.GetMembers(member.Name)).FirstOrDefault(candidate => candidate.GetDocumentationCommentId() == member.GetDocumentationCommentId());

    /// <summary>No name leads to an extension block.</summary>
    private static IEnumerable<INamedTypeSymbol> PartsIn(Compilation project, INamedTypeSymbol type) => type.IsExtension
        ? PartsIn(project, type.ContainingType).SelectMany(outer => outer.GetTypeMembers()).Where(block => block.IsExtension)
        : project.Assembly.GetTypeByMetadataName(SymbolNames.MetadataNameOf(type)) is { } same ? [same] : [];

    private Library Open(IAssemblySymbol assembly)
    {
        var screen = new LibraryScreen(compilation);
        return new Library(new(() => ProjectOf(assembly)), Facts.Of(assembly), screen.IsOfUser(assembly), new(() => screen.DoubtAbout(assembly)), new(() => screen.AlarmsAbout(assembly)));
    }

    /// <summary>In an editor a referenced project is a compilation already.</summary>
    private DeterminismEngine? ProjectOf(IAssemblySymbol assembly) =>
        compilation.GetMetadataReference(assembly) is CompilationReference { Compilation: { Language: LanguageNames.CSharp } source } && KnownTypes.TryCreate(source) is { } types
            ? new DeterminismEngine(source, types)
            : sources?.EngineOf(assembly);

    private sealed record Library(Lazy<DeterminismEngine?> Project, ILookup<string, string> Facts, bool IsOfUser, Lazy<string?> Doubt, Lazy<List<(string Assembly, string Use)>> Alarms);
}
