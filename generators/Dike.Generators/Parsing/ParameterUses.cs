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

    /// <summary>Whether a constructor that returns leaves in the member just what the parameter was given.</summary>
    public static bool IsKeptIn(IParameterSymbol parameter, ISymbol member)
    {
        var constructor = (IMethodSymbol)parameter.ContainingSymbol;
        if (member.Locations.SequenceEqual(parameter.Locations))
        {
            return true;
        }

        IdentifierNameSyntax[] uses = UsesOf(parameter);
        if (Array.Exists(uses, IsChanged) || LooksAtObject(constructor) || CodeOf(constructor).Any(node => node is ReturnStatementSyntax))
        {
            return false;
        }

        SyntaxNode?[] values =
        [
            .. CodeOf(constructor).OfType<IdentifierNameSyntax>().Where(name => name.Identifier.ValueText == member.Name).Select(name => IsBehindDot(name) ? name.Parent! : name).Where(IsTarget).Select(AlwaysGivenTo),
            .. CodeOf(constructor).OfType<EqualsValueClauseSyntax>().Where(initializer => initializer == ObjectMember.InitializerOf(member)).Select(initializer => initializer.Value),
        ];
        return values.Length == 0
            ? uses.Select(use => TakerOf(use, constructor.ContainingType)).Any(taker => taker is not null && IsKeptIn(taker, member))
            : values.All(uses.Contains);
    }

    /// <summary>Whether no value of the parameter makes a constructor throw, or changes what it makes of <paramref name="other"/>.</summary>
    public static bool IsHarmless(IParameterSymbol parameter, IParameterSymbol other) => !LooksAtObject((IMethodSymbol)parameter.ContainingSymbol) && Array.TrueForAll(UsesOf(parameter), use =>
    {
        SyntaxNode value = use.AncestorsAndSelf().First(node => node.Parent is not (ParenthesizedExpressionSyntax or ConditionalExpressionSyntax or IsPatternExpressionSyntax or BinaryExpressionSyntax)
            || node.Parent.Kind() is SyntaxKind.DivideExpression or SyntaxKind.ModuloExpression);
        return IsStored(value) && !MemberComparers.Mentions(value, other.Name) && !value.DescendantNodes().Any(node => node is ThrowExpressionSyntax);
    });

    private static IdentifierNameSyntax[] UsesOf(IParameterSymbol parameter) =>
        [.. CodeOf((IMethodSymbol)parameter.ContainingSymbol).OfType<IdentifierNameSyntax>().Where(name => name.Identifier.ValueText == parameter.Name && !IsBehindDot(name))];

    private static bool LooksAtObject(IMethodSymbol method) => CodeOf(method).Any(node => node switch
    {
        InstanceExpressionSyntax self => self.Parent is not MemberAccessExpressionSyntax access || !IsTarget(access),
        IdentifierNameSyntax name => !IsBehindDot(name) && !SyntaxFacts.IsInTypeOnlyContext(name) && !IsTarget(name) && method.Parameters.All(parameter => parameter.Name != name.Identifier.ValueText)
            && PackableParts.MembersOf(method.ContainingType).Any(member => !member.IsStatic && member.Name == name.Identifier.ValueText),
        _ => false,
    });

    private static bool IsChanged(IdentifierNameSyntax use) => (use.Parent is AssignmentExpressionSyntax assignment && assignment.Left == use) || IsTarget(use)
        || use.Parent is ArgumentSyntax { RefKindKeyword.ValueText: "ref" or "out" } or PostfixUnaryExpressionSyntax { OperatorToken.ValueText: "++" or "--" } or PrefixUnaryExpressionSyntax { OperatorToken.ValueText: "++" or "--" };

    private static bool IsHandedOn(SyntaxNode value) => value.Parent is ArgumentSyntax { Parent.Parent: ConstructorInitializerSyntax or PrimaryConstructorBaseTypeSyntax };

    /// <summary>The parameter of the base class that gets a value; null also if there are several constructors that could be meant.</summary>
    private static IParameterSymbol? TakerOf(SyntaxNode value, INamedTypeSymbol type)
    {
        if (!IsHandedOn(value) || value.Parent is not ArgumentSyntax { Parent: ArgumentListSyntax { Parent: not ConstructorInitializerSyntax { ThisOrBaseKeyword.ValueText: "this" } } all } argument)
        {
            return null;
        }

        IMethodSymbol[] constructors = [.. type.BaseType?.InstanceConstructors.Where(constructor => !constructor.IsImplicitlyDeclared && constructor.Parameters.Length >= all.Arguments.Count) ?? []];
        return constructors.Length != 1 ? null
            : constructors[0].Parameters.FirstOrDefault(parameter => argument.NameColon is { } named ? parameter.Name == named.Name.Identifier.ValueText : parameter.Ordinal == all.Arguments.IndexOf(argument));
    }

    /// <summary>The value that is assigned to a target; null if that does not happen in every run, or the value has no expression of its own.</summary>
    private static ExpressionSyntax? AlwaysGivenTo(SyntaxNode target) => target.Parent switch
    {
        ArgumentSyntax { Parent: TupleExpressionSyntax all } item => (AlwaysGivenTo(all) as TupleExpressionSyntax)?.Arguments.ElementAtOrDefault(all.Arguments.IndexOf(item))?.Expression,
        AssignmentExpressionSyntax { Parent: ArrowExpressionClauseSyntax { Parent: ConstructorDeclarationSyntax } or ExpressionStatementSyntax { Parent.Parent: ConstructorDeclarationSyntax } } assignment => assignment.Right,
        _ => null,
    };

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

    private static bool IsBehindDot(IdentifierNameSyntax name) => name.Parent is MemberAccessExpressionSyntax access && access.Name == name;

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
