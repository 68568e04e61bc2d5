using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>Logs, snapshots and callers of earlier builds outlive a change of the source.</summary>
internal static class DIKE0021_ContractBroken
{
    public const string Id = "DIKE0021";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Contract changed incompatibly",
        "'{0}' differs from its recorded contract: {1}; undo that, declare it with [RenamedFrom], [Migrate] or Removed, or record the break",
        RuleCategory.Contract,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A command, parameter or member was removed, retyped or moved. Stored data must be migrated, and older callers may fail.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
