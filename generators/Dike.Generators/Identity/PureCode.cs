using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Identity;

/// <summary>Tells whether leaving an expression out changes nothing, because it has no side effect and no ordinary way to throw.</summary>
internal sealed class PureCode(Compilation compilation, CancellationToken cancellation)
{
    public const string Logging = "Microsoft.Extensions.Logging";

    /// <summary>The methods of these types of .NET change nothing, apart from what their lambdas do.</summary>
    private static readonly HashSet<string> PureTypes = ["String", "Math", "Enumerable", "Decimal", "DateTime", "DateTimeOffset", "TimeSpan"];

    /// <summary>The methods of those types that throw for an empty, short or malformed value.</summary>
    private static readonly HashSet<string> Throwing =
    [
        "Aggregate", "Average", "Cast", "Divide", "ElementAt", "First", "Insert", "Last", "Max", "MaxBy", "Min", "MinBy", "Parse", "ParseExact",
        "Remainder", "Remove", "Single", "SingleOrDefault", "Substring", "ToDictionary",
    ];

    /// <summary>The getters that are being read, so that one which calls itself ends the search.</summary>
    private readonly HashSet<ISymbol> _open = new(SymbolEqualityComparer.Default);

    public bool IsPure(IOperation operation) =>
        !operation.Syntax.DescendantNodesAndSelf().Any(ClaimsNotNull) && operation.DescendantsAndSelf().All(one => !MayThrow(one) && IsQuiet(one));

    /// <summary>Such as <c>name!.Length</c>. Without the <c>!</c>, the compiler warns of a value that may be null.</summary>
    private static bool ClaimsNotNull(SyntaxNode node) =>
        node.IsKind(SyntaxKind.SuppressNullableWarningExpression) && node.Parent is MemberAccessExpressionSyntax;

    private static bool MayThrow(IOperation operation) => operation switch
    {
        IThrowOperation or IArrayElementReferenceOperation or IImplicitIndexerReferenceOperation => true,
        IPropertyReferenceOperation { Property: var property } =>
            property.IsIndexer || (property.Name == "Value" && property.ContainingType.Name is "Nullable" or "Lazy"),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Divide or BinaryOperatorKind.Remainder } division =>
            !division.RightOperand.ConstantValue.HasValue
            && division.Type?.SpecialType is not (SpecialType.System_Double or SpecialType.System_Single),
        IConversionOperation cast => cast.GetConversion() is { IsExplicit: true, IsNumeric: false, IsEnumeration: false } && !cast.IsTryCast,
        IInvocationOperation { TargetMethod: var method } => Throwing.Contains(method.Name) && method.ContainingType.Name != nameof(Math),
        _ => false,
    };

    /// <summary>A variable of such a type can hold a query, whose lambdas run when a logger reads it.</summary>
    private static bool MayBeLazy(ITypeSymbol? type) =>
        type is { TypeKind: TypeKind.Interface, Name: "IEnumerable" or "IOrderedEnumerable" or "IQueryable" or "IOrderedQueryable" };

    private static bool IsOfUser(IMethodSymbol? method) => method is not null && !SourcePieces.IsPlatform(method);

    /// <summary><c>IsCompleted</c> can take a signal.</summary>
    private bool IsQuiet(IOperation operation) => operation switch
    {
        IAssignmentOperation => operation.Parent is IAnonymousObjectCreationOperation,
        IAwaitOperation or IIncrementOrDecrementOperation or IMethodReferenceOperation or IInvalidOperation => false,
        IDynamicInvocationOperation or IPropertyReferenceOperation { Property.Name: "IsCompleted" } => false,
        IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out } => false,
        ILocalReferenceOperation or IParameterReferenceOperation or IMemberReferenceOperation when MayBeLazy(operation.Type) => false,
        IPropertyReferenceOperation use => (use.Instance?.Type is { } owner && WorkflowShape.IsContext(owner)) || OnlyReads(use.Property),
        IInvocationOperation { TargetMethod: var method } =>
            method.Name == "ToString" || (SourcePieces.IsPlatform(method) && PureTypes.Contains(method.ContainingType.Name))
            || (method.Name == "IsEnabled" && SymbolNames.NameOf(method.ContainingNamespace) == Logging),
        IObjectCreationOperation { Constructor: { } constructor } => SourcePieces.IsPlatform(constructor),
        IBinaryOperation { OperatorMethod: var method } => !IsOfUser(method) || method!.IsImplicitlyDeclared,
        IUnaryOperation { OperatorMethod: var method } => !IsOfUser(method),
        IConversionOperation { OperatorMethod: var method } => !IsOfUser(method),
        _ => true,
    };

    /// <summary>Of a library's properties, only the automatic ones are known to.</summary>
    private bool OnlyReads(IPropertySymbol property)
    {
        if (property.ContainingType.IsAnonymousType || property.GetMethod is not { } getter || SourcePieces.IsPlatform(property))
        {
            return true;
        }

        if (getter.IsAbstract || getter.IsVirtual || getter.IsOverride)
        {
            return false;
        }

        if (!SymbolEqualityComparer.Default.Equals(property.ContainingAssembly, compilation.Assembly))
        {
            return SymbolNames.HasAttribute(getter, "System.Runtime.CompilerServices.CompilerGeneratedAttribute");
        }

        if (!_open.Add(getter))
        {
            return false;
        }

        bool isPure = getter.DeclaringSyntaxReferences.Select(reference => BodyOf(reference.GetSyntax(cancellation))).OfType<SyntaxNode>()
            .All(body => compilation.GetSemanticModel(body.SyntaxTree).GetOperation(body, cancellation) is { } code && IsPure(code));
        _open.Remove(getter);
        return isPure;

        static SyntaxNode? BodyOf(SyntaxNode declaration) =>
            declaration is AccessorDeclarationSyntax accessor ? (SyntaxNode?)accessor.Body ?? accessor.ExpressionBody
            : declaration as ArrowExpressionClauseSyntax;
    }
}
