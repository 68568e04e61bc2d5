using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0064Tests
{
    private const string Head = "using System; using System.Collections.Generic; using Dike; ";
    private const string Rows = "protected readonly List<int[]> rows = [];";
    private const string Add = "public void Add(int[] row) => rows.Add(row);";

    [Theory]
    [InlineData($"[StateMachine] public partial class M {{ {Rows} [Command] {Add} [Command] public void Twice() => rows.Add(rows[0]); [Query] public int Count() => rows.Count; }}")]
    [InlineData($"[StateMachine] public partial class M {{ {Rows} }}", $"partial class M {{ [Command] {Add} }}")]
    [InlineData($"public abstract class B {{ {Rows} }}", $"[StateMachine] public partial class M : B {{ [Command] {Add} }}")]
    public async Task Command_ThatCanBeProven_IsFlaggedAtItsAttribute(params string[] files)
    {
        Diagnostic said = Assert.Single(await SaidAsync(files));

        Assert.Equal(("DIKE0064", "Command"), (said.Id, said.Location.SourceTree!.GetText(TestContext.Current.CancellationToken).ToString(said.Location.SourceSpan)));
        Assert.Contains("'Add'", said.GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData($"[StateMachine] public partial class M {{ {Rows} [Command(Proven = true)] {Add} }}")]
    [InlineData($"[StateMachine] public partial class M {{ {Rows} [Command(Proven = false)] {Add} }}")]
    [InlineData($"public abstract class B {{ {Rows} [Command] {Add} }} [StateMachine] public partial class M : B;")]
    [InlineData("[StateMachine] public partial class M { readonly List<int> all = []; [Command] public void Add(int n) => all.Add(n); }")]
    [InlineData("[StateMachine] public partial class M { (DateTime, int) at; int count; [Command] public void Add() => count++; }")]
    public async Task NearMiss_IsQuiet(string source) => Assert.Empty(await SaidAsync(source));

    [Fact]
    public async Task Command_InABuildWhoseMarksDoNotCount_IsQuiet() => Assert.Empty(await AnalyzerRun.DiagnosticsAsync($"{Head}[StateMachine] public partial class M {{ {Rows} [Command] {Add} }}"));

    /// <summary>One rule above that, and every build would try all proofs.</summary>
    [Fact]
    public void Analyzer_HasNothingButInfos() => Assert.All(new HintAnalyzer().SupportedDiagnostics, rule => Assert.Equal(DiagnosticSeverity.Info, rule.DefaultSeverity));

    [SampledTheory(IsSlow = true)]
    [InlineData("[Command]", "[Command(Proven = true)]")]
    [InlineData("[Command()]", "[Command(Proven = true)]")]
    [InlineData("""[Obsolete("No."), Dike.Command("put" /* old */)]""", """[Obsolete("No."), Dike.Command("put", Proven = true /* old */)]""")]
    [InlineData("[Command] public void Clear() => rows.Clear(); [Command]", "[Command(Proven = true)] public void Clear() => rows.Clear(); [Command(Proven = true)]")]
    public async Task Fix_MarksAll(string attribute, string expected)
    {
        using var project = new UserProject($"[StateMachine] public partial class M {{ {Rows} {attribute} {Add} }}", AnalyzerRun.WithProofs);

        await project.FixAllAsync(new DIKE0064Fix());

        Assert.EndsWith($"{Rows} {expected} {Add} }}", await project.SourceAsync(), StringComparison.Ordinal);
        await project.AssertSaysAsync("DIKE0020", "record it");
    }

    private static async Task<IEnumerable<Diagnostic>> SaidAsync(params string[] files) => await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.CompileWithProofs(files.Select(file => Head + file)));
}
