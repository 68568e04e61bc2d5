using System.Text.RegularExpressions;
using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0023Tests
{
    private const string Source = "[StateMachine] partial class M { const int Fee = 1; long sum; [Command] public long Add(long n) => sum += Net(n); long Net(long n) => n - Fee; int Other() => 7; }";

    [Theory]
    [InlineData("n - Fee", "n + Fee", "DIKE0023")]
    [InlineData("Fee = 1", "Fee = 2", "DIKE0023")]
    [InlineData("[StateMachine] partial class M { const int Fee = 1", "[StateMachine(Version = 2)] partial class M { const int Fee = 2", "DIKE0022 DIKE0022")]
    [InlineData("sum += Net(n)", "sum\r\n  += /* less the fee */ Net( n )", "")]
    [InlineData("=> 7", "=> 8", "")]
    public async Task Edit_CountsIfTheHandlerGetsThere(string before, string after, string expected)
    {
        using UserProject project = await UserProject.ShippedAsync(Source);

        await project.EditAsync(before, after);

        Assert.Equal(expected, string.Join(' ', (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id)));
    }

    [Theory]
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

        Assert.Equal(
            commands.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(command => ("DIKE0023", $"the body of command {command} ")),
            (await project.DiagnosticsAsync()).Select(diagnostic => (diagnostic.Id, Regex.Match(diagnostic.GetMessage(null), @"the body of command \w+ ").Value)).Order());
    }

    [Theory]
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
}
