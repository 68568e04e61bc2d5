using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>The order of a hash collection is no content: a replica that was restored from a snapshot has the same items in another one.</summary>
internal static class DIKE0005_HashOrderInHandler
{
    public const string Id = "DIKE0005";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Order of a hash collection in a handler",
        "'{0}' may depend on the order of a hash collection or of ties, which can differ between replicas: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Dictionary and HashSet are enumerated in an order that comes of their history, and a snapshot keeps their content alone; immutable and frozen ones in the order of hash codes, which differ from process to process.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
