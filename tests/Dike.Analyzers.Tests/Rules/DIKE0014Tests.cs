using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0014Tests
{
    [SampledTheory]
    [InlineData("[StateMachine] public abstract partial class {|DIKE0014:M|} { [Command] public void A() { } }")]
    [InlineData("[StateMachine] public static partial class {|DIKE0014:M|} { [Command] public static void A() { } }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:M|}<T> { [Command] public void A() { } }")]
    [InlineData("public partial class Outer<T> { [StateMachine] public partial class {|DIKE0014:M|} { [Command] public void A() { } } }")]
    [InlineData("[StateMachine] public partial struct {|DIKE0014:M|} { [Command] public void A() { } }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:M|} { public M(int n) { } [Command] public void A() { } }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:M|}(int n) { public M() : this(1) { } [Command] public int A() => n; }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:M|}(IComparable service) { [Command] public bool A() => service is null; }")]
    [InlineData("public class Base { } [StateMachine] public partial class {|DIKE0014:M|} : Base { [Command] public void A() { } }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:M|} : MarshalByRefObject { [Command] public void A() { } }")]
    [InlineData("[StateMachine(\"no good\")] public partial class {|DIKE0014:M|} { [Command] public void A() { } }")]
    [InlineData("[StateMachine(MinVersion = 2)] public partial class {|DIKE0014:M|} { [Command] public void A() { } }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:M|} { public List<int> DikeState { get; } = []; [Command] public void A() { } }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:M|} { public bool OnRestored { get; set; } [Command] public void A() { } }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:DikeState|} { public int N { get; set; } [Command] public void A() { } }")]
    [InlineData("public interface IM { } [StateMachine] public partial class {|DIKE0014:M|} { [Command] public void A() { } }")]
    [InlineData("[StateMachine] public partial class {|DIKE0014:M|} : ISnapshotState<int>, ISnapshotState<long> { [Command] public void A() { } public int Export() => 1; public void Import(int n) { } long ISnapshotState<long>.Export() => 1; void ISnapshotState<long>.Import(long n) { } }")]
    public Task Class_NotUsable_IsFlaggedOnce(string source) => Verify.SourceAsync(source);

    [SampledTheory]
    [InlineData("[StateMachine] public sealed partial class M { private M() { } [Command] public void A() { } }")]
    [InlineData("[StateMachine] public partial class M { public M() { } public M(int n) { } [Command] public void A() { } }")]
    [InlineData("public interface IAny { void A(); } [StateMachine(\"m-1\", Version = 3, MinVersion = 2)] internal partial class M : IAny { [Command] public void A() { } }")]
    [InlineData("public abstract class Base { private int n; [Command] public int A() => ++n; } [StateMachine] public partial class M : Base { }")]
    [InlineData("public abstract class NotAMachine<T> { } public static class Neither { }")]
    public Task Class_Usable_IsQuiet(string source) => Verify.SourceAsync(source);

    [Fact]
    public async Task Message_SeveralSnapshots_NamesThem()
    {
        const string Machine = """
            using Dike;
            public interface ISaved : ISnapshotState<string>;
            [StateMachine] public partial class M : ISaved, ISnapshotState<long>
            {
                public string Export() => ""; public void Import(string s) { }
                long ISnapshotState<long>.Export() => 1; void ISnapshotState<long>.Import(long n) { }
            }
            """;
        string message = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Machine)).GetMessage(null);
        Assert.Contains("it implements ISnapshotState<long> and ISnapshotState<string>, and a machine has one state", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task GeneratedInterface_DoesNotTakeTheName()
    {
        const string Machine = "using Dike; [StateMachine] public partial class M { [Command] public void A() { } }";
        const string Generated = "[System.CodeDom.Compiler.GeneratedCode(\"Dike.Generators\", \"1\")] public interface IM { } public partial class M { }";
        Assert.Empty(await AnalyzerRun.DiagnosticsAsync(Machine, Generated));

        // Of what another tool has made the generator knows as little as of what a user will write next.
        string ofAnotherTool = Generated.Replace("Dike.Generators", "g", StringComparison.Ordinal);
        Assert.Equal("DIKE0014", Assert.Single(await AnalyzerRun.DiagnosticsAsync(Machine, ofAnotherTool)).Id);
    }
}
