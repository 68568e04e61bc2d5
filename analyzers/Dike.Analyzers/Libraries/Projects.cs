using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>The projects whose code an engine reads as if they were one: its own, and those that it references and has the sources of. All of them have the same symbols for the same things.</summary>
internal sealed class Projects
{
    private readonly Dictionary<ISymbol, Finding> _gaps = new(SymbolEqualityComparer.Default);
    private readonly Finding? _ownGap;

    /// <summary>One project alone.</summary>
    public Projects(Compilation own) => (Own, All) = (own, [own]);

    /// <param name="own">It references the others as compilations.</param>
    /// <param name="others">Each with what is said of a body there that does not bind.</param>
    /// <param name="isCopy">See <see cref="IsCopy"/>.</param>
    public Projects(Compilation own, IEnumerable<(Compilation Project, Finding Gap)> others, bool isCopy)
    {
        (Own, IsCopy, All) = (own, isCopy, [own]);
        foreach ((Compilation project, Finding gap) in others)
        {
            All.Add(project);
            _gaps.Add(project.Assembly, gap);
        }

        // What is missing of another project is missing for its callers, too.
        _ownGap = isCopy ? _gaps.Values.OrderBy(gap => gap.Verdict).FirstOrDefault() : null;
    }

    public Compilation Own { get; }

    /// <summary>Whether <see cref="Own"/> has the files of the compilation that is analyzed, but other symbols.</summary>
    public bool IsCopy { get; }

    public List<Compilation> All { get; }

    public IEnumerable<INamedTypeSymbol> Types => All.SelectMany(project => project.Assembly.GlobalNamespace.AllTypes());

    /// <summary>Whether it is declared in one of them.</summary>
    public bool Have(ISymbol symbol) => symbol.IsOf(Own) || (_gaps.Count > 0 && symbol.ContainingAssembly is { } assembly && _gaps.ContainsKey(assembly));

    /// <summary>Null for a file of none of them.</summary>
    public Compilation? Of(SyntaxTree file) => All.Find(project => project.ContainsSyntaxTree(file));

    /// <summary>What is said of a member whose body does not bind. Null where the compiler says so itself.</summary>
    public Finding? GapIn(ISymbol member) => member.IsOf(Own) ? _ownGap : _gaps[member.ContainingAssembly];

    /// <summary>A constructor of the compilation that is analyzed, as these have it.</summary>
    public IMethodSymbol Find(IMethodSymbol constructor) => !IsCopy ? constructor
        : Own.Assembly.GetTypeByMetadataName(SymbolNames.MetadataNameOf(constructor.ContainingType.OriginalDefinition))!.InstanceConstructors
            [constructor.ContainingType.OriginalDefinition.InstanceConstructors.IndexOf(constructor.OriginalDefinition, 0, SymbolEqualityComparer.Default)];
}
