using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>Without a record there is nothing to compare a machine with, and its members have no ids.</summary>
internal static class DIKE0020_ContractNotRecorded
{
    public const string Id = "DIKE0020";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Contract is not recorded",
        "The contract of '{0}' is in no contract file, so nothing can be appended to it and nobody notices a change that breaks stored data: record it",
        RuleCategory.Contract,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "Contract files keep the commands, member ids and types of a machine, so that later builds read what earlier ones wrote. Record the contract before the first data is stored.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
