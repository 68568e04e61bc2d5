using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0001Tests
{
    [Fact]
    public Task Handler_ReadsClock_IsFlagged() => Verify.MachineAsync("""
        private long at;
        [Command] public void Bid() => at = {|DIKE0001:DateTime.UtcNow|}.Ticks;
        """);

    [Fact]
    public Task Handler_ReadsLogTime_IsQuiet() => Verify.MachineAsync("""
        private DateTimeOffset at;
        [Command] public void Bid(CommandContext context) => at = context.Time;
        """);

    [Theory]
    [InlineData("new Entry { At = context.Time }.At", "")]
    [InlineData("new Entry { At = context.Time }.At + ([|new Entry { N = 1 }|].At - context.Time)", "")]
    [InlineData("[|new Entry { At = context.Time }|].Seen", "public Entry() => Seen = At;")]
    [InlineData("[|new Entry { Mark = 1, At = context.Time }|].Seen", "public int Mark { set => Seen = At; }")]
    public Task InitialValue_IsNoFaultIfItIsReplacedUnseen(string value, string more)
    {
        string members = $"[Command] public DateTimeOffset A(CommandContext context) => {value}; "
            + $"sealed class Entry {{ public int N; public DateTimeOffset Seen; public DateTimeOffset At {{ get; init; }} = DateTimeOffset.UtcNow; {more} }}";
        return value.Contains("[|", StringComparison.Ordinal) ? Shop.FlagsAsync("DIKE0001", members) : Shop.IsQuietAsync(members);
    }

    [Fact]
    public Task Query_ReadsClock_IsFlagged() => Verify.MachineAsync("""
        [Query] public long Age() => {|DIKE0001:Environment.TickCount64|};
        """);

    [Fact]
    public Task Initializers_ReadClock_AreFlagged() => Verify.MachineAsync("""
        private DateTime made = {|DIKE0001:DateTime.Now|};
        private DateTime Seen { get; set; } = {|DIKE0001:DateTime.Today|};
        private long ticks;
        public Auction() => ticks = {|DIKE0001:Stopwatch.GetTimestamp()|};
        """);

    [Fact]
    public Task Chain_OfClockMembers_IsOneFault() => Verify.MachineAsync("""
        private long at;
        [Command] public void Bid() => at = {|DIKE0001:TimeProvider.System.GetUtcNow()|}.Ticks;
        """);

    [Fact]
    public Task Provider_OfTheProjectAroundLogTime_IsQuiet() => Shop.IsQuietAsync(Providers("=> now;", "Day(new Fixed(context.Time))"));

    [SampledTheory]
    [InlineData("=> now;", "Day([|TimeProvider.System|])")]
    [InlineData("=> now;", "[|TimeProvider.System.GetUtcNow()|].Day")]
    [InlineData("=> now > default(DateTimeOffset) ? now : base.GetUtcNow();", "Day([|new Fixed(context.Time)|])")]
    [InlineData("=> now; } sealed class Plain : TimeProvider {", "[|Day(new Plain())|]")]
    public Task Provider_ThatMayReadTheClock_IsFlagged(string body, string day) => Shop.FlagsAsync("DIKE0001", Providers(body, day));

    [Fact]
    public Task Fix_WithContext_UsesIt() => Verify.FixAsync<DIKE0001Fix>(
        """
        private DateTimeOffset at;
        [Command] public void Bid(int n, CommandContext ctx) => at = {|DIKE0001:DateTimeOffset.UtcNow|};
        """,
        """
        private DateTimeOffset at;
        [Command] public void Bid(int n, CommandContext ctx) => at = ctx.Time;
        """);

    [SlowTheory]
    [InlineData(
        "[Command] public DateTimeOffset A(CommandContext c) { var at = new { DateTimeOffset.UtcNow }; return at.UtcNow; }",
        "[Command] public DateTimeOffset A(CommandContext c) { var at = new { UtcNow = c.Time }; return at.UtcNow; }")]
    [InlineData(
        "[Command] public DateTimeOffset A(CommandContext c) { var at = (1, DateTimeOffset.UtcNow); return at.UtcNow; }",
        "[Command] public DateTimeOffset A(CommandContext c) { var at = (1, UtcNow: c.Time); return at.UtcNow; }")]
    [InlineData("[Command] public void A(int n) => count = DateTime.UtcNow.Day; [Command] public void B() => numbers.ForEach(A);", null)]
    public Task Fix_LeavesNothingThatDoesNotCompile(string members, string? expected) => Shop.FixesAsync<DIKE0001Fix>(members, expected);

    [SlowFact]
    public Task Fix_WithoutContext_AddsIt() => Verify.FixAsync<DIKE0001Fix>(
        """
            private DateTime at;
            [Command]
            public Reply<int> Bid(int n)
            {
                // when
                at = {|DIKE0001:DateTime.UtcNow|}; // now
                return n;
            }
        """,
        """
            private DateTime at;
            [Command]
            public Reply<int> Bid(int n, CommandContext context)
            {
                // when
                at = context.Time.UtcDateTime; // now
                return n;
            }
        """);

    private static string Providers(string body, string day) => $$"""
        sealed class Fixed(DateTimeOffset now) : TimeProvider { public override DateTimeOffset GetUtcNow() {{body}} }
        static int Day(TimeProvider clock) => clock.GetUtcNow().Day;
        [Command] public int A(CommandContext context) => {{day}};
        """;
}
