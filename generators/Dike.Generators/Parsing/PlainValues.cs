using System.Globalization;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>The values for one type that are known by their looks, as source text: a literal, a constant, a time span of one unit, an empty collection. Spellings that editors turn into each other come out alike.</summary>
internal sealed class PlainValues(ITypeSymbol type, TypeClassifier types)
{
    public const string Default = "default";
    public const string Null = "null";
    public const string Empty = "[]";

    private const char UnknownMark = '?';

    private static readonly Dictionary<string, long> TicksPer = new(StringComparer.Ordinal)
    {
        [nameof(TimeSpan.FromDays)] = TimeSpan.TicksPerDay,
        [nameof(TimeSpan.FromHours)] = TimeSpan.TicksPerHour,
        [nameof(TimeSpan.FromMinutes)] = TimeSpan.TicksPerMinute,
        [nameof(TimeSpan.FromSeconds)] = TimeSpan.TicksPerSecond,
        [nameof(TimeSpan.FromMilliseconds)] = TimeSpan.TicksPerMillisecond,
    };

    private readonly ITypeSymbol _bare = DefaultValues.WithoutNullable(type);

    /// <summary>Whether nothing can be changed inside a value.</summary>
    public bool IsOfScalar => Form is TypeForm.Scalar or TypeForm.Enum;

    /// <summary>Whether a value is one of a class or struct of the user.</summary>
    public bool IsOfObject => Form is TypeForm.Object or TypeForm.Packable or TypeForm.Union or TypeForm.Converted;

    /// <summary>Whether <see cref="Empty"/> is a value.</summary>
    private bool IsOfCollection => !IsOfObject && Form is not (TypeForm.Scalar or TypeForm.Memory or TypeForm.SetInterface or TypeForm.DictionaryInterface);

    private TypeForm Form => types.Classify(_bare).Form;

    private bool CanBeNull => type.IsReferenceType || !ReferenceEquals(_bare, type);

    private bool HasConstants => Form == TypeForm.Enum || (Form == TypeForm.Scalar && _bare.SpecialType != SpecialType.None);

    /// <summary>Stands for whatever a piece of code makes: equal for the same piece alone.</summary>
    public static string Unknown(SyntaxNode? code) => FormattableString.Invariant($"{UnknownMark}{code?.SyntaxTree.FilePath}:{code?.SpanStart}");

    public static bool IsUnknown(string value) => value[0] == UnknownMark;

    /// <summary>Null and zero are the default only once they are stored: on their way there a <c>??</c> tells them apart.</summary>
    public string Final(string value) => value == Null ? CanBeNull ? Default : Unknown(null) : !CanBeNull && HasConstants && value == Constant(_bare.SpecialType == SpecialType.System_Boolean ? false : 0) ? Default : value;

    /// <summary>Whether the compiler gives it the name, place or text of each call.</summary>
    public static bool IsOfCallSite(IParameterSymbol parameter) => parameter.GetAttributes().Any(attribute =>
        attribute.AttributeClass?.Name is "CallerMemberNameAttribute" or "CallerFilePathAttribute" or "CallerLineNumberAttribute" or "CallerArgumentExpressionAttribute");

    /// <summary>What a parameter is in a call that leaves it out; null if none can.</summary>
    public string? OfOmitted(IParameterSymbol parameter) => parameter switch
    {
        { IsParams: true } => IsOfCollection ? Empty : Unknown(null),
        { HasExplicitDefaultValue: false } => null,
        _ when IsOfCallSite(parameter) => Unknown(null),
        { ExplicitDefaultValue: { } constant } => HasConstants ? Constant(constant) : Unknown(null),
        _ => DefaultOf(parameter.Type),
    };

    /// <summary>The word <c>default</c> where it stands for a type that may be another.</summary>
    public string DefaultOf(ITypeSymbol given) => given.IsReferenceType || !ReferenceEquals(DefaultValues.WithoutNullable(given), given) ? Null
        : SymbolEqualityComparer.Default.Equals(given, type) ? Default : Unknown(null);

    /// <summary>Null if it is none of those.</summary>
    public string? Of(ExpressionSyntax value) => value switch
    {
        _ when value.IsKind(SyntaxKind.NullLiteralExpression) => Null,
        _ when value.IsKind(SyntaxKind.DefaultLiteralExpression) => CanBeNull ? Null : Default,
        DefaultExpressionSyntax when !CanBeNull && HasConstants => Default,
        MemberAccessExpressionSyntax access when !CanBeNull && access.ToString() is "Guid.Empty" or "TimeSpan.Zero" or "DateTime.MinValue" or "DateTimeOffset.MinValue" && access.Expression.ToString() == type.Name => Default,
        LiteralExpressionSyntax { Token.Value: { } constant } when HasConstants => Constant(constant),
        PrefixUnaryExpressionSyntax { OperatorToken.ValueText: "-", Operand: LiteralExpressionSyntax { Token.Value: { } number and not (0 or char) } } when HasConstants && Form == TypeForm.Scalar => "-" + Constant(number),
        MemberAccessExpressionSyntax access when Form == TypeForm.Enum && access.Expression.GetLastToken().ValueText == _bare.Name
            && _bare.GetMembers(access.Name.Identifier.ValueText).FirstOrDefault() is IFieldSymbol { ConstantValue: { } constant } => Constant(constant),
        MemberAccessExpressionSyntax { Name.Identifier.ValueText: nameof(string.Empty) } access when HasConstants && access.Expression.GetLastToken().ValueText is "string" or nameof(String) => Constant(""),
        NameSyntax or MemberAccessExpressionSyntax when HasConstants && value.Parent?.Parent is PropertyDeclarationSyntax or VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax } => OfNamed(value),
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax unit, ArgumentList.Arguments: { Count: 1 } given } when unit.Expression.ToString() == nameof(TimeSpan) && _bare.ToDisplayString() == "System.TimeSpan"
            && given[0].Expression is LiteralExpressionSyntax { Token.Value: int count and < 10_000_000 } && TicksPer.TryGetValue(unit.Name.Identifier.ValueText, out long ticks) =>
            count == 0 && !CanBeNull ? Default : FormattableString.Invariant($"new global::System.TimeSpan({count * ticks})"),
        _ => IsEmptyCollection(value) ? Empty : null,
    };

    /// <summary>A constant by its name, as the whole initializer of a member. One of another generator is seen by analyzers alone, and they must come to the same.</summary>
    private string? OfNamed(ExpressionSyntax name) =>
        types.Compilation.ContainsSyntaxTree(name.SyntaxTree) && types.Compilation.GetSemanticModel(name.SyntaxTree).GetSymbolInfo(name).Symbol is IFieldSymbol { ConstantValue: { } constant } field
        && (SymbolEqualityComparer.Default.Equals(field.Type, _bare) || (field.Type.SpecialType == SpecialType.System_Int32 && Form == TypeForm.Scalar))
        && !field.DeclaringSyntaxReferences.Any(declared => declared.SyntaxTree.FilePath.EndsWith(".g.cs", StringComparison.Ordinal)) ? Constant(constant) : null;

    private bool IsEmptyCollection(ExpressionSyntax value) => value switch
    {
        CollectionExpressionSyntax { Elements.Count: 0 } => IsOfCollection,
        BaseObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: 0, Initializer: null } made =>
            (CollectionForms.IsRefilled(Form) && Form != TypeForm.PriorityQueue)
            || (Form is TypeForm.ReadOnlyList or TypeForm.ListInterface && made is ObjectCreationExpressionSyntax { Type: GenericNameSyntax { Identifier.ValueText: "List" } }),
        MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Empty" } access => (CollectionForms.IsImmutableSequence(Form) || Form == TypeForm.ImmutableHashSet)
            && access.Expression.DescendantNodesAndSelf().Any(node => node is GenericNameSyntax named && named.Identifier.ValueText == _bare.Name),
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Empty" } access } =>
            Form is TypeForm.Array or TypeForm.RawArray or TypeForm.ReadOnlyList && access.Expression.GetLastToken().ValueText == nameof(Array),
        _ => false,
    };

    private string Constant(object value) => DefaultValues.Of(
        (_bare.SpecialType, value) switch
        {
            (_, string or bool or char) => value,
            (SpecialType.System_Double, _) => Convert.ToDouble(value, CultureInfo.InvariantCulture),
            (SpecialType.System_Single, _) => Convert.ToSingle(value, CultureInfo.InvariantCulture),
            (SpecialType.System_Decimal, not (float or double)) => Convert.ToDecimal(value, CultureInfo.InvariantCulture),
            _ => value,
        },
        type);
}
