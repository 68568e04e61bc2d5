using System.Composition;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.CodeFixes;

/// <summary>Makes a private field <c>const</c> or <c>static readonly</c>, unless its file would no longer compile.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(DIKE0084Fix)), Shared]
public sealed class DIKE0084Fix() : EditingFixProvider("Make it a constant", DIKE0084_ConstantIsStored.Id)
{
    private protected override bool EditsCause => false;

    /// <summary>The edit removes a member from the stored state.</summary>
    private protected override bool NeedsConsent => true;

    private protected override bool TryEdit(SyntaxNode node, SourceEdits edits)
    {
        if (node is not VariableDeclaratorSyntax { Initializer.Value: var value, Parent.Parent: FieldDeclarationSyntax declared }
            || declared is not { Declaration.Variables.Count: 1, AttributeLists.Count: 0 }
            || edits.Model.GetDeclaredSymbol(node) is not IFieldSymbol { DeclaredAccessibility: Accessibility.Private } field)
        {
            return false;
        }

        SyntaxToken keyword = declared.Modifiers.First(modifier => modifier.IsKind(SyntaxKind.ReadOnlyKeyword));
        bool isConstant = edits.Model.GetConstantValue(value).HasValue && DIKE0084_ConstantIsStored.FitsConst(field.Type);
        string text = isConstant ? "const" : "static readonly";
        SyntaxTree changed = node.SyntaxTree.WithChangedText(node.SyntaxTree.GetText().Replace(keyword.Span, text));
        if (ErrorsIn(edits.Model.Compilation.ReplaceSyntaxTree(node.SyntaxTree, changed).GetSemanticModel(changed)) > ErrorsIn(edits.Model))
        {
            return false;
        }

        edits.Replace(keyword.Span, text);
        return true;
    }

    private static int ErrorsIn(SemanticModel model) => model.GetDiagnostics().Count(one => one.DefaultSeverity == DiagnosticSeverity.Error);
}
