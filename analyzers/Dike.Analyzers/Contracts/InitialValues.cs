using Dike.Analyzers.Rules;
using Dike.Compatibility;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Contracts;

/// <summary>
/// What a new object has in its appended members, for the contract files. That stands for the member in all data that lack it, so it must never change. It is spelled as a value where
/// the compiler knows it, and otherwise as a hash of the code that makes it.
/// </summary>
internal sealed class InitialValues(MachineShape machine, Compilation compilation, CancellationToken cancellationToken)
{
    private readonly Lazy<ILookup<string, TypePart>> _types = new(() => TypePart.AllOf(machine).ToLookup(part => ContractLines.NameOf(part.Shape.Type), StringComparer.Ordinal));
    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];

    /// <summary>The line as it is, unless it is about such a member in this project: an editor sees the source of another one, and a build does not.</summary>
    public ContractLine AddTo(ContractLine line)
    {
        if (!line.IsMember || line.Member.Absent != ContractPart.Initial)
        {
            return line;
        }

        (ITypeSymbol owner, ISymbol member) = Find(line);
        return SymbolEqualityComparer.Default.Equals(member.ContainingAssembly, compilation.Assembly) ? line.WithInitialValue(Of((INamedTypeSymbol)owner.OriginalDefinition, member.OriginalDefinition)) : line;
    }

    /// <summary>For an appended member of a class whose value a reader gets by running code of the project: the constructor, and its initializers and statements that have nothing to do with that value.</summary>
    public (TypePart Owner, IMethodSymbol Constructor, SyntaxNode[] Unrelated)? MakerOf(ContractLine line)
    {
        if (line.Kind != LineKind.Member || line.Member.InitialValue?.FirstOrDefault() != ContractLine.HashMark)
        {
            return null;
        }

        (TypePart part, (ITypeSymbol type, ISymbol member)) = (_types.Value[line.Owner].First(), Find(line));
        var owner = (INamedTypeSymbol)type.OriginalDefinition;
        Making making = MakingOf(owner, member.OriginalDefinition);

        // The call of another constructor is the way to its statements.
        IEnumerable<SyntaxNode> steps = ConstructorsOf(owner).SelectMany(StepsOf).Where(code => !making.Steps.Exists(step => step.Code == code))
            .Select(code => (code as ConstructorInitializerSyntax)?.ArgumentList ?? (code as PrimaryConstructorBaseTypeSyntax)?.ArgumentList ?? code);
        IEnumerable<ISymbol> others = MachineLevels.Of(owner).SelectMany(level => level.OriginalDefinition.GetMembers()).Where(other => !other.IsStatic && !making.Variables.Contains(other));
        return (part, part.Shape.Object!.Constructor, [.. steps, .. others.Select(ObjectMember.InitializerOf).OfType<SyntaxNode>()]);
    }

    /// <summary>Whether an appended member is taken for zero or null because its class is in another project, whose initializers a build cannot see.</summary>
    public bool IsGuessed(ContractLine line) => line is { Kind: LineKind.Member, Member.Absent: ContractPart.Default }
        && _types.Value[line.Owner].First().Shape.Object is { } shape
        && shape.Members.Where((member, index) => member.Name == line.Member.Name && !shape.ConstructorMembers.Contains(index)).Any(member => member.Field is null);

    private (ITypeSymbol Owner, ISymbol Member) Find(ContractLine line)
    {
        string name = line.Member.Name;
        if (line.Kind == LineKind.State)
        {
            return (machine.Type, machine.State.First(member => member.Name == name).Field.Declared);
        }

        TypeShape owner = _types.Value[line.Owner].First().Shape;
        return (owner.Type, owner.Object!.Members.First(member => member.Name == name).Symbol);
    }

    private string Of(INamedTypeSymbol owner, ISymbol member)
    {
        Making making = MakingOf(owner, member);
        return (making.IsOfConstructor ? null : making.Initializer is null ? ContractPart.Default : ValueOf((EqualsValueClauseSyntax)making.Initializer.Code))
            ?? ContractLine.HashMark + BodyHashes.HashOf(making.Steps.Select(step => step.Text).Prepend(making.Initializer?.Text ?? ""));
    }

    private Making MakingOf(INamedTypeSymbol owner, ISymbol member)
    {
        // A record's positional member is set by its constructor without a statement.
        ParameterSyntax? positional = member.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax(cancellationToken)).OfType<ParameterSyntax>().FirstOrDefault();
        ISymbol? setter = positional is null ? null : ModelOf(positional.SyntaxTree).GetDeclaredSymbol(positional, cancellationToken)?.ContainingSymbol;
        ISymbol[] sources = setter is null ? [member] : [member, setter];
        CodeTrace? first = (positional?.Default ?? ObjectMember.InitializerOf(member)) is { } initializer ? Trace(initializer) : null;
        List<CodeTrace> others = [.. ConstructorsOf(owner).Where(constructor => constructor.Parameters.All(parameter => parameter.IsOptional || parameter.IsParams)).SelectMany(StepsOf).Select(Trace)];

        // Only the steps that have to do with the member, so that a constructor can go on changing for the others.
        var variables = new HashSet<ISymbol>(sources.Concat(first?.Variables ?? []), SymbolEqualityComparer.Default);
        for (int known = 0; known < variables.Count;)
        {
            known = variables.Count;
            variables.UnionWith([.. others.Where(Counts).SelectMany(step => step.Variables)]);
        }

        return new Making(first, others.FindAll(Counts), variables, others.Exists(step => step.Variables.Overlaps(sources)));

        bool Counts(CodeTrace step) => step.MayReturn || step.Variables.Overlaps(variables);

        CodeTrace Trace(SyntaxNode code) => new(code, owner, ModelOf, cancellationToken);
    }

    private static IEnumerable<IMethodSymbol> ConstructorsOf(INamedTypeSymbol owner) => MachineLevels.Of(owner).SelectMany(level => CodeTrace.InOrder(level.InstanceConstructors));

    private IEnumerable<SyntaxNode> StepsOf(IMethodSymbol constructor) =>
        (constructor.PartialImplementationPart ?? constructor).DeclaringSyntaxReferences.SelectMany(reference => StepsOf(reference.GetSyntax(cancellationToken)));

    private static IEnumerable<SyntaxNode> StepsOf(SyntaxNode constructor) => constructor.ChildNodes().SelectMany(part => part switch
    {
        BlockSyntax body => body.Statements,
        BaseListSyntax bases => bases.Types.OfType<PrimaryConstructorBaseTypeSyntax>(),
        ConstructorInitializerSyntax or ArrowExpressionClauseSyntax => [part],
        _ => Enumerable.Empty<SyntaxNode>(),
    });

    private string? ValueOf(EqualsValueClauseSyntax initializer)
    {
        IOperation? value = (ModelOf(initializer.SyntaxTree).GetOperation(initializer, cancellationToken) as ISymbolInitializerOperation)?.Value;
        ITypeSymbol? declared = value?.Type;
        ITypeSymbol? type = declared is null ? null : DefaultValues.WithoutNullable(declared);
        while (value is IConversionOperation { ConstantValue.HasValue: false, OperatorMethod: null } conversion)
        {
            value = conversion.Operand;
        }

        return value switch
        {
            IDefaultValueOperation or IObjectCreationOperation { Type.IsValueType: true, Constructor.IsImplicitlyDeclared: true, Initializer: null }
                when SymbolEqualityComparer.Default.Equals(value.Type, declared) => ContractPart.Default,
            { ConstantValue: { HasValue: true, Value: null } } => ContractPart.Default,
            { ConstantValue.Value: { } constant } when SymbolEqualityComparer.Default.Equals(value.Type, type) =>
                DefaultValues.Literal(constant) is var text && ReferenceEquals(type, declared) && ContractPart.IsZero(text) ? ContractPart.Default : text,
            IFieldReferenceOperation { Field: { Name: nameof(string.Empty), ContainingType.SpecialType: SpecialType.System_String } } => "\"\"",
            _ => IsEmpty(value, type) ? ContractPart.Empty : null,
        };
    }

    /// <summary>Editors turn these spellings into each other unasked. A capacity or comparer is no content.</summary>
    private bool IsEmpty(IOperation? value, ITypeSymbol? type) => type is not null && machine.Types.Classify(type) is { Object: null, Form: not (TypeForm.Packable or TypeForm.Union or TypeForm.Converted or TypeForm.Scalar) } && value switch
    {
        ICollectionExpressionOperation collection => collection.Elements.IsEmpty && !CollectionExpressions.HasUnknownPart(value.Syntax),
        IObjectCreationOperation { Type: { IsReferenceType: true } kind } made => IsCollection(kind) && made.Initializer?.Initializers.IsEmpty != false
            && made.Arguments.All(argument => argument.Parameter!.Name is "capacity" or "comparer"),
        IArrayCreationOperation array => array.DimensionSizes.FirstOrDefault()?.ConstantValue.Value is 0,
        IMemberReferenceOperation { Member: { Name: "Empty" } member } => IsCollection(member.ContainingType),
        IInvocationOperation { TargetMethod: { Name: "Empty", ContainingType.SpecialType: SpecialType.System_Array } } => true,
        _ => false,
    };

    private static bool IsCollection(ITypeSymbol type) =>
        StateCollectionRules.Is(type) || type.ContainingNamespace.ToDisplayString().StartsWith("System.Collections.", StringComparison.Ordinal);

#pragma warning disable RS1030 // An action for a symbol has no model. Only files with appended members, or with what these are made by, are asked for.
    private SemanticModel ModelOf(SyntaxTree tree) => _models.TryGetValue(tree, out SemanticModel? model) ? model : _models[tree] = compilation.GetSemanticModel(tree);
#pragma warning restore RS1030

    /// <param name="Initializer">That of the member.</param>
    /// <param name="Steps">Those of constructors that have to do with it.</param>
    /// <param name="Variables">Through which they do.</param>
    /// <param name="IsOfConstructor">Whether one of them names the member itself.</param>
    private sealed record Making(CodeTrace? Initializer, List<CodeTrace> Steps, HashSet<ISymbol> Variables, bool IsOfConstructor);
}
