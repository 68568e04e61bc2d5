using System.Globalization;
using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Generators.Identity;

/// <summary>Says what an <see cref="OutlineReader"/> writes for each name of one declaration, and collects what those names stand for.</summary>
internal sealed class OutlineNames(SemanticModel model, INamedTypeSymbol machine, CancellationToken cancellation)
{
    private readonly Dictionary<TextSpan, int> _locals = [];

    public HashSet<ISymbol> Symbols { get; } = new(SymbolEqualityComparer.Default);

    /// <summary>One for each gap that a helper has left, in their order.</summary>
    public List<IMethodSymbol> Helpers { get; } = [];

    /// <summary>One for each gap that a constant has left, in their order.</summary>
    public List<string> Values { get; } = [];

    public List<(string Label, string Text)> Marks { get; } = [];

    /// <summary>The optional parameters that its calls of steps leave out.</summary>
    public List<DefaultMark> Defaults { get; } = [];

    public SortedSet<string> Implicit { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether only its code matters, because nothing finds it by its name.</summary>
    public bool IsHelper(ISymbol symbol) =>
        symbol is IMethodSymbol { MethodKind: MethodKind.Ordinary or MethodKind.ReducedExtension } method
        && (method.ReducedFrom ?? method) is { IsStatic: true, IsVirtual: false, IsAbstract: false, ContainingType: var type }
        && (type.IsStatic || SymbolEqualityComparer.Default.Equals(type, machine))
        && IsOwn(method) && !IsStep(method) && !EffectShapes.IsEffect(method) && !WorkflowShape.IsWorkflow(method);

    public string NameOf(ISymbol symbol) => string.Concat(
        from part in symbol.ToDisplayParts(PieceReader.FullName)
        where !SymbolEqualityComparer.Default.Equals(part.Symbol, machine)
        select part.Symbol is ITypeParameterSymbol { DeclaringMethod: not null } parameter
            ? "!" + parameter.Ordinal.ToString(CultureInfo.InvariantCulture)
            : part.ToString());

    /// <param name="declaration">Where a local is declared.</param>
    public string NumberOf(TextSpan declaration)
    {
        if (!_locals.TryGetValue(declaration, out int number))
        {
            number = _locals.Count;
            _locals.Add(declaration, number);
        }

        return "#" + number.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>What stands for an identifier that is no use of a name.</summary>
    public string Declare(SyntaxToken identifier) =>
        model.GetDeclaredSymbol(identifier.Parent!, cancellation) is { } symbol && FindLocal(symbol) is { } local ? local : identifier.ValueText;

    /// <summary>What stands for a whole expression, or null if its parts do.</summary>
    public string? Replace(ExpressionSyntax expression)
    {
        if (expression is InvocationExpressionSyntax { Expression: IdentifierNameSyntax { Identifier.Text: "nameof" } }
            && model.GetConstantValue(expression, cancellation).Value is string name)
        {
            return PieceReader.Format(name);
        }

        if (expression is not (IdentifierNameSyntax or MemberAccessExpressionSyntax)
            || model.GetSymbolInfo(expression, cancellation).Symbol is not IFieldSymbol { IsConst: true } constant
            || constant.ContainingType.TypeKind == TypeKind.Enum)
        {
            return null;
        }

        Symbols.Add(constant.Type);
        Values.Add($"{NameOf(constant.Type)} {PieceReader.Format(constant.ConstantValue)}");
        Marks.Add(("the constant " + constant.Name, $"{constant.Name} {Values.Last()}"));
        return "const" + InferredNameOf(expression, constant);
    }

    public string Describe(SimpleNameSyntax name)
    {
        SymbolInfo info = model.GetSymbolInfo(name, cancellation);
        ISymbol[] meanings = info.Symbol is { } bound ? [bound] : [.. info.CandidateSymbols];
        if (info.Symbol is IParameterSymbol parameter && name.Parent is NameColonSyntax && HasFreeName(parameter))
        {
            return "argument " + parameter.Ordinal.ToString(CultureInfo.InvariantCulture);
        }

        if (info.Symbol is not null && name.Parent is not NameColonSyntax && FindLocal(info.Symbol) is { } local)
        {
            return local + InferredNameOf(name, info.Symbol);
        }

        bool isQualifier = PieceReader.IsQualifier(name) || IsTarget(name);
        Symbols.UnionWith(meanings.Where(one => one is ITypeSymbol ? !isQualifier : PieceReader.IsMember(one) && !IsStep(one)));
        Symbols.UnionWith(meanings.OfType<IFieldSymbol>().Select(field => field.Type));
        if (info.Symbol is IMethodSymbol helper && IsHelper(helper))
        {
            Helpers.Add((helper.ReducedFrom ?? helper).OriginalDefinition);
            return "helper";
        }

        IEnumerable<string> texts = meanings.Select(Describe).Distinct().OrderBy(text => text, StringComparer.Ordinal);
        return name.IsVar ? "var" : string.Join(" ", texts.Prepend(name.Identifier.ValueText == machine.Name ? "" : name.Identifier.ValueText));
    }

    /// <summary>Collects what an operation uses.</summary>
    /// <returns>What the compiler adds to it, or null.</returns>
    public string? Read(IOperation operation)
    {
        if (operation.Type is { IsStatic: false } type)
        {
            Symbols.Add(type);
        }

        if (operation is IObjectCreationOperation { Constructor: { } constructor })
        {
            Symbols.Add(constructor);
        }

        if (operation is IInvocationOperation { IsImplicit: false } call)
        {
            return FindCondition(call.TargetMethod);
        }

        foreach (ISymbol member in ImplicitCalls.Of(operation, model).OfType<ISymbol>().Where(one => !SourcePieces.IsPlatform(one)))
        {
            Symbols.Add(member);
            Implicit.Add(Describe(member));
        }

        if (operation is not IArgumentOperation { ArgumentKind: ArgumentKind.DefaultValue, Parameter: { } parameter } argument)
        {
            return null;
        }

        // It may be the caller's line or name.
        string? value = PieceReader.Format(((argument.Value as IConversionOperation)?.Operand ?? argument.Value).ConstantValue.Value);
        if (parameter.ContainingSymbol is not IMethodSymbol step || !IsStep(step))
        {
            return IsOwn(parameter) ? value : null;
        }

        // A step may gain an optional parameter, so its value stays out of the hash.
        string place = $"{NameOf((step.ReducedFrom ?? step).Parameters[0].Type)} {step.Name} {PieceReader.Format(parameter.Ordinal)}";
        string label = $"the default value of {parameter.Name} in {step.Name}";
        Defaults.Add(new(label, WorkflowOutlines.ShortHashOf(place), WorkflowOutlines.ShortHashOf($"{place} = {value}")));
        return null;
    }

    private static bool IsStep(ISymbol symbol) => SymbolNames.IsOfSchedule(symbol);

    /// <summary>The member of an anonymous type takes the name, and prints it.</summary>
    private static string InferredNameOf(SyntaxNode use, ISymbol symbol) =>
        use.Parent is AnonymousObjectMemberDeclaratorSyntax { NameEquals: null } ? symbol.Name : "";

    /// <summary>Codecs match the parameters of a constructor to members by name.</summary>
    private static bool HasFreeName(IParameterSymbol parameter) => parameter.ContainingSymbol is IMethodSymbol
    {
        MethodKind: MethodKind.Ordinary or MethodKind.ReducedExtension or MethodKind.LocalFunction or MethodKind.AnonymousFunction,
    };

    private bool IsOwn(ISymbol symbol) => SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, model.Compilation.Assembly);

    private bool IsTarget(SyntaxNode name) => name.Parent is QualifiedNameSyntax or AliasQualifiedNameSyntax
        ? IsTarget(name.Parent)
        : name.Parent is TypeArgumentListSyntax { Parent: GenericNameSyntax generic }
            && model.GetSymbolInfo(generic, cancellation).Symbol is { } symbol && Request.ChoosesTarget(symbol);

    private string? FindLocal(ISymbol symbol)
    {
        if (symbol is IParameterSymbol input && WorkflowShape.IsWorkflow(input.ContainingSymbol))
        {
            return WorkflowShape.IsContext(input.Type) ? "flow" : DescribeInput(input);
        }

        bool isLocal = symbol is ILocalSymbol or IRangeVariableSymbol or ILabelSymbol or IMethodSymbol { MethodKind: MethodKind.LocalFunction }
            || symbol is ITypeParameterSymbol { DeclaringMethod: not null }
            || (symbol is IParameterSymbol parameter && HasFreeName(parameter));
        return isLocal && symbol.OriginalDefinition.DeclaringSyntaxReferences.FirstOrDefault() is { } place ? NumberOf(place.Span) : null;
    }

    /// <summary>The state holds an input by its name, so two inputs that swap their names swap their values.</summary>
    private string DescribeInput(IParameterSymbol input)
    {
        Symbols.Add(input.Type);
        object? renamed = SymbolNames.FindAttribute(input, KnownNames.RenamedFromAttribute)?.ConstructorArguments.FirstOrDefault().Value;
        string fallback = input.HasExplicitDefaultValue ? "= " + PieceReader.Format(input.ExplicitDefaultValue) : "";
        return $"input {renamed ?? input.Name} {NameOf(input.Type)} {fallback}";
    }

    private string Describe(ISymbol symbol) => symbol switch
    {
        ITypeSymbol => NameOf(symbol),
        IFieldSymbol { IsConst: true } value => PieceReader.Format(value.ConstantValue) ?? "",
        _ when IsStep(symbol) || !PieceReader.IsMember(symbol) => "",
        _ when IsOwn(symbol) => NameOf(symbol),

        // A new version of .NET or of a library adds overloads and optional parameters.
        _ => symbol.IsStatic || !SourcePieces.IsPlatform(symbol) ? $"{NameOf(symbol.ContainingType)}.{symbol.Name}" : "",
    };

    /// <summary>The compiler drops a call to a conditional method, and the side effects of its arguments.</summary>
    private string? FindCondition(IMethodSymbol method)
    {
        string[] conditions =
        [
            .. from attribute in method.GetAttributes()
               where attribute.AttributeClass is { } type && SymbolNames.Is(type, KnownNames.Conditional)
               select attribute.ConstructorArguments.FirstOrDefault().Value as string ?? "",
        ];
        return conditions.Length == 0 ? null : PieceReader.Format(conditions.Intersect(model.SyntaxTree.Options.PreprocessorSymbolNames).Any());
    }
}
