using System.Collections.Concurrent;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// What is known of members outside the <see cref="Projects"/>: their <see cref="Facts"/>, or else that the whole
/// library uses nothing suspect, or else nothing, which is then said.
/// </summary>
internal sealed class LibraryShelf(Compilation compilation, KnownTypes known)
{
    private const string HashOrderDoubt = "it can enumerate a hash collection, whose order differs between replicas";

    private readonly ConcurrentDictionary<IAssemblySymbol, Lazy<Library>> _libraries = new(SymbolEqualityComparer.Default);
    private readonly Lazy<bool> _hasAnyFacts = new(() => compilation.SourceModule.ReferencedAssemblySymbols.Any(assembly => !Symbols.IsFramework(assembly) && Facts.AreIn(assembly)));

    public bool HasAnyFacts => _hasAnyFacts.Value;

    /// <summary>What could not be followed is a warning if its assembly has an alarm.</summary>
    public static Finding Weighed(Finding gap, IEnumerable<(string Assembly, string Use)> alarms) =>
        alarms.Select(alarm => gap with { Verdict = Verdict.Warning, Advice = $"some code of {alarm.Assembly} uses {alarm.Use}, and {gap.Advice}" }).FirstOrDefault() ?? gap;

    public MemberSummary SummaryOf(ISymbol member)
    {
        Library library = LibraryOf(member);
        string? facts = library.Facts[member.GetDocumentationCommentId() ?? ""].FirstOrDefault();
        MemberSummary summary = facts is null ? new() : Facts.Read(facts, member, compilation);
        if (facts is null && HeirCalls.AreMadeBy(member) && !member.IsAbstract && known.IsHandler(member))
        {
            summary.Edges.AddRange(HeirCalls.PossibleIn(member));
        }

        bool isUnseen = facts is null && !IsMadeByCompiler(member);
        bool getsHashOrder = isUnseen && library.IsOfUser && HashInputs.Reach(member);
        if (isUnseen && (getsHashOrder ? HashOrderDoubt : library.Doubt.Value ?? DoubtAboutArguments(member, library)) is { } doubt)
        {
            Verdict verdict = getsHashOrder ? Verdict.Warning : Verdict.Info;
            string advice = library.IsOfUser ? $"{doubt}; {ToCheck(member.ContainingAssembly.Name)}; or {Vouch()}" : $"{doubt}; {Vouch()}";
            var unknown = new Finding(Fault.Unknown, verdict, advice, []);
            summary.Findings.Add(IsLeftOut(member.ContainingAssembly)
                ? unknown with { Verdict = Verdict.Warning, Advice = $"the sources of {member.ContainingAssembly.Name} do not fit the references of this project; set DikeFacts to true there, or {Vouch()}" }
                : library.Alarms.Value.Select(alarm => Raised(unknown, alarm)).FirstOrDefault() ?? unknown);
        }

        for (int index = 0; facts is not null && index < summary.Findings.Count; index++)
        {
            summary.Findings[index] = summary.Findings[index] is { Fault: Fault.Unknown } said ? FromHere(said) : summary.Findings[index];
        }

        return summary;

        // A library is compiled against reference assemblies, so its facts may not know what is seen from here: an alarm, or that nothing can give one.
        Finding FromHere(Finding said) =>
            said.Advice == Facts.Gap ? Weighed(said, library.Alarms.Value)
            : library.IsOfUser && HiddenBy(member.ContainingAssembly).Any(hidden => IsAbout(said, hidden)) ? said with { Verdict = Verdict.Warning }
            : library.Alarms.Value.Where(alarm => IsAbout(said, alarm.Assembly)).Select(alarm => Raised(said, alarm)).FirstOrDefault() ?? said;

        static bool IsAbout(Finding said, string assembly) => said.Advice.StartsWith(LibraryScreen.Unseen(assembly), StringComparison.Ordinal);

        string Vouch() => $"if it is deterministic, say so with [assembly: Deterministic(\"{member.GetDocumentationCommentId()}\")]";

        Finding Raised(Finding unknown, (string Assembly, string Use) alarm) =>
            unknown with { Verdict = Verdict.Warning, Advice = $"some code of {alarm.Assembly} uses {alarm.Use}; {ToCheck(facts is null ? member.ContainingAssembly.Name : alarm.Assembly)}; or {Vouch()}" };
    }

    /// <summary>Whether the rules know what its code does.</summary>
    public bool IsKnown(ISymbol member) => LibraryOf(member).Facts.Contains(member.OriginalDefinition.GetDocumentationCommentId() ?? "") || WholeTypes.HasSources(member.ContainingAssembly, compilation);

    /// <summary>A project that was to be one of the <see cref="Projects"/> has no assembly here that could be screened.</summary>
    private bool IsLeftOut(IAssemblySymbol assembly) => compilation.GetMetadataReference(assembly) is CompilationReference && WholeTypes.HasSources(assembly, compilation);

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

    private Library Open(IAssemblySymbol assembly)
    {
        var screen = new LibraryScreen(compilation);
        return new Library(Facts.Of(assembly), screen.IsOfUser(assembly), new(() => screen.DoubtAbout(assembly)), new(() => screen.AlarmsAbout(assembly)));
    }

    private sealed record Library(ILookup<string, string> Facts, bool IsOfUser, Lazy<string?> Doubt, Lazy<List<(string Assembly, string Use)>> Alarms);
}
