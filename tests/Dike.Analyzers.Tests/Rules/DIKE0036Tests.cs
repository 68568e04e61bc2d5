using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0036Tests
{
    private const string Helpers = """
        private static readonly ILogger Log = null!;
        private static readonly Action<ILogger, int, Exception?> Defined = LoggerMessage.Define<int>(LogLevel.Debug, default, "{N}");
        [LoggerMessage(1, LogLevel.Debug, "{N}")] private static partial void Sold(ILogger logger, int n);
        private static partial void Sold(ILogger logger, int n) => logger.LogDebug("{N}", n);
        private static void Outer(ILogger logger) => Inner(logger);
        private static void Inner(ILogger logger) => logger.LogDebug("inner");
        private static Reply Later(ILogger logger) => Reply.Done.Then(_ => logger.LogDebug("later"));

        """;

    [Theory]
    [InlineData("""context.Logger.LogInformation("{Tags} {Order} {Stock}", tags, current, stock);""")]
    [InlineData("""ILogger log = context.Logger; if (log.IsEnabled(LogLevel.Debug)) log.LogDebug($"{count / 3m} at {context.Time}");""")]
    [InlineData("""using (context.Logger.BeginScope("{N}", count)) { Sold(context.Logger, count); Defined(context.Logger, 1, null); }""")]
    [InlineData("Outer(context.Logger); _ = Later(Log);")]
    public Task LoggerOfTheContext_IsQuiet(string body) => Shop.IsQuietAsync(
        $"{Helpers} [Command] public void A(CommandContext context) {{ {body} }} [Query] public int B(QueryContext context) {{ {body} return 1; }}");

    [Fact]
    public Task ProvenCommand_MayLog() => Shop.IsQuietAsync(Helpers + """
        [Command(Proven = true)]
        public void A(CommandContext context) { context.Logger.LogInformation("{Order} {N}", current, count); Sold(context.Logger, ++count); }
        """);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("[|Sold(Log, 1)|];")]
    [InlineData("[|Defined(Log, 1, null)|];")]
    [InlineData("[|Outer(Log)|];")]
    [InlineData("""ILogger log = count > 0 ? Log : context.Logger; [|log.LogDebug("either")|];""")]
    public Task AnotherLogger_IsFlagged_AlsoThroughHelpers(string body) =>
        Shop.FlagsAsync("DIKE0036", $"{Helpers} [Command] public void A(CommandContext context) {{ {body} }}");

    [Theory]
    [InlineData("""private static readonly ILogger Log = null!; [Command] public void A(int n) => [|Log.LogInformation($"sold {n}")|];""")]
    [InlineData("[Command] public void A() => [|Debug.WriteLine(name)|];")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0036", members);

    [Theory]
    [InlineData("""[Command] public Reply A(int n) => Reply.Done.Then(reply => reply.Logger.LogInformation("sold {N}", n));""")]
    [InlineData("""[Command] public void A(int n) => Debug.Assert(n > 0, $"{n} is too small");""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SampledTheory(IsSlow = true)]
    [InlineData(
        "[Command] public void A(int n) => Trace.WriteLine(n);",
        "[Command] public Reply A(int n) => Reply.Done.Then(reply => Trace.WriteLine(n));")]
    [InlineData(
        "[Command] public void A() => Trace.WriteLine(count);",
        "[Command] public Reply A() { var countNow = count; return Reply.Done.Then(reply => Trace.WriteLine(countNow)); }")]
    [InlineData(
        "[Command] public void A(int n) { if (n == 0) return; Trace.Write(count); count = n; Console.Write(count); }",
        "[Command] public Reply A(int n) { if (n == 0) return Reply.Done; var countNow = count; count = n; var countNow2 = count; "
        + "return Reply.Done.Then(reply => Trace.Write(countNow)).Then(reply => Console.Write(countNow2)); }")]
    [InlineData(
        """[Command] public int A() { Console.Error.Write($"{numbers.Count}"); return ++count; }""",
        """[Command] public Reply<int> A() { var numbersCountNow = numbers.Count; return Reply.With(++count).Then(reply => Console.Error.Write($"{numbersCountNow}")); }""")]
    [InlineData(
        """[Command] public Reply<long> A(int n) { if (n < 0) { Trace.Write(n); return Reply.Reject("no"); } return n; }""",
        """[Command] public Reply<long> A(int n) { if (n < 0) { return ((Reply<long>)(Reply.Reject("no"))).Then(reply => Trace.Write(n)); } return n; }""")]
    [InlineData(
        """[Command] public Reply A() { File.Delete("a"); return Reply.Done; }""",
        """[Command] public Reply A() { return Reply.Done.Then(reply => File.Delete("a")); }""")]
    [InlineData("[Command] public void A() { foreach (int n in numbers) { Trace.Write(n); } }",
        "[Command] public Reply A() { Action<ReplyContext> outputs = static _ => { }; foreach (int n in numbers) { outputs += reply => Trace.Write(n); } return Reply.Done.Then(outputs); }")]
    [InlineData("[Command] public void A() { if (count++ > 5) Trace.Write(count); }",
        "[Command] public Reply A() { Action<ReplyContext> outputs = static _ => { }; if (count++ > 5) { var countNow = count; outputs += reply => Trace.Write(countNow); } return Reply.Done.Then(outputs); }")]
    [InlineData("[Command] public int A() { for (int i = 0; i < 3; i++) { Trace.Write(i); if (i > count) continue; Trace.Write(1); } return count; }",
        "[Command] public Reply<int> A() { Action<ReplyContext> outputs = static _ => { }; for (int i = 0; i < 3; i++) { var iNow = i; outputs += reply => Trace.Write(iNow); if (i > count) continue; "
        + "outputs += reply => Trace.Write(1); } return Reply.With(count).Then(outputs); }")]
    [InlineData("[Command] public int A() { foreach (int n in numbers) { if (n < 0) return 0; Trace.Write(n); } return 1; }", null)]
    [InlineData("[Command] public int A() { foreach (int n in numbers) { Trace.Write(n); if (n < 0) continue; return 0; } return 1; }", null)]
    [InlineData("[Command] public int A() { foreach (int n in numbers) { if (n > 0) { Trace.Write(n); continue; } return 0; } return 1; }", null)]
    [InlineData("[Command] public int A(int n) { Trace.Write(n); if (n > 0) return 1; return 2; }", null)]
    [InlineData("[Command] public void A() { Trace.Write(count++); }", null)]
    [InlineData("""[Command] public void A() { name = File.ReadAllText("a"); }""", null)]
    [InlineData("[Query] public int A() { Trace.Write(1); return 1; }", null)]
    [InlineData("""[Command] public int A() { try { File.Delete("a"); return 1; } catch (IOException) { return 0; } }""", null)]
    [InlineData("[Command] public void A(int n) { if (n < 0) Fail(); count = n; } static void Fail() { Trace.Write(1); throw new InvalidOperationException(); }", null)]
    [InlineData("[Command] public void A(int n) { Check(n); count = n; } static void Check(int n) { Trace.Write(n); Least(n); } static void Least(int n) => ArgumentOutOfRangeException.ThrowIfNegative(n);", null)]
    [InlineData("[Command] public void A(int n) { if (n < 0) { Trace.Write(n); throw new InvalidOperationException(); } count = n; }", null)]
    [InlineData("[Command] public void A(int n) { if (n < 0) goto end; count++; end: if (n > 0) Trace.Write(n); }", null)]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) => Shop.FixesAsync<ThenFixProvider>(members, expected);
}
