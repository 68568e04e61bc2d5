using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>What stands for a member of a class in data from before it was appended. That must be what the member gets when the commands of those data run again, or replicas would differ by their snapshots.</summary>
internal static class AbsentMembers
{
    private const string Default = "default";

    /// <summary>As source text. Null where that is not known without making the object, or would be a null that its type excludes: such a member cannot be appended.</summary>
    public static string? ValueOf(ObjectShape shape, int index, TypeClassifier types)
    {
        ObjectMember member = shape.Members[index];
        if (ParameterOf(shape, index) is { } parameter)
        {
            return DefaultValues.Of(parameter) is { } value && !(IsMadeByConstructor(shape, index) && CannotBeAsked(shape, parameter, types)) ? value : null;
        }

        if (shape.IsMadeOfNothing)
        {
            return CodecPart.Initial;
        }

        // An editor sees the source of another project, and a build does not.
        bool isOwn = member.Field is not null;
        string? initial = member.Initializer is not EqualsValueClauseSyntax initializer ? Default : isOwn ? Spell(initializer.Value, member.Type, types) : null;
        return member.IsRequired || (initial == Default && TypeNames.ExcludesNull(member.Type)) || (isOwn && IsNamedByConstructor(shape, member)) ? null : initial;
    }

    /// <summary>Whether the constructor takes the member, and may store something else than the default of that parameter: <c>Tags = tags ?? []</c>.</summary>
    public static bool IsMadeByConstructor(ObjectShape shape, int index) =>
        ParameterOf(shape, index) is { HasExplicitDefaultValue: true } parameter && !(shape.Members[index] is { Field: not null, RunsCode: false } member && ParameterUses.IsKeptIn(parameter, member.Symbol));

    private static IParameterSymbol? ParameterOf(ObjectShape shape, int index) => shape.ConstructorMembers.IndexOf(index) is >= 0 and int ordinal ? shape.Constructor.Parameters[ordinal] : null;

    /// <summary>A constructor that is left out would get the other members as they have become. It might refuse them, or make another value of them than it did when the object was new.</summary>
    private static bool CannotBeAsked(ObjectShape shape, IParameterSymbol parameter, TypeClassifier types) => SkippedConstructors.Always(shape, types) && shape.Constructor.Parameters.Any(other =>
        other.Ordinal != parameter.Ordinal && !SkippedConstructors.WasAccepted(shape, other, types)
        && (shape.Members[shape.ConstructorMembers[other.Ordinal]].RunsCode || !ParameterUses.IsHarmless(other, parameter)));

    /// <summary>One that copies another object gives nothing of its own.</summary>
    private static bool IsNamedByConstructor(ObjectShape shape, ObjectMember member) => MachineLevels.Of(shape.Constructor.ContainingType).SelectMany(level => level.InstanceConstructors)
        .Where(constructor => !constructor.Parameters.Any(parameter => SymbolEqualityComparer.Default.Equals(parameter.Type, constructor.ContainingType)))
        .SelectMany(constructor => (constructor.PartialImplementationPart ?? constructor).DeclaringSyntaxReferences)
        .Any(reference => reference.GetSyntax() is ConstructorDeclarationSyntax code && MemberComparers.Mentions(code, member.Name));

    /// <summary>By its looks, for no body is bound: a literal, a name of an enum, or an empty collection. Spellings that editors turn into each other come out alike.</summary>
    private static string? Spell(ExpressionSyntax value, ITypeSymbol type, TypeClassifier types)
    {
        ITypeSymbol bare = DefaultValues.WithoutNullable(type);
        TypeForm form = types.Classify(bare).Form;
        bool isPrimitive = form == TypeForm.Scalar && bare.SpecialType != SpecialType.None;
        return value switch
        {
            _ when value.Kind() is SyntaxKind.NullLiteralExpression or SyntaxKind.DefaultLiteralExpression => form is TypeForm.Object or TypeForm.Packable && type.IsValueType ? null : Default,
            LiteralExpressionSyntax { Token.Value: { } constant } when isPrimitive => Constant(constant),
            PrefixUnaryExpressionSyntax { OperatorToken.ValueText: "-", Operand: LiteralExpressionSyntax { Token.Value: { } number } } when isPrimitive => "-" + DefaultValues.Literal(number),
            MemberAccessExpressionSyntax { Expression: PredefinedTypeSyntax or IdentifierNameSyntax { Identifier.ValueText: nameof(String) }, Name.Identifier.ValueText: nameof(string.Empty) } when isPrimitive => Constant(""),
            MemberAccessExpressionSyntax access when form == TypeForm.Enum && access.Expression.GetLastToken().ValueText == bare.Name
                && bare.GetMembers(access.Name.Identifier.ValueText).FirstOrDefault() is IFieldSymbol { ConstantValue: { } constant } => Constant(constant),
            CollectionExpressionSyntax { Elements.Count: 0 } when form is not (TypeForm.Object or TypeForm.Packable or TypeForm.Union) => "[]",
            BaseObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: 0, Initializer: null } when CollectionForms.IsRefilled(form) => "[]",
            _ => null,
        };

        string Constant(object constant) => ReferenceEquals(bare, type) && DefaultValues.IsZero(constant) ? Default : DefaultValues.Of(constant, type);
    }
}
