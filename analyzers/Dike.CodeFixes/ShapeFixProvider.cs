using System.Collections.Immutable;
using System.Composition;
using Dike.Analyzers;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Editing;
using Microsoft.CodeAnalysis.Simplification;
using static Microsoft.CodeAnalysis.CSharp.SyntaxFactory;

namespace Dike.CodeFixes;

/// <summary>Mends the faults of shape that one edit of one declaration can mend. The rule names the edit; where it would take a decision of the author's, there is none.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(ShapeFixProvider)), Shared]
public sealed class ShapeFixProvider : CodeFixProvider
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } =
        [DIKE0011_AsyncHandler.Id, DIKE0012_TypeNotSerializable.Id, DIKE0013_HandlerSignature.Id, DIKE0014_MachineClass.Id, DIKE0016_StaticState.Id];

    /// <inheritdoc/>
    public override FixAllProvider GetFixAllProvider() => FixAllProvider.Create(FixAllAsync);

    /// <inheritdoc/>
    public override async Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        SyntaxNode root = (await context.Document.GetSyntaxRootAsync(context.CancellationToken).ConfigureAwait(false))!;
        foreach (Diagnostic diagnostic in context.Diagnostics)
        {
            if (EditOf(diagnostic, root, context.Document) is var (edit, declaration) && Mend(edit, declaration, SyntaxGenerator.GetGenerator(context.Document)) is var (title, mended))
            {
                context.RegisterCodeFix(CodeAction.Create(title, _ => Task.FromResult(context.Document.WithSyntaxRoot(root.ReplaceNode(declaration, mended))), KeyOf(diagnostic)), diagnostic);
            }
        }
    }

    private static string KeyOf(Diagnostic diagnostic) => $"{diagnostic.Id}.{diagnostic.Properties.GetValueOrDefault(ShapeFix.Property)}";

    /// <summary>A person gets all edits of the kind that they chose. <c>dotnet format</c> passes the key of its first diagnostic, which may have no fix, and means all.</summary>
    private static async Task<Document?> FixAllAsync(FixAllContext context, Document document, ImmutableArray<Diagnostic> diagnostics)
    {
        SyntaxNode root = (await document.GetSyntaxRootAsync(context.CancellationToken).ConfigureAwait(false))!;
        ILookup<MemberDeclarationSyntax, ShapeEdit> edits = diagnostics.Where(diagnostic => !Consent.IsChosenByHand(document.Project) || KeyOf(diagnostic) == context.CodeActionEquivalenceKey)
            .Select(diagnostic => EditOf(diagnostic, root, document)).OfType<(ShapeEdit Edit, MemberDeclarationSyntax Declaration)>().Distinct().ToLookup(one => one.Declaration, one => one.Edit);
        SyntaxGenerator generator = SyntaxGenerator.GetGenerator(document);
        return document.WithSyntaxRoot(root.ReplaceNodes(
            edits.Select(all => all.Key),
            (written, inside) => edits[written].Aggregate(inside, (declaration, edit) => Mend(edit, declaration, generator)?.Mended as MemberDeclarationSyntax ?? declaration)));
    }

    private static (ShapeEdit Edit, MemberDeclarationSyntax Declaration)? EditOf(Diagnostic diagnostic, SyntaxNode root, Document document) =>
        Enum.TryParse(diagnostic.Properties.GetValueOrDefault(ShapeFix.Property), out ShapeEdit edit)
        && root.FindNode(diagnostic.Location.SourceSpan).FirstAncestorOrSelf<MemberDeclarationSyntax>() is { } declaration
        && (edit != ShapeEdit.MarkTransient || Consent.IsChosenByHand(document.Project))
        && (edit != ShapeEdit.RemoveStatic || !IsNamedByStatics(declaration))
            ? (edit, declaration)
            : null;

    private static (string Title, SyntaxNode Mended)? Mend(ShapeEdit edit, MemberDeclarationSyntax declaration, SyntaxGenerator generator) => (edit, declaration) switch
    {
        (ShapeEdit.MakeSynchronous, MethodDeclarationSyntax method) when method.Modifiers.Any(SyntaxKind.AsyncKeyword) && !Waits(method) =>
            ("Make it synchronous", Without(SyntaxKind.AsyncKeyword, method.WithReturnType(ValueOf(method.ReturnType).WithTriviaFrom(method.ReturnType)))),
        (ShapeEdit.MarkTransient, _) => ("Leave it out of the state", generator.AddAttributes(declaration, generator.Attribute("Dike.Transient").WithAdditionalAnnotations(Simplifier.Annotation))),
        (ShapeEdit.RemoveStatic, _) => ("Remove 'static'", Without(SyntaxKind.StaticKeyword, declaration)),
        (ShapeEdit.RemoveAbstract, _) => ("Remove 'abstract'", Without(SyntaxKind.AbstractKeyword, declaration)),
        (ShapeEdit.MakePublic, _) => ("Make it public", generator.WithAccessibility(declaration, Accessibility.Public)),
        (ShapeEdit.PassByValue, MethodDeclarationSyntax method) when method.ParameterList.Parameters.SkipWhile(parameter => parameter.Default is null).All(parameter => parameter.Default is not null) =>
            ("Take plain values", method.ReplaceNodes(method.ParameterList.Parameters, (parameter, _) => parameter.WithModifiers([]).WithTriviaFrom(parameter))),
        (ShapeEdit.OwnWireName, MethodDeclarationSyntax method) when method.AttributeLists.SelectMany(list => list.Attributes).FirstOrDefault(KnownTypes.SeemsToMarkAHandler) is { } attribute =>
            ("Give it a wire name of its own", method.ReplaceNode(attribute, Named(attribute, method))),
        (ShapeEdit.MakeClass, StructDeclarationSyntax type) =>
            ("Make it a class", Without(SyntaxKind.ReadOnlyKeyword, ParseMemberDeclaration(type.GetText().Replace(type.Keyword.SpanStart - type.FullSpan.Start, type.Keyword.Span.Length, "class").ToString())!)),
        (ShapeEdit.AddConstructor, TypeDeclarationSyntax type) =>
            ("Add a constructor without parameters", generator.AddMembers(type, generator.ConstructorDeclaration(type.Identifier.Text, accessibility: Accessibility.Public))),
        _ => null,
    };

    private static MemberDeclarationSyntax Without(SyntaxKind modifier, MemberDeclarationSyntax declaration)
    {
        if (declaration.Modifiers.IndexOf(modifier) is not (>= 0 and int index))
        {
            return declaration;
        }

        // Indentation and comments in front of it stay.
        SyntaxToken next = declaration.Modifiers[index].GetNextToken();
        declaration = declaration.ReplaceToken(next, next.WithLeadingTrivia(declaration.Modifiers[index].LeadingTrivia));
        return declaration.WithModifiers(declaration.Modifiers.RemoveAt(index));
    }

    /// <summary>Those have no object to find it in.</summary>
    private static bool IsNamedByStatics(MemberDeclarationSyntax member)
    {
        string[] names = member switch
        {
            BaseFieldDeclarationSyntax field => [.. field.Declaration.Variables.Select(variable => variable.Identifier.ValueText)],
            PropertyDeclarationSyntax property => [property.Identifier.ValueText],
            MethodDeclarationSyntax method => [method.Identifier.ValueText],
            _ => [],
        };
        return member.Parent!.ChildNodes().OfType<MemberDeclarationSyntax>().Where(other => other != member && other.Modifiers.Any(SyntaxKind.StaticKeyword))
            .Any(other => other.DescendantNodes().Any(node => node is IdentifierNameSyntax name && names.Contains(name.Identifier.ValueText) && (name.Parent as MemberAccessExpressionSyntax)?.Name != name));
    }

    private static bool Waits(MethodDeclarationSyntax method) =>
        method.DescendantTokens(node => node is not (AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax)).Any(token => token.Kind() is SyntaxKind.AwaitKeyword or SyntaxKind.YieldKeyword);

    private static TypeSyntax ValueOf(TypeSyntax task) =>
        task.DescendantNodesAndSelf().OfType<GenericNameSyntax>().FirstOrDefault()?.TypeArgumentList.Arguments[0] ?? PredefinedType(Token(SyntaxKind.VoidKeyword));

    /// <summary>By the types of its parameters, which tell overloads apart wherever they stand.</summary>
    private static AttributeSyntax Named(AttributeSyntax attribute, MethodDeclarationSyntax method)
    {
        IEnumerable<string> types = method.ParameterList.Parameters.Select(parameter => string.Concat($"{parameter.Type}".Select(letter => char.IsLetterOrDigit(letter) ? letter : '_')));
        AttributeArgumentSyntax name = AttributeArgument(LiteralExpression(SyntaxKind.StringLiteralExpression, Literal(string.Join("-", types.DefaultIfEmpty("void").Prepend(method.Identifier.ValueText)))));
        return attribute.WithArgumentList(AttributeArgumentList([name, .. attribute.ArgumentList?.Arguments.Where(argument => argument.NameEquals is not null) ?? []]));
    }
}
