using Dike.Analyzers.Engine;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Faults;

/// <summary>A sorted collection in an argument is made by the generated reader, with the default comparer of its keys unless those are texts. No code of the user's shows that.</summary>
internal static class SortedArguments
{
    public static void Add(BodyCollector body)
    {
        if (body.Member is not IMethodSymbol handler || handler.Parameters.All(parameter => IsFlat(parameter.Type)) || !body.Engine.Types.IsHandler(handler))
        {
            return;
        }

        var types = new TypeClassifier(body.Engine.Compilation, handler.ContainingType);
        foreach (IParameterSymbol parameter in handler.Parameters.Where(parameter => !IsFlat(parameter.Type) && types.FindProblem(parameter.Type, inState: false) is null))
        {
            foreach (TypeShape sorted in SkippedConstructors.Below([parameter.Type], types).SelectMany(shape => WithoutComparer(shape, types)).Prepend(types.Classify(parameter.Type))
                .Where(shape => CollectionForms.IsSorted(shape.Form) && shape.Arguments[0].SpecialType == SpecialType.None))
            {
                SyntaxNode? site = parameter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
                body.Summary.TypeUses.Add(new TypeUse(Behaviour.Compare, sorted.Arguments[0], new Step(null, site, $"the keys of a {sorted.Type.Name} in {parameter.Name}")));
            }
        }
    }

    /// <summary>Most parameters, which spares them a classifier.</summary>
    private static bool IsFlat(ITypeSymbol type) => type.SpecialType != SpecialType.None
        || (type.ContainingAssembly?.Name == "Dike" && !StateCollectionRules.Is(type) && !EffectShapes.IsResultWithValue(type));

    /// <summary>The parts of a type, but for the members whose comparer a reader takes from their object.</summary>
    private static IEnumerable<TypeShape> WithoutComparer(TypeShape owner, TypeClassifier types) =>
        owner.Arguments.Where((_, index) => owner.Object is not { } members || !HasComparer(members, index, types)).Select(types.Classify);

    private static bool HasComparer(ObjectShape members, int index, TypeClassifier types) => MemberComparers.Of(members, index, types) != ComparerSource.Default
        && !(members.Members[index].Initializer is Microsoft.CodeAnalysis.CSharp.Syntax.EqualsValueClauseSyntax initializer && Rankings.HasNoComparer(initializer.Value));
}
