using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>Finds the sorted collections of a state whose comparer may look at other members, as a ranking does at scores. Only a constructor can give them such a one: an initializer cannot name a field.</summary>
internal static class Rankings
{
    /// <summary>In the order in which the constructors and their helpers make them, since one may be ranked by another. Those that are made further down come last.</summary>
    public static StateMember[] Of(MachineShape machine)
    {
        StateMember[] sorted = [.. machine.State.Where(member => CollectionForms.IsSorted(machine.Types.Classify(member.Field.Type).Form))];
        if (sorted.Length == 0 || !UndoKinds.HasConstructor(machine.Type))
        {
            return [];
        }

        AssignmentExpressionSyntax[] assignments =
        [
            .. NodesOf(MachineLevels.Of(machine.Type).Reverse().SelectMany(level => level.InstanceConstructors.OrderBy(constructor => constructor, SymbolNames.ByDisplay)))
                .SelectMany(node => node is IdentifierNameSyntax helper ? NodesOf(MethodsOf(machine, helper.Identifier.ValueText)) : [node])
                .OfType<AssignmentExpressionSyntax>(),
        ];
        IEnumerable<StateMember> made = assignments.Where(assignment => !IsPlain(assignment.Right)).SelectMany(assignment => sorted.Where(member => Assigns(assignment, member)));
        IEnumerable<StateMember> unseen = sorted.Where(member =>
            ObjectMember.InitializerOf(member.Field.AssociatedSymbol ?? member.Field) is null or EqualsValueClauseSyntax { Value: LiteralExpressionSyntax or PostfixUnaryExpressionSyntax }
            && !assignments.Any(assignment => Assigns(assignment, member)));
        return [.. made.Concat(unseen).Distinct()];
    }

    /// <summary>Whether it makes a collection without being given a comparer.</summary>
    public static bool HasNoComparer(ExpressionSyntax value) => value switch
    {
        CollectionExpressionSyntax or MemberAccessExpressionSyntax { Expression: GenericNameSyntax, Name.Identifier.ValueText: "Empty" } => true,
        BaseObjectCreationExpressionSyntax creation => creation.ArgumentList?.Arguments.All(argument => argument.Expression is LiteralExpressionSyntax) != false,
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "ToHashSet" or "ToDictionary" or "ToImmutableHashSet" or "ToImmutableDictionary" } } call =>
            call.ArgumentList.Arguments.All(argument => argument.Expression is LambdaExpressionSyntax),
        _ => false,
    };

    /// <summary>Whether it makes a collection whose comparer is one of .NET, which knows nothing of the state.</summary>
    private static bool IsPlain(ExpressionSyntax value) => HasNoComparer(value) || (value is BaseObjectCreationExpressionSyntax { ArgumentList: { } given }
        && given.Arguments.All(argument => argument.Expression is MemberAccessExpressionSyntax { Expression: SimpleNameSyntax { Identifier.ValueText: "StringComparer" or "Comparer" } }));

    private static IEnumerable<IMethodSymbol> MethodsOf(MachineShape machine, string name) =>
        MachineLevels.Of(machine.Type).SelectMany(level => level.GetMembers(name)).OfType<IMethodSymbol>().OrderBy(method => method, SymbolNames.ByDisplay);

    private static IEnumerable<SyntaxNode> NodesOf(IEnumerable<IMethodSymbol> methods) =>
        methods.SelectMany(method => method.DeclaringSyntaxReferences).SelectMany(reference => reference.GetSyntax().DescendantNodes());

    private static bool Assigns(AssignmentExpressionSyntax assignment, StateMember member) => assignment.Left.DescendantNodesAndSelf(node => node is not ElementAccessExpressionSyntax)
        .Any(node => node is IdentifierNameSyntax name && name.Identifier.ValueText == member.Name);
}
