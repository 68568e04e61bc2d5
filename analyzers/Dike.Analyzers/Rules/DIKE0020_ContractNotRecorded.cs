using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>Without a record there is nothing to compare a machine with, and its members have no ids.</summary>
internal static class DIKE0020_ContractNotRecorded
{
    public const string Id = "DIKE0020";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Contract is not recorded",
        "The contract of '{0}' is in no contract file; record it if the build should report changes that affect stored data or callers",
        RuleCategory.Contract,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "Contract files are optional. Without them, state migrates by name, and a node refuses an unsafe change when it starts.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
