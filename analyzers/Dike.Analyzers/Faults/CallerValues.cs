using System.Collections.Immutable;
using Dike.Generators.Parsing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Follows a parameter, its members and its items through one method, as long as no operation computes a new value from them.</summary>
/// <param name="parameter">It holds what a caller has sent.</param>
/// <param name="rules">The validation attributes that its value has passed.</param>
/// <param name="body">The method.</param>
internal sealed class CallerValues(IParameterSymbol parameter, ImmutableArray<AttributeData> rules, IOperation body)
{
    public static ImmutableArray<AttributeData> RulesOf(ISymbol symbol) => [.. symbol.GetAttributes().Where(RuleNotes.IsRule)];

    /// <returns>The validation attributes that the value has passed, or null if it is not the caller's own.</returns>
    public ImmutableArray<AttributeData>? Find(IOperation? value) => value switch
    {
        IConversionOperation conversion => Find(conversion.Operand),
        IParameterReferenceOperation reference when SymbolEqualityComparer.Default.Equals(reference.Parameter, parameter) => rules,
        IParameterReferenceOperation reference => ItemOf(SourceOf(reference)),
        ILocalReferenceOperation reference => FindLocal(reference.Local),
        IArrayElementReferenceOperation element => ItemOf(element.ArrayReference),
        IPropertyReferenceOperation { Property.IsIndexer: true } element => ItemOf(element.Instance),
        IMemberReferenceOperation member when Find(member.Instance) is { } owner => FindMember(member.Member, owner),
        _ => null,
    };

    private static ImmutableArray<AttributeData>? FindMember(ISymbol member, ImmutableArray<AttributeData> owner)
    {
        if (member.ContainingType.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T)
        {
            return owner;
        }

        if (member is IPropertySymbol { SetMethod: null, Name: "Length" or "Count" })
        {
            return null;
        }

        // The attributes of a positional record stand on its constructor.
        IEnumerable<ISymbol> positions = member.ContainingType.InstanceConstructors.SelectMany(constructor => constructor.Parameters)
            .Where(position => string.Equals(position.Name, member.Name, StringComparison.OrdinalIgnoreCase));
        return positions.Prepend(member).SelectMany(one => RulesOf(one)).ToImmutableArray();
    }

    /// <summary>The sequence whose items a lambda gets as its first parameter, as in <c>Select</c> or <c>ForEach</c>.</summary>
    private static IOperation? SourceOf(IParameterReferenceOperation reference)
    {
        IOperation? lambda = reference;
        while (lambda is not null && !(lambda is IAnonymousFunctionOperation function && IsFirstOf(function.Symbol)))
        {
            lambda = lambda.Parent;
        }

        return lambda?.Parent?.Parent?.Parent is IInvocationOperation call ? call.Instance ?? call.Arguments[0].Value : null;

        bool IsFirstOf(IMethodSymbol method) => SymbolEqualityComparer.Default.Equals(method.Parameters.FirstOrDefault(), reference.Parameter);
    }

    private ImmutableArray<AttributeData>? FindLocal(ILocalSymbol local)
    {
        bool IsLocal(ILocalSymbol other) => SymbolEqualityComparer.Default.Equals(other, local);
        if (body.Descendants().OfType<IForEachLoopOperation>().FirstOrDefault(loop => loop.Locals.Any(IsLocal)) is { } declaring)
        {
            return ItemOf(declaring.Collection);
        }

        // An initializer that names its own local does not compile, but is analyzed.
        IOperation? initial = body.Descendants().OfType<IVariableDeclaratorOperation>()
            .FirstOrDefault(one => IsLocal(one.Symbol))?.Initializer?.Value;
        bool namesLaterLocal = initial.DescendantsAndSelf().OfType<ILocalReferenceOperation>()
            .Any(used => used.Local.Locations[0].SourceSpan.Start >= local.Locations[0].SourceSpan.Start);
        return namesLaterLocal ? null : Find(initial);
    }

    /// <summary>No attribute validates the items of a collection. Filtering and sorting leave them as they are.</summary>
    private ImmutableArray<AttributeData>? ItemOf(IOperation? collection) => collection switch
    {
        IConversionOperation conversion => ItemOf(conversion.Operand),
        IInvocationOperation { TargetMethod: { ContainingType.Name: "Enumerable", TypeArguments.Length: > 0 } method } call
            when method.Name is not ("Select" or "SelectMany") => ItemOf(call.Arguments.FirstOrDefault()?.Value),
        _ => Find(collection) is null ? null : ImmutableArray<AttributeData>.Empty,
    };
}
