using System.Composition;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>
/// Makes a dictionary that is only added to an <c>OrderedDictionary</c>: it has had the order of insertion all along, but for restores, and now keeps it. Not one that is removed from, which
/// would then take as long as it is large, or that is cleared, which a loop over it would not survive. And only a field that the generated snapshot holds: elsewhere the report would go and the fault stay.
/// </summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(InsertionOrderFixProvider)), Shared]
public sealed class InsertionOrderFixProvider() : EditingFixProvider("Keep the order of insertion (stored data becomes incompatible)", DIKE0005_HashOrderInHandler.Id)
{
    private const string Ordered = "OrderedDictionary";

    private protected override bool EditsCause => true;

    private protected override bool NeedsConsent => true;

    private protected override bool TryEdit(SyntaxNode node, SourceEdits edits)
    {
        if (edits.Model.GetOperation(node) is not IFieldReferenceOperation { Field: { DeclaredAccessibility: Accessibility.Private, IsStatic: false, DeclaringSyntaxReferences.Length: 1 } field }
            || !field.Type.Is("System.Collections.Generic.Dictionary`2") || !IsWritten(field)
            || field.DeclaringSyntaxReferences[0].GetSyntax() is not VariableDeclaratorSyntax { Parent: VariableDeclarationSyntax { Variables.Count: 1 } declaration } variable
            || variable.SyntaxTree != node.SyntaxTree
            || !edits.Model.LookupNamespacesAndTypes(variable.SpanStart, name: Ordered).All(type => type.IsOfFramework()))
        {
            return false;
        }

        GenericNameSyntax?[] names = variable.Initializer?.Value switch
        {
            null or CollectionExpressionSyntax or ImplicitObjectCreationExpressionSyntax => [NameIn(declaration.Type)],
            var made => [NameIn(declaration.Type), NameIn((made as ObjectCreationExpressionSyntax)?.Type)],
        };
        if (names.Contains(null) || !UsesOf(field.OriginalDefinition, edits.Model.Compilation).All(StaysAsItIs))
        {
            return false;
        }

        Array.ForEach(names, name => edits.Replace(name!.Identifier.Span, Ordered));
        return true;
    }

    private static bool IsWritten(IFieldSymbol field) =>
        !field.IsTransient() && SymbolNames.HasAttribute(field.ContainingType, KnownNames.StateMachineAttribute) && !SnapshotShape.MethodsOf(field.ContainingType).Any();

    private static GenericNameSyntax? NameIn(TypeSyntax? type) => type switch
    {
        NullableTypeSyntax nullable => NameIn(nullable.ElementType),
        QualifiedNameSyntax qualified => NameIn(qualified.Right),
        GenericNameSyntax { Identifier.ValueText: "Dictionary" } name => name,
        _ => null,
    };

    /// <summary>All are within the parts of its class, for it is private. The part that makes it an <c>IStateMachine</c> is generated, and follows by itself.</summary>
    private static IEnumerable<IOperation?> UsesOf(IFieldSymbol field, Compilation compilation) =>
        from part in field.ContainingType.DeclaringSyntaxReferences
        where ((TypeDeclarationSyntax)part.GetSyntax()).BaseList?.DescendantTokens().Any(token => token.ValueText == "IStateMachine") != true
        let model = compilation.GetSemanticModel(part.SyntaxTree)
        from name in part.GetSyntax().DescendantNodes().OfType<IdentifierNameSyntax>()
        where name.Identifier.ValueText == field.Name && model.GetSymbolInfo(name).Symbol?.OriginalDefinition.IsSame(field) == true
        select model.GetOperation(name.Parent is MemberAccessExpressionSyntax access && access.Name == name ? access : name);

    /// <summary>Whether the use compiles, and does the same, with the other class.</summary>
    private static bool StaysAsItIs(IOperation? use) => use?.Parent switch
    {
        IPropertyReferenceOperation { Property.Name: "Keys" or "Values" } part => IsOnlyEnumerated(part) || part.Parent.Symbol()?.Name is "Count" or "Contains",
        IPropertyReferenceOperation { Property: { IsIndexer: true } or { Name: "Count" or "Comparer" } } => true,
        IInvocationOperation { TargetMethod.Name: "Add" or "TryAdd" or "TryGetValue" or "ContainsKey" or "ContainsValue" } => true,
        ISimpleAssignmentOperation assignment => assignment.Target == use && assignment.Value.Syntax is CollectionExpressionSyntax or ImplicitObjectCreationExpressionSyntax,
        _ => use is not null && IsOnlyEnumerated(use),
    };

    private static bool IsOnlyEnumerated(IOperation items) =>
        items.User() is IForEachLoopOperation or ISpreadOperation
        || (items.Parent is IConversionOperation { Type.Name: "IEnumerable" or "IReadOnlyCollection" or "IReadOnlyDictionary" } && !IsOverloaded(items.User().Symbol()));

    /// <summary>The other class is a list as well, so another overload may fit.</summary>
    private static bool IsOverloaded(ISymbol? taker) => taker is IMethodSymbol && !taker.IsOfFramework() && taker.ContainingType.GetMembers(taker.Name).Length > 1;
}
