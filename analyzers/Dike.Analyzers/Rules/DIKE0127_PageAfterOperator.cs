using System.Runtime.CompilerServices;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>It follows locals, and is silent where it cannot see the scan, because a test double may be any sequence.</summary>
internal static class DIKE0127_PageAfterOperator
{
    public const string Id = "DIKE0127";

    private const string Paging = "ToKeyPageAsync";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Page is read after a LINQ operator",
        "After {0}, ToKeyPageAsync reads every row for each page and orders them by key, not by an index; call it directly on the {1}, and {2}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Only the sequence that a scan or a look-up returns can be read page by page. A LINQ operator hides it.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    // An edit keeps the other files' trees, so only its own text is searched again.
    private static readonly ConditionalWeakTable<SyntaxTree, StrongBox<bool>> Mentions = new();

    public static void Register(CompilationStartAnalysisContext start)
    {
        if (start.Compilation.SyntaxTrees.Any(IsMentionedIn))
        {
            start.RegisterSemanticModelAction(file => Check(file.SemanticModel, file.CancellationToken).ToList().ForEach(file.ReportDiagnostic));
        }
    }

    private static bool IsMentionedIn(SyntaxTree file) => Mentions.GetValue(file, static one => new(one.ToString().Contains(Paging))).Value;

    private static IEnumerable<Diagnostic> Check(SemanticModel model, CancellationToken cancellation)
    {
        IEnumerable<SyntaxNode> nodes = IsMentionedIn(model.SyntaxTree) ? model.SyntaxTree.GetRoot(cancellation).DescendantNodes() : [];
        foreach (InvocationExpressionSyntax call in nodes.OfType<InvocationExpressionSyntax>())
        {
            if (call.Expression is MemberAccessExpressionSyntax { Name: { Identifier.ValueText: Paging } name }
                && model.GetOperation(call, cancellation) is IInvocationOperation page
                && page.TargetMethod.ContainingType.Is("Dike.DikePagingExtensions")
                && Sources(page.Subject(), null, []).FirstOrDefault(source => source.Operator is not null) is { Operator: { } first } found)
            {
                yield return Diagnostic.Create(Descriptor, name.GetLocation(), first, found.IsLookup ? "look-up" : "scan", AdviceOn(first));
            }
        }
    }

    private static string AdviceOn(string linq) => linq switch
    {
        "Skip" or "SkipWhile" or "Take" or "TakeWhile" => "pass the page's NextCursor for the next page, or use ToOffsetPageAsync on a look-up",
        "Where" => "filter by a member of an index, or reject in the query",
        "OrderBy" or "OrderByDescending" or "Order" or "OrderDescending" or "Reverse" => "order by an index, with Descending() to reverse it",
        _ => $"apply {linq} to the page's Items",
    };

    /// <summary>The scans and look-ups that a sequence may come from, each with the first operator on the way, if any.</summary>
    private static IEnumerable<(string? Operator, bool IsLookup)> Sources(IOperation? sequence, string? linq, HashSet<IOperation> seen)
    {
        return sequence?.Unconverted() switch
        {
            IInvocationOperation { TargetMethod.ContainingType: { Name: "AsyncEnumerable" } } call =>
                Sources(call.Subject(), call.TargetMethod.Name, seen),
            IInvocationOperation call when Is(call, "Dike.IDikeIndexKeys") => [(linq, true)],
            IInvocationOperation call when Is(call, "Dike.IKeyListing") => [(linq, false)],
            ITranslatedQueryOperation query => Sources(query.Operation, linq, seen),
            IConditionalOperation choice => Sources(choice.WhenTrue, linq, seen).Concat(Sources(choice.WhenFalse, linq, seen)),
            ILocalReferenceOperation local when seen.Add(local) => ValuesBefore(local).SelectMany(value => Sources(value, linq, seen)),
            _ => [],
        };

        static bool Is(IInvocationOperation call, string role) =>
            call.TargetMethod.ContainingType is var type && (type.Is(role) || type.AllInterfaces.Any(one => one.Is(role)));
    }

    private static IEnumerable<IOperation?> ValuesBefore(ILocalReferenceOperation local) =>
        local.Root().Descendants().Where(write => write.Syntax.Span.End <= local.Syntax.SpanStart).Select(write => write switch
        {
            IVariableDeclaratorOperation declared when declared.Symbol.IsSame(local.Local) => declared.Initializer?.Value,
            ISimpleAssignmentOperation assignment when assignment.Target.Symbol().IsSame(local.Local) => assignment.Value,
            _ => null,
        });
}
