using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>A restore knows the comparers of the collections that the constructor makes for members of the state, and no others.</summary>
internal static class DIKE0017_NestedComparer
{
    public const string Id = "DIKE0017";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Comparer of a nested collection is lost on restore",
        "This {0} goes into the state of '{1}' with {2}, and a restored one would have another: the command will fail; use {3}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A set or dictionary inside another collection or an object is made anew by a restore, with the default comparer or the ordinal one. A command that stores one with another comparer fails.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    private static readonly HashSet<string> Storing = new(StringComparer.Ordinal) { "Add", "TryAdd", "Insert", "Enqueue", "Push", "SetItem" };

    /// <param name="creation">Any <c>new</c>, or a call that <see cref="MayMake"/> a collection.</param>
    /// <param name="owner">The type in which it stands.</param>
    /// <param name="machines">All machines of the compilation; asked for only where a comparer is suspect.</param>
    public static Diagnostic? Check(IOperation creation, INamedTypeSymbol? owner, Lazy<IReadOnlyList<StateParts>> machines) =>
        Check(creation, Given(creation, "comparer", "keyComparer", "equalityComparer"), isOfKeys: true, owner, machines)
        ?? (Given(creation, "valueComparer") is { } ofValues ? Check(creation, ofValues, isOfKeys: false, owner, machines) : null);

    /// <summary>By its looks, so that other calls need not be bound.</summary>
    public static bool MayMake(SyntaxNode node) => node is BaseObjectCreationExpressionSyntax
        || (node is InvocationExpressionSyntax { ArgumentList.Arguments.Count: > 0, Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: var name } }
            && (name is "Create" or "CreateRange" or "WithComparer" or "WithComparers" || name.EndsWith("Set", StringComparison.Ordinal) || name.EndsWith("Dictionary", StringComparison.Ordinal)));

    private static IOperation? Given(IOperation creation, params string[] names) => creation.Arguments().FirstOrDefault(argument => names.Contains(argument.Parameter?.Name))?.Value;

    private static Diagnostic? Check(IOperation creation, IOperation? comparer, bool isOfKeys, INamedTypeSymbol? owner, Lazy<IReadOnlyList<StateParts>> machines)
    {
        if (creation.Type is not INamedTypeSymbol { Arity: > 0 } type || !Enum.TryParse(type.Name, out TypeForm form) || !CollectionForms.HasComparer(form) || owner is null
            || (creation is IInvocationOperation call && (comparer is null || !call.TargetMethod.IsOfFramework())))
        {
            return null;
        }

        bool isText = isOfKeys && type.TypeArguments[form == TypeForm.PriorityQueue ? type.Arity - 1 : 0].SpecialType == SpecialType.System_String;
        if (comparer is not null && IsEqualToNoOther(comparer.Unconverted()) && MemberGiven(creation) is { } member && machines.Value.FirstOrDefault(parts => parts.IsAssignable(member)) is { } keeper)
        {
            return Diagnostic.Create(Descriptor, creation.Syntax.GetLocation(), type.Name, keeper.Name, comparer.Syntax.ToString(), $"a comparer in a static field, or make '{member.Name}' readonly");
        }

        string? name = ((comparer as IConversionOperation)?.Operand ?? comparer) switch
        {
            null or { ConstantValue.HasValue: true } => "Default",
            var given => (given as IPropertyReferenceOperation)?.Property.Name,
        };
        bool isKnown = name is "Ordinal" or "Comparer" or "KeyComparer" or "ValueComparer" || (name == "Default" && !(isText && CollectionForms.IsSorted(form)));
        return !isKnown && machines.Value.FirstOrDefault(parts => parts.IsNested(type) && parts.Has(owner) && IsStored(creation, parts, followsLocals: true)) is { } machine
            ? Diagnostic.Create(
                Descriptor, creation.Syntax.GetLocation(), type.Name, machine.Name, comparer?.Syntax.ToString() ?? "the comparer of the culture", isText ? "StringComparer.Ordinal" : "the default comparer")
            : null;
    }

    private static bool IsEqualToNoOther(IOperation comparer) => comparer is IInvocationOperation { TargetMethod: { Name: "Create", ContainingType.Name: "Comparer" } }
        || (comparer is IObjectCreationOperation { Type: { IsReferenceType: true } type } && !type.Levels().SelectMany(level => level.GetMembers(nameof(Equals)))
            .Any(method => method is IMethodSymbol { IsOverride: true, Parameters.Length: 1 }));

    private static ISymbol? MemberGiven(IOperation value) => value.User() switch
    {
        IFieldInitializerOperation initializer => initializer.InitializedFields.FirstOrDefault(),
        IPropertyInitializerOperation initializer => initializer.InitializedProperties.FirstOrDefault(),
        var user => (user as IAssignmentOperation)?.Target.Symbol(),
    };

    /// <summary>Whether a value is put into something of which the state is made, other than the machine itself.</summary>
    private static bool IsStored(IOperation value, StateParts parts, bool followsLocals) => value.Parent switch
    {
        IConversionOperation or ICoalesceOperation or IConditionalOperation => IsStored(value.Parent, parts, followsLocals),
        IAssignmentOperation { Target: ILocalReferenceOperation local } assignment when assignment.Value == value => IsStored(assignment, parts, followsLocals) || (followsLocals && IsStored(local.Local, value, parts)),
        IAssignmentOperation { Target: IMemberReferenceOperation target } assignment when assignment.Value == value => parts.Keeps(target.Member),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declared } => followsLocals && IsStored(declared.Symbol, value, parts),
        IFieldInitializerOperation initializer => initializer.InitializedFields.Any(parts.Keeps),
        IPropertyInitializerOperation initializer => initializer.InitializedProperties.Any(parts.Keeps),
        IArgumentOperation { Parameter.ContainingSymbol: IMethodSymbol method } =>
            (Storing.Contains(method.Name) || (method.MethodKind == MethodKind.Constructor && value.Parent is not IArgumentOperation { Value: IConversionOperation })) && parts.Keeps(method),
        _ => false,
    };

    private static bool IsStored(ILocalSymbol local, IOperation within, StateParts parts) => within.Parent is not null
        ? IsStored(local, within.Parent, parts)
        : within.Descendants().OfType<ILocalReferenceOperation>().Any(use => SymbolEqualityComparer.Default.Equals(use.Local, local) && IsStored(use, parts, followsLocals: false));
}
