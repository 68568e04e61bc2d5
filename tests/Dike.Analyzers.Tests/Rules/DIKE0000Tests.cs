using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0000Tests
{
    private const string Machine = "[Dike.StateMachine] public partial class M { [Dike.Command] public int Count() => 1; }";

    /// <summary>The contract files are read in a start action, which cannot report by itself.</summary>
    [Fact]
    public async Task Analyzer_ThatThrowsAtItsStart_IsAnError()
    {
        Diagnostic failure = Assert.Single(await RunAsync(new ContractAnalyzer(), "DikeContracts.Shipped.txt"));

        Assert.Equal(("DIKE0000", DiagnosticSeverity.Error), (failure.Id, failure.Severity));
        Assert.Matches("^Dike's ContractAnalyzer has failed.* InvalidDataException: The disk has failed.", failure.GetMessage(null));
    }

    [Fact]
    public async Task Analyzer_WithAFileThatItDoesNotRead_ReportsAsUsual() =>
        Assert.Equal("DIKE0020", Assert.Single(await RunAsync(new ContractAnalyzer(), "Notes.txt")).Id);

    /// <summary>The hints check nothing, and an error among their rules would make every build run them.</summary>
    [Fact]
    public void Analyzers_RegisterOnlyGuardedActions()
    {
        IEnumerable<string> registrations =
            from file in Directory.GetFiles(Repository.PathOf("analyzers/Dike.Analyzers"), "*Analyzer.cs")
            where Path.GetFileName(file) != nameof(HintAnalyzer) + ".cs"
            from line in File.ReadLines(file).SkipWhile(line => !line.Contains("void Initialize(", StringComparison.Ordinal))
                .TakeWhile(line => line != "    }")
            where line.Contains("context.Register", StringComparison.Ordinal)
            select line;

        Assert.NotEmpty(registrations);
        Assert.All(registrations, line => Assert.Contains("GuardedAnalysis.Of(this, ", line, StringComparison.Ordinal));
    }

    private static Task<ImmutableArray<Diagnostic>> RunAsync(DiagnosticAnalyzer analyzer, string unreadable) => AnalyzerRun.Compile(Machine)
        .WithAnalyzers([analyzer], new AnalyzerOptions([new Unreadable(unreadable)]))
        .GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);

    private sealed class Unreadable(string path) : AdditionalText
    {
        public override string Path => path;

        public override SourceText GetText(CancellationToken cancellationToken = default) => throw new InvalidDataException("The disk has failed.");
    }
}
