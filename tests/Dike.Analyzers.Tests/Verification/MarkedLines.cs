using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests.Verification;

/// <summary>Many cases in one compilation, with the generator. A line that must be reported ends in <c>// DIKE0001 some words</c>.</summary>
internal static class MarkedLines
{
    public static async Task AssertAsync(string source, params MetadataReference[] libraries)
    {
        CSharpCompilation project = AnalyzerRun.Generate(AnalyzerRun.Compile(source).AddReferences(libraries));
        Assert.Empty(project.GetDiagnostics(TestContext.Current.CancellationToken).Where(one => one.Severity == DiagnosticSeverity.Error));
        ImmutableArray<Diagnostic> all = await AnalyzerRun.DiagnosticsAsync(project);
        Assert.All(source.Split('\n'), (line, index) =>
        {
            Diagnostic[] said = [.. all.Where(one => one.Location.GetLineSpan().StartLinePosition.Line == index)];
            string[] mark = line.Split("// ").ElementAtOrDefault(1)?.TrimEnd().Split(' ', 2) ?? [];
            Assert.True(
                said.Select(one => one.Id).SequenceEqual(mark.Take(1))
                    && mark.Skip(1).All(words => said[0].GetMessage(null).Contains(words, StringComparison.Ordinal)),
                $"Reported: {string.Join('\n', said.AsEnumerable())}");
        });
    }
}
