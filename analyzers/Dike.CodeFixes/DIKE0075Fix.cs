using System.Composition;
using Dike.Analyzers.Rules;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.CodeFixes;

/// <summary>Declares a member as a readonly state collection, unless its file would no longer compile.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(DIKE0075Fix)), Shared]
public sealed class DIKE0075Fix() : EditingFixProvider("Use a state collection", DIKE0075_CouldBeStateCollection.Id)
{
    private protected override bool EditsCause => false;

    private protected override bool TryEdit(SyntaxNode node, SourceEdits edits)
    {
        var trial = new SourceEdits(edits.Model);
        if (!TryRetype(node, trial))
        {
            return false;
        }

        SyntaxTree changed = node.SyntaxTree.WithChangedText(trial.Apply());
        SemanticModel after = edits.Model.Compilation.ReplaceSyntaxTree(node.SyntaxTree, changed).GetSemanticModel(changed);
        return ErrorsIn(after) <= ErrorsIn(edits.Model) && TryRetype(node, edits);
    }

    private static int ErrorsIn(SemanticModel model) => model.GetDiagnostics().Count(one => one.DefaultSeverity == DiagnosticSeverity.Error);

    private static bool TryRetype(SyntaxNode node, SourceEdits edits)
    {
        MemberDeclarationSyntax? member = node.FirstAncestorOrSelf<MemberDeclarationSyntax>();
        (TypeSyntax? type, EqualsValueClauseSyntax? initializer) = member switch
        {
            FieldDeclarationSyntax { Declaration: { Variables.Count: 1 } declared } => (declared.Type, declared.Variables[0].Initializer),
            PropertyDeclarationSyntax { AccessorList.Accessors.Count: 1 } property => (property.Type, property.Initializer),
            _ => default,
        };
        if (type is not GenericNameSyntax name || StateCollectionRules.ReplacementOf(name.Identifier.ValueText) is not { } replacement)
        {
            return false;
        }

        bool isAssignable = member is FieldDeclarationSyntax && !member.Modifiers.Any(SyntaxKind.ReadOnlyKeyword);
        edits.Replace(name.Identifier.Span, isAssignable ? "readonly " + replacement : replacement);
        if (initializer?.Value is ObjectCreationExpressionSyntax { Type: GenericNameSyntax made })
        {
            edits.Replace(made.Identifier.Span, replacement);
        }

        return true;
    }
}
