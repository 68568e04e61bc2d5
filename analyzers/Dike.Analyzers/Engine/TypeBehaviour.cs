using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Faults;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>Finds out what a <see cref="TypeUse"/> comes to: the type's own method, a fault, or the same for each member of a tuple or record.</summary>
internal sealed class TypeBehaviour(DeterminismEngine engine, Callee callee)
{
    /// <summary>A generic record can contain ever larger ones.</summary>
    private const int MaxTypes = 64;

    private HashSet<ITypeSymbol>? _seen;

    private MemberSummary Found { get; } = new();

    /// <returns>Findings, edges, and the uses of type parameters that are still open.</returns>
    public static MemberSummary Of(List<TypeUse> uses, DeterminismEngine engine, Callee callee)
    {
        var behaviour = new TypeBehaviour(engine, callee);
        foreach (TypeUse use in uses)
        {
            behaviour._seen = null;
            behaviour.Add(use, use.Type);
        }

        return behaviour.Found;
    }

    private void Add(TypeUse use, ITypeSymbol declared)
    {
        ITypeSymbol type = callee.Resolve(declared);
        if (use.Behaviour == Behaviour.Call)
        {
            AddCall((IMethodSymbol)use.Step.Member!, type, use);
        }
        else if (type is ITypeParameterSymbol)
        {
            Found.TypeUses.Add(use with { Type = type });
        }
        else if (type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T)
        {
            AddParts(use, type.Parts());
        }
        else if (type.TypeKind is not (TypeKind.Error or TypeKind.Enum))
        {
            AddOwn(use, type, MethodOf(use.Behaviour, type));
        }
    }

    private static IMethodSymbol? MethodOf(Behaviour behaviour, ITypeSymbol type) => behaviour switch
    {
        Behaviour.Create => (type as INamedTypeSymbol)?.InstanceConstructors.FirstOrDefault(constructor => constructor.Parameters.IsEmpty),
        Behaviour.Format => (type.IsOfFramework() ? null : OfInterface(type, "System.IFormattable")) ?? type.Parameterless("ToString"),
        Behaviour.Compare => OfInterface(type, "System.IComparable`1") ?? OfInterface(type, "System.IComparable"),
        Behaviour.Equate => OfInterface(type, "System.IEquatable`1") ?? type.Methods("Equals").FirstOrDefault(method => method.IsOverride),
        Behaviour.Hash => type.Parameterless("GetHashCode"),
        Behaviour.Call => null,
    };

    private static IMethodSymbol? OfInterface(ITypeSymbol type, string name) =>
        type.AllInterfaces.FirstOrDefault(candidate => candidate.Is(name))?.GetMembers().FirstOrDefault() is IMethodSymbol method ? Implementations.Running(method, type) ?? method : null;

    private void AddOwn(TypeUse use, ITypeSymbol type, IMethodSymbol? method)
    {
        bool isSynthesized = use.Behaviour != Behaviour.Create && method is not null
            && (method is { IsImplicitlyDeclared: true, ContainingType.IsRecord: true } || SymbolNames.HasAttribute(method, "System.Runtime.CompilerServices.CompilerGeneratedAttribute"));
        bool isComposed = type.IsAnonymousType || type.IsTupleType || (type.Name is "Tuple" or "KeyValuePair" && type.IsOfFramework());

        // The hash code of a record class starts with that of its Type, the one of a value tuple is seeded.
        if (use.Behaviour == Behaviour.Hash && (isSynthesized ? type.IsReferenceType : isComposed && type.IsValueType))
        {
            Found.Findings.Add(new Finding(CatalogueText.Rows["M:System.Type.GetHashCode"], use.Step with { Text = type.Name + ".GetHashCode" }));
        }
        else if (isSynthesized || isComposed)
        {
            IMethodSymbol? printer = use.Behaviour == Behaviour.Format ? type.Methods("PrintMembers").FirstOrDefault(one => !one.IsImplicitlyDeclared && engine.Reads(one)) : null;
            AddCall(printer, type, use);
            AddParts(use with { Format = "", HasCulture = false }, isComposed ? type.Parts() : printer is null ? MembersOf(type, use) : []);
        }
        else if (method?.IsOfFramework() == true && RowOf(use, type, method) is { Verdict: not Verdict.Allowed } row)
        {
            Found.Findings.Add(new Finding(row, use.Behaviour == Behaviour.Hash ? use.Step with { Member = method } : use.Step));
        }
        else
        {
            AddCall(method, type, use);
        }
    }

    private CatalogueRow? RowOf(TypeUse use, ITypeSymbol type, IMethodSymbol method) => use.Behaviour switch
    {
        Behaviour.Hash => type is { IsAbstract: true } && !type.IsOfFramework() ? null : engine.Catalogue.Find(method),
        Behaviour.Compare when type.SpecialType == SpecialType.System_String => CatalogueText.Rows["P:System.Collections.Generic.Comparer`1.Default"],
        Behaviour.Format => engine.Catalogue.Find(method) switch
        {
            { Condition: Condition.OwnFormat } when !use.HasCulture && Formatting.NeedsCulture(type, use.Format) => Formatting.Row,
            { Fault: Fault.Exception } row => row,
            _ => null,
        },
        _ => null,
    };

    /// <summary>A record prints what is public, by its getters, and compares what is stored.</summary>
    private IEnumerable<ITypeSymbol> MembersOf(ITypeSymbol record, TypeUse use)
    {
        foreach (ISymbol member in record.Levels().SelectMany(level => level.GetMembers()).Where(member => member is { IsStatic: false, Name: not "EqualityContract" } and (IFieldSymbol or IPropertySymbol)))
        {
            if (use.Behaviour == Behaviour.Format ? member.DeclaredAccessibility == Accessibility.Public : member.IsStored())
            {
                AddCall(member.IsStored() ? null : ((IPropertySymbol)member).GetMethod, record, use);
                yield return member.TypeOfValue()!;
            }
        }
    }

    private void AddParts(TypeUse use, IEnumerable<ITypeSymbol> parts)
    {
        HashSet<ITypeSymbol> seen = _seen ??= new(SymbolEqualityComparer.Default);
        foreach (ITypeSymbol part in parts.Where(part => seen.Count < MaxTypes && seen.Add(part)))
        {
            Add(use with { Value = [.. use.Value.Enter(part)] }, part);
        }
    }

    private void AddCall(IMethodSymbol? method, ITypeSymbol receiver, TypeUse use)
    {
        if (method is { MethodKind: MethodKind.Constructor } && method.IsOfFramework() && engine.Catalogue.Find(method) is { Verdict: not Verdict.Allowed } row)
        {
            Step step = use.Step with { Member = method };
            Found.Findings.AddRange(row.Condition == Condition.Always ? [new Finding(row, step)] : []);
            AddParts(use with { Behaviour = Behaviour.Compare, Step = step }, row.Condition == Condition.Compares ? [FrameworkCalls.KeyOf(method)!] : []);
        }
        else if (method is not null && (!method.IsOfFramework() || (method.CanBeOverridden() && !receiver.IsOfFramework())))
        {
            // The compiler calls a copy of a struct.
            int ordinal = method.IsExtensionMethod ? 0 : Alias.Receiver;
            Found.Edges.Add(new CallEdge(method, use.Step.Site)
            {
                Receiver = receiver,
                Dispatch = method.CanBeOverridden() ? Dispatch.Virtual : Dispatch.Direct,
                Passed = [.. use.Value.Where(alias => !receiver.IsValueType || !alias.IsItself).Select(alias => (ordinal, alias))],
            });
        }
    }
}
