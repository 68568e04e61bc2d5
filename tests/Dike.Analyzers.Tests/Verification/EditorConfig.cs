using System.Diagnostics.CodeAnalysis;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Tests.Verification;

/// <summary>Lines of an <c>.editorconfig</c> that hold for all files, as the compiler's own parser reads them.</summary>
internal sealed class EditorConfig : AnalyzerConfigOptionsProvider
{
    private EditorConfig(AnalyzerConfigOptionsResult parsed) => GlobalOptions = new Values(parsed);

    public override AnalyzerConfigOptions GlobalOptions { get; }

    public static AnalyzerConfigOptions OptionsOf(string lines) => new Values(Parse(lines));

    public static async Task<Diagnostic[]> DiagnosticsAsync(string lines, string source, params MetadataReference[] references)
    {
        AnalyzerConfigOptionsResult parsed = Parse(lines);
        var compilation = AnalyzerRun.Compile(source).AddReferences(references);
        return [.. await AnalyzerRun.DiagnosticsAsync(compilation.WithOptions(compilation.Options.WithSpecificDiagnosticOptions(parsed.TreeOptions)), new AnalyzerOptions([], new EditorConfig(parsed)))];
    }

    public override AnalyzerConfigOptions GetOptions(SyntaxTree tree) => GlobalOptions;

    public override AnalyzerConfigOptions GetOptions(AdditionalText textFile) => GlobalOptions;

    private static AnalyzerConfigOptionsResult Parse(string lines) =>
        AnalyzerConfigSet.Create(new[] { AnalyzerConfig.Parse("[*.cs]\n" + lines, Path.GetFullPath(".editorconfig")) }).GetOptionsForSourcePath(Path.GetFullPath("File.cs"));

    private sealed class Values(AnalyzerConfigOptionsResult parsed) : AnalyzerConfigOptions
    {
        public override bool TryGetValue(string key, [NotNullWhen(true)] out string? value) => parsed.AnalyzerOptions.TryGetValue(key, out value);
    }
}
