using System.Collections.Concurrent;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// What is known of members of other assemblies, whose bodies the compiler does not show: their <see cref="Facts"/>, or else that the whole library uses nothing
/// suspect, or else nothing, which is then said.
/// </summary>
internal sealed class LibraryShelf(Compilation compilation)
{
    private readonly ConcurrentDictionary<IAssemblySymbol, Lazy<Library>> _libraries = new(SymbolEqualityComparer.Default);

    public MemberSummary SummaryOf(ISymbol member, CancellationToken cancellation)
    {
        Library library = _libraries.GetOrAdd(member.ContainingAssembly, assembly => new(() => Open(assembly))).Value;
        string? facts = library.Project is { } project ? OfProject(project.With(cancellation), member) : library.Facts[member.GetDocumentationCommentId() ?? ""].FirstOrDefault();
        if (facts is not null)
        {
            return Facts.Read(facts, member);
        }

        var summary = new MemberSummary();
        if (!IsMadeByCompiler(member) && library.Doubt.Value is { } doubt)
        {
            string advice = library.IsOfUser
                ? $"to have it checked, let {member.ContainingAssembly.Name} reference Dike and set DikeFacts to true"
                : $"if it is deterministic, say so with [assembly: Deterministic(\"{member.GetDocumentationCommentId()}\")]";
            summary.Findings.Add(new Finding(Fault.Unknown, library.Alarm.Value is null ? Verdict.Info : Verdict.Warning, $"{library.Alarm.Value ?? doubt}; {advice}", []));
        }

        return summary;
    }

    /// <summary>Automatic accessors, and the constructor of a struct that has none.</summary>
    private static bool IsMadeByCompiler(ISymbol member) =>
        member is IMethodSymbol method && (method is { IsImplicitlyDeclared: true, ContainingType.IsValueType: true } || SymbolNames.HasAttribute(method, "System.Runtime.CompilerServices.CompilerGeneratedAttribute"));

    /// <summary>In an editor a referenced project is a compilation. It is asked what its build writes down with all facts.</summary>
    private static string? OfProject(DeterminismEngine project, ISymbol member)
    {
        ISymbol? own = member.IsOf(project.Compilation)
            ? member
            : project.Compilation.Assembly.GetTypeByMetadataName(SymbolNames.MetadataNameOf(member.ContainingType))?.GetMembers(member.Name)
                .FirstOrDefault(candidate => candidate.GetDocumentationCommentId() == member.GetDocumentationCommentId());
        return own is null ? null : Facts.Write(project, own);
    }

    private Library Open(IAssemblySymbol assembly)
    {
        DeterminismEngine? project = compilation.GetMetadataReference(assembly) is CompilationReference { Compilation: { Language: LanguageNames.CSharp } source } && KnownTypes.TryCreate(source) is { } types
            ? new DeterminismEngine(source, types)
            : null;
        var screen = new LibraryScreen(compilation);
        return new Library(project, Facts.Of(assembly), screen.IsOfUser(assembly), new(() => screen.DoubtAbout(assembly)), new(() => screen.AlarmAbout(assembly)));
    }

    private sealed record Library(DeterminismEngine? Project, ILookup<string, string> Facts, bool IsOfUser, Lazy<string?> Doubt, Lazy<string?> Alarm);
}
