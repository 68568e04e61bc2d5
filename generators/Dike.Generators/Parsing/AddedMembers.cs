using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>
/// What a migration gives a member of a class or struct that the data lacks. Unlike <see cref="AbsentMembers"/>, it need not match a replay of old
/// commands, so a member that callers must set can start as zero or empty.
/// </summary>
internal static class AddedMembers
{
    private static readonly InitialModel Unknown = new(SchemaNote.Unknown);
    private static readonly InitialModel Zero = new(PlainValues.Default);
    private static readonly InitialModel Empty = new(SchemaNote.Empty);

    public static InitialModel ValueOf(ObjectShape shape, int index, TypeClassifier types, ConstructorCalls calls)
    {
        ObjectMember member = shape.Members[index];
        IParameterSymbol? parameter = shape.ConstructorMembers.IndexOf(index) is >= 0 and int ordinal ? shape.Constructor.Parameters[ordinal] : null;

        // No assignment shows the value of a captured parameter, or of a member in another project.
        if (member.Field is null || member.Symbol is IFieldSymbol { IsImplicitlyDeclared: true, AssociatedSymbol: null })
        {
            // A struct is read without its constructor, which may still have the default.
            parameter ??= member.Level.InstanceConstructors
                .Where(one => member.Level.IsValueType && one.DeclaredAccessibility == Accessibility.Public)
                .SelectMany(one => one.Parameters)
                .FirstOrDefault(one => one.Name == member.Name && SymbolEqualityComparer.Default.Equals(one.Type, member.Type));
            return parameter is not null ? OfPlain(DefaultValues.Of(parameter) ?? PlainValues.Default, member.Type, types)
                : member.IsRequired ? Blank(member.Type, types)
                : shape.IsMadeOfNothing || shape.InitializerMembers.Contains(index) ? OfNewOwner(shape, isChecked: false)
                : Unknown;
        }

        string[] made = new AbsentMembers(member, new PlainValues(member.Type, types), calls).ValuesOf(shape, parameter);
        return made.Length == 0 ? Blank(member.Type, types)
            : made.Length > 1 ? Unknown
            : !PlainValues.IsUnknown(made[0]) ? OfPlain(made[0], member.Type, types)
            : member.Initializer is EqualsValueClauseSyntax code && AbsentMembers.IsOf(made[0], code) ? OfInitializer(code, shape, member, types)
            : shape.IsMadeOfNothing ? OfNewOwner(shape, isChecked: false)
            : Unknown;
    }

    private static InitialModel OfPlain(string value, ITypeSymbol type, TypeClassifier types) => value switch
    {
        PlainValues.Default => Blank(type, types),
        PlainValues.Empty when types.Classify(type).Form != TypeForm.Nullable => Empty,
        _ => new(value),
    };

    private static InitialModel OfInitializer(EqualsValueClauseSyntax code, ObjectShape shape, ObjectMember member, TypeClassifier types)
    {
        if (code.Value is PostfixUnaryExpressionSyntax { Operand: var forgiven }
            && forgiven.Kind() is SyntaxKind.NullLiteralExpression or SyntaxKind.DefaultLiteralExpression)
        {
            return Blank(member.Type, types);
        }

        bool isChecked = new FixedValues(types.Compilation).Is(code);
        return new ComputedValues(types.Compilation).Of(code) is { } value ? new(value, isChecked) : OfNewOwner(shape, isChecked);
    }

    private static InitialModel OfNewOwner(ObjectShape shape, bool isChecked)
    {
        string arguments = string.Join(", ", shape.Constructor.Parameters.Select(parameter => $"default({TypeNames.ForCodec(parameter.Type)})"));
        string required = string.Concat(shape.InitializerMembers.Select(index => shape.Members[index])
            .Where(member => member.IsRequired).Select(member => $"{TypeNames.Identifier(member.Name)} = default, "));
        return shape.IsNeverConstructed
            ? Unknown
            : new($"new {TypeNames.ForCodec(shape.Constructor.ContainingType)}({arguments}) {{ {required}}}", isChecked, MakesOwner: true);
    }

    /// <summary>Zero or null, but never a null that the type excludes. Only strings and collections have an empty value.</summary>
    private static InitialModel Blank(ITypeSymbol type, TypeClassifier types) => types.Classify(type) switch
    {
        { Form: TypeForm.ImmutableArray } => Empty,
        _ when type.IsReferenceType => TypeNames.ExcludesNull(type) ? Empty : Zero,
        { Form: TypeForm.Object or TypeForm.Tuple or TypeForm.KeyValuePair } shape
            when shape.Arguments.Any(part => Blank(part, types) != Zero) => Unknown,
        _ => Zero,
    };
}
