using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0029Tests
{
    private const string Plain = "public int N { get; set; }";
    private const string Checked = "public int N { get; set => field = Math.Max(value, 0); }";
    private const string Packed = "[MemoryPack.MemoryPackable] public partial class Own { public S S; " + Checked + " }";
    private const string OfList = "[MemoryPack.MemoryPackable(MemoryPack.GenerateType.Collection)] public partial class S : List<(int, long)>;";

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(Plain, Checked, "from none to compared")]
    [InlineData(Checked, Plain, "from compared to none")]
    public async Task Trial_Changes_IsReportedUntilItIsRecorded(string before, string after, string words)
    {
        Assert.Contains("| trial import added, dropped or changed | behaviour |", File.ReadLines(Repository.PathOf("docs/reference/contracts.md")));
        using UserProject project = await UserProject.ShippedAsync(SourceWith(before));

        await project.EditAsync(before, after);

        await project.AssertSaysAsync("DIKE0029", words);
        await project.FixAllAsync(new ContractFixProvider());
        Assert.Empty(await project.DiagnosticsAsync());
    }

    [Theory]
    [InlineData("*RETIRED* M trial | compared", "from none to compared")]
    [InlineData("M trial | imported", "from imported to compared")]
    public async Task Trial_WasRecordedOtherwise_IsReportedAndNoBreak(string line, string words)
    {
        using UserProject project = await UserProject.ShippedAsync(SourceWith(Checked));
        project.Write(UserProject.Shipped, await project.ReadAsync(UserProject.Shipped) + line);

        await project.AssertSaysAsync("DIKE0029", words);
    }

    [Fact]
    public async Task Trial_ChangesWithTheVersion_IsStillReported()
    {
        using UserProject project = await UserProject.ShippedAsync(SourceWith(Plain));

        await project.EditAsync(Plain, Checked);
        await project.EditAsync("[StateMachine]", "[StateMachine(Version = 2)]");

        Assert.Equal(["DIKE0022", "DIKE0029"], (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Order());
    }

    [Fact]
    public async Task Setter_ChangesAndIsStillTried_IsQuiet()
    {
        using UserProject project = await UserProject.ShippedAsync(SourceWith(Checked));

        await project.EditAsync("Math.Max(value, 0)", "int.Max(value, 0)");

        Assert.Empty(await project.DiagnosticsAsync());
    }

    /// <summary>The fix runs in an editor, which sees the source of another project. What it records must be what a build finds.</summary>
    [SampledTheory]
    [InlineData("sealed class S(int n) { public int N { get; set; } = n; }", "compared")]
    [InlineData("sealed class S { public int N { get; set; } }", null)]
    [InlineData("sealed class S { public int N { get; set => field = Math.Max(value, 0); } }", "compared")]
    [InlineData("sealed class S(int n) { public int N { get; } = n; public int Twice() => 2 * N; }", "compared")]
    [InlineData("class S(int n) { public int N { get; } = n; }", null)]
    [InlineData("class S(int n) { public int N { get; private set; } = n; }", null)]
    [InlineData("class S(int n) { public int N { get; internal set; } = n; }", null)]
    [InlineData("class S(int n) { public int N { get; protected set; } = n; }", "compared")]
    [InlineData("class S(T t) { public T T { get; } = t; } public class T(int n) { public int N { get; private set; } = n; }", null)]
    [InlineData("class S { public S(int n) { N = n; } private S() { } public int N { get; } }", null)]
    [InlineData("class S { public S(int n) { N = n; } protected S() { } public int N { get; } }", "compared")]
    [InlineData("sealed record S(int N) { public int O { get; init; } }", null)]
    [InlineData("sealed record S(int N);", "compared", "public sealed class Own { public Own(int n) { N = n + 1; } public int N { get; init; } public S? S { get; init; } }")]
    [InlineData("struct S { public int N { get; set => field = Math.Max(value, 0); } }", null)]
    [InlineData("class B { public B(int n) { N = n / 2; } public int N { get; } } public record S(int N);", "compared", "public sealed class Own(int n) : B(n);")]
    [InlineData("struct S { public int A, B; }", "imported", Packed)]
    [InlineData("struct S { [System.Runtime.InteropServices.StructLayout(System.Runtime.InteropServices.LayoutKind.Sequential, Size = 16)] public struct T { public int A; } public T Inner; }", "imported", Packed)]
    [InlineData("class S(int n) { public virtual int N { get; internal set; } = n; }", "compared")]
    [InlineData("class S(T t) { public T T { get; } = t; } [MemoryPack.MemoryPackable] public partial class T : MemoryPack.IMemoryPackable<T> { public int N { get; private set; } "
        + "public static void RegisterFormatter() { } public static void Deserialize(ref MemoryPack.MemoryPackReader reader, scoped ref T? value) { } "
        + "public static void Serialize<TOut>(ref MemoryPack.MemoryPackWriter<TOut> writer, scoped ref T? value) where TOut : IBufferWriter<byte> { } }", null)]
    [InlineData("sealed class S { public int N { get; set; } [Transient] public int Seen; }", null, "public class Own { public S? S { get; set => field = value ?? throw new ArgumentException(); } }")]
    [InlineData("class B { " + Checked + " }", "imported", "[MemoryPack.MemoryPackable] public partial class Own : B;")]
    [InlineData("class B { public B(int n) { N = n / 2; } public int N { get; set; } }", null, "[MemoryPack.MemoryPackable] public partial class Own() : B(1);")]
    [InlineData("class B { public int A { get; set; } public int Twice => 2 * A; }", "imported", "[MemoryPack.MemoryPackable] public partial class Own : B { " + Checked + " }")]
    [InlineData("abstract class B { public abstract int N { get; internal set; } } public class S(int n) : B { public override int N { get; internal set; } = n; }", "compared")]
    [InlineData("enum S { A }", "compared", Packed)]
    [InlineData("enum E { A }", null, "[MemoryPack.MemoryPackable] public partial class Own { public S? S; }" + OfList)]
    [InlineData("enum E { A }", "imported", Packed + OfList)]
    [InlineData("enum E { A }", "compared", "public record struct S(E E, (int, int) Pair);" + Packed)]
    public void Contract_TypesOfAnotherProject_IsTheSameInAnEditorAndInEveryBuild(string types, string? trial, string own = "")
    {
        string source = $"{own} [StateMachine] partial class M {{ public {(own.Length > 0 ? "Own" : "S")}? Held; }}";

        string contract = Assert.Single(Enum.GetValues<SeenAs>().Select(seenAs => SharedProject.ContractOf("public " + types, seenAs, source)).Distinct());

        Assert.Contains("M state Held", contract, StringComparison.Ordinal);
        Assert.Equal(trial, contract.Split('\n').FirstOrDefault(line => line.StartsWith("M trial | ", StringComparison.Ordinal))?["M trial | ".Length..]);
    }

    [Fact]
    public void Contract_InternalSetterOfAFriend_CountsInAnEditorAndInEveryBuild()
    {
        const string Types = """[assembly: System.Runtime.CompilerServices.InternalsVisibleTo("Machines")] public class S(int n) { public int N { get; internal set; } = n; }""";

        Assert.All(Enum.GetValues<SeenAs>(), seenAs => Assert.Contains("M trial | compared", SharedProject.ContractOf(Types, seenAs, "[StateMachine] partial class M { public S? Held; }"), StringComparison.Ordinal));
    }

    private static string SourceWith(string members) => $"public class P {{ {members} [Transient] public int Seen; }} [StateMachine] partial class M {{ public P? Held; }}";
}
