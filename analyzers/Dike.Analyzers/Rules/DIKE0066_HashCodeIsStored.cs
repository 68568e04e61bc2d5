using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>Only dictionaries call <c>GetHashCode</c>, and only readers and callers some constructors, so the rules for handlers do not get there.</summary>
internal static class DIKE0066_HashCodeIsStored
{
    public const string Id = "DIKE0066";

    private const string ChangesLate = "changes when GetHashCode is called, which replicas do at different times";

    /// <summary>Through how many constructors and factories a value is followed back.</summary>
    private const int MostCalls = 2;

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Hash code is stored in a serialized member",
        "'{0}' is written with its object, and {1}; compute the hash code each time",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A hash code that travels with its object is wrong in the next process, and one that is kept when it is first asked for changes the state at a time of its own on each replica.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>For a type of a state or of arguments.</summary>
    public static IEnumerable<Diagnostic> Check(INamedTypeSymbol type, DeterminismEngine engine)
    {
        if (type.GetMembers(nameof(GetHashCode)).FirstOrDefault(member => member is { IsOverride: true, IsImplicitlyDeclared: false }) is not { } hashing)
        {
            yield break;
        }

        IOperation[] uses =
        [
            .. new Exploration(engine, Callee.Of(hashing), CheckOptions.Defaults, link => link.Edge.Call.Receiver().IsThis()).Visits.SelectMany(pair => pair.Node.Summary.MemberUses)
                .Where(use => use.Receiver().IsThis() && IsWrittenNumber(use.Symbol(), type)),
        ];
        foreach (ISymbol member in uses.Select(use => use.Symbol()!.OriginalDefinition).Distinct(SymbolEqualityComparer.Default))
        {
            // What others can read and give is an id, whatever somebody makes one of.
            bool isOwn = member.DeclaredAccessibility == Accessibility.Private
                || type.InstanceConstructors.Where(made => !made.IsImplicitlyDeclared).Select(made => made.DeclaredAccessibility).Distinct().SequenceEqual([Accessibility.Private]);
            if (ValuesOf(member, type, engine, isOwn ? MostCalls : 0).FirstOrDefault(given => IsOfProcess(given.Value, given.Body, engine)).Value is { } seeded)
            {
                yield return Diagnostic.Create(Descriptor, seeded.Syntax.GetLocation(), member.Name, "gets a hash code, which is another in each process");
            }
            else if (engine.States.IsExported(type) && Array.Find(uses, use => use.Assignment() is not null && member.IsSame(use.Symbol()!.OriginalDefinition)) is { } late)
            {
                yield return Diagnostic.Create(Descriptor, late.Syntax.GetLocation(), member.Name, ChangesLate);
            }
        }
    }

    /// <summary>For the types of other projects that have a private number. Facts do not say where a value goes, so any hash code that a constructor or factory gets counts.</summary>
    public static IEnumerable<Diagnostic> OfOtherProjects(MachineShape machine, DeterminismEngine engine) =>
        from part in TypePart.AllOf(machine)
        let number = part.Shape.Object?.Members.FirstOrDefault(member => member is { IsReadable: false, Field: null } && IsNumber(member.Type))
        where number is not null && part.Shape.Type.Parameterless(nameof(GetHashCode)) is { } hashing && !hashing.IsOfFramework()
        let fault = MakersOf(part.Shape.Type).Any(maker => new Exploration(engine, Callee.Of(maker), CheckOptions.Defaults, link => !link.IsJudged).Findings.Any(finding => finding.Fault == Fault.Identity))
            ? "seems to get a hash code, which is another in each process"
            : new EffectSearch(engine, CheckOptions.Defaults).Of(new Visit(Callee.Of(part.Shape.Type.Parameterless(nameof(GetHashCode))!)), null).Any(one => one is { Effect.Kind: EffectKind.Write, IsTransient: false })
            ? ChangesLate
            : null
        where fault is not null
        select part.Report(Descriptor, $"{part.Path}.{number!.Name}", fault);

    private static IEnumerable<IMethodSymbol> MakersOf(ITypeSymbol type) => type.GetMembers().OfType<IMethodSymbol>()
        .Where(method => method.DeclaredAccessibility == Accessibility.Public && (method.MethodKind == MethodKind.Constructor || (method.IsStatic && method.ReturnType.IsSame(type))));

    private static bool IsNumber(ITypeSymbol type) => type.IsValueType && (type.Parts().FirstOrDefault() ?? type).SpecialType is >= SpecialType.System_Int32 and <= SpecialType.System_UInt64;

    private static bool IsWrittenNumber(ISymbol? member, INamedTypeSymbol type) =>
        member is { IsStatic: false } && member.IsStored() && !member.IsTransient() && type.Levels().Any(level => level.OriginalDefinition.IsSame(member.ContainingType.OriginalDefinition))
        && !IsIgnored(member) && member.TypeOfValue() is { } value && IsNumber(value);

    /// <summary>MemoryPack writes a private member only if it is told to.</summary>
    private static bool IsIgnored(ISymbol member) => Has(member.ContainingType, "MemoryPackableAttribute")
        && (member.DeclaredAccessibility == Accessibility.Public ? Has(member, "MemoryPackIgnoreAttribute") : !Has(member, "MemoryPackIncludeAttribute"));

    private static bool Has(ISymbol symbol, string attribute) => symbol.GetAttributes().Any(one => one.AttributeClass?.Name == attribute);

    /// <summary>What the code of the type gives a member or parameter, and where; with what it gives the parameters that it hands on.</summary>
    private static IEnumerable<(IOperation Value, ISymbol Body)> ValuesOf(ISymbol place, INamedTypeSymbol type, DeterminismEngine engine, int calls) =>
        from body in type.Levels().SelectMany(level => level.OriginalDefinition.GetMembers())
        where body is not INamedTypeSymbol && body.IsOf(engine.Compilation)
        from step in engine.BodyOf(body).SelectMany(code => code.DescendantsAndSelf())
        let value = step switch
        {
            ISymbolInitializerOperation initializer when body.IsSame(place) => initializer.Value,
            IArgumentOperation argument when place.IsSame(argument.Parameter?.OriginalDefinition) => argument.Value,
            _ => place.IsSame(step.Symbol()?.OriginalDefinition) ? (step.Assignment() as IAssignmentOperation)?.Value : null,
        }
        where value is not null
        from given in value.Unconverted() is IParameterReferenceOperation passed && calls > 0 ? ValuesOf(passed.Parameter, type, engine, calls - 1) : [(value, body)]
        select given;

    private static bool IsOfProcess(IOperation value, ISymbol body, DeterminismEngine engine)
    {
        IOperation[] sources =
        [
            value,
            .. from local in value.DescendantsAndSelf().OfType<ILocalReferenceOperation>()
               from use in engine.Bodies.UsesOf(local.Local, local)
               select use.Assignment() ?? use,
        ];
        return new Exploration(engine, Callee.Of(body), CheckOptions.Defaults, link => !link.IsJudged).Findings
            .Any(finding => finding is { Fault: Fault.Identity, Site: { } site } && Array.Exists(sources, source => source.Syntax.Contains(site)));
    }
}
