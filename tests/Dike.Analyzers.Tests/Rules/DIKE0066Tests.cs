using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0066Tests
{
    private const string Code = "public string Code = \"\"; ";
    private const string Reads = " public override int GetHashCode() => kept; ";

    [SampledTheory]
    [InlineData("int? kept; public override int GetHashCode() => kept ??= [|Code.GetHashCode()|];")]
    [InlineData("public readonly int kept; public T(string code) => kept = [|HashCode.Combine(Code = code, 1)|];" + Reads)]
    [InlineData("int kept; public T() { int sum = 17; sum = (sum * 31) + Code.GetHashCode(); kept = [|sum|]; }" + Reads)]
    [InlineData("int kept; public T() { HashCode all = new(); all.Add(Code); kept = [|all.ToHashCode()|]; }" + Reads)]
    [InlineData("int kept; public void Rename(string code) { Code = code; kept = [|Mix()|]; } int Mix() => StringComparer.Ordinal.GetHashCode(Code);" + Reads)]
    [InlineData("int kept = [|\"\".GetHashCode()|];" + Reads)]
    [InlineData("long Kept { get; set; } int Mix() { if (Kept == 0) Kept = [|(Code, 1).GetHashCode()|]; return (int)Kept; } public override int GetHashCode() => Mix();")]
    [InlineData("readonly int kept; T(int hash) => kept = hash; public T(string code) : this([|code.GetHashCode()|]) => Code = code;" + Reads)]
    [InlineData("readonly int kept; T(int hash) => kept = hash; public static T Of(string code) => new([|code.GetHashCode()|]) { Code = code };" + Reads)]
    [InlineData("public int kept { get; } T(int kept) => this.kept = kept; public static T Of(string code) => new([|code.GetHashCode()|]) { Code = code };" + Reads)]
    public Task OfTheProcess_IsFlaggedInStateAndArguments(string members) =>
        Task.WhenAll(VerifyAsync(members, "public HashSet<T> All = [];"), VerifyAsync(members, "[Command] public void Put(T[] all) { }"));

    [Fact]
    public async Task AlikeEverywhereButKeptLate_IsFlaggedInTheStateAlone()
    {
        await VerifyAsync("int? kept; public override int GetHashCode() => [|kept|] ??= Code.Length;", "public HashSet<T> All = [];");
        await VerifyAsync("int? kept; public override int GetHashCode() => kept ??= Code.Length;", "[Command] public void Put(T one) { }");
    }

    [SampledTheory]
    [InlineData("[Transient] int? kept; public override int GetHashCode() => kept ??= Code.GetHashCode();")]
    [InlineData("int hashRounds; public T() => hashRounds = 3; public override int GetHashCode() => HashCode.Combine(Code, hashRounds);")]
    [InlineData("int kept; public T() => kept = Code.Length.GetHashCode();" + Reads)]
    [InlineData("public int kept; [Transient] int other; public T(int kept) { other = Code.GetHashCode(); this.kept = kept; }" + Reads)]
    [InlineData("public int N; class Other { int? kept; public override int GetHashCode() => kept ??= \"\".GetHashCode(); }")]
    [InlineData("public int N; public T(int n) => N = n; T Halved() => new T(N / 2) { N = N / 2 }; public override int GetHashCode() => Halved().N + N;")]
    [InlineData("public long Id { get; } public T(long id) => Id = id; public static T ForTest(object of) => new(of.GetHashCode()); public override int GetHashCode() => (int)Id;")]
    public Task NearMiss_IsQuiet(string members) => VerifyAsync(members, "public HashSet<T> All = [];");

    [Theory]
    [InlineData("int kept;", false)]
    [InlineData("[MemoryPack.MemoryPackIgnore] public int kept;", false)]
    [InlineData("[MemoryPack.MemoryPackInclude] int kept;", true)]
    [InlineData("public int kept;", true)]
    public async Task InAPackableType_CountsIfMemoryPackWritesIt(string member, bool isFlagged)
    {
        string type = $"[MemoryPack.MemoryPackable] public partial class T {{ {Code}{member} public T() => kept = Code.GetHashCode(); {Reads} }}";

        Assert.Equal(isFlagged, (await AnalyzerRun.DiagnosticsAsync(Verify.InMachine(type + "[Command] public void Put(T one) { }"))).Any(said => said.Id == "DIKE0066"));
    }

    private static Task VerifyAsync(string members, string machine) => Verify.SourceAsync(
        $"public class T {{ {Code}{members} }} [StateMachine] public partial class M {{ {machine} }}".Replace("[|", "{|DIKE0066:", StringComparison.Ordinal).Replace("|]", "|}", StringComparison.Ordinal));
}
