using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.FindSymbols;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>
/// Plans how the context of commands gets to one place: a parameter for the method around it, an argument in each of its calls, and so on up to the commands. There is no plan if one of those calls
/// is not a command's: a query has no context, and in a reply delegate it no longer draws numbers, nor is its time the one that was meant.
/// </summary>
/// <param name="project">The only one that is edited.</param>
/// <param name="path">The places of the diagnostic, from the handler's line to the cause.</param>
/// <param name="cancellation">Ends the search for calls.</param>
internal sealed class ContextSupply(Project project, IReadOnlyList<SourcePlace> path, CancellationToken cancellation)
{
    private readonly List<SyntaxNode> _served = [];

    /// <summary>What is to be edited, each by a place in its document.</summary>
    public List<(SourcePlace Place, Action<SourceEdits> Make)> Edits { get; } = [];

    /// <summary>Plans to put a member of the context in the place of an expression. Plans nothing if no context can be had there.</summary>
    public Task<bool> TryReplaceAsync(SourcePlace place, IOperation use, string member) => AllOrNothingAsync(async () =>
    {
        if (await NameAtAsync(place, mayAdd: true).ConfigureAwait(false) is not { } name)
        {
            return false;
        }

        Edits.Add((place, edits => edits.Replace(place.Node.Span, CapturedValue.InPlaceOf(use, $"{name}.{member}"))));
        return true;
    });

    private async Task<bool> AllOrNothingAsync(Func<Task<bool>> plan)
    {
        (int served, int edits) = (_served.Count, Edits.Count);
        if (await plan().ConfigureAwait(false))
        {
            return true;
        }

        _served.RemoveRange(served, _served.Count - served);
        Edits.RemoveRange(edits, Edits.Count - edits);
        return false;
    }

    /// <param name="place">Where a context is wanted.</param>
    /// <param name="mayAdd">False in the callers of a helper that has one already: what they give it has to be their own.</param>
    private async Task<string?> NameAtAsync(SourcePlace place, bool mayAdd)
    {
        foreach (SyntaxNode around in place.Node.Ancestors())
        {
            if (around is AnonymousFunctionExpressionSyntax lambda && !IsOpenToContext(lambda, place.Model))
            {
                return null;
            }

            if (around is not (MethodDeclarationSyntax or LocalFunctionStatementSyntax) || place.Model.GetDeclaredSymbol(around, cancellation) is not IMethodSymbol method)
            {
                continue;
            }

            SourcePlace function = place with { Node = around };
            if (method.Parameters.FirstOrDefault(HandlerShape.IsCommandContext) is { } context)
            {
                bool isSure = context.NullableAnnotation != NullableAnnotation.Annotated && !context.IsOptional;
                return (isSure || IsCommand(method)) && place.Model.LookupSymbols(place.Node.SpanStart, name: context.Name).Contains(context, SymbolEqualityComparer.Default)
                    && await TryServeAsync(function, method, added: null, mayAdd: false).ConfigureAwait(false) ? context.Name : null;
            }

            if (around is MethodDeclarationSyntax || method.IsStatic)
            {
                return mayAdd && !Signatures.IsBound(method) && Signatures.FreeName(around, method) is { } name && await TryServeAsync(function, method, name, mayAdd).ConfigureAwait(false) ? name : null;
            }

            // A local function captures the context of what is around it.
            if (!await TryServeAsync(function, method, added: null, mayAdd).ConfigureAwait(false))
            {
                return null;
            }
        }

        return null;
    }

    /// <summary>Whether a lambda can capture the context, and runs while the command does: the analyzer has come through it, or LINQ or a collection calls it.</summary>
    private bool IsOpenToContext(AnonymousFunctionExpressionSyntax lambda, SemanticModel model) => !lambda.Modifiers.Any(SyntaxKind.StaticKeyword)
        && (path.Any(step => lambda.Contains(step.Node))
            || (model.GetOperation(lambda, cancellation)?.Parent?.Parent is IArgumentOperation { Parameter.OriginalDefinition: { Type.TypeKind: TypeKind.Delegate } parameter }
                && parameter.ContainingNamespace.ToDisplayString() is "System.Linq" or "System.Collections.Generic" or "System.Collections.Immutable"));

    /// <summary>Whether only commands run a function, directly or not.</summary>
    /// <param name="function">Its declaration.</param>
    /// <param name="method">Its symbol.</param>
    /// <param name="added">The name of the parameter that it is to get, or null.</param>
    /// <param name="mayAdd">Whether its callers may get one.</param>
    private async Task<bool> TryServeAsync(SourcePlace function, IMethodSymbol method, string? added, bool mayAdd)
    {
        if (_served.Contains(function.Node))
        {
            return true;
        }

        _served.Add(function.Node);
        if (added is not null)
        {
            Edits.Add((function, edits => Signatures.AddParameter(function.Node, method, added, edits)));
        }
        else if (IsCommand(method))
        {
            return true;
        }

        if (await UsesOfAsync(method, isChanged: added is not null).ConfigureAwait(false) is not { } uses)
        {
            return false;
        }

        foreach (SourcePlace use in uses)
        {
            // The generated code follows a command by itself, and its unit tests have to be given a context by hand.
            if (!await AllOrNothingAsync(() => TryPassAsync(use, method, added, mayAdd)).ConfigureAwait(false) && (!IsCommand(method) || IsCallInMachine(use, method)))
            {
                return false;
            }
        }

        // What nobody calls here is called from outside, and so is a query.
        return IsCommand(method) || (uses.Any(use => !function.Node.Contains(use.Node)) && !SymbolNames.HasAttribute(method, KnownNames.QueryAttribute));
    }

    private async Task<bool> TryPassAsync(SourcePlace use, IMethodSymbol method, string? added, bool mayAdd)
    {
        if (use.Document.Project != project || use.Document is SourceGeneratedDocument || CallOf(use.Node) is not { } call || await NameAtAsync(use, mayAdd).ConfigureAwait(false) is not { } value)
        {
            return false;
        }

        if (added is null)
        {
            return true;
        }

        Edits.Add((use, edits => Signatures.AddArgument(call, added, value, edits)));
        return use.Model.GetSymbolInfo(call, cancellation).Symbol is IMethodSymbol && !Signatures.HasRival(call, method, use.Model);
    }

    /// <param name="method">The function.</param>
    /// <param name="isChanged">Whether it gets a parameter. If not, other projects such as its tests are of no concern.</param>
    /// <returns>Null if it is to change and cannot, because it implements an interface: explicitly, or for a class that inherits it.</returns>
    private async Task<List<SourcePlace>?> UsesOfAsync(IMethodSymbol method, bool isChanged)
    {
        ReferencedSymbol[] found = [.. await SymbolFinder.FindReferencesAsync(method, project.Solution, cancellation).ConfigureAwait(false)];
        if (isChanged && found.Any(symbol => symbol.Definition is { IsAbstract: true } or { IsVirtual: true }))
        {
            return null;
        }

        List<SourcePlace> uses = [];
        foreach (ReferenceLocation reference in found.SelectMany(symbol => symbol.Locations).Where(reference => isChanged || reference.Document.Project == project))
        {
            SourcePlace use = await SourcePlace.InAsync(reference.Document, reference.Location.SourceSpan, cancellation).ConfigureAwait(false);

            // Documentation that names no parameters stays true.
            if (use.Node.FirstAncestorOrSelf<NameMemberCrefSyntax>() is not { Parameters: null })
            {
                uses.Add(use);
            }
        }

        return uses;
    }

    private bool IsCallInMachine(SourcePlace use, IMethodSymbol command) => use.Document is not SourceGeneratedDocument
        && (CallOf(use.Node) is not null || use.Node.AncestorsAndSelf().Take(2).Any(name => use.Model.GetOperation(name, cancellation) is IMethodReferenceOperation))
        && use.Model.GetEnclosingSymbol(use.Node.SpanStart, cancellation)?.ContainingType.Levels().Any(level => level.OriginalDefinition.IsSame(command.ContainingType)) == true;

    private static InvocationExpressionSyntax? CallOf(SyntaxNode name)
    {
        SyntaxNode target = name.Parent is MemberBindingExpressionSyntax || (name.Parent as MemberAccessExpressionSyntax)?.Name == name ? name.Parent! : name;
        return name is SimpleNameSyntax && target.Parent is InvocationExpressionSyntax call ? call : null;
    }

    private static bool IsCommand(IMethodSymbol method) => SymbolNames.HasAttribute(method, KnownNames.CommandAttribute);
}
