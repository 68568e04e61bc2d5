using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>
/// A constructor checks what an object may be when it is new: a quantity above zero, an order with lines. It cannot be asked to accept what has become of that since, and a state that cannot
/// be imported halts its group. So an object whose constructor may get something that it has not accepted before is made without it, if it is nothing but its members.
/// </summary>
internal static class SkippedConstructors
{
    public static bool Always(ObjectShape shape, TypeClassifier types) => shape.IsNeverConstructed || (
        shape.ConstructorRunsCode
        && shape.Members.All(member => member.Field is not null)
        && !shape.Constructor.Parameters.All(parameter => WasAccepted(shape, parameter, types))
        && Enumerable.Range(0, shape.Members.Length).All(index => MemberComparers.Of(shape, index, types) == ComparerSource.Default || HasDefaultComparer(shape.Members[index], types))
        && Below([shape.Constructor.ContainingType], types).All(part => IsAllContent(part, shape.Constructor.ContainingAssembly)));

    /// <summary>The default of a struct comes into being without its constructor or setters, in every field that nobody has assigned.</summary>
    public static bool ForDefault(ObjectShape shape, TypeClassifier types) =>
        shape.Constructor.ContainingType is { IsValueType: true } type
        && (shape.ConstructorRunsCode || shape.InitializerMembers.Any(index => shape.Members[index].RunsCode))
        && MachineLevels.FieldsOf(type).Count() == shape.Members.Length && !HiddenFields.EventsOf(type).Any()
        && Below(shape.Members.Select(member => member.Type), types).All(part => part.Type.IsReferenceType || (part.Object is { } members ? UndoKinds.IsAllSeen((INamedTypeSymbol)part.Type, members) : part.Form is not (TypeForm.Packable or TypeForm.Converted)))
        && !Always(shape, types);

    /// <summary>Whether what a reader gives the constructor here is what that was given when the object was made. A base class is asked by the name of the parameter.</summary>
    public static bool WasAccepted(ObjectShape shape, IParameterSymbol parameter, TypeClassifier types) =>
        !CanChange(shape.Members[shape.ConstructorMembers[parameter.Ordinal]], types) && IsOnlyWay(shape.Constructor)
        && !MachineLevels.Of(shape.Constructor.ContainingType).SelectMany(level => level.InstanceConstructors).SelectMany(constructor => constructor.Parameters)
            .Any(other => string.Equals(other.Name, parameter.Name, StringComparison.OrdinalIgnoreCase) && ParameterUses.MayAlter(other));

    public static bool CanChange(ObjectMember member, TypeClassifier types) => (member.Field ?? member.Symbol as IFieldSymbol) is { IsReadOnly: false } || types.HasSetter(member.Symbol)
        || Below([member.Type], types).Any(part => part.Form is TypeForm.Array or TypeForm.RawArray or TypeForm.Memory || SharingRules.Of(part, types) == Sharing.Refused);

    /// <summary>Whether every other constructor calls one of its class, and so this one in the end, and does nothing behind that.</summary>
    private static bool IsOnlyWay(IMethodSymbol constructor) => constructor.ContainingType.InstanceConstructors
        .Where(other => !other.IsImplicitlyDeclared).SelectMany(other => other.DeclaringSyntaxReferences.Select(reference => (Other: other, Code: reference.GetSyntax() as ConstructorDeclarationSyntax)))
        .All(one => SymbolEqualityComparer.Default.Equals(one.Other, constructor)
            ? one.Code?.Initializer?.ThisOrBaseKeyword.ValueText != "this"
            : one.Code is { Initializer.ThisOrBaseKeyword.ValueText: "this", Body.Statements.Count: 0 });

    private static bool HasDefaultComparer(ObjectMember member, TypeClassifier types) =>
        !CollectionForms.IsSorted(types.Classify(member.Type).Form) && member.Initializer is EqualsValueClauseSyntax initializer && Rankings.HasNoComparer(initializer.Value);

    /// <summary>What is not written may be the constructor's to rebuild, also in the objects that it is given. Of a class in another assembly, or of what MemoryPack writes, that cannot be seen.</summary>
    private static bool IsAllContent(TypeShape shape, IAssemblySymbol own) => shape is not { Object: { } members, Type: INamedTypeSymbol type } ? shape.Form != TypeForm.Packable
        : MachineLevels.FieldsOf(type).Count() == members.Members.Length && !HiddenFields.EventsOf(type).Any() && (type.IsValueType || SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, own));

    public static IEnumerable<TypeShape> Below(IEnumerable<ITypeSymbol> roots, TypeClassifier types)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        for (var open = new Stack<ITypeSymbol>(roots.Where(seen.Add)); open.Count > 0;)
        {
            TypeShape shape = types.Classify(open.Pop());
            yield return shape;
            foreach (ITypeSymbol part in shape.Arguments.Where(seen.Add))
            {
                open.Push(part);
            }
        }
    }
}
