using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Parsing;

/// <summary>Recognizes initializers that give the same value in every process: constants, and collections and plain objects made of them.</summary>
internal sealed class FixedValues(Compilation compilation)
{
    private readonly HashSet<SyntaxNode> _seen = [];

    public bool Is(SyntaxNode code) => !_seen.Add(code) || (compilation.ContainsSyntaxTree(code.SyntaxTree)
        && compilation.GetSemanticModel(code.SyntaxTree).GetOperation(code) is { } operation && Is(operation));

    private static bool IsOfFramework(ISymbol member) => member.ContainingType.ContainingNamespace.ToDisplayString() switch
    {
        "System.Collections.Generic" or "System.Collections.Immutable" or "System.Collections.Frozen" =>
            member.Name is ".ctor" or "Add" or "Empty" or "Create" or "this[]",
        "System" or "System.Numerics" => member.ContainingType.Name switch
        {
            "TimeSpan" or "DateOnly" or "TimeOnly" or "Decimal" or "BigInteger" or "Version" =>
                member.Name is not ("Parse" or "ToString" or "GetHashCode"),
            "DateTime" or "Guid" or "Uri" or "String" => member is IFieldSymbol or { Name: ".ctor" },
            "DateTimeOffset" => member is IFieldSymbol,
            _ => member.Name is "Empty" or "Ordinal" or "OrdinalIgnoreCase",
        },
        _ => false,
    };

    private bool Is(IOperation value) => value.ConstantValue.HasValue || (value.ChildOperations.All(Is) && value switch
    {
        IConversionOperation { OperatorMethod: var method } => method is null || IsOfFramework(method),
        IObjectCreationOperation { Constructor: { } constructor } => IsOfFramework(constructor) || IsPlain(constructor),
        IInvocationOperation call => IsOfFramework(call.TargetMethod),
        IMemberReferenceOperation read => IsOfFramework(read.Member) || IsPlain(read.Member),
        ICollectionExpressionOperation => !CollectionExpressions.HasUnknownPart(value.Syntax),
        _ => value is ISymbolInitializerOperation or IBlockOperation or IReturnOperation or IDefaultValueOperation or IArgumentOperation
            or IArrayCreationOperation or IArrayInitializerOperation or ITupleOperation
            or IObjectOrCollectionInitializerOperation or ISimpleAssignmentOperation or IInstanceReferenceOperation or IParameterReferenceOperation,
    });

    /// <summary>A member of the project that runs no statements, and whose initializers are fixed.</summary>
    private bool IsPlain(ISymbol member) => SymbolEqualityComparer.Default.Equals(member.ContainingAssembly, compilation.Assembly) && member switch
    {
        IMethodSymbol { ContainingType: var type } constructor => (constructor.IsImplicitlyDeclared || ObjectShapes.IsPrimary(constructor))
            && type.BaseType?.SpecialType is SpecialType.System_Object or SpecialType.System_ValueType
            && type.GetMembers().Where(part => !part.IsStatic).Select(ObjectMember.InitializerOf).OfType<SyntaxNode>().All(Is),
        { IsStatic: false } => !ObjectMember.HasAccessorBody(member),
        IFieldSymbol { IsReadOnly: true } or IPropertySymbol { IsReadOnly: true } =>
            member.ContainingType.StaticConstructors.All(constructor => constructor.IsImplicitlyDeclared) && CodeOf(member) is { } code && Is(code),
        _ => false,
    };

    private static SyntaxNode? CodeOf(ISymbol member) => ObjectMember.HasAccessorBody(member)
        ? (member.DeclaringSyntaxReferences[0].GetSyntax() as PropertyDeclarationSyntax)?.ExpressionBody
        : ObjectMember.InitializerOf(member);
}
