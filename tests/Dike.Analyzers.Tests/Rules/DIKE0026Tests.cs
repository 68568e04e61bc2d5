using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0026Tests
{
    private const string Packable = "[MemoryPack.MemoryPackable] public partial ";

    [SampledTheory]
    [InlineData("record P(Dictionary<string, int> Map);", "held.Map")]
    [InlineData("record P(List<ImmutableHashSet<int>> Sets);", "held.Sets")]
    [InlineData("record P(Q? Inner, P? Next); " + Packable + "class Q { [MemoryPack.MemoryPackInclude] private ISet<int>? set; }", "held.Inner.set")]
    [InlineData("record P(IQ Inner); [MemoryPack.MemoryPackUnion(0, typeof(Q))] " + Packable + "interface IQ; " + Packable + "record Q(HashSet<int> Set) : IQ;", "held.Inner.Set")]
    [InlineData("struct P { public byte A; public long B; }", "padding")]
    [InlineData("record P(Q[] Items); public record struct Q(long A, int B);", "held.Items")]
    [InlineData("record P(long? Count);", "held.Count")]
    [InlineData("record P(DateTimeOffset At);", "held.At")]
    [InlineData("class P { [Transient] public string? Text { get; set; } }", "Text, which lacks [MemoryPackIgnore]")]
    [InlineData("struct P { public int A; [Transient, MemoryPack.MemoryPackIgnore] public int Seen; }", "Seen, for it copies P whole")]
    [InlineData("record P((int, Q) Pair); public struct Q { public int A; [Transient] private int Seen { get; set; } }", "Seen, for it copies Q whole")]
    public async Task State_WithBytesThatFollowHistory_IsReportedWithItsPath(string types, string words)
    {
        Microsoft.CodeAnalysis.Diagnostic said = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Verify.InMachine($"{Packable}{types} private readonly List<P> held = [];")));
        Assert.Equal("DIKE0026", said.Id);
        Assert.Contains(words, said.GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData("record P(string Name, byte Small, long Large, Guid Id, decimal Price, List<int> Items, SortedDictionary<int, string> Map, DayOfWeek Day, P? Next);")]
    [InlineData("record P((int, long, int) Tuple, byte? Small, (string, byte) Managed);")]
    [InlineData("struct P { public int A; public short B; public bool C; public byte D; }")]
    [InlineData("record P(Q Inner); [StructLayout(LayoutKind.Sequential, Pack = 1)] public struct Q { public byte A; public long B; }")]
    [InlineData("class P { [Transient] private HashSet<int>? unwritten; [MemoryPack.MemoryPackIgnore] public HashSet<int>? Index { get; set; } }")]
    [InlineData("class P { public Grow<int>? First; } " + Packable + "class Grow<T> { public Grow<List<T>>? Next; }")]
    [InlineData("record P(Q Inner); public struct Q { public int A; [Transient] public int Twice => 2 * A; }")]
    public Task State_WithCanonicalBytes_IsQuiet(string types) => Verify.MachineAsync($"{Packable}{types} private readonly List<P> held = [];");

    /// <summary>Replicas compare what commands answer, and nothing of what queries do or of what callers send.</summary>
    [Fact]
    public Task Signatures_OnlyResultsOfCommandsCount() => Verify.MachineAsync(
        Packable + "record P(long? Count); [Query] public P Ask(P one) => one; [Command] public void Put(P one) { } [Command] public P {|DIKE0026:Take|}() => new(1);");
}
