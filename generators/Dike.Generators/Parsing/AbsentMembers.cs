using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Dike.Generators.Parsing.ConstructorCalls;

namespace Dike.Generators.Parsing;

/// <summary>
/// What stands for a member of a class in data from before it was appended. That must be what the member gets when the commands of those data run again, or replicas would differ by their snapshots:
/// so it is what every constructor leaves in it when it is called as it was before. By the looks of the code, for no body is bound; methods that a constructor calls are not looked into.
/// </summary>
internal sealed class AbsentMembers(ObjectMember member, PlainValues values, ConstructorCalls calls)
{
    /// <summary>The value depends on a parameter of the member's name, which only code that is as new as the member can give.</summary>
    private const string OfCaller = "caller";

    /// <summary>Constructors that call each other without end do not compile, but can be typed.</summary>
    private const int MostCalls = 8;

    /// <summary>As source text. Null where that is not known without making the object, or would be a null that its type excludes: such a member cannot be appended.</summary>
    public static string? ValueOf(ObjectShape shape, int index, TypeClassifier types, ConstructorCalls calls)
    {
        ObjectMember member = shape.Members[index];
        IParameterSymbol? parameter = shape.ConstructorMembers.IndexOf(index) is >= 0 and int ordinal ? shape.Constructor.Parameters[ordinal] : null;
        if (member.Symbol is IFieldSymbol { IsImplicitlyDeclared: true, AssociatedSymbol: null } && member.Field is not null)
        {
            // A captured parameter. No assignment shows what the constructors leave in it.
            return null;
        }

        if (parameter is not null && (!parameter.HasExplicitDefaultValue || PlainValues.IsOfCallSite(parameter)))
        {
            return null;
        }

        var values = new PlainValues(member.Type, types);
        string? made = member.Field is not null ? new AbsentMembers(member, values, calls).Common(shape, parameter)
            : parameter is not null ? DefaultValues.Of(parameter)
            : member.Initializer is null ? PlainValues.Default : PlainValues.Unknown(member.Initializer);
        return made is null ? null
            : shape.IsMadeOfNothing ? ContractPart.Initial
            : PlainValues.IsUnknown(made) ? IsLeftAsInitialized(out EqualsValueClauseSyntax? initializer) ? new ComputedValues(types.Compilation).Of(initializer!) : null
            : parameter is not null ? made == values.Final(values.OfOmitted(parameter)!) ? DefaultValues.Of(parameter) : made
            : member.IsRequired || (made == PlainValues.Default && TypeNames.ExcludesNull(member.Type)) ? null : made;

        bool IsLeftAsInitialized(out EqualsValueClauseSyntax? initializer) => (initializer = member.Initializer as EqualsValueClauseSyntax) is not null
            && member is { IsRequired: false, Field: not null } && parameter is null && IsOf(made, initializer);
    }

    /// <summary>Whether a value of <see cref="ValuesOf"/> is that of an initializer which uses no parameter.</summary>
    public static bool IsOf(string made, EqualsValueClauseSyntax initializer) => made == Unknown(initializer.Value, [], _ => "");

    /// <summary>A hidden one beside others, by which commands make their objects: it is empty, as mappers for databases want one, or is where those end.</summary>
    private bool IsAuxiliary(IMethodSymbol constructor) => constructor.DeclaredAccessibility is Accessibility.Private or Accessibility.Protected
        && DeclarationOf(constructor) is ConstructorDeclarationSyntax { Initializer: null } code
        && constructor.ContainingType.InstanceConstructors.Any(other => !other.IsImplicitlyDeclared && !SymbolEqualityComparer.Default.Equals(other, constructor)
            && (code is { ParameterList.Parameters.Count: 0, Body.Statements.Count: 0 } || SymbolEqualityComparer.Default.Equals(calls.Next(other), constructor)));

    /// <summary>Stands for what a piece of code makes of these parameters: equal only where it is given the same.</summary>
    private static string Unknown(SyntaxNode code, IEnumerable<IParameterSymbol> parameters, Func<IParameterSymbol, string> given) =>
        $"{PlainValues.Unknown(code)}({string.Join(", ", parameters.Select(given))})";

    /// <summary>Null if the constructors differ. Only the member's own parameter is known to be new: old commands may give any other one, also if it has a default.</summary>
    private string? Common(ObjectShape shape, IParameterSymbol? own) => ValuesOf(shape, own) is { Length: 1 } all ? all[0] : null;

    /// <summary>What the constructors leave in the member, each value once. Empty if all of them take it from their caller.</summary>
    public string[] ValuesOf(ObjectShape shape, IParameterSymbol? own)
    {
        ILookup<bool, IMethodSymbol> constructors = shape.Constructor.ContainingType.InstanceConstructors
            .Where(one => !(one.IsImplicitlyDeclared && one.ContainingType.IsValueType) && (IsReader(one) || !IsAuxiliary(one)))
            .ToLookup(one => !IsReader(one) && TakesItsLike(one));
        string[] usual = [.. ValuesOf(constructors[false])];
        string[] all = [.. usual.Concat(ValuesOf(constructors[true].Where(one => !Copies(one, usual.FirstOrDefault())))).Distinct()];
        return all;

        bool IsReader(IMethodSymbol constructor) => !shape.IsNeverConstructed && SymbolEqualityComparer.Default.Equals(constructor, shape.Constructor);

        IEnumerable<string> ValuesOf(IEnumerable<IMethodSymbol> some) =>
            from constructor in some
            let made = MadeBy(constructor, parameter => IsOwn(parameter, IsReader(constructor)) ? values.OfOmitted(parameter) ?? OfCaller : PlainValues.Unknown(DeclarationOf(constructor)), MostCalls)
            where made != OfCaller
            select values.Final(made);

        bool IsOwn(IParameterSymbol parameter, bool isOfReader) =>
            isOfReader ? SymbolEqualityComparer.Default.Equals(parameter, own) : string.Equals(parameter.Name, member.Name.TrimStart('_'), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Whether it takes another object, and makes the default of the default that the member has there.</summary>
    /// <param name="constructor">Any one.</param>
    /// <param name="usual">That default.</param>
    private bool Copies(IMethodSymbol constructor, string? usual) => TakesItsLike(constructor) && new MemberCopy(member.Name, constructor.Parameters[0].Name, usual, values) is var copy && (constructor.IsImplicitlyDeclared
        || (ChangesIn(constructor) is { Length: > 0 } changes
            ? changes.All(change => copy.IsMadeAt(change, member.Initializer is not EqualsValueClauseSyntax first || values.Of(first.Value) == PlainValues.Null))
            : ArgumentsOf(constructor)?.Arguments.Any(argument => copy.Is(argument.Expression)) == true || (!IsDeclaredBeside(constructor) && calls.Next(constructor) is { } next && Copies(next, usual))));

    private bool IsDeclaredBeside(IMethodSymbol constructor) => SymbolEqualityComparer.Default.Equals(constructor.ContainingType, member.Symbol.ContainingType);

    private static bool TakesItsLike(IMethodSymbol constructor) => constructor.Parameters.Length == 1 && SymbolEqualityComparer.Default.Equals(constructor.Parameters[0].Type, constructor.ContainingType);

    private SyntaxNode[] ChangesIn(IMethodSymbol constructor) =>
        DeclarationOf(constructor) is ConstructorDeclarationSyntax code ? [.. code.DescendantNodes().OfType<IdentifierNameSyntax>().Select(name => ChangeAt(name, constructor)).OfType<SyntaxNode>()] : [];

    private string MadeBy(IMethodSymbol constructor, Func<IParameterSymbol, string> given, int depth)
    {
        SyntaxNode? declaration = DeclarationOf(constructor);
        var code = declaration as ConstructorDeclarationSyntax;
        SyntaxNode[] changes = ChangesIn(constructor);
        if (changes.Length > 0)
        {
            return changes.Length == 1 && changes[0].GetLastToken().ValueText == member.Name && !member.RunsCode
                && !code!.DescendantNodes().Any(node => node is ReturnStatementSyntax) && ParameterUses.AlwaysGivenTo(changes[0]) is { } value
                ? Evaluate(value, constructor, given)
                : Unknown(changes[0], constructor.Parameters, given);
        }

        if (code?.Initializer?.ThisOrBaseKeyword.ValueText != "this" && IsDeclaredBeside(constructor))
        {
            // The copy constructor of a record runs no initializer.
            return constructor.ContainingType.IsRecord && TakesItsLike(constructor) ? PlainValues.Default
                : constructor.Parameters.FirstOrDefault(parameter => parameter.Locations.SequenceEqual(member.Symbol.Locations)) is { } positional ? given(positional)
                : member.Initializer is EqualsValueClauseSyntax initializer ? Evaluate(initializer.Value, code is null ? constructor : null, given)
                : PlainValues.Default;
        }

        SeparatedSyntaxList<ArgumentSyntax> arguments = ArgumentsOf(constructor)?.Arguments ?? default;
        return depth > 0 && calls.Next(constructor) is { } called ? MadeBy(called, Passed, depth - 1) : Unknown(declaration ?? member.Symbol.DeclaringSyntaxReferences[0].GetSyntax(), constructor.Parameters, given);

        string Passed(IParameterSymbol parameter) =>
            arguments.Where((argument, place) => argument.NameColon is { } named ? named.Name.Identifier.ValueText == parameter.Name : place == parameter.Ordinal).FirstOrDefault() is { } passed
                ? passed.Expression.IsKind(SyntaxKind.DefaultLiteralExpression) ? values.DefaultOf(parameter.Type) : Evaluate(passed.Expression, constructor, given)
                : values.OfOmitted(parameter) ?? PlainValues.Unknown(declaration);
    }

    /// <summary>Where a name stands for the member, or for a property that leads to it, and may change it, as most uses of an object may; otherwise null.</summary>
    private SyntaxNode? ChangeAt(IdentifierNameSyntax name, IMethodSymbol constructor)
    {
        string word = name.Identifier.ValueText;
        SyntaxNode? place = name.Parent switch
        {
            MemberAccessExpressionSyntax access when access.Name == name => access.Expression is InstanceExpressionSyntax ? access : null,
            MemberBindingExpressionSyntax or NameColonSyntax or NameEqualsSyntax or AssignmentExpressionSyntax { Parent: InitializerExpressionSyntax } => null,
            _ => SyntaxFacts.IsInTypeOnlyContext(name) || constructor.Parameters.Any(parameter => parameter.Name == word) ? null : name,
        };
        return place is not null
            && (ParameterUses.IsChanged(place) || (!values.IsOfScalar && !LeavesAsItIs(place.Parent as MemberAccessExpressionSyntax, word)))
            && (word == member.Name || MachineLevels.Of(constructor.ContainingType).SelectMany(level => level.GetMembers(word)).OfType<IPropertySymbol>().Any(LeadsToMember)) ? place : null;
    }

    /// <summary>Its size is read, or the word is the name of its type.</summary>
    private bool LeavesAsItIs(MemberAccessExpressionSyntax? access, string word) => access?.Name.Identifier.ValueText is { } part
        && (part is "Count" or "Length" ? !ParameterUses.IsChanged(access) : word == member.Type.Name && member.Type.GetMembers(part).FirstOrDefault()?.IsStatic == true);

    private bool LeadsToMember(IPropertySymbol property) => property.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax()).OfType<PropertyDeclarationSyntax>()
        .SelectMany(declared => declared.ChildNodes()).Where(part => part is AccessorListSyntax or ArrowExpressionClauseSyntax).SelectMany(part => part.DescendantNodes())
        .Any(node => node is IdentifierNameSyntax name && name.Identifier.ValueText == member.Name
            && (!values.IsOfScalar || ParameterUses.IsChanged(name.Parent is MemberAccessExpressionSyntax { Expression: InstanceExpressionSyntax } access ? access : name)));

    /// <summary>Whether a value may depend on what the statements in front of it have done with any parameter: it names the object, or a variable.</summary>
    private static bool IsOfStatements(ExpressionSyntax value, IMethodSymbol constructor) => value.FirstAncestorOrSelf<ConstructorDeclarationSyntax>() is { } code && value.DescendantNodesAndSelf().Any(node =>
        node is InstanceExpressionSyntax || (node is IdentifierNameSyntax { Identifier.ValueText: var word } name && !SyntaxFacts.IsInTypeOnlyContext(name) && !ParameterUses.IsBehindDot(name)
            && (PackableParts.MembersOf(constructor.ContainingType).Any(part => !part.IsStatic && part.Name == word)
                || code.DescendantTokens().Any(token => token.ValueText == word && token.Parent is VariableDeclaratorSyntax or SingleVariableDesignationSyntax or LocalFunctionStatementSyntax))));

    /// <param name="value">An expression.</param>
    /// <param name="scope">The constructor whose parameters it can name.</param>
    /// <param name="given">What those are.</param>
    private string Evaluate(ExpressionSyntax value, IMethodSymbol? scope, Func<IParameterSymbol, string> given)
    {
        return value switch
        {
            ParenthesizedExpressionSyntax inner => Of(inner.Expression),
            IdentifierNameSyntax name when ParameterOf(name) is { } parameter && !ParameterUses.IsEverChanged(parameter) => given(parameter),
            ConditionalExpressionSyntax { WhenFalse: ThrowExpressionSyntax } check => Of(check.WhenTrue),
            ConditionalExpressionSyntax { WhenTrue: ThrowExpressionSyntax } check => Of(check.WhenFalse),
            BinaryExpressionSyntax { OperatorToken.ValueText: "??" } fallback => Of(fallback.Left) is not PlainValues.Null and var first ? first : Of(fallback.Right),
            ConditionalAccessExpressionSyntax access when Of(access.Expression) == PlainValues.Null => PlainValues.Null,
            CollectionExpressionSyntax { Elements.Count: 1 } copy when copy.Elements[0] is SpreadElementSyntax all && Of(all.Expression) == PlainValues.Empty => PlainValues.Empty,
            _ => values.Of(value) ?? (Named().Any(parameter => given(parameter) == OfCaller) ? OfCaller : Unknown(value, scope is not null && IsOfStatements(value, scope) ? scope.Parameters : Named(), given)),
        };

        IEnumerable<IParameterSymbol> Named() => value.DescendantNodesAndSelf().OfType<IdentifierNameSyntax>().Select(ParameterOf).OfType<IParameterSymbol>();

        string Of(ExpressionSyntax part) => Evaluate(part, scope, given);

        IParameterSymbol? ParameterOf(IdentifierNameSyntax name) => scope?.Parameters.FirstOrDefault(parameter => parameter.Name == name.Identifier.ValueText);
    }
}
