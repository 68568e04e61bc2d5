using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>Logs, snapshots and callers of earlier builds outlive a change of the source.</summary>
internal static class DIKE0021_ContractBroken
{
    public const string Id = "DIKE0021";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Contract changed incompatibly",
        "'{0}' cannot read what its recorded contract wrote, or its callers cannot: {1}; undo that, give a renamed member its new name in the contract file, or record the break on purpose",
        RuleCategory.Contract,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A command, parameter or member was removed, retyped or moved. Log entries and snapshots written before cannot be read or mean something else, and nodes of both builds refuse each other.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
