using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>
/// Finds the types whose reader runs a constructor or setter that may refuse what its object has become, where that <see cref="SkippedConstructors">cannot be left out</see>. Whether it will depends on values,
/// and a state that cannot be imported halts its group, so a node tries the import behind each command.
/// </summary>
internal static class TrialImports
{
    public static bool AreNeeded(MachineShape machine) =>
        SkippedConstructors.Below(machine.State.Select(member => member.Field.Type), machine.Types).Any(shape => MayRefuse(shape, machine.Types, machine.Type.ContainingAssembly));

    public static bool MayRefuse(TypeShape shape, TypeClassifier types, IAssemblySymbol own) => shape switch
    {
        { Object: { } members } => !SkippedConstructors.Always(members, types) && (IsOwn(shape.Type, own) ? MayRefuse(members, types, own) : MayRefuseUnseen(members, types)),
        { Form: TypeForm.Packable } => PackableParts.Below(shape.Type, "", new(SymbolEqualityComparer.Default)).Select(part => part.Type).OfType<INamedTypeSymbol>()
            .Any(type => IsOwn(type, own) && !type.IsUnmanagedType && PackableParts.MembersOf(type).Any(member => member is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor
                ? DoesMoreThanStore(constructor)
                : member is IPropertySymbol { SetMethod: { } setter } && PackableParts.IsWritten(member) && DoesMoreThanStore(setter))),
        _ => false,
    };

    private static bool IsOwn(ITypeSymbol type, IAssemblySymbol own) => SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, own);

    /// <summary>What cannot change was accepted once already.</summary>
    private static bool MayRefuse(ObjectShape shape, TypeClassifier types, IAssemblySymbol own) =>
        shape.InitializerMembers.Select(index => shape.Members[index]).Any(member => member.RunsCode && member.Symbol is IPropertySymbol { SetMethod: { } setter } && DoesMoreThanStore(setter))
        || (shape.ConstructorRunsCode && shape.ConstructorMembers.Any(index => SkippedConstructors.CanChange(shape.Members[index], types) || !IsOwn(shape.Members[index].Symbol.ContainingType, own))
            && (DoesMoreThanStore(shape.Constructor) || shape.ConstructorMembers.Any(index => shape.Members[index].RunsCode)));

    /// <summary>
    /// No code of another assembly is seen, and in some builds no private setter, so any method may be one that changes the object. Records and structs are taken for data: nearly all are, and they
    /// are what projects share.
    /// </summary>
    private static bool MayRefuseUnseen(ObjectShape shape, TypeClassifier types) =>
        shape.Constructor.ContainingType is { IsReferenceType: true, IsRecord: false } type
        && (shape.InitializerMembers.Any(index => ObjectShapes.HasForeignSetter(shape.Members[index]))
            || shape.ConstructorMembers.Any(index => SkippedConstructors.CanChange(shape.Members[index], types))
            || (!shape.ConstructorMembers.IsEmpty && PackableParts.MembersOf(type).Any(member => member is IMethodSymbol { MethodKind: MethodKind.Ordinary, IsStatic: false, DeclaredAccessibility: Accessibility.Public }
                and { Name: not (nameof(Equals) or nameof(GetHashCode) or nameof(GetType) or nameof(ToString) or nameof(IComparable.CompareTo) or "Deconstruct") })));

    /// <summary>Whether a parameter is named anywhere but as all that a member is given. In a class with a primary constructor that is asked of what initializes it: its methods do not run.</summary>
    private static bool DoesMoreThanStore(IMethodSymbol method) => !method.Parameters.IsEmpty && method.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax()).Any(declaration => declaration
        .DescendantNodes(node => node == declaration || node is not (BaseMethodDeclarationSyntax or AccessorListSyntax or TypeDeclarationSyntax or ArrowExpressionClauseSyntax { Parent: PropertyDeclarationSyntax }))
        .OfType<IdentifierNameSyntax>()
        .Any(name => method.Parameters.Any(parameter => parameter.Name == name.Identifier.ValueText) && !IsStored(name)));

    private static bool IsStored(IdentifierNameSyntax name) => name.Parent switch
    {
        MemberAccessExpressionSyntax access => access.Name == name,
        AssignmentExpressionSyntax assignment => assignment.IsKind(SyntaxKind.SimpleAssignmentExpression) && assignment.Right == name,
        EqualsValueClauseSyntax { Parent: PropertyDeclarationSyntax or VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax } } => true,
        _ => false,
    };
}
