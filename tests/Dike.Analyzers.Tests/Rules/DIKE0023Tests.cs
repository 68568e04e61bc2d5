using System.Text.RegularExpressions;
using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0023Tests
{
    private const string Source = "[StateMachine] partial class M { const int Fee = 1; long sum; [Command] public long Add(long n) => sum += Net(n); long Net(long n) => n - Fee; int Other() => 7; }";

    [SampledTheory(IsSlow = true)]
    [InlineData("n - Fee", "n + Fee", "DIKE0023")]
    [InlineData("Fee = 1", "Fee = 2", "DIKE0023")]
    [InlineData("[StateMachine] partial class M { const int Fee = 1", "[StateMachine(Version = 2)] partial class M { const int Fee = 2", "DIKE0022 DIKE0023")]
    [InlineData("sum += Net(n)", "sum\r\n  += /* less the fee */ Net( n )", "")]
    [InlineData("=> 7", "=> 8", "")]
    public async Task Edit_CountsIfTheHandlerGetsThere(string before, string after, string expected)
    {
        using UserProject project = await UserProject.ShippedAsync(Source);

        await project.EditAsync(before, after);

        Assert.Equal(expected, string.Join(' ', (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Order()));
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("Left -= n", "Left -= 2 * n", "Spend")]
    [InlineData("Left > 0", "Left > 1", "Spend")]
    [InlineData("Fee = 1", "Fee = 2", "Spend")]
    [InlineData("Left = 3", "Left = 4", "Add Put")]
    [InlineData("Size = 5", "Size = 6", "Put Wrap")]
    [InlineData("Unused() => 1", "Unused() => 2", "")]
    [InlineData("{ get; private set; }", "{ get; set; }", "")]
    [InlineData("[Command] public void Spend", "[Command(\"Spend\")] public void Pay", "")]
    [InlineData("Id = id;", "this.Id = id;", "")]
    public async Task Edit_OfATypeThatTheMachineWrites_CountsForWhoGetsThere(string before, string after, string commands)
    {
        using UserProject project = await UserProject.ShippedAsync("""
            public abstract class Work { protected const int Fee = 1; public int Left { get; private set; } protected Work() { Left = 3; } protected void Use(int n) => Left -= n + Fee; }
            public sealed class Job : Work { public Job(int id) { Id = id; } public int Id { get; } bool IsOpen => Left > 0; public void Pay(int n) { if (IsOpen) Use(n); } public int Unused() => 1; }
            public sealed class Box<T> { public int Size; public Box() => Size = 5; }
            [StateMachine] partial class M
            {
                List<Job> jobs = new(); Box<Job>? box;
                [Command] public void Add(int id) => jobs.Add(new Job(id));
                [Command] public void Put(int id) => jobs.Add(new(id));
                [Command] public void Wrap() { Box<Job> made = new(); box = made; }
                [Command] public void Spend(int n) => jobs[0].Pay(n);
            }
            """);

        await project.EditAsync(before, after);

        Assert.Equal(commands, await ChangedCommandsAsync(project));
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("n * Percent", "n * Percent + 1", "Pay")]
    [InlineData("Base = 2", "Base = 3", "Pay")]
    [InlineData("int floor = 1", "int floor = 2", "Pay")]
    [InlineData("[5, 6]", "[5, 7]", "Look")]
    [InlineData("=> Steps[0]", "=> Steps[1]", "Look")]
    [InlineData("n > 9", "n > 8", "Check")]
    [InlineData("Limit = 100", "Limit = 101", "Check")]
    [InlineData("a.Cents + b.Cents", "a.Cents - b.Cents", "Sum")]
    [InlineData("Priority = 5", "Priority = 6", "Open")]
    [InlineData("Start() => 4", "Start() => 5", "Pay")]
    [InlineData("Seed() => 11", "Seed() => 12", "Check Look Mail Open Pay Sum")]
    [InlineData("Gold = 2", "Gold = 3", "Look")]
    [InlineData("n > DateTime.UtcNow.Day", "n > DateTime.UtcNow.Month", "")]
    [InlineData("Console.WriteLine(n)", "Console.WriteLine(-n)", "")]
    [InlineData("Unused() => 1", "Unused() => 2", "")]
    [InlineData("n * Percent", "n /* in hundredths */ *Percent", "")]
    [InlineData("2 * id", "3 * id", "Open")]
    [InlineData("Rank = 8", "Rank = 9", "Open")]
    [InlineData("Of(int n, int floor", "Of(int floor, int n", "Pay")]
    public async Task Edit_OfOtherCodeOfTheProject_CountsForWhoRunsIt(string before, string after, string commands)
    {
        using UserProject project = await UserProject.ShippedAsync("""
            static class Fees
            {
                const int Base = 2, Percent = Base + 1;
                static readonly int[] Steps = [5, 6];
                public static int First => Steps[0];
                public static int Of(int n, int floor = 1) => Math.Max(floor, n * Percent);
                public static int Start() => 4;
                public static int Seed() => 11;
                public static int Unused() => 1;
                public static Order Urgent(this int id) => new Order(id) { Priority = 5 + new Order(0).Rank };
            }
            enum Tier { Gold = 2 }
            interface IRule { bool Holds(int n); }
            sealed class Large : IRule { readonly int Limit = 100; public bool Holds(int n) => n > 9 && n < Limit; }
            sealed class OfHost : IRule { public bool Holds(int n) => n > DateTime.UtcNow.Day; }
            static class Mailer { public static void Send(int n) => Console.WriteLine(n); }
            public class Order { public int Id, Priority, Rank = 8; public Order(int id) => Id = 2 * id; }
            public readonly record struct Money(long Cents) { public static Money operator +(Money a, Money b) => new Money(a.Cents + b.Cents); }
            [StateMachine] partial class M
            {
                static readonly IRule Rule = new Large();
                int paid = Fees.Start(), seed; Money total; Order? order;
                public M() => seed = Fees.Seed();
                [Command] public void Pay(int n) => paid += Fees.Of(n);
                [Command] public int Look() => Fees.First + (int)Tier.Gold;
                [Command] public bool Check(int n) => Rule.Holds(n);
                [Command] public void Sum(Money more) => total += more;
                [Command] public void Open(int id) => order = id.Urgent();
                [Command] public Reply<int> Mail(int n) => Reply.With(n).Then(_ => Mailer.Send(n));
            }
            """);

        await project.EditAsync(before, after);

        Assert.Equal(commands, await ChangedCommandsAsync(project));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("record Order(int Id)", "record Order(int Id, int Rank = 0)")]
    [InlineData("int count;", "int count, first = Fees.Start();")]
    [InlineData("Open(int id)", "Open(int id, int rank = 0)")]
    public async Task WhatIsOnlyAppended_ChangesNoCommand(string before, string after)
    {
        using UserProject project = await UserProject.ShippedAsync("""
            static class Fees { public static int Start() => 4; }
            public record Order(int Id);
            [StateMachine] partial class M { Order? order; int count; [Command] public int Open(int id) { order = new Order(id); return ++count; } }
            """);

        await project.EditAsync(before, after);

        Assert.Equal("DIKE0022", Assert.Single(await project.DiagnosticsAsync()).Id);
    }

    [SlowFact]
    public async Task Version_IsRaised_ExcusesOnlyTheCommandsThatAskForIt()
    {
        using UserProject project = await UserProject.ShippedAsync("""
            static class Fees { public static int Of(CommandContext context) => 1; }
            [StateMachine] partial class M { [Command] public int Asks(CommandContext context) => Fees.Of(context); int Version; [Command] public int Deaf() => 5 + Version; [Query] public int Look() => 5; }
            """);

        await project.EditAsync("[StateMachine]", "[StateMachine(Version = 2, MinVersion = 1)]");
        await project.EditAsync("=> 1", "=> context.Version");
        await project.EditAsync("=> 5", "=> 6");

        Assert.Contains("command Deaf has changed, and does not ask for the version", Assert.Single(await project.DiagnosticsAsync(), said => said.Id != "DIKE0022").GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Errors", "Faults", "Ensure Fail")]
    [InlineData("Sku(string Code)", "Sku(string Code, string? Colour = null)", "Call Generic Print")]
    [InlineData("Own(string Code)", "Own(string Code, string? Colour = null)", "")]
    public async Task Edit_OutsideAllBodies_CountsIfItShowsInAResult(string before, string after, string commands)
    {
        using UserProject project = await UserProject.ShippedAsync("""
            using Errors;
            namespace Errors { public class LimitException : Exception; }
            public record Sku(string Code);
            public record Line(Sku Sku);
            public record Cart(List<Sku> All);
            static class Any { public static string Text<T>(T one) => $"{one}"; public static void Throw<T>() where T : Exception, new() => throw new T(); }
            public record Own(string Code) { public override string ToString() => Code; }
            [StateMachine] partial class M
            {
                [Command] public void Fail() => throw new LimitException();
                [Command] public Reply Print(Line line, Own own) => Reply.Reject($"{line} is listed");
                [Command] public void Ensure() => Any.Throw<LimitException>();
                [Command] public string Generic(Sku sku) => Any.Text(sku);
                [Command] public string Listed(Cart cart) => $"{cart}";
                [Command] public string Call(Sku sku) => sku.ToString();
                [Command] public string Code(Sku sku, Own own) => $"{sku.Code} {own}";
            }
            """);

        await project.EditAsync(before, after);

        Assert.Equal(commands, await ChangedCommandsAsync(project, "DIKE0022"));
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("(string Code) {", "(string Code) { public List<int> All { get; init; } = [];", "Anonymous Drop Json Nested Pair")]
    [InlineData("(string Code) {", "(string Code) { public List<int>? All { get; init; } = [];", "Anonymous Drop Json Nested Pair")]
    [InlineData("(string Code) {", "(string Code) { public List<int>? All { get; init; }", "Anonymous Json Pair")]
    [InlineData("(string Code) {", "(string Code) { public int Size { get; init; }", "Anonymous Json Pair")]
    [InlineData("(int Width, int Depth)", "(int Depth, int Width)", "Order")]
    [InlineData("record Tag", "class Tag", "Find")]
    [InlineData("Basic, Gold", "Basic, Gold, Best", "Defined Legacy Named")]
    [InlineData("const int Parts", "const decimal Parts", "Share")]
    [InlineData("static int Rate()", "static decimal Rate()", "Rated")]
    [InlineData("public int Id;", "public int Id, Tries;", "Draft")]
    public async Task Edit_OfADeclaration_CountsForWhoDependsOnIt(string before, string after, string commands)
    {
        using UserProject project = await UserProject.ShippedAsync("""
            #pragma warning disable DIKE0032, DIKE0047
            public record Sku(string Code) { }
            public record Line(Sku? Of);
            record Box(int Width, int Depth);
            record Tag;
            enum Tier { Basic, Gold }
            static class Fees { public const int Parts = 4; public static int Rate() => 3; }
            public class Job { public int Id; Job() { } public Job(int id) => Id = id; public static Job Draft() => new(); }
            [StateMachine] partial class M
            {
                List<Sku> all = []; Job? job;
                [Command] public bool Drop(string code) => all.Remove(new Sku(code));
                [Command] public void Keep(Sku sku) => all.Add(sku);
                [Command] public bool Has() => all[0] != null;
                [Command] public bool Nested(Line one, Line other) => one == other;
                [Command] public Reply Refuse(int tier) => tier > 0 ? Reply.Reject("no", $"{all[0]} {(Tier)tier}") : throw new FormatException($"{all[0]} {(Tier)tier}");
                [Command] public string Pair() => $"{KeyValuePair.Create("a", all[0])}";
                [Command] public string Anonymous() => $"{new { First = all[0] }}";
                [Command] public string Json() => System.Text.Json.JsonSerializer.Serialize(all);
                [Command] public string Order() => new Box(Width: 1, Depth: 2).ToString();
                [Command] public bool Find() => new List<Tag> { new() }.Contains(new());
                [Command] public bool Defined(int tier) => Enum.IsDefined((Tier)tier);
                [Command] public int Legacy() => Enum.GetNames(typeof(Tier)).Length;
                [Command] public string Named(int tier) => $"{(Tier)tier}";
                [Command] public bool IsGold(int tier) => (Tier)tier == Tier.Gold;
                [Command] public decimal Share(int n) => n / Fees.Parts;
                [Command] public decimal Rated(int n) => n / Fees.Rate();
                [Command] public void Draft() => job = Job.Draft();
                [Command] public void Open() => job = new Job(1);
            }
            """);

        await project.EditAsync(before, after);

        Assert.Equal(commands, await ChangedCommandsAsync(project, "DIKE0022"));
    }

    [SlowFact]
    public async Task ChangedHelper_IsRecordedByTheFix()
    {
        using UserProject project = await UserProject.ShippedAsync("static class Fees { public static int Of(int n) => n; } [StateMachine] partial class M { [Command] public int Pay(int n) => Fees.Of(n); }");
        await project.EditAsync("=> n;", "=> -n;");

        Assert.True(await project.FixAllAsync(new ContractFixProvider()));

        Assert.Empty(await project.DiagnosticsAsync());
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("sum = start", "sum = -start")]
    [InlineData("this(start, 5)", "this(start, 6)")]
    [InlineData("less = 0", "less = 1")]
    [InlineData("B(4)", "B(3)")]
    [InlineData("Step = 1", "Step = 2")]
    public async Task Edit_OfAConstructor_Counts(string before, string after)
    {
        using UserProject project = await UserProject.ShippedAsync(
            "abstract class B { protected long sum; protected B(int start) : this(start, 5) { } B(int start, int more, int less = 0) { sum = start + more - less; } } "
            + "[StateMachine] partial class M() : B(4) { static readonly int Step; static M() { Step = 1; } [Command] public long Add() => sum += Step; }");

        await project.EditAsync(before, after);

        Assert.Equal("DIKE0023", Assert.Single(await project.DiagnosticsAsync()).Id);
    }

    private static async Task<string> ChangedCommandsAsync(UserProject project, string? ignored = null) => string.Join(
        ' ',
        (await project.DiagnosticsAsync()).Where(said => said.Id != ignored).Select(said => said.Id == "DIKE0023" ? Regex.Match(said.GetMessage(null), @"the body of command (\w+) ").Groups[1].Value : said.ToString()).Order());
}
