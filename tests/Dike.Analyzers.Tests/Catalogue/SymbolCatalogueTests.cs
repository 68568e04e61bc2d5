using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Rules;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests.Catalogue;

public sealed class SymbolCatalogueTests
{
    private static readonly CSharpCompilation Framework = AnalyzerRun.Compile("");

    // The generated uses have string keys, which sorted state collections order by ordinal. SortedStateTests covers their rows.
    public static TheoryData<string> Forbidden { get; } =
    [
        .. CatalogueText.Rows.Values.Where(row => row.Verdict != Verdict.Allowed).Select(row => row.DocumentationId)
            .Where(id => !id.StartsWith("M:Dike.StateSorted", StringComparison.Ordinal)),
    ];

    public static TheoryData<string> Allowed { get; } = [.. CatalogueText.Rows.Values.Where(row => row.Verdict == Verdict.Allowed).Select(row => row.DocumentationId)];

    /// <summary>By the rule of its group, and as hard as it says; a hash code of a type argument is as bad as that type's.</summary>
    [SampledTheory(IsSlow = true)]
    [MemberData(nameof(Forbidden))]
    public async Task Row_UsedInHandler_IsFlagged(string id)
    {
        CatalogueRow row = CatalogueText.Rows[id];
        string members = new MemberUse(row, Framework).Members();
        if (row.Verdict == Verdict.HostCulture)
        {
            await Shop.NeedsCultureAsync(HandlerRules.Of(row.Fault).Id, members);
            return;
        }

        ImmutableArray<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(Verify.InMachine(members));

        DiagnosticSeverity severity = HandlerRules.SeverityOf(row.Condition == Condition.Hashes ? Verdict.Error : row.Verdict);
        Assert.True(said.Any(one => one.Id == HandlerRules.Of(row.Fault).Id && one.Severity == severity), $"{members}\n{string.Join('\n', said)}");
    }

    [SampledTheory]
    [MemberData(nameof(Allowed))]
    public Task AllowedRow_UsedInHandler_IsQuiet(string id) => Shop.IsQuietAsync(new MemberUse(CatalogueText.Rows[id], Framework).Members());

    [Fact]
    public void Find_MemberOfDerivedType_UsesTheRowOfItsBase()
    {
        var catalogue = new SymbolCatalogue(new(Framework));
        Assert.Equal("T:System.Net.WebRequest", catalogue.Find(Framework.GetTypeByMetadataName("System.Net.HttpWebRequest")!.GetMembers("Accept")[0])?.DocumentationId);
        Assert.Null(catalogue.Find(Framework.GetTypeByMetadataName("System.Uri")!.GetMembers("Host")[0]));
    }
}
