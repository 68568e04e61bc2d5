using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Parsing;

/// <summary>
/// Spells the initializer of a member once more, with full names, so that a reader can run it without the constructor: new objects, collections, and what static members give.
/// Each argument is cast to the type of its parameter, so the same overload is chosen.
/// </summary>
internal sealed class ComputedValues(Compilation compilation)
{
    /// <summary>Whether an expression is one of these, and no plain value. It alone begins with two brackets.</summary>
    public static bool Are(string value) => value.StartsWith("((", StringComparison.Ordinal);

    /// <summary>Null if it has other forms, or names what a codec cannot. A <c>null!</c> says that whoever makes the object sets the member.</summary>
    public string? Of(EqualsValueClauseSyntax initializer) => initializer.Value is not PostfixUnaryExpressionSyntax
        && compilation.ContainsSyntaxTree(initializer.SyntaxTree) && compilation.GetSemanticModel(initializer.SyntaxTree).GetOperation(initializer) is ISymbolInitializerOperation { Value: var value } ? Of(value) : null;

    private static string? Joined(IEnumerable<string?> parts, Func<string, string> around) => parts.ToArray() is var all && !all.Contains(null) ? around(string.Join(", ", all)) : null;

    private string? Of(IOperation value) => value.Type is { } type && CanName(type) && Bare(value, TypeNames.ForCodec(type)) is { } code ? $"(({TypeNames.ForCodec(type)})({code}))" : null;

    private string? Bare(IOperation value, string type) => value switch
    {
        { ConstantValue.HasValue: true } when value.DescendantsAndSelf().OfType<IFieldReferenceOperation>().Any(part => IsGenerated(part.Field)) => null,
        { ConstantValue: { HasValue: true, Value: var constant } } => constant is null ? "null" : DefaultValues.Literal(constant),
        IDefaultValueOperation => "default",
        IConversionOperation { Operand: var operand } conversion when conversion.OperatorMethod is null || CanName(conversion.OperatorMethod) => conversion.IsTryCast ? null : Of(operand),
        IObjectCreationOperation { Constructor: { } constructor } made when CanName(constructor) =>
            ArgumentsOf(made.Arguments) is { } given && (made.Initializer is null ? "" : Joined(made.Initializer.Initializers.Select(PartOf), all => $" {{ {all} }}")) is { } rest ? $"new {type}{given}{rest}" : null,
        IArrayCreationOperation { Initializer: { } items } => Joined(items.ElementValues.Select(Of), all => $"new {type} {{ {all} }}"),
        IArrayCreationOperation { DimensionSizes.Length: 1, Type: IArrayTypeSymbol { ElementType: not IArrayTypeSymbol and var item } } array => Joined(array.DimensionSizes.Select(Of), size => $"new {TypeNames.ForCodec(item)}[{size}]"),
        ICollectionExpressionOperation when CollectionExpressions.HasUnknownPart(value.Syntax) => null,
        ICollectionExpressionOperation collection => Joined(collection.Elements.Select(Of), all => $"[{all}]"),
        ITupleOperation tuple => Joined(tuple.Elements.Select(Of), all => all),
        IFieldReferenceOperation or IPropertyReferenceOperation { Arguments.IsEmpty: true } when value is IMemberReferenceOperation read => MemberOf(read.Instance, (read.Member as IFieldSymbol)?.CorrespondingTupleField ?? read.Member),
        IInvocationOperation { TargetMethod: var method } call when method.TypeArguments.All(CanName) =>
            MemberOf(call.Instance, method) is { } name && ArgumentsOf(call.Arguments) is { } given ? name + TypeNames.InBrackets([.. method.TypeArguments]) + given : null,
        _ => null,
    };

    /// <summary>One entry of an object or collection initializer.</summary>
    private string? PartOf(IOperation entry) => entry switch
    {
        ISimpleAssignmentOperation { Target: IMemberReferenceOperation { Member: var member } target } set when CanName((member as IPropertySymbol)?.SetMethod ?? member) && Of(set.Value) is { } value =>
            target is IPropertyReferenceOperation { Arguments: { IsEmpty: false } keys }
                ? Joined(keys.Select(key => Of(key.Value)), all => $"[{all}] = {value}")
                : $"{TypeNames.Identifier(member.Name)} = {value}",
        IInvocationOperation { Instance: not null } add when CanName(add.TargetMethod) => Joined(add.Arguments.Select(item => Of(item.Value)), all => $"{{ {all} }}"),
        _ => null,
    };

    private string? MemberOf(IOperation? instance, ISymbol member) =>
        CanName((member as IPropertySymbol)?.GetMethod ?? member) && CanName(member) && (instance is null ? TypeNames.ForCodec(member.ContainingType) : Of(instance)) is { } owner
            ? $"{owner}.{TypeNames.Identifier(member.Name)}"
            : null;

    /// <summary>By name, and in the order in which they are computed.</summary>
    private string? ArgumentsOf(IEnumerable<IArgumentOperation> arguments) => Joined(
        arguments.Select(given => given.Parameter is { RefKind: RefKind.None or RefKind.In } parameter && Of(given.Value) is { } value ? $"{TypeNames.Identifier(parameter.Name)}: {value}" : null),
        all => $"({all})");

    private bool CanName(ISymbol symbol) => symbol switch
    {
        IArrayTypeSymbol array => array.IsSZArray && CanName(array.ElementType),
        INamedTypeSymbol type when type.TypeKind == TypeKind.Error || type.IsFileLocal || type.IsAnonymousType || type.IsExtension || SymbolNames.IsBehindAlias(compilation, type) || !type.TypeArguments.All(CanName) => false,
        ITypeSymbol and not INamedTypeSymbol => false,
        _ => SymbolNames.IsVisibleIn(compilation, symbol) && !IsGenerated(symbol) && !SymbolNames.HasAttribute(symbol, KnownNames.Obsolete) && (symbol.ContainingType is not { } outer || CanName(outer)),
    };

    /// <summary>What another generator declares is seen by analyzers alone, and they must come to the same.</summary>
    private bool IsGenerated(ISymbol symbol) => SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, compilation.Assembly)
        && !symbol.DeclaringSyntaxReferences.IsEmpty && symbol.DeclaringSyntaxReferences.All(declared => declared.SyntaxTree.FilePath.EndsWith(".g.cs", StringComparison.Ordinal));
}
