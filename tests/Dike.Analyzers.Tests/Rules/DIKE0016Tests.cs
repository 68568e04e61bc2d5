using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0016Tests
{
    [Fact]
    public Task Assignable_IsReported() => Verify.MachineAsync("""
        private static long {|DIKE0016:count|};
        [ThreadStatic] private static int {|DIKE0016:depth|};
        public static string {|DIKE0016:Name|} { get; set; } = "";
        public static event Action {|DIKE0016:Changed|};
        """);

    [Fact]
    public Task Constant_IsQuiet() => Verify.MachineAsync("""
        private const int Most = 3;
        private static readonly int[] Fees = [1, 2];
        public static string Name { get; } = "";
        public static int Twice => 2 * Most;
        """);

    [Fact]
    public Task Fix_StaticHelperUsesIt_IsNotOffered() => Shop.FixesAsync<ShapeFixProvider>("static int next; static int Next() => ++next;", null);

    [SlowFact]
    public Task Fix_MakesThemState() => Verify.FixAsync<ShapeFixProvider>("    static long {|DIKE0016:a|};\n    private static long {|DIKE0016:b|};", "    long a;\n    private long b;");
}
