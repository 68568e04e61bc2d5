using Dike.Analyzers.Catalogue;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>
/// What a constructor runs that its body does not show: the initializers of the instance members, and the parameterless constructor of the
/// base class where none is named. And the static constructor behind a static member that it may assign or fill.
/// </summary>
internal static class ConstructorSteps
{
    public static void Add(BodyCollector body)
    {
        if (body.Member is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor)
        {
            Add(constructor, body);
        }
        else if (body.Member is { IsStatic: true } and not IMethodSymbol && body.Member.ContainingType.StaticConstructors.FirstOrDefault() is { IsImplicitlyDeclared: false } filler
            && (Mutability.CanChange((body.Member as IFieldSymbol)?.Type ?? (body.Member as IPropertySymbol)?.Type) || body.Engine.BodyOf(filler).SelectMany(one => one.Descendants()).Any(use => use.Symbol().IsSame(body.Member))))
        {
            body.AddEdge(new CallEdge(filler, null));
        }
    }

    private static void Add(IMethodSymbol constructor, BodyCollector body)
    {
        INamedTypeSymbol type = constructor.ContainingType;
        SyntaxNode? declaration = constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax()
            ?? type.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
        if (declaration is null || IsCopyConstructor(constructor))
        {
            return;
        }

        ConstructorInitializerSyntax? initializer = (declaration as ConstructorDeclarationSyntax)?.Initializer;
        if (initializer.IsKind(SyntaxKind.ThisConstructorInitializer))
        {
            return;
        }

        // That of a type of the state has its diagnostic at the machine.
        if (type.GetMembers("Finalize").FirstOrDefault() is IMethodSymbol { MethodKind: MethodKind.Destructor } finalizer && !body.Engine.States.Contains(type))
        {
            body.Add(CatalogueText.Rows["M:System.Object.Finalize"], new Step(finalizer, null));
        }

        AddInitializers(type, body);
        bool namesBase = initializer is not null
            || (declaration is TypeDeclarationSyntax { BaseList: { } bases } && bases.Types.OfType<PrimaryConstructorBaseTypeSyntax>().Any());
        if (!namesBase && type is { TypeKind: TypeKind.Class, BaseType: { SpecialType: not SpecialType.System_Object } parent })
        {
            body.AddImplied(parent.InstanceConstructors.FirstOrDefault(candidate => candidate.Parameters.All(CanBeOmitted)), NameOf(declaration));
        }
    }

    private static void AddInitializers(INamedTypeSymbol type, BodyCollector body)
    {
        foreach (ISymbol member in type.GetMembers())
        {
            if (member.IsStatic || member is not (IFieldSymbol or IPropertySymbol))
            {
                continue;
            }

            foreach (SyntaxReference reference in member.DeclaringSyntaxReferences)
            {
                switch (reference.GetSyntax())
                {
                    case VariableDeclaratorSyntax { Initializer: { } value }:
                        body.AddEdge(new CallEdge(member, value));
                        break;
                    case PropertyDeclarationSyntax { Initializer: { } value }:
                        body.AddEdge(new CallEdge(member, value));
                        break;
                }
            }
        }
    }

    /// <summary>
    /// Whether it is a member whose initial value nobody sees, as in <c>new Entry { At = context.Time }</c> of an <c>At</c> that begins as <c>DateTime.UtcNow</c>: its initializer only asks .NET for a
    /// value, and no code runs that could read it before it is replaced.
    /// </summary>
    public static bool IsReplaced(ISymbol member, IObjectOrCollectionInitializerOperation given, DeterminismEngine engine) =>
        member is IFieldSymbol or IPropertySymbol && member is { IsStatic: false, ContainingType.BaseType.SpecialType: SpecialType.System_Object or SpecialType.System_ValueType }
        && given.Initializers.Any(entry => entry is ISimpleAssignmentOperation set && member.IsSame(set.Target.Symbol()?.OriginalDefinition))
        && given.Initializers.All(entry => entry is ISimpleAssignmentOperation set && set.Target.Symbol() is { } target && target.IsStored() && !ObjectMember.HasAccessorBody(target))
        && member.ContainingType.InstanceConstructors.All(constructor => constructor.IsImplicitlyDeclared || ObjectShapes.IsPrimary(constructor))
        && engine.BodyOf(member).OfType<ISymbolInitializerOperation>().FirstOrDefault()?.Value.Unconverted().Symbol() is { IsStatic: true, Name: "UtcNow" or "Now" or "NewGuid" or "CreateVersion7" } source && source.IsOfFramework();

    /// <summary>The copy constructor of a record copies fields instead of initializing them.</summary>
    public static bool IsCopyConstructor(IMethodSymbol constructor) =>
        constructor.ContainingType.IsRecord
        && constructor.Parameters.Length == 1
        && SymbolEqualityComparer.Default.Equals(constructor.Parameters[0].Type, constructor.ContainingType);

    private static bool CanBeOmitted(IParameterSymbol parameter) => parameter.IsOptional || parameter.IsParams;

    private static SyntaxNode NameOf(SyntaxNode declaration) => declaration is ConstructorDeclarationSyntax constructor ? constructor.ParameterList : declaration;
}
