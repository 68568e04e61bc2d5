using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Arguments;

/// <summary>Reads constructors in source. <see cref="CompiledConstructors"/> does the same for other assemblies.</summary>
internal static class SourceConstructors
{
    /// <summary>
    /// Whether each parameter goes unchanged to the member of its name or to another constructor, and no other code sees it or the object.
    /// </summary>
    /// <param name="constructor">The constructor.</param>
    /// <param name="stored">The names of the fields and automatic properties.</param>
    public static bool OnlyStores(IMethodSymbol constructor, HashSet<string> stored)
    {
        if (constructor.IsImplicitlyDeclared)
        {
            return true;
        }

        switch (constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax())
        {
            case TypeDeclarationSyntax:
                return IsPlainPrimary(constructor, stored);
            case ConstructorDeclarationSyntax declared when declared.Body is not null || declared.ExpressionBody is not null:
                return IsPlain(constructor, declared, stored);
            default:
                return false;
        }
    }

    /// <summary>An initializer cannot see the object, so it counts only if it names a parameter.</summary>
    private static bool IsPlainPrimary(IMethodSymbol constructor, HashSet<string> stored)
    {
        INamedTypeSymbol type = constructor.ContainingType;
        TypeDeclarationSyntax[] parts = [.. type.DeclaringSyntaxReferences.Select(part => part.GetSyntax()).OfType<TypeDeclarationSyntax>()];
        SyntaxNode[] code =
        [
            .. parts.SelectMany(part => part.BaseList?.Types.OfType<PrimaryConstructorBaseTypeSyntax>() ?? []).Select(call => call.ArgumentList),
            .. parts.SelectMany(part => part.Members).SelectMany(InitializersOf),
        ];
        foreach (IParameterSymbol parameter in constructor.Parameters)
        {
            IdentifierNameSyntax[] uses = UsesOf(parameter, code);
            bool hasProperty = type.GetMembers(parameter.Name).SelectMany(member => member.DeclaringSyntaxReferences)
                .Any(declared => declared.GetSyntax() is ParameterSyntax);
            if ((uses.Length == 0 && !hasProperty) || !Array.TrueForAll(uses, use => IsPassedOn(use) || Initializes(use, stored)))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsPlain(IMethodSymbol constructor, ConstructorDeclarationSyntax declared, HashSet<string> stored)
    {
        IEnumerable<ExpressionSyntax?> statements = declared.Body?.Statements.Select(one => (one as ExpressionStatementSyntax)?.Expression)
            ?? [declared.ExpressionBody!.Expression];
        HashSet<string> parameters = [.. constructor.Parameters.Select(parameter => parameter.Name)];
        SyntaxNode[] chain = declared.Initializer is { } call ? [call.ArgumentList] : [];
        SyntaxNode[] code = [.. chain, (SyntaxNode?)declared.Body ?? declared.ExpressionBody!];
        return statements.All(IsStore)
            && constructor.Parameters.All(parameter => UsesOf(parameter, code).Length > 0 && Array.TrueForAll(UsesOf(parameter, chain), IsPassedOn));

        bool IsStore(ExpressionSyntax? statement) =>
            statement is AssignmentExpressionSyntax assignment && assignment.IsKind(SyntaxKind.SimpleAssignmentExpression)
            && Stores(assignment.Left, assignment.Right);

        bool Stores(ExpressionSyntax target, ExpressionSyntax value)
        {
            if (target is TupleExpressionSyntax targets && value is TupleExpressionSyntax values)
            {
                return targets.Arguments.Zip(values.Arguments, (left, right) => Stores(left.Expression, right.Expression)).All(stores => stores);
            }

            string? member = target switch
            {
                IdentifierNameSyntax name when !parameters.Contains(name.Identifier.ValueText) => name.Identifier.ValueText,
                MemberAccessExpressionSyntax { Expression: ThisExpressionSyntax } access => access.Name.Identifier.ValueText,
                _ => null,
            };
            return value is IdentifierNameSyntax given && parameters.Contains(given.Identifier.ValueText) && IsMemberOf(given, member, stored);
        }
    }

    private static IEnumerable<SyntaxNode> InitializersOf(MemberDeclarationSyntax member) => member switch
    {
        PropertyDeclarationSyntax { Initializer: { } initializer } => [initializer],
        BaseFieldDeclarationSyntax field => field.Declaration.Variables.Select(variable => variable.Initializer).OfType<SyntaxNode>(),
        _ => [],
    };

    private static IdentifierNameSyntax[] UsesOf(IParameterSymbol parameter, SyntaxNode[] code) =>
        [.. code.SelectMany(node => node.DescendantNodes()).OfType<IdentifierNameSyntax>().Where(use => use.Identifier.ValueText == parameter.Name)];

    /// <summary>The name before the colon of a named argument is no use of a value.</summary>
    private static bool IsPassedOn(IdentifierNameSyntax use) => use.Parent is NameColonSyntax
        or ArgumentSyntax { Parent.Parent: PrimaryConstructorBaseTypeSyntax or ConstructorInitializerSyntax };

    private static bool Initializes(IdentifierNameSyntax use, HashSet<string> stored)
    {
        string? member = (use.Parent as EqualsValueClauseSyntax)?.Parent switch
        {
            PropertyDeclarationSyntax property => property.Identifier.ValueText,
            VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax } field => field.Identifier.ValueText,
            _ => null,
        };
        return IsMemberOf(use, member, stored);
    }

    private static bool IsMemberOf(IdentifierNameSyntax parameter, string? member, HashSet<string> stored) =>
        member is not null && stored.Contains(member) && member.Equals(parameter.Identifier.ValueText, StringComparison.OrdinalIgnoreCase);
}
