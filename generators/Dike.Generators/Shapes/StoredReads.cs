using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>Proves that C# reads a member as it is stored. Indexes and unique rules see the stored value, and run no getter.</summary>
internal static class StoredReads
{
    /// <summary>Why C# may read another value, and what to do; null if it cannot.</summary>
    /// <param name="holder">The machine, class or struct through which the member is read.</param>
    /// <param name="home">The level of that type which stores it.</param>
    /// <param name="name">The member's name.</param>
    /// <param name="compilation">The machine's.</param>
    public static string? FindProblem(INamedTypeSymbol holder, INamedTypeSymbol home, string name, Compilation compilation)
    {
        foreach (INamedTypeSymbol level in MachineLevels.AllOf(holder).TakeWhile(level => !IsSame(level.OriginalDefinition, home.OriginalDefinition)))
        {
            if (WholeTypes.Of(level, compilation).GetMembers(name).Any(other => other is not IPropertySymbol { IsOverride: true, GetMethod: null }))
            {
                return $"{level.Name} overrides or hides the stored '{name}' of {home.Name}, so C# reads another value; "
                    + $"remove that member of {level.Name}, or store the value in a field with another name, and use that";
            }
        }

        bool isOwn = IsSame(home.ContainingAssembly, compilation.Assembly);
        if (WholeTypes.Of(home, compilation).GetMembers(name).OfType<IPropertySymbol>().All(property => ReturnsItsField(property, isOwn)))
        {
            return null;
        }

        string reason = isOwn ? "has code" : "is in another project, and is partial or has code";
        return $"the getter of {home.Name}.{name} {reason}, so C# may read another value than the stored one; "
            + "write a plain 'get;' and move the code into the setter, or store the computed value in a field, and use that";
    }

    /// <summary>Of another project a build sees only the compiler's mark, which a partial property lacks. An editor must agree.</summary>
    private static bool ReturnsItsField(IPropertySymbol property, bool mayReadBody)
    {
        if ((property.PartialImplementationPart ?? property).GetMethod is not { } getter)
        {
            return false;
        }

        return getter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() switch
        {
            null => getter.IsImplicitlyDeclared || SymbolNames.HasAttribute(getter, KnownNames.CompilerGenerated),
            _ when property.PartialImplementationPart is not null && !mayReadBody => false,
            ParameterSyntax or AccessorDeclarationSyntax { Body: null, ExpressionBody: null } => true,
            var code => mayReadBody && ResultOf(code) is FieldExpressionSyntax,
        };
    }

    private static ExpressionSyntax? ResultOf(SyntaxNode getter) => getter switch
    {
        ArrowExpressionClauseSyntax arrow => arrow.Expression,
        AccessorDeclarationSyntax { Body.Statements: { Count: 1 } only } => (only[0] as ReturnStatementSyntax)?.Expression,
        _ => (getter as AccessorDeclarationSyntax)?.ExpressionBody?.Expression,
    };

    private static bool IsSame(ISymbol one, ISymbol other) => SymbolEqualityComparer.Default.Equals(one, other);
}
