using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>What a constructor or setter does with its parameters, by the looks of its code: no body is bound.</summary>
internal static class ParameterUses
{
    /// <summary>Whether one of these parameters is named anywhere but as all that a member is given, or the object is looked at, which has them by then.</summary>
    public static bool DoMoreThanStore(IMethodSymbol method, IReadOnlyCollection<IParameterSymbol> parameters) =>
        parameters.Count > 0 && (parameters.SelectMany(UsesOf).Any(use => !IsStored(use)) || LooksAtObject(method));

    /// <summary>Whether a constructor may keep something else than it is given: the parameter is changed, or it is used and yet neither stored nor handed on to another constructor as it is.</summary>
    public static bool MayAlter(IParameterSymbol parameter)
    {
        IdentifierNameSyntax[] uses = UsesOf(parameter);
        return Array.Exists(uses, IsChanged) || (uses.Length > 0 && !Array.Exists(uses, use => IsStored(Checked(use)) || IsHandedOn(use)));
    }

    public static bool IsEverChanged(IParameterSymbol parameter) => Array.Exists(UsesOf(parameter), IsChanged);

    public static bool IsChanged(SyntaxNode place) => (place.Parent is AssignmentExpressionSyntax assignment && assignment.Left == place) || IsTarget(place)
        || place.Parent is ArgumentSyntax { RefKindKeyword.ValueText: "ref" or "out" } or PostfixUnaryExpressionSyntax { OperatorToken.ValueText: "++" or "--" } or PrefixUnaryExpressionSyntax { OperatorToken.ValueText: "++" or "--" };

    /// <summary>The value that a constructor assigns to a target; null if that does not happen in every run, or the value has no expression of its own.</summary>
    public static ExpressionSyntax? AlwaysGivenTo(SyntaxNode target) => !IsTarget(target) ? null : target.Parent switch
    {
        ArgumentSyntax { Parent: TupleExpressionSyntax all } item => (AlwaysGivenTo(all) as TupleExpressionSyntax)?.Arguments.ElementAtOrDefault(all.Arguments.IndexOf(item))?.Expression,
        AssignmentExpressionSyntax { Parent: ArrowExpressionClauseSyntax { Parent: ConstructorDeclarationSyntax } or ExpressionStatementSyntax { Parent.Parent: ConstructorDeclarationSyntax } } assignment => assignment.Right,
        _ => null,
    };

    private static IdentifierNameSyntax[] UsesOf(IParameterSymbol parameter) =>
        [.. CodeOf((IMethodSymbol)parameter.ContainingSymbol).OfType<IdentifierNameSyntax>().Where(name => name.Identifier.ValueText == parameter.Name && !IsBehindDot(name))];

    private static bool LooksAtObject(IMethodSymbol method) => CodeOf(method).Any(node => node switch
    {
        InstanceExpressionSyntax self => self.Parent is not MemberAccessExpressionSyntax access || !IsTarget(access),
        IdentifierNameSyntax name => !IsBehindDot(name) && !SyntaxFacts.IsInTypeOnlyContext(name) && !IsTarget(name) && method.Parameters.All(parameter => parameter.Name != name.Identifier.ValueText)
            && PackableParts.MembersOf(method.ContainingType).Any(member => !member.IsStatic && member.Name == name.Identifier.ValueText),
        _ => false,
    });

    private static bool IsHandedOn(SyntaxNode value) => value.Parent is ArgumentSyntax { Parent.Parent: ConstructorInitializerSyntax or PrimaryConstructorBaseTypeSyntax };

    /// <summary>Of a primary constructor that is what initializes its class: the methods do not run.</summary>
    private static IEnumerable<SyntaxNode> CodeOf(IMethodSymbol method) => method.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax()).SelectMany(declaration => declaration.DescendantNodes(node =>
        node == declaration || node is not (BaseMethodDeclarationSyntax or AccessorListSyntax or TypeDeclarationSyntax or ArrowExpressionClauseSyntax { Parent: PropertyDeclarationSyntax })));

    /// <summary>The expression that is the value unless it throws: <c>name ?? throw …</c>, <c>n > 0 ? n : throw …</c>.</summary>
    private static SyntaxNode Checked(SyntaxNode value) => value.Parent switch
    {
        BinaryExpressionSyntax { Right: ThrowExpressionSyntax } fallback => fallback,
        ConditionalExpressionSyntax choice when choice.Condition != value && (choice.WhenTrue is ThrowExpressionSyntax || choice.WhenFalse is ThrowExpressionSyntax) => choice,
        _ => value,
    };

    public static bool IsBehindDot(IdentifierNameSyntax name) => name.Parent is MemberAccessExpressionSyntax access && access.Name == name;

    private static bool IsTarget(SyntaxNode place) => place.Parent is ArgumentSyntax { Parent: TupleExpressionSyntax all } ? IsTarget(all)
        : place.Parent is AssignmentExpressionSyntax assignment && assignment.IsKind(SyntaxKind.SimpleAssignmentExpression) && assignment.Left == place;

    private static bool IsStored(SyntaxNode value) => value.Parent switch
    {
        ArgumentSyntax { Parent: TupleExpressionSyntax all } => IsStored(all),
        AssignmentExpressionSyntax { Left: not DeclarationExpressionSyntax } assignment => assignment.Right == value && IsTarget(assignment.Left),
        EqualsValueClauseSyntax { Parent: PropertyDeclarationSyntax or VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax } } => true,
        _ => false,
    };
}
