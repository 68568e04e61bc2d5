using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests;

/// <summary>The fixes that pass a <c>CommandContext</c> on to a helper: through which calls, and which other uses of the helper forbid it.</summary>
public sealed class ContextInHelperFixTests
{
    private const string Bid = "private Guid id; [Command] public void Bid() => id = {|DIKE0003:Make()|}; ";
    private const string Make = "private static Guid Make() => Guid.NewGuid(); ";

    [SampledTheory]
    [InlineData("Make()", "Make(context)", "Guid Make()", "Guid Make(CommandContext context)")]
    [InlineData("this.Make(1)", "this.Make(1, context)", "Guid Make(int a)", "Guid Make(int a, CommandContext context)")]
    [InlineData("Make()", "Make(context)", "Guid Make(int a = 0)", "Guid Make(CommandContext context, int a = 0)")]
    [InlineData("Make(1, 2, 3)", "Make(1, context, 2, 3)", "Guid Make(int a, params int[] b)", "Guid Make(int a, CommandContext context, params int[] b)")]
    [InlineData("Make(b: 1)", "Make(context, b: 1)", "Guid Make(int a = 0, int b = 0)", "Guid Make(CommandContext context, int a = 0, int b = 0)")]
    [InlineData("Make(a: 1, 2)", "Make(a: 1, context, 2)", "Guid Make(int a, int b = 0)", "Guid Make(int a, CommandContext context, int b = 0)")]
    [InlineData("Make(b: 1, a: 2)", "Make(b: 1, a: 2, context: context)", "Guid Make(int a, int b)", "Guid Make(int a, int b, CommandContext context)")]
    [InlineData("Make<int>(out _)", "Make<int>(out _, context)", "Guid Make<T>(out int a)", "Guid Make<T>(out int a, CommandContext context)", "a = 0;")]
    [InlineData("Make()", "Make(context)", "Guid Make([Optional] int a)", "Guid Make(CommandContext context, [Optional] int a)")]
    [InlineData("Make(1)", "Make(1, context)", "Guid Make(string a) => default; Guid Make(int a)", "Guid Make(string a) => default; Guid Make(int a, CommandContext context)")]
    public Task Call_GetsTheArgument_WhereTheHelperGetsTheParameter(string call, string fixedCall, string helper, string fixedHelper, string first = "") => Verify.FixAsync<DIKE0003Fix>(
        $"private Guid id; [Command] public void Bid() => id = {{|DIKE0003:{call}|}}; {helper} {{ {first} return Guid.NewGuid(); }}",
        $"private Guid id; [Command] public void Bid(CommandContext context) => id = {fixedCall}; {fixedHelper} {{ {first} return context.NewGuid(); }}");

    [SampledTheory(IsSlow = true)]
    [InlineData(
        "[Command] public Guid A(CommandContext ctx) => {|DIKE0003:Make()|}; [Command] public Guid B(int context) => {|DIKE0003:Via()|}; Guid Via() => Make(); Guid Make() => Guid.NewGuid();",
        "[Command] public Guid A(CommandContext ctx) => Make(ctx); [Command] public Guid B(int context, CommandContext commandContext) => Via(commandContext); "
        + "Guid Via(CommandContext context) => Make(context); Guid Make(CommandContext context) => context.NewGuid();")]
    [InlineData(
        "[Command] public Guid A(CommandContext context) => {|DIKE0003:Make(context)|}; Guid Make(CommandContext own) => Guid.NewGuid();",
        "[Command] public Guid A(CommandContext context) => Make(context); Guid Make(CommandContext own) => own.NewGuid();")]
    [InlineData(
        "[Command] public Guid A() { return {|DIKE0003:Make()|}; Guid Make() => Guid.NewGuid(); }",
        "[Command] public Guid A(CommandContext context) { return Make(); Guid Make() => context.NewGuid(); }")]
    [InlineData(
        "[Command] public Guid A() { return {|DIKE0003:Make()|}; static Guid Make() => Guid.NewGuid(); }",
        "[Command] public Guid A(CommandContext context) { return Make(context); static Guid Make(CommandContext context) => context.NewGuid(); }")]
    [InlineData(
        "[Command] public Guid A() => {|DIKE0003:Make(3)|}; Guid Make(int n) { if (n <= 0) { return Guid.NewGuid(); } return Make(n - 1); }",
        "[Command] public Guid A(CommandContext context) => Make(3, context); Guid Make(int n, CommandContext context) { if (n <= 0) { return context.NewGuid(); } return Make(n - 1, context); }")]
    [InlineData(
        "[Command] public Guid A() => {|DIKE0003:Make()|}; [Command] public Guid[] B(int[] all) => all.Select(_ => {|DIKE0003:Make()|}).ToArray(); Guid Make() => Guid.NewGuid();",
        "[Command] public Guid A(CommandContext context) => Make(context); [Command] public Guid[] B(int[] all, CommandContext context) => all.Select(_ => Make(context)).ToArray(); "
        + "Guid Make(CommandContext context) => context.NewGuid();")]
    [InlineData(
        "/// <summary>As <see cref=\"Make\"/>.</summary>\n[Command] public Guid A() => {|DIKE0003:Make()|}; Guid Make() => Guid.NewGuid();",
        "/// <summary>As <see cref=\"Make\"/>.</summary>\n[Command] public Guid A(CommandContext context) => Make(context); Guid Make(CommandContext context) => context.NewGuid();")]
    [InlineData(
        "[Command] public Guid A() => {|DIKE0003:Make(1)|};\n/// <param name=\"n\">Any.</param>\n/// <returns>New.</returns>\nGuid Make(int n) => Guid.NewGuid();",
        "[Command] public Guid A(CommandContext context) => Make(1, context);\n/// <param name=\"n\">Any.</param>\n/// <param name=\"context\">The context of the command.</param>\n"
        + "/// <returns>New.</returns>\nGuid Make(int n, CommandContext context) => context.NewGuid();")]
    [InlineData(
        "[Command] public Reply<Guid> A() => {|DIKE0003:Guid.NewGuid()|}; [Command] public Reply<Guid> B() => A();",
        "[Command] public Reply<Guid> A(CommandContext context) => context.NewGuid(); [Command] public Reply<Guid> B(CommandContext context) => A(context);")]
    [InlineData(
        "Guid a, b; [Command] public Reply A() => {|DIKE0003:Make()|}; Reply Make() { a = Guid.NewGuid(); b = Guid.NewGuid(); return Reply.Done.Then(_ => Console.WriteLine(Guid.NewGuid())); }",
        "Guid a, b; [Command] public Reply A(CommandContext context) => Make(context); "
        + "Reply Make(CommandContext context) { a = context.NewGuid(); b = context.NewGuid(); return Reply.Done.Then(_ => Console.WriteLine(Guid.NewGuid())); }")]
    public async Task AllCallers_AreGivenAContext_InOneGo(string members, string fixedMembers)
    {
        var test = new RuleTest<DIKE0003Fix>(Verify.InMachine(members), Verify.InMachine(fixedMembers)) { NumberOfIncrementalIterations = 1, NumberOfFixAllIterations = 1 };
        await test.RunAsync(TestContext.Current.CancellationToken);
    }

    [SlowFact]
    public async Task FixAll_HelpersInOtherFiles_AreEditedThere()
    {
        const string Machine = """
            using Dike;
            [StateMachine] public partial class M
            {
                private long at;
                [Command] public void Bid(string? name) => at = {|DIKE0001:{|DIKE0001:Rules.Stamp()|}|} + (name?{|DIKE0001:.Age()|} ?? 0) + Rules.Age("") + {|DIKE0001:name!.Since(0)|};
            }
            """;
        const string FixedMachine = """
            using Dike;
            [StateMachine] public partial class M
            {
                private long at;
                [Command] public void Bid(string? name, CommandContext context) => at = Rules.Stamp(context) + (name?.Age(context) ?? 0) + Rules.Age("", context) + name!.Since(0, context);
            }
            """;
        const string Rules = """
            using System;
            public static class Rules
            {
                public static long Stamp() => Add(DateTime.UtcNow.Ticks);
                public static long Age(this string name) => DateTimeOffset.UtcNow.Ticks;
                private static long Add(long ticks) => ticks + DateTime.Today.Ticks;
                extension(string context) { public long Since(long start) => DateTime.Now.Ticks - start; }
            }
            """;
        const string FixedRules = """
            using System;
            public static class Rules
            {
                public static long Stamp(Dike.CommandContext context) => Add(context.Time.UtcDateTime.Ticks, context);
                public static long Age(this string name, Dike.CommandContext context) => context.Time.Ticks;
                private static long Add(long ticks, Dike.CommandContext context) => ticks + context.Time.UtcDateTime.Date.Ticks;
                extension(string context) { public long Since(long start, Dike.CommandContext commandContext) => commandContext.Time.UtcDateTime.Ticks - start; }
            }
            """;
        var test = new RuleTest<DIKE0001Fix>(Machine, FixedMachine)
        {
            TestState = { Sources = { Rules } },
            FixedState = { Sources = { FixedRules } },
            NumberOfIncrementalIterations = 4,
            NumberOfFixAllIterations = 1,
        };
        await test.RunAsync(TestContext.Current.CancellationToken);
    }

    [SlowFact]
    public async Task CommandThatATestCalls_GetsTheParameter_AndTheTestDoesNot()
    {
        const string Test = " string Name => nameof(A); class Tests { public static Guid Test() => Check(); private static Guid Check() => new Auction().";
        await Verify.FixAsync<DIKE0003Fix>(
            "[Command] public Guid A() => {|DIKE0003:Guid.NewGuid()|};" + Test + "A(); }",
            "[Command] public Guid A(CommandContext context) => context.NewGuid();" + Test + "{|CS7036:A|}(); }");
    }

    [Fact]
    public async Task FixAll_FirstDiagnosticHasNoFix_MendsTheOthers()
    {
        using var project = new UserProject("[StateMachine] partial class M { [Query] public Guid A() => Guid.NewGuid(); [Command] public Guid B() => Guid.NewGuid(); }");

        await project.FormatAsync(new DIKE0003Fix());

        Assert.EndsWith("A() => Guid.NewGuid(); [Command] public Guid B(CommandContext context) => context.NewGuid(); }", await project.SourceAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public Task ClockBehindAConditionalAccess_IsLeftAlone() => Verify.NoFixAsync<DIKE0001Fix>(
        "[Command] public DateTimeOffset? A() => {|DIKE0001:Now(null)|}; private static DateTimeOffset? Now(TimeProvider? clock) => clock?.GetUtcNow();");

    [Fact]
    public Task Random_InAHelper_IsDrawnFromTheContext() => Verify.FixAsync<DIKE0002Fix>(
        "[Command] public int Roll() => {|DIKE0002:Die()|}; private static int Die() => Random.Shared.Next(1, 7);",
        "[Command] public int Roll(CommandContext context) => Die(context); private static int Die(CommandContext context) => context.Random.Next(1, 7);");

    [SampledTheory]
    [InlineData(Bid + Make + "[Query] public Guid Read() => {|DIKE0003:Make()|};")]
    [InlineData(Bid + Make + "public Auction() => id = {|DIKE0003:Make()|};")]
    [InlineData(Bid + Make + "public Auction() => Bid();")]
    [InlineData(Bid + Make + "public static Guid ForOthers() => Make();")]
    [InlineData(Bid + Make + "public static Guid Endless(int n) => n > 0 ? Endless(n - 1) : Make();")]
    [InlineData(Bid + Make + "public static Func<Guid> Maker() => Make;")]
    [InlineData(Bid + Make + "[Command] public string Name() => nameof(Make);")]
    [InlineData(Bid + Make + "[Command] public Reply Say(CommandContext context) => Reply.Done.Then(_ => Console.WriteLine(Make()));")]
    [InlineData(Bid + Make + "[Command] public Reply Say() { return Reply.Done.Then(_ => Print()); void Print() => Console.WriteLine(Make()); }")]
    [InlineData(Bid + Make + "[Command] public Reply Say() { List<Action<ReplyContext>> all = []; all.Add(_ => Console.WriteLine(Make())); return Reply.Done.Then(all[0]); }")]
    [InlineData(Bid + Make + "[Command] public Guid[] All(int[] all) => all.Select(static _ => {|DIKE0003:Make()|}).ToArray();")]
    [InlineData(Bid + Make + "private static Guid Make(CommandContext context) => default;")]
    [InlineData(Bid + Make + "private static Guid Make(object any) => default;")]
    [InlineData(Bid + Make + "/// <summary>As <see cref=\"Make()\"/>.</summary>\nprivate static void Other() { }")]
    [InlineData(Bid + "[Query] public Guid Make() => {|DIKE0003:Guid.NewGuid()|};")]
    [InlineData("[Command] public Guid A(CommandContext context) => {|DIKE0003:Make()|}; private static Guid Make(CommandContext? context = null) => Guid.NewGuid();")]
    [InlineData("[Command] public Guid A() => {|DIKE0003:Next|}; private static Guid Next => Guid.NewGuid();")]
    [InlineData("[Command] public Guid A() => {|DIKE0003:new Item()|}.Id; private sealed class Item { public Guid Id = Guid.NewGuid(); }")]
    [InlineData("[Command] public Guid A() => {|DIKE0003:new Item().Make()|}; private class Item { public virtual Guid Make() => Guid.NewGuid(); }")]
    [InlineData("[Command] public Guid A() => {|DIKE0003:((IIds)new Ids()).Next()|}; interface IIds { Guid Next(); } sealed class Ids : IIds { Guid IIds.Next() => Guid.NewGuid(); }")]
    [InlineData("[Command] public Guid A() => {|DIKE0003:new Ids().Next()|}; interface IIds { Guid Next(); } class Base { public Guid Next() => Guid.NewGuid(); } sealed class Ids : Base, IIds;")]
    [InlineData("[Command] public Guid A() => from n in new Item() {|DIKE0003:select n + 1|}; private class Item { public Guid Select(Func<int, int> any) => Guid.NewGuid(); }")]
    [InlineData("[Command] public Guid A() { {|DIKE0003:var (a, b) = new Item()|}; new Item().Deconstruct(out a, out b); return a; } "
        + "private class Item { public void Deconstruct(out Guid a, out Guid b) => a = b = Guid.NewGuid(); }")]
    [InlineData("[Command] public Reply A(CommandContext context) { {|DIKE0003:Make(context)|}; return Reply.Done.Then(_ => Console.WriteLine(Make(context))); } static Guid Make(CommandContext context) => Guid.NewGuid();")]
    [InlineData("[Command] public Guid A() => {|DIKE0003:Make(null!)|}; static Guid Make(CommandContext context) => Guid.NewGuid();")]
    public Task HelperThatNotOnlyCommandsCall_IsLeftAlone(string members) => Verify.NoFixAsync<DIKE0003Fix>(members);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("", "", null)]
    [InlineData("CommandContext context", "context", "context.NewGuid()")]
    public async Task HelperThatAnotherProjectCalls_KeepsItsSignature(string parameter, string argument, string? replacement)
    {
        string Machine(string call, string draw) => Verify.InMachine($"[Command] public Guid A({parameter}) => {call}; public static Guid Make({parameter}) => {draw};");
        string source = Machine($"{{|DIKE0003:Make({argument})|}}", "Guid.NewGuid()");
        var test = new RuleTest<DIKE0003Fix>(source, replacement is null ? source : Machine($"Make({argument})", replacement));
        test.SolutionTransforms.Add((solution, machines) => solution.AddProject("Tests", "Tests", LanguageNames.CSharp)
            .WithCompilationOptions(AnalyzerRun.Compile().Options).WithMetadataReferences(References.All).AddProjectReference(new ProjectReference(machines))
            .AddDocument("Test.cs", Verify.WithUsings($"#pragma warning disable DIKE0068\nclass Test {{ [Command] Guid Run({parameter}) => Auction.Make({argument}); }}")).Project.Solution);
        await test.RunAsync(TestContext.Current.CancellationToken);
    }
}
