using Dike.Compatibility;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Rules;

/// <summary>A line that cannot be read, or that no machine answers to, would silently count for nothing.</summary>
internal static class DIKE0024_ContractFileFaulty
{
    public const string Id = "DIKE0024";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Contract file is faulty",
        "{0}",
        RuleCategory.Contract,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A line of a contract file cannot be read, two members have one id, or the machine that it names is gone. The ids of members come from these lines.",
        helpLinkUri: RuleCategory.HelpLink(Id),
        customTags: WellKnownDiagnosticTags.CompilationEnd);

    public static IEnumerable<Diagnostic> Check(string path, SourceText text, ContractSet recorded, ICollection<string> machines)
    {
        IEnumerable<(int Line, string Fault)> gone =
            from line in text.Lines
            let parsed = ContractLine.Parse(line.ToString().Trim())
            where parsed is { Kind: LineKind.Machine } && !machines.Contains(parsed.Machine) && recorded.Find(parsed.Machine)?.Head?.ToString() == parsed.ToString()
            select (line.LineNumber, $"There is no machine '{parsed.Machine}' any more: keep its wire name with [StateMachine(\"{parsed.Machine}\")], or put '*RETIRED* ' in front of this line");
        return
            from found in ContractSet.FindFaults(text.ToString()).Select(found => (found.Line, Fault: found.Fault + ": correct the line")).Concat(gone)
            let span = text.Lines[found.Line].Span
            select Diagnostic.Create(Descriptor, Location.Create(path, span, text.Lines.GetLinePositionSpan(span)), found.Fault);
    }
}
