using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>Finds the sorted collections of a state whose comparer may look at other members, as a ranking does at scores. Only a constructor can give them such a one: an initializer cannot name a field.</summary>
internal static class Rankings
{
    /// <summary>In the order in which the constructors make them, since one may be ranked by another. Those that a helper may replace come first, those that it must make last, unless they can rank a set.</summary>
    /// <remarks>The constructor of a base class in another project runs first, and may have made any of its collections so.</remarks>
    public static StateMember[] Of(MachineShape machine)
    {
        StateMember[] sorted = [.. machine.State.Where(member => CollectionForms.IsSorted(machine.Types.Classify(member.Field.Type).Form))];
        StateMember[] own = MadeHere(machine, sorted);
        return [.. sorted.Where(member => member.IsForeign).Except(own).OrderBy(member => IsSet(member, machine)), .. own];
    }

    public static bool GetsComparerInConstructor(LevelField field) => field.Level.InstanceConstructors
        .SelectMany(constructor => constructor.DeclaringSyntaxReferences).Select(reference => reference.GetSyntax())
        .OfType<ConstructorDeclarationSyntax>().SelectMany(constructor => constructor.DescendantNodes().OfType<AssignmentExpressionSyntax>())
        .Any(assignment => assignment.Parent is not InitializerExpressionSyntax && Assigns(assignment, field) && !IsPlain(assignment.Right));

    private static bool IsSet(StateMember member, MachineShape machine) => CollectionForms.IsSet(machine.Types.Classify(member.Field.Type).Form);

    private static StateMember[] MadeHere(MachineShape machine, StateMember[] sorted)
    {
        if (sorted.Length == 0 || !UndoKinds.HasConstructor(machine.Type))
        {
            return [];
        }

        SyntaxNode[] code =
        [
            .. MachineLevels.Of(machine.Type).Reverse().SelectMany(level => level.InstanceConstructors.OrderBy(constructor => constructor, SymbolNames.ByDisplay))
                .SelectMany(constructor => constructor.DeclaringSyntaxReferences).SelectMany(reference => reference.GetSyntax().DescendantNodes()),
        ];
        AssignmentExpressionSyntax[] assignments = [.. code.OfType<AssignmentExpressionSyntax>().Where(assignment => assignment.Parent is not InitializerExpressionSyntax)];
        bool callsHelper = code.OfType<IdentifierNameSyntax>().Any(name => MachineLevels.Of(machine.Type).SelectMany(level => level.GetMembers(name.Identifier.ValueText)).Any(member => member is IMethodSymbol { IsStatic: false }));
        IEnumerable<StateMember> made = assignments.Where(assignment => !IsPlain(assignment.Right))
            .SelectMany(assignment => sorted.Where(member => Assigns(assignment, member.Field)));
        ILookup<bool, StateMember> isUnset = sorted
            .Where(member => !member.IsForeign && !assignments.Any(assignment => Assigns(assignment, member.Field))).ToLookup(member =>
            ObjectMember.InitializerOf(member.Field.Declared) is null or EqualsValueClauseSyntax { Value: LiteralExpressionSyntax or PostfixUnaryExpressionSyntax });

        // What a helper does is not looked at, for a model is kept while only the bodies of methods are edited. A set is more likely ranked by a dictionary than the other way round.
        IEnumerable<StateMember> replaceable = isUnset[false].Where(member => callsHelper && !member.IsReadOnly);
        IEnumerable<StateMember> scores = isUnset[true].Where(member => !IsSet(member) && made.Any(IsSet));
        return [.. replaceable.Concat(scores).OrderBy(IsSet).Concat(made).Concat(isUnset[true]).Distinct()];

        bool IsSet(StateMember member) => Rankings.IsSet(member, machine);
    }

    /// <summary>Whether it makes a collection without being given a comparer.</summary>
    public static bool HasNoComparer(ExpressionSyntax value) => value switch
    {
        CollectionExpressionSyntax => !CollectionExpressions.HasUnknownPart(value),
        MemberAccessExpressionSyntax { Expression: GenericNameSyntax, Name.Identifier.ValueText: "Empty" } => true,
        BaseObjectCreationExpressionSyntax creation => creation.ArgumentList?.Arguments.All(argument => argument.Expression is LiteralExpressionSyntax) != false,
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "ToHashSet" or "ToDictionary" or "ToImmutableHashSet" or "ToImmutableDictionary" } } call =>
            call.ArgumentList.Arguments.All(argument => argument.Expression is LambdaExpressionSyntax),
        _ => false,
    };

    /// <summary>Whether it makes a collection whose comparer is one of .NET, which knows nothing of the state.</summary>
    private static bool IsPlain(ExpressionSyntax value) => HasNoComparer(value) || (value is BaseObjectCreationExpressionSyntax { ArgumentList: { } given }
        && given.Arguments.All(argument => argument.Expression is MemberAccessExpressionSyntax { Expression: SimpleNameSyntax { Identifier.ValueText: "StringComparer" or "Comparer" } }));

    private static bool Assigns(AssignmentExpressionSyntax assignment, LevelField member) => assignment.Left
        .DescendantNodesAndSelf(node => node is not ElementAccessExpressionSyntax)
        .Any(node => node is IdentifierNameSyntax name && name.Identifier.ValueText == member.Name);
}
