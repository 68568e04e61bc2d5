using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>
/// A constructor checks what an object may be when it is new: a quantity above zero, an order with lines. It cannot be asked to accept what has become of that since, and a state that cannot
/// be imported halts its group. So an object whose constructor takes something that can change is made without it, if it is nothing but its members.
/// </summary>
internal static class SkippedConstructors
{
    public static bool Applies(ObjectShape shape, TypeClassifier types) =>
        shape.ConstructorMembers.Intersect(shape.FieldMembers).Any()
        && shape.ConstructorMembers.Any(index => CanChange(shape.Members[index], types))
        && shape.Members.All(member => member.Field is not null)
        && Enumerable.Range(0, shape.Members.Length).All(index => MemberComparers.Of(shape, index, types) == ComparerSource.Default || HasDefaultComparer(shape.Members[index], types))
        && IsAllContent(types.Classify(shape.Constructor.ContainingType), types, new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default));

    private static bool CanChange(ObjectMember member, TypeClassifier types) =>
        member.Field is { IsReadOnly: false } || member.Symbol is IPropertySymbol { SetMethod: not null } || SharingRules.Of(types.Classify(member.Type), types) == Sharing.Refused;

    private static bool HasDefaultComparer(ObjectMember member, TypeClassifier types) => !CollectionForms.IsSorted(types.Classify(member.Type).Form)
        && member.Initializer is EqualsValueClauseSyntax { Value: CollectionExpressionSyntax or BaseObjectCreationExpressionSyntax { ArgumentList: null or { Arguments.Count: 0 } } };

    /// <summary>What is not written may be the constructor's to rebuild, also in the objects that it is given.</summary>
    private static bool IsAllContent(TypeShape shape, TypeClassifier types, HashSet<ITypeSymbol> visited) =>
        (shape is not { Object: { } members, Type: INamedTypeSymbol type } || (UndoKinds.FieldsOf(type).Count() <= members.Members.Length && HiddenFields.FindEvent(type) is null))
        && shape.Arguments.All(part => !visited.Add(part) || IsAllContent(types.Classify(part), types, visited));
}
