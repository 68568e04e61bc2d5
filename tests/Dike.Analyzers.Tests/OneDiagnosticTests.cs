using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests;

/// <summary>Every fault of shape in a whole build, with a caller of the faulty handler: one diagnostic, no error of the compiler, and none at all behind the fix.</summary>
public sealed class OneDiagnosticTests
{
    private const string Caller = " static class Caller { static Task Call(IDikeClient dike) => dike.M(\"key\").AAsync(default!); }";
    private const string Plain = "[StateMachine] public partial class M { [Command] public int A(int n) => n; } ";

    [SampledTheory]
    [InlineData("DIKE0010", "[StateMachine] public class M { [Command] public int A(int n) => n; }", "partial class M")]
    [InlineData("DIKE0010", "public class Outer { [StateMachine] public partial class M { [Command] public int A(int n) => n; } }", "partial class Outer")]
    [InlineData("DIKE0014", "[StateMachine] public static partial class M { [Command] public static int A(int n) => n; }", "public partial class M")]
    [InlineData("DIKE0014", "[StateMachine] public partial class M<T> { [Command] public int A(int n) => n; }", null)]
    [InlineData("DIKE0014", "[StateMachine] public partial class M<T> { T? held; [Command] public T? A(T value) => held = value; }", null)]
    [InlineData("DIKE0014", "[StateMachine] public abstract partial class M { [Command] public int A(int n) => n; }", "public partial class M")]
    [InlineData("DIKE0014", "[StateMachine] public partial struct M { [Command] public int A(int n) => n; }", "partial class M")]
    [InlineData("DIKE0014", "[StateMachine] public partial class M { public M(int n) { } [Command] public int A(int n) => n; }", "public M()")]
    [InlineData("DIKE0014", Plain + "public partial class Outer { [StateMachine(\"Other\")] public partial class M { [Command] public void B() { } } }", null)]
    [InlineData("DIKE0014", Plain + "[StateMachine(ClientName = \"M\")] public partial class Other { [Command] public void B() { } }", null)]
    [InlineData("DIKE0014", Plain + "[StateMachine] public partial class MReplicas { [Command] public void B() { } }", null)]
    [InlineData("DIKE0014", Plain + "public class NClientExtensions; [StateMachine] public partial class N { [Command] public void B() { } }", null)]
    [InlineData("DIKE0014", Plain + "public class NScheduleExtensions; [StateMachine] public partial class N { [Command] public void B() { } }", null)]
    [InlineData("DIKE0013", "[StateMachine] public partial class M { [Command, Query] public int A(int n) => n; }", null)]
    [InlineData("DIKE0012", "[StateMachine] public partial class M { [Command] public void A(ReadOnlySpan<byte> n) { } }", null)]
    [InlineData("DIKE0012", "[StateMachine] public partial class M { [Command] public ReadOnlySpan<byte> A(int n) => default; }", null)]
    [InlineData("DIKE0011", "[StateMachine] public partial class M { [Command] public async Task<int> A(int n) => n; }", "public int A")]
    [InlineData("DIKE0011", "[StateMachine] public partial class M { [Command] public async Task A(int n) => await Task.CompletedTask; }", null)]
    [InlineData("DIKE0013", "[StateMachine] public partial class M { [Command] public int A(ref int n) => n; }", "A(int n)")]
    [InlineData("DIKE0013", "[StateMachine] public partial class M { [Command] public int A(in int n) => n; }", "A(int n)")]
    [InlineData("DIKE0013", "[StateMachine] public partial class M { [Command] public void A(out int n) => n = 1; }", null)]
    [InlineData("DIKE0013", "[StateMachine] public partial class M { [Command] private int A(int n) => n; }", "public int A")]
    [InlineData("DIKE0013", "[StateMachine] public partial class M { [Command] public int A(int n) => n; [Command] public int A(long n, int m) => m; }", "[Command(\"A-long-int\")]")]
    [InlineData("DIKE0012", "[StateMachine] public partial class M { [Command] public void A(Action n) { } }", null)]
    [InlineData("DIKE0012", "[StateMachine] public partial class M { [Command] public object A(int n) => n; }", null)]
    [InlineData("DIKE0012", "[StateMachine] public partial class M { private Action? done; [Command] public int A(int n) => n; }", "[Transient]")]
    [InlineData("DIKE0012", "[StateMachine] public partial class M { private readonly System.Collections.ArrayList all = new(); [Command] public "
        + "int A(int n) => n; }", null)]
    [InlineData("DIKE0012", "[StateMachine] public partial class M { private readonly PriorityQueue<int, int[]> all = new(); [Command] public int "
        + "A(int n) => n; }", null)]
    [InlineData("DIKE0012", "[StateMachine] public partial class M { private readonly Random dice = new(); [Command] public int A(int n) => n; }", null)]
    [InlineData("DIKE0016", "[StateMachine] public partial class M { private static int count; [Command] public int A(int n) => n; }", "private int count")]
    public async Task Fault_HasOneDiagnostic(string id, string machine, string? mended)
    {
        using var project = new UserProject(machine + Caller);
        Assert.Equal(id, Assert.Single(await FaultsAsync(project)).Id);

        Assert.Equal(mended is not null, await project.FixAllAsync(id == "DIKE0010" ? new DIKE0010Fix() : new ShapeFixProvider()));
        if (mended is not null)
        {
            Assert.Contains(mended, await project.SourceAsync(), StringComparison.Ordinal);

            // The handlers of a static class are static, too, and come next.
            Assert.True(!machine.Contains("static partial", StringComparison.Ordinal) || await project.FixAllAsync(new ShapeFixProvider()));
            Assert.Empty(await FaultsAsync(project));
        }
    }

    private static async Task<IEnumerable<Diagnostic>> FaultsAsync(UserProject project) => (await project.DiagnosticsAsync()).Where(diagnostic => diagnostic.Id != "DIKE0020");
}
