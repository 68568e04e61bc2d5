using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0018Tests
{
    [Theory]
    [InlineData("[Transient] private int [|next|]; [Command] public void A() => count = ++next;")]
    [InlineData("[Transient] private readonly HashSet<string> [|seen|] = []; [Command] public void A(string s) { if (seen.Add(s)) count++; }")]
    [InlineData("~[|Auction|]() { }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0018", members);

    [Theory]
    [InlineData("[Transient] private int total; [Command] public int A(int n) { numbers.Add(n); return total += n; } private void OnRestored() => total = numbers.Sum();")]
    [InlineData("[Transient] private int calls; [Command] public void A() => calls++; [Query] public int Calls() => calls;")]
    [InlineData("[Transient] private readonly StringBuilder buffer = new(); [Command] public string A(string s) { buffer.Clear(); buffer.Append(s); return buffer.ToString(); }")]
    [InlineData("[Transient] private int? sum; [Command] public void A(int n) { numbers.Add(n); sum = null; } [Command] public int B() => sum ??= numbers.Sum();")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [Fact]
    public async Task Faults_InOtherPartsAndABaseClass_AreFlaggedOnceEach()
    {
        CSharpCompilation compilation = AnalyzerRun.Compile(
            "[Dike.StateMachine] partial class M : B { int n; }",
            "partial class M { [Dike.Transient] int next; } partial class M { [Dike.Command] public void A() => n = ++next + ++last; }",
            "abstract class B { [Dike.Transient] protected int last; }");

        IEnumerable<Diagnostic> said = await compilation.WithAnalyzers([new HandlerDeterminismAnalyzer()]).GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);

        Assert.Equal(["DIKE0018", "DIKE0018"], said.Select(one => one.Id));
    }
}
