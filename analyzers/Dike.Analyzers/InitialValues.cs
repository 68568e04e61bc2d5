using Dike.Analyzers.Rules;
using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers;

/// <summary>
/// What a new object has in its appended members, for the contract files. That stands for the member in all data that lack it, so it must never change. It is spelled as a value where
/// the compiler knows it, and otherwise as a hash of the code that makes it.
/// </summary>
internal sealed class InitialValues(MachineShape machine, Compilation compilation, CancellationToken cancellationToken)
{
    private const string Default = "default";
    private const string Empty = "empty";
    private static readonly string[] Zeros = ["0", "0f", "0d", "0m", "false", @"'\0'"];

    private readonly Lazy<ILookup<string, TypeShape>> _types = new(() => TypePart.AllOf(machine).ToLookup(part => ContractLines.NameOf(part.Shape.Type), part => part.Shape, StringComparer.Ordinal));
    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];

    /// <summary>The line as it is, unless it is about such a member in this project: an editor sees the source of another one, and a build does not.</summary>
    public ContractLine AddTo(ContractLine line)
    {
        if (!line.IsMember || line.Member.Absent != CodecPart.Initial)
        {
            return line;
        }

        (ITypeSymbol owner, ISymbol member) = Find(line);
        return SymbolEqualityComparer.Default.Equals(member.ContainingAssembly, compilation.Assembly) ? line.WithInitialValue(Of((INamedTypeSymbol)owner.OriginalDefinition, member.OriginalDefinition)) : line;
    }

    private (ITypeSymbol Owner, ISymbol Member) Find(ContractLine line)
    {
        string name = line.Member.Name;
        if (line.Kind == LineKind.State)
        {
            IFieldSymbol field = machine.State.First(member => member.Name == name).Field;
            return (machine.Type, field.AssociatedSymbol ?? field);
        }

        TypeShape owner = _types.Value[line.Owner].First();
        return (owner.Type, owner.Object!.Members.First(member => member.Name == name).Symbol);
    }

    private string Of(INamedTypeSymbol owner, ISymbol member)
    {
        // A record's positional member is set by its constructor without a statement.
        ParameterSyntax? positional = member.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax(cancellationToken)).OfType<ParameterSyntax>().FirstOrDefault();
        ISymbol? setter = positional is null ? null : ModelOf(positional.SyntaxTree).GetDeclaredSymbol(positional, cancellationToken)?.ContainingSymbol;
        ISymbol[] sources = setter is null ? [member] : [member, setter];
        EqualsValueClauseSyntax? initializer = positional?.Default ?? (EqualsValueClauseSyntax?)ObjectMember.InitializerOf(member);
        List<CodeTrace> others =
        [
            .. MachineLevels.Of(owner).SelectMany(level => CodeTrace.InOrder(level.InstanceConstructors)).Where(constructor => constructor.Parameters.All(parameter => parameter.IsOptional || parameter.IsParams))
                .SelectMany(constructor => (constructor.PartialImplementationPart ?? constructor).DeclaringSyntaxReferences).SelectMany(reference => StepsOf(reference.GetSyntax(cancellationToken))).Select(Trace),
        ];
        if (!others.Exists(step => step.Variables.Overlaps(sources)) && (initializer is null ? Default : ValueOf(initializer)) is { } value)
        {
            return value;
        }

        // Only the steps that have to do with the member, so that a constructor can go on changing for the others.
        CodeTrace? first = initializer is null ? null : Trace(initializer);
        var variables = new HashSet<ISymbol>(sources.Concat(first?.Variables ?? []), SymbolEqualityComparer.Default);
        for (int known = 0; known < variables.Count;)
        {
            known = variables.Count;
            variables.UnionWith([.. others.Where(Counts).SelectMany(step => step.Variables)]);
        }

        return ContractLine.HashMark + BodyHashes.HashOf(others.Where(Counts).Select(step => step.Text).Prepend(first?.Text ?? ""));

        bool Counts(CodeTrace step) => step.MayReturn || step.Variables.Overlaps(variables);

        CodeTrace Trace(SyntaxNode code) => new(code, owner, ModelOf, cancellationToken);
    }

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
        ITypeSymbol? lifted = declared is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable ? nullable.TypeArguments[0] : null;
        ITypeSymbol? type = lifted ?? declared;
        while (value is IConversionOperation { ConstantValue.HasValue: false, OperatorMethod: null } conversion)
        {
            value = conversion.Operand;
        }

        return value switch
        {
            IDefaultValueOperation or IObjectCreationOperation { Type.IsValueType: true, Constructor.IsImplicitlyDeclared: true, Initializer: null }
                when SymbolEqualityComparer.Default.Equals(value.Type, declared) => Default,
            { ConstantValue: { HasValue: true, Value: null } } => Default,
            { ConstantValue.Value: { } constant } when SymbolEqualityComparer.Default.Equals(value.Type, type) =>
                DefaultValues.Literal(constant) is var text && lifted is null && Zeros.Contains(text) ? Default : text,
            IFieldReferenceOperation { Field: { Name: nameof(string.Empty), ContainingType.SpecialType: SpecialType.System_String } } => "\"\"",
            _ => IsEmpty(value, type) ? Empty : null,
        };
    }

    /// <summary>Editors turn these spellings into each other unasked. A capacity or comparer is no content.</summary>
    private bool IsEmpty(IOperation? value, ITypeSymbol? type) => type is not null && machine.Types.Classify(type) is { Object: null, Form: not (TypeForm.Packable or TypeForm.Union or TypeForm.Scalar) } && value switch
    {
        ICollectionExpressionOperation collection => collection.Elements.IsEmpty,
        IObjectCreationOperation { Type: { IsReferenceType: true } kind } made => IsCollection(kind) && made.Initializer?.Initializers.IsEmpty != false
            && made.Arguments.All(argument => argument.Parameter!.Name is "capacity" or "comparer"),
        IArrayCreationOperation array => array.DimensionSizes.FirstOrDefault()?.ConstantValue.Value is 0,
        IMemberReferenceOperation { Member: { Name: "Empty" } member } => IsCollection(member.ContainingType),
        IInvocationOperation { TargetMethod: { Name: "Empty", ContainingType.SpecialType: SpecialType.System_Array } } => true,
        _ => false,
    };

    private static bool IsCollection(ITypeSymbol type) => type.ContainingNamespace.ToDisplayString().StartsWith("System.Collections.", StringComparison.Ordinal);

#pragma warning disable RS1030 // An action for a symbol has no model. Only files with appended members, or with what these are made by, are asked for.
    private SemanticModel ModelOf(SyntaxTree tree) => _models.TryGetValue(tree, out SemanticModel? model) ? model : _models[tree] = compilation.GetSemanticModel(tree);
#pragma warning restore RS1030
}
