using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>The operators that the compiler calls for the items of a tuple when it converts or compares the whole. No operation shows them, so they are found again from the types.</summary>
internal static class TupleSteps
{
    /// <summary>Nothing unless both are tuples.</summary>
    public static void AddConversions(ITypeSymbol? from, ITypeSymbol? to, SyntaxNode site, BodyCollector body)
    {
        foreach ((ITypeSymbol one, ITypeSymbol other) in PairsOf(from, to))
        {
            AddItemConversion(one, other, site, body);
        }
    }

    public static void AddComparisons(ITupleBinaryOperation test, BodyCollector body) => AddComparisons(
        test.LeftOperand.Type, test.RightOperand.Type, test.OperatorKind == BinaryOperatorKind.Equals ? WellKnownMemberNames.EqualityOperatorName : WellKnownMemberNames.InequalityOperatorName, test.Syntax, body);

    private static void AddComparisons(ITypeSymbol? left, ITypeSymbol? right, string name, SyntaxNode site, BodyCollector body)
    {
        foreach ((ITypeSymbol one, ITypeSymbol other) in PairsOf(left, right))
        {
            AddComparisons(one, other, name, site, body);
            IMethodSymbol? method = one.Levels().Concat(other.Levels()).Where(level => !level.IsOfFramework()).SelectMany(level => level.GetMembers(name)).OfType<IMethodSymbol>()
                .Where(candidate => candidate.Parameters.Length == 2 && Takes(candidate.Parameters[0], one) && Takes(candidate.Parameters[1], other))
                .OrderByDescending(candidate => candidate.Parameters[0].Type.IsSame(one) && candidate.Parameters[1].Type.IsSame(other)).FirstOrDefault();
            if (method is { IsImplicitlyDeclared: true })
            {
                body.Summary.TypeUses.Add(new TypeUse(Behaviour.Equate, method.ContainingType, new Step(method, site)));
            }
            else
            {
                body.AddImplied(method, site);
            }
        }

        bool Takes(IParameterSymbol parameter, ITypeSymbol type) => body.Engine.Compilation.HasImplicitConversion(type, parameter.Type);
    }

    private static void AddItemConversion(ITypeSymbol from, ITypeSymbol to, SyntaxNode site, BodyCollector body)
    {
        if (!from.IsSame(to) && body.Engine.Compilation.ClassifyCommonConversion(from, to).MethodSymbol is { } method)
        {
            body.AddImplied(method, site);
        }
        else
        {
            AddConversions(from, to, site, body);
        }
    }

    private static IEnumerable<(ITypeSymbol, ITypeSymbol)> PairsOf(ITypeSymbol? one, ITypeSymbol? other) =>
        Unlifted(one) is INamedTypeSymbol { IsTupleType: true } first && Unlifted(other) is INamedTypeSymbol { IsTupleType: true } second
            ? first.TupleElements.Zip(second.TupleElements, (left, right) => (Unlifted(left.Type)!, Unlifted(right.Type)!))
            : [];

    private static ITypeSymbol? Unlifted(ITypeSymbol? type) => type?.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T ? type.Parts()[0] : type;
}
