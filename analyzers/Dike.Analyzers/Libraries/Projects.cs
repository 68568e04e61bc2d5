using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>The projects whose code an engine reads as if they were one: its own, and those that it references and has the sources of. All of them have the same symbols for the same things.</summary>
internal sealed class Projects
{
    private readonly Dictionary<ISymbol, Finding> _gaps = new(SymbolEqualityComparer.Default);
    private readonly Compilation? _original;

    /// <summary>One project alone.</summary>
    public Projects(Compilation own) => (Own, All) = (own, [own]);

    /// <param name="own">It references the others as compilations.</param>
    /// <param name="others">Each with what is said of a body there that does not bind.</param>
    /// <param name="original">What <paramref name="own"/> is a copy of, if it is one.</param>
    public Projects(Compilation own, IEnumerable<(Compilation Project, Finding Gap)> others, Compilation? original = null)
    {
        (Own, _original, All) = (own, original, [own]);
        foreach ((Compilation project, Finding gap) in others)
        {
            All.Add(project);
            _gaps.Add(project.Assembly, gap);
        }
    }

    public Compilation Own { get; }

    /// <summary>Whether <see cref="Own"/> has the files of the compilation that is analyzed, but other symbols.</summary>
    public bool IsCopy => _original is not null;

    public List<Compilation> All { get; }

    public IEnumerable<INamedTypeSymbol> Types => All.SelectMany(project => project.Assembly.GlobalNamespace.AllTypes());

    /// <summary>Whether it is declared in one of them.</summary>
    public bool Have(ISymbol symbol) => symbol.IsOf(Own) || (_gaps.Count > 0 && symbol.ContainingAssembly is { } assembly && _gaps.ContainsKey(assembly));

    /// <summary>Null for a file of none of them.</summary>
    public Compilation? Of(SyntaxTree file) => All.Find(project => project.ContainsSyntaxTree(file));

    /// <summary>
    /// What is said of a member whose body does not bind. Null where the compiler says so itself; what only the copy has lost is at least a warning.
    /// </summary>
    public Finding? GapIn(ISymbol member, CancellationToken cancellation) => !member.IsOf(Own) ? _gaps[member.ContainingAssembly]
        : _original is null || member.DeclaringSyntaxReferences.Any(part => HasErrors(_original, part, cancellation)) ? null
        : _gaps.Values.OrderBy(gap => (gap.Verdict, gap.Advice == ProjectSources.Unbound))
            .Select(gap => gap.Verdict == Verdict.Error ? gap : gap with { Verdict = Verdict.Warning }).FirstOrDefault();

    /// <summary>Those that one of them sees.</summary>
    public Projects From(IAssemblySymbol assembly) => new(
        All.Find(project => project.Assembly.IsSame(assembly)),
        All.Where(project => assembly.Modules.First().ReferencedAssemblySymbols.Any(project.Assembly.IsSame)).Select(project => (project, _gaps[project.Assembly])));

    /// <summary>A type of the compilation that is analyzed, as these have it.</summary>
    public INamedTypeSymbol Find(INamedTypeSymbol type) => IsCopy ? Own.Assembly.GetTypeByMetadataName(SymbolNames.MetadataNameOf(type.OriginalDefinition))! : type;

    /// <summary>The same of a constructor.</summary>
    public IMethodSymbol Find(IMethodSymbol constructor) => !IsCopy ? constructor
        : Find(constructor.ContainingType).InstanceConstructors
            [constructor.ContainingType.OriginalDefinition.InstanceConstructors.IndexOf(constructor.OriginalDefinition, 0, SymbolEqualityComparer.Default)];

#pragma warning disable RS1030 // Only for a body that has not bound in the copy.
    private static bool HasErrors(Compilation project, SyntaxReference part, CancellationToken cancellation) =>
        project.GetSemanticModel(part.SyntaxTree).GetDiagnostics(part.Span, cancellation).Any(said => said.DefaultSeverity == DiagnosticSeverity.Error);
#pragma warning restore RS1030
}
