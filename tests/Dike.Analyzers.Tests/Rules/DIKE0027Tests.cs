using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0027Tests
{
    private const string Packable = "[MemoryPack.MemoryPackable] public partial ";

    [SampledTheory]
    [InlineData(Packable + "record P(List<P> Inner); private P? held;", "'sent.Inner' contains itself")]
    [InlineData(Packable + "record P(IQ Inner); [MemoryPack.MemoryPackUnion(0, typeof(Q))] " + Packable + "interface IQ; " + Packable + "record Q(IQ[] More) : IQ;", "'sent.Inner.More' contains itself")]
    [InlineData(Packable + "class P { public Grow<int>? First; } " + Packable + "class Grow<T> { public Grow<List<T>>? Next; }", "contains itself")]
    [InlineData(Packable + "record P(Q Inner); [MemoryPack.MemoryPackable(MemoryPack.GenerateType.CircularReference)] public partial class Q { public Q? Next; }", "'sent.Inner.Next' contains itself")]
    public async Task Argument_ThatMemoryPackDoesNotBound_IsReportedWithItsPath(string types, string words)
    {
        Microsoft.CodeAnalysis.Diagnostic said = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Verify.InMachine($"{types} [Command] public void Put(P sent) {{ }}")));
        Assert.Equal(("DIKE0027", Microsoft.CodeAnalysis.DiagnosticSeverity.Error), (said.Id, said.Severity));
        Assert.Contains(words, said.GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData(Packable + "record P(Q One, List<Q> Others); " + Packable + "record Q(string Name); [Command] public void Put(P sent) { }")]
    [InlineData(Packable + "class P { [MemoryPack.MemoryPackIgnore] public P? Parent { get; set; } } [Command] public void Put(P sent) { }")]
    [InlineData(Packable + "record P(V At); " + Packable + "struct V { public int X; public V Mirrored => new() { X = -X }; } [Command] public void Put(P sent) { }")]
    [InlineData("public sealed record P(List<P> Inner); [Command] public void Put(P sent) { }")]
    [InlineData(Packable + "record P(int N, P? Next); private P? held; [Query] public P? Get() => held;")]
    [InlineData("[MemoryPack.MemoryPackable(MemoryPack.GenerateType.VersionTolerant)] public partial class P; [Command] public void Put(P sent) { }")]
    public Task Type_ThatIsBoundedOrNotSent_IsQuiet(string members) => Verify.MachineAsync(members);
}
