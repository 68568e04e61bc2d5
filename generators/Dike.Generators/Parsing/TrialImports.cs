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
                ? DoesMoreThanStore(constructor, constructor.Parameters)
                : member is IPropertySymbol { SetMethod: { } setter } && PackableParts.IsWritten(member) && DoesMoreThanStore(setter, setter.Parameters))),
        _ => false,
    };

    private static bool IsOwn(ITypeSymbol type, IAssemblySymbol own) => SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, own);

    /// <summary>What cannot change was accepted once already.</summary>
    private static bool MayRefuse(ObjectShape shape, TypeClassifier types, IAssemblySymbol own)
    {
        IParameterSymbol[] changing = [.. shape.Constructor.Parameters.Where(parameter => shape.Members[shape.ConstructorMembers[parameter.Ordinal]] is var member
            && (SkippedConstructors.CanChange(member, types) || !IsOwn(member.Symbol.ContainingType, own)))];
        return shape.InitializerMembers.Select(index => shape.Members[index]).Any(member => member.RunsCode && member.Symbol is IPropertySymbol { SetMethod: { } setter } && DoesMoreThanStore(setter, setter.Parameters))
            || (shape.ConstructorRunsCode && (DoesMoreThanStore(shape.Constructor, changing) || changing.Any(parameter => shape.Members[shape.ConstructorMembers[parameter.Ordinal]].RunsCode)));
    }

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

    /// <summary>
    /// Whether one of these parameters is named anywhere but as all that a member is given, or the object is looked at, which has them by then. In a class with a primary constructor that is asked
    /// of what initializes it: its methods do not run.
    /// </summary>
    private static bool DoesMoreThanStore(IMethodSymbol method, IReadOnlyCollection<IParameterSymbol> parameters) =>
        parameters.Count > 0 && method.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax()).SelectMany(declaration => declaration.DescendantNodes(node =>
            node == declaration || node is not (BaseMethodDeclarationSyntax or AccessorListSyntax or TypeDeclarationSyntax or ArrowExpressionClauseSyntax { Parent: PropertyDeclarationSyntax })))
        .Any(node => node switch
        {
            ThisExpressionSyntax self => self.Parent is not MemberAccessExpressionSyntax access || !IsTarget(access),
            IdentifierNameSyntax name when name.Parent is MemberAccessExpressionSyntax access && access.Name == name => false,
            IdentifierNameSyntax name when method.Parameters.FirstOrDefault(one => one.Name == name.Identifier.ValueText) is { } parameter =>
                parameters.Contains(parameter, SymbolEqualityComparer.Default) && !IsStored(name),
            IdentifierNameSyntax name => !SyntaxFacts.IsInTypeOnlyContext(name) && !IsTarget(name)
                && PackableParts.MembersOf(method.ContainingType).Any(member => !member.IsStatic && member.Name == name.Identifier.ValueText),
            _ => false,
        });

    private static bool IsTarget(SyntaxNode place) => place.Parent is ArgumentSyntax { Parent: TupleExpressionSyntax all } ? IsTarget(all)
        : place.Parent is AssignmentExpressionSyntax assignment && assignment.IsKind(SyntaxKind.SimpleAssignmentExpression) && assignment.Left == place;

    private static bool IsStored(SyntaxNode value) => value.Parent switch
    {
        ArgumentSyntax { Parent: TupleExpressionSyntax all } => IsStored(all),
        AssignmentExpressionSyntax { Left: not DeclarationExpressionSyntax } assignment => assignment.Right == value && IsTarget(assignment.Left),
        EqualsValueClauseSyntax { Parent: PropertyDeclarationSyntax or VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax } } => true,
        _ => false,
    };
}
