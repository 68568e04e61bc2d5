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
/// package uses nothing suspect, or else nothing, which is an error.
/// </summary>
internal sealed class LibraryShelf(Compilation compilation, KnownTypes known)
{
    /// <summary>The one unknown that is no error: an implementation is checked where a handler makes it.</summary>
    public const string Unimplemented = "nothing in its project implements it; mark it [Deterministic] or [Nondeterministic]";

    private const string Vouch = "; if it is deterministic, say so with";

    private readonly ConcurrentDictionary<IAssemblySymbol, Lazy<Library>> _libraries = new(SymbolEqualityComparer.Default);
    private readonly Lazy<bool> _hasAnyFacts = new(() => compilation.SourceModule.ReferencedAssemblySymbols.Any(assembly => !Symbols.IsFramework(assembly) && Facts.AreIn(assembly)));

    public bool HasAnyFacts => _hasAnyFacts.Value;

    /// <summary>What to do about a project whose debug symbols are needed.</summary>
    public static string LacksSymbols(string project) => $"{project} was built without debug symbols, which lead to its code; "
        + $"add <DebugType>portable</DebugType> to {project}, and do not override it on the command line";

    public MemberSummary SummaryOf(ISymbol member)
    {
        string? facts = LibraryOf(member).Facts[member.GetDocumentationCommentId() ?? ""].FirstOrDefault();
        MemberSummary summary = facts is null ? new() : Facts.Read(facts, member, compilation);
        if (facts is null && HeirCalls.AreMadeBy(member) && !member.IsAbstract && known.IsHandler(member))
        {
            summary.Edges.AddRange(HeirCalls.PossibleIn(member));
        }

        if (facts is null && DoubtAbout(member) is { } doubt)
        {
            summary.Findings.Add(new Finding(Fault.Unknown, Verdict.Error, doubt, []));
        }

        // Facts end the path at this member, so only a declaration of this member can vouch for what is behind it.
        for (int index = 0; index < summary.Findings.Count; index++)
        {
            if (summary.Findings[index] is { Fault: Fault.Unknown, Advice: not Unimplemented } unknown)
            {
                string cause = unknown.Advice.Split([Vouch], StringSplitOptions.None)[0];
                string advice = $"{cause}{Vouch} [assembly: Deterministic(\"{member.GetDocumentationCommentId()}\")]";
                summary.Findings[index] = unknown with { Verdict = Verdict.Error, Advice = advice };
            }
        }

        return summary;
    }

    /// <summary>Whether the rules know what its code does.</summary>
    public bool IsKnown(ISymbol member) => LibraryOf(member).Facts.Contains(member.OriginalDefinition.GetDocumentationCommentId() ?? "") || WholeTypes.HasSources(member.ContainingAssembly, compilation);

    /// <summary>Whether the user can have it built anew: a package has its assemblies in <c>lib/net10.0</c> or the like.</summary>
    public bool IsOfUser(IAssemblySymbol assembly) => compilation.GetMetadataReference(assembly) switch
    {
        PortableExecutableReference { FilePath: { } path } =>
            Path.GetFileName(Path.GetDirectoryName(Path.GetDirectoryName(path))) is not ("lib" or "ref"),
        var reference => reference is CompilationReference,
    };

    private Library LibraryOf(ISymbol member) => _libraries.GetOrAdd(member.ContainingAssembly, assembly => new(() => Open(assembly))).Value;

    /// <summary>Why a member without facts may not be deterministic; null if it is.</summary>
    private string? DoubtAbout(ISymbol member)
    {
        IAssemblySymbol assembly = member.ContainingAssembly;
        if (LibraryScreen.IsCatalogued(assembly) || IsMadeByCompiler(member) || PlainConstructors.Contain(member, compilation))
        {
            return null;
        }

        if (!IsOfUser(assembly))
        {
            return LibraryOf(member).Doubt.Value ?? DoubtAboutArguments(member);
        }

        return compilation.GetMetadataReference(assembly) is PortableExecutableReference { FilePath: { } path } && !EmbeddedSources.HasSymbols(path)
            ? LacksSymbols(assembly.Name)
            : $"this build cannot read the sources of {assembly.Name}; "
                + "if it is a C# project of yours, add a <ProjectReference> to it, and build both";
    }

    /// <summary>Screening does not show what a member changes, nor in which order it takes items.</summary>
    private static string? DoubtAboutArguments(ISymbol member) =>
        member is IMethodSymbol method && (method.Parameters.Any(given => Mutability.CanChange(given.Type)) || HashInputs.Reach(method)
            || (method is { IsStatic: false, MethodKind: not MethodKind.Constructor } && Mutability.CanChange(method.ContainingType)))
            ? "nothing says whether it changes what it is given, or depends on its order"
            : null;

    /// <summary>Automatic accessors, and the constructor of a struct that has none.</summary>
    private static bool IsMadeByCompiler(ISymbol member) =>
        member is IMethodSymbol method && (method is { IsImplicitlyDeclared: true, ContainingType.IsValueType: true } || SymbolNames.HasAttribute(method, "System.Runtime.CompilerServices.CompilerGeneratedAttribute"));

    private Library Open(IAssemblySymbol assembly) => new(Facts.Of(assembly), new(() => new LibraryScreen(compilation).DoubtAbout(assembly)));

    private sealed record Library(ILookup<string, string> Facts, Lazy<string?> Doubt);
}
