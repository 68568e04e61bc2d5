using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>State that can be serialized and still differs: a transient member that commands depend on, and an object that the garbage collector calls.</summary>
internal static class DIKE0018_UnreplicatedState
{
    public const string Id = "DIKE0018";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State that is not replicated",
        "'{0}' of state machine '{1}' {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A transient member starts anew whenever a replica is restored, and a finalizer runs when one process collects garbage. Commands may depend on neither.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape shape, MemberUses uses, DeterminismEngine engine)
    {
        INamedTypeSymbol machine = shape.Type;
        var reported = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        ISymbol[] members = [.. StateTypes.Behind([machine], engine.Reads).SelectMany(type => type.GetMembers())];
        foreach (ISymbol finalizer in members.Where(member => member is IMethodSymbol { MethodKind: MethodKind.Destructor }))
        {
            yield return Diagnostic.Create(
                Descriptor, MachineLocation.Of(machine, finalizer), finalizer.ContainingType.Name, machine.Name, "has a finalizer, which runs at another time on every replica; remove it");
        }

        ISymbol[] transient = [.. members.Where(member => member is IFieldSymbol or IPropertySymbol && member.IsTransient())];
        if (transient.Length > 0 && TransientUses.Of(machine, uses) is { } used)
        {
            foreach (ISymbol member in transient)
            {
                if (used.FaultOf(member) is var (severity, fault))
                {
                    reported.Add(member);
                    yield return Diagnostic.Create(Descriptor, MachineLocation.Of(machine, member), severity, null, null, NameOf(member), machine.Name, "is transient, yet " + fault);
                }
            }
        }

        ISymbol[] others = [.. transient.Where(one => !reported.Contains(one)), .. members.OfType<IEventSymbol>().Where(HiddenFields.IsTransient)];
        var constructed = new Lazy<ConstructedTransients>(() => new(shape, uses, engine));
        foreach ((ISymbol member, string fault) in CutTies(machine, others, uses, constructed).Concat(InKeys(members, transient)))
        {
            yield return Diagnostic.Create(Descriptor, MachineLocation.Of(machine, member), DiagnosticSeverity.Warning, null, null, NameOf(member), machine.Name, fault);
        }
    }

    private static IEnumerable<(ISymbol Member, string Fault)> CutTies(
        INamedTypeSymbol machine, ISymbol[] transient, MemberUses uses, Lazy<ConstructedTransients> constructed)
    {
        // An import of the machine's own may keep its objects, and one that hands on the whole machine may make anything again.
        if ((transient.Length == 0 && !UndoKinds.HasConstructor(machine)) || SnapshotShape.MethodsOf(machine).Any()
            || uses.InConstructor() is not { } constructor || uses.InRestore() is not { } restore || restore.Contains(machine))
        {
            return [];
        }

        var links = new TransientLinks(constructor, restore, new(uses.InCommands), uses);
        return links.FaultsOfComparers().Concat(
            from member in transient
            let fault = links.FaultOfTransient(member) ?? (uses.IsOwn(member) ? links.FaultOfSeededIndex(member) : links.FaultOfPart(member))
                ?? (restore.Contains(member) ? null : constructed.Value.FaultOf(member))
            where fault is not null
            select (member, "is transient, yet " + fault));
    }

    /// <summary>An <c>Equals</c> that nobody has written compares all fields. One that only constructors assign is made again by them.</summary>
    private static IEnumerable<(ISymbol Member, string Fault)> InKeys(ISymbol[] members, ISymbol[] transient) =>
        from field in transient.OfType<IFieldSymbol>()
        where !field.IsReadOnly && !field.IsStatic && SameObjects.ComparesAllFields(field.ContainingType)
        let holder = members.OfType<IFieldSymbol>().FirstOrDefault(held => !held.IsStatic && !held.IsTransient() && HasKey(held.Type, field.ContainingType, MayHaveComparer(held)))
        where holder is not null
        select ((ISymbol)holder, $"has keys whose Equals compares the transient {field.ContainingType.Name}.{NameOf(field)}, so a restored replica finds others; write an Equals and a GetHashCode that leave it out");

    private static bool MayHaveComparer(IFieldSymbol field) => !(ObjectMember.InitializerOf(field.AssociatedSymbol ?? field) is EqualsValueClauseSyntax initializer && Rankings.HasNoComparer(initializer.Value));

    private static bool HasKey(ITypeSymbol type, ITypeSymbol key, bool mayHaveComparer) => (type is IArrayTypeSymbol || type.IsOfFramework())
        && ((!mayHaveComparer && type.Name is "StateSet" or "StateDictionary" or "HashSet" or "Dictionary" or "OrderedDictionary"
            or "ImmutableHashSet" or "ImmutableDictionary" && type.Parts().FirstOrDefault()?.OriginalDefinition.IsSame(key) == true)
            || type.Parts().Any(part => HasKey(part, key, mayHaveComparer: false)));

    private static string NameOf(ISymbol member) => ((member as IFieldSymbol)?.AssociatedSymbol ?? member).Name;
}
