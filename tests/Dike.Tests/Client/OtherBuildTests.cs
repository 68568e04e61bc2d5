using Dike.Client;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Tests.Client;

/// <summary>Node "a" has another build than the client.</summary>
public sealed class OtherBuildTests
{
    private const string Head = "Counter machine | key | 1 | 1\n";
    private const string Own = Head + "Counter command Add | 00000001 | (n: Byte) | Int32\n";

    private static readonly KeyedRequest Add = FakeShell.Command() with { Schema = MachineSchema.Parse(Own, "Counter") };

    [Theory]
    [InlineData("b")]
    [InlineData(null)]
    public void FollowerLacksTheCommand_TheCallWaitsForTheOthers(string? leader)
    {
        RoutingTable table = FakeShell.Table(leader, 1, "a", "b");
        var shell = new FakeShell("a") { Contracts = { ["a:1"] = Head, ["b:1"] = Own }, Dead = { "b:1" } };
        long id = Begin(shell, table);

        shell.Advance(TimeSpan.FromSeconds(1), table);
        shell.Dead.Clear();
        shell.Advance(TimeSpan.FromSeconds(3), table);
        shell.Answer("b", shell.TakeCall("b"), CallStatus.Done);

        Assert.Null(shell.Ended[id].Error);
    }

    [Fact]
    public void LeaderLacksTheCommand_TheCallFailsBeforeItsDeadline()
    {
        RoutingTable table = FakeShell.Table("a", 1, "a", "b");
        var shell = new FakeShell("a") { Contracts = { ["a:1"] = Head }, Dead = { "b:1" } };
        long id = Begin(shell, table);

        shell.Advance(TimeSpan.FromSeconds(1), table);

        Assert.Equal(Outcome.NotApplied, shell.Error<ContractMismatchException>(id).Outcome);
    }

    [Fact]
    public void ResultDoesNotFit_TheCommandCountsAsApplied()
    {
        var shell = new FakeShell("a") { Contracts = { ["a:1"] = Head + "Counter command Add | 00000001 | (n: Int16) | Int64\n" } };
        long id = Begin(shell, FakeShell.Table("a", 1, "a"));
        Call call = shell.TakeCall("a");

        var answer = new CallResult(call.Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", CounterContract.ValueOf(long.MaxValue));
        shell.Core.OnFrame(shell.LinkOf("a:1"), answer, shell.Now);

        Assert.Equal(sizeof(short), call.Arguments.Length);
        Assert.Equal(Outcome.Applied, shell.Error<ContractMismatchException>(id).Outcome);
    }

    [Fact]
    public void ResultWithARecordedAddition_LosesThatMember()
    {
        const string Recorded =
            Head + "Counter command Add | 00000001 | (n: Byte) | {R}\nCounter type {R} | class\nCounter member {R}.B | 1 | Byte\n";
        var shell = new FakeShell("a") { Contracts = { ["a:1"] = Recorded + "Counter member {R}.A | 2 | Byte = default\n" } };
        long id = shell.Begin(Add with { Schema = MachineSchema.Parse(Recorded, "Counter") });
        shell.Settle(FakeShell.Table("a", 1, "a"));

        var answer = new CallResult(shell.TakeCall("a").Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", new byte[] { 2, 7, 9 });
        shell.Core.OnFrame(shell.LinkOf("a:1"), answer, shell.Now);

        Assert.Equal([1, 7], Assert.IsType<CallResult>(shell.Ended[id].Reply).Value.ToArray());
    }

    private static long Begin(FakeShell shell, RoutingTable table)
    {
        long id = shell.Begin(Add);
        shell.Settle(table);
        shell.Settle(table);
        return id;
    }
}
