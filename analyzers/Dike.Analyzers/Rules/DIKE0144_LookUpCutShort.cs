using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>The method is not obsolete, because a replay needs the same source, and a pragma cannot suppress that error of the compiler.</summary>
internal static class DIKE0144_LookUpCutShort
{
    public const string Id = "DIKE0144";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Look-up may be cut short",
        "Keys(limit) silently leaves out the keys past its limit; for all keys, delete it and use the look-up itself in foreach or LINQ, "
            + "and for only the first ones, write Take(count)",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A sum or a loop over the first keys of a look-up must not pass for one over all of them.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(SemanticModel model, CancellationToken cancellation) =>
        from name in model.SyntaxTree.GetRoot(cancellation).DescendantNodes().OfType<IdentifierNameSyntax>()
        where name.Identifier.ValueText == "Keys"
        where model.GetSymbolInfo(name, cancellation).Symbol is IMethodSymbol method && method.ContainingType.Is("Dike.ProcedureMatches")
        select Diagnostic.Create(Descriptor, name.GetLocation());
}
