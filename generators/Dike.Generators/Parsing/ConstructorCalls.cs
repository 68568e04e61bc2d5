using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>Which constructor another one calls before its body. The number of arguments nearly always tells, so the compiler is asked only between overloads.</summary>
internal sealed class ConstructorCalls(Compilation compilation)
{
    private readonly Dictionary<IMethodSymbol, IMethodSymbol?> _known = new(SymbolEqualityComparer.Default);

    public static SyntaxNode? DeclarationOf(IMethodSymbol constructor) => (constructor.PartialImplementationPart ?? constructor).DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();

    /// <summary>Null where the call is not written.</summary>
    public static ArgumentListSyntax? ArgumentsOf(IMethodSymbol constructor) => DeclarationOf(constructor) is var declaration && declaration is TypeDeclarationSyntax type
        ? (type.BaseList?.Types.FirstOrDefault() as PrimaryConstructorBaseTypeSyntax)?.ArgumentList
        : (declaration as ConstructorDeclarationSyntax)?.Initializer?.ArgumentList;

    /// <summary>Null where that is not known.</summary>
    public IMethodSymbol? Next(IMethodSymbol constructor) => _known.TryGetValue(constructor, out IMethodSymbol? next) ? next : _known[constructor] = Find(constructor);

    private IMethodSymbol? Find(IMethodSymbol constructor)
    {
        ArgumentListSyntax? given = ArgumentsOf(constructor);
        int count = given?.Arguments.Count ?? 0;
        INamedTypeSymbol? owner = given?.Parent is ConstructorInitializerSyntax { ThisOrBaseKeyword.ValueText: "this" } ? constructor.ContainingType : constructor.ContainingType.BaseType;
        IMethodSymbol[] fitting =
        [
            .. (owner?.InstanceConstructors ?? []).Where(called => !SymbolEqualityComparer.Default.Equals(called, constructor)
                && count <= called.Parameters.Length && called.Parameters.Skip(count).All(parameter => parameter.IsOptional || parameter.IsParams)),
        ];
        if (fitting.Length < 2 || given is null || !compilation.ContainsSyntaxTree(given.SyntaxTree))
        {
            return fitting.Length == 1 ? fitting[0] : Array.Find(fitting, called => called.Parameters.IsEmpty);
        }

        ISymbol? bound = compilation.GetSemanticModel(given.SyntaxTree).GetSymbolInfo(given.Parent!).Symbol?.OriginalDefinition;
        return Array.Find(fitting, called => SymbolEqualityComparer.Default.Equals(called.OriginalDefinition, bound));
    }
}
