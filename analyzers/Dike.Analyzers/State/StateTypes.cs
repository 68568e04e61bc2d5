using Dike.Analyzers.Engine;
using Dike.Analyzers.Libraries;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.State;

/// <summary>The types of the projects whose objects can be state: machines, and what their fields lead to. Found on the first question.</summary>
internal sealed class StateTypes(Projects projects, KnownTypes types)
{
    private readonly Lazy<HashSet<ITypeSymbol>> _all = new(() => Behind(types.MachinesIn(projects.Own.Assembly.GlobalNamespace), projects.Have));
    private readonly Lazy<HashSet<ITypeSymbol>> _exported = new(() => Behind(types.MachinesIn(projects.Own.Assembly.GlobalNamespace).Select(SnapshotShape.ExportedBy), projects.Have));
    private readonly Lazy<HashSet<string>> _held = new(() => [.. Behind(types.MachinesIn(projects.Own.Assembly.GlobalNamespace), type => !type.IsOfFramework()).Select(Premise.NameOf)]);
    private readonly Lazy<HashSet<ITypeSymbol>> _arguments = new(() => Behind(
        from part in projects.Own.Assembly.GlobalNamespace.AllTypes().Where(types.IsPartOfMachine)
        from handler in part.GetMembers().OfType<IMethodSymbol>().Where(types.IsHandler)
        from parameter in handler.Parameters
        select parameter.Type,
        projects.Have,
        projects.Own.Assembly));

    /// <summary>Those of exported states and of arguments.</summary>
    public IEnumerable<INamedTypeSymbol> Written => _exported.Value.Union<ITypeSymbol>(_arguments.Value, SymbolEqualityComparer.Default).OfType<INamedTypeSymbol>();

    /// <summary>Whether callers can send objects of the type, with any values in them.</summary>
    public bool IsInArguments(ITypeSymbol type) => projects.Have(type) && _arguments.Value.Contains(type.OriginalDefinition);

    /// <summary>Whether a codec can make objects of the type.</summary>
    public bool IsData(ITypeSymbol type) => Contains(type) || IsInArguments(type);

    public bool Contains(ITypeSymbol type) => projects.Have(type) && _all.Value.Contains(type.OriginalDefinition);

    /// <summary>The same of a type of any assembly, by its name in metadata.</summary>
    public bool Holds(string type) => _held.Value.Contains(type);

    /// <summary>Whether its fields are written into snapshots: those of a machine that exports itself are not.</summary>
    public bool IsExported(ITypeSymbol type) => _exported.Value.Contains(type.OriginalDefinition);

    public static HashSet<ITypeSymbol> Behind(IEnumerable<ITypeSymbol> machines, Func<ITypeSymbol, bool> counts, IAssemblySymbol? own = null)
    {
        var found = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        var expanded = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        foreach (ITypeSymbol root in machines)
        {
            // Codecs make the subclasses of what is stored. The fields of a machine with a custom snapshot have no codecs.
            IAssemblySymbol? home = root is INamedTypeSymbol named && SnapshotShape.MethodsOf(named).Any() ? null : own ?? root.ContainingAssembly;
            for (var pending = new Stack<ITypeSymbol>(WithSubclasses(root, home)); pending.Count > 0;)
            {
                ITypeSymbol type = pending.Pop();
                bool isNew = counts(type) && found.Add(type.OriginalDefinition);
                IEnumerable<ITypeSymbol> stored = isNew ? type.GetMembers().Select(StoredIn).OfType<ITypeSymbol>().Concat(CasesOf(type)) : [];
                stored.Concat(type.Parts()).SelectMany(part => WithSubclasses(part, home)).Concat(isNew ? type.BaseType.Levels() : [])
                    .ToList().ForEach(pending.Push);
            }
        }

        return found;

        IEnumerable<ITypeSymbol> WithSubclasses(ITypeSymbol type, IAssemblySymbol? home) =>
            home is not null && expanded.Add(type.OriginalDefinition) ? [type, .. Subclasses.DeclaredFor(type, home)] : [type];
    }

    /// <summary>The type of what a member holds; null if that is nothing, or transient. Of a compiled class the fields behind properties are not seen.</summary>
    public static ITypeSymbol? StoredIn(ISymbol member) => member switch
    {
        IFieldSymbol { IsStatic: false } field when !field.IsTransient() => field.Type,
        IPropertySymbol { IsStatic: false, DeclaringSyntaxReferences.IsEmpty: true, IsImplicitlyDeclared: false, Name: not KnownNames.EqualityContract } property when property.IsStored() && !property.IsTransient() => property.Type,
        _ => null,
    };

    private static IEnumerable<ITypeSymbol> CasesOf(ITypeSymbol union) =>
        union.GetAttributes().Where(one => one.AttributeClass.Is(KnownNames.MemoryPackUnion)).Select(one => one.ConstructorArguments.LastOrDefault().Value).OfType<ITypeSymbol>();
}
