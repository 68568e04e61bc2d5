using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>What is appended has its id for good only once it is recorded.</summary>
internal static class DIKE0022_ContractExtended
{
    public const string Id = "DIKE0022";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Compatible change is not recorded",
        "The contract of '{0}' has a change that is not recorded: {1}; record it before this build stores data",
        RuleCategory.Contract,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "A command, parameter or member was added, or something changed that leaves the bytes alone. Record it, so that the next change is compared with it.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
