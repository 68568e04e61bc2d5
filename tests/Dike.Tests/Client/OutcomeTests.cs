using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

/// <summary>What errors claim about their command, and about the use of a retry.</summary>
public sealed class OutcomeTests
{
    private static readonly CommandId Id = new(FakeShell.NodeTicks, 5, 1);
    private static readonly RoutingTable One = FakeShell.Table("a", 1, "a");

    [Theory]
    [InlineData("Overloaded", typeof(DikeOverloadedException))]
    [InlineData("NoQuorum", typeof(DikeUnavailableException))]
    [InlineData("NotLeader", typeof(DikeUnavailableException))]
    [InlineData("Expired", typeof(DikeUnavailableException))]
    [InlineData("ContractMismatch", typeof(ContractMismatchException))]
    public void Refusal_BeforeTheLog_IsUnknownOnlyUnderASuppliedId(string status, Type expected)
    {
        DikeException retry = AnswerAlways(FakeShell.Command(Id), Enum.Parse<CallStatus>(status));

        Assert.IsType(expected, retry);
        AssertUnknown(retry);
        Assert.Equal(Outcome.NotApplied, AnswerAlways(FakeShell.Command(), Enum.Parse<CallStatus>(status)).Outcome);
    }

    [Fact]
    public void Retry_NeverSent_IsUnknown()
    {
        var full = new FakeShell(1, "a");
        long waiting = full.Begin(FakeShell.Command(Id));
        AssertUnknown(full.Error<DikeOverloadedException>(full.Begin(FakeShell.Command(Id))));
        full.Core.Cancel(waiting, CancellationToken.None);
        Assert.Equal(Outcome.Unknown, full.Error<DikeCanceledException>(waiting).Outcome);

        AssertUnknown(AnswerAlways(FakeShell.Command(Id) with { Ring = "missing" }, CallStatus.Done));
        AssertUnknown(AnswerAlways(FakeShell.Command(Id) with { Machine = "Other" }, CallStatus.Done));
    }

    [Fact]
    public void Aborted_UnderASuppliedId_IsRefusedAndNotTransient()
    {
        DikeException error = AnswerAlways(FakeShell.Command(Id), CallStatus.Aborted);

        Assert.Equal((Outcome.Refused, false), (error.Outcome, error.IsTransient));
        Assert.True(AnswerAlways(FakeShell.Command(), CallStatus.Aborted).IsTransient);
    }

    [Fact]
    public void Query_AnswerIsTooLarge_IsNotApplied()
    {
        DikeException error = AnswerAlways(FakeShell.Query(), CallStatus.ReplyFailed, outcome: Outcome.Applied);

        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.DoesNotContain("was applied", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(CallResult.HaltedCode, false)]
    public void Unavailable_IsTransientUnlessEveryMemberNeedsAnOperator(string code, bool isTransient) =>
        Assert.Equal(isTransient, AnswerAlways(FakeShell.Command(), CallStatus.NoQuorum, code).IsTransient);

    [Theory]
    [InlineData("node 'a' belongs to no cluster yet; ask again later", false, true)]
    [InlineData("node 'a' belongs to no cluster yet; ask again later", true, true)]
    [InlineData("node 'a' belongs to another cluster", false, false)]
    [InlineData("node 'a' belongs to another cluster", true, false)]
    public void Handshake_IsRefused_IsTransientOnlyDuringBootstrap(string reason, bool knowsRoutes, bool isTransient)
    {
        FakeShell shell = knowsRoutes ? ClientCoreTests.Ready(One) : new FakeShell("a");
        if (knowsRoutes)
        {
            shell.Down("a");
        }

        long id = shell.Begin(FakeShell.Command(Id));
        while (!shell.Ended.ContainsKey(id))
        {
            if (shell.Connects.Remove("a:1"))
            {
                shell.Core.OnConnected(shell.LinkOf("a:1"), shell.Now);
                shell.Core.OnFrame(shell.LinkOf("a:1"), new Refused(reason), shell.Now);
            }

            shell.Advance(TimeSpan.FromMilliseconds(50));
        }

        var error = (DikeException)shell.Ended[id].Error!;
        Assert.Equal(isTransient, error.IsTransient);
        AssertUnknown(error);
    }

    [Fact]
    public void OneSeedDeniesTheClient_WhileAnotherWaitsForIt_IsUnavailable()
    {
        var shell = new FakeShell("a", "b");
        var reasons = new Dictionary<string, string> { ["a:1"] = "no cluster yet" + Refused.AskLater, ["b:1"] = Refused.Denied + "wrong token" };

        long id = shell.Begin(FakeShell.Command());
        while (!shell.Ended.ContainsKey(id))
        {
            foreach ((string address, string reason) in reasons.Where(one => shell.Connects.Remove(one.Key)))
            {
                shell.Core.OnConnected(shell.LinkOf(address), shell.Now);
                shell.Core.OnFrame(shell.LinkOf(address), new Refused(reason), shell.Now);
            }

            shell.Advance(TimeSpan.FromMilliseconds(50));
        }

        DikeUnavailableException error = shell.Error<DikeUnavailableException>(id);
        Assert.True(error.IsTransient);
        Assert.Contains("wrong token", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Answer_RepeatedlyAboveTheClientsFrameLimit_IsNotTransient(int times, bool isTransient)
    {
        FakeShell shell = ClientCoreTests.Ready(One);
        long id = shell.Begin(FakeShell.Query());
        for (int time = 0; time < times; time++)
        {
            shell.TakeCall("a");
            shell.Core.OnDown(shell.LinkOf("a:1"), "the frame is too large", shell.Now, isUnreadable: true);
            shell.Advance(TimeSpan.FromSeconds(0.5), One);
        }

        shell.Advance(TimeSpan.FromSeconds(5), One);

        Assert.Equal(isTransient, shell.Error<DikeTimeoutException>(id).IsTransient);
    }

    private static void AssertUnknown(DikeException error)
    {
        Assert.Equal((Outcome.Unknown, Id), (error.Outcome, error.CommandId));
        Assert.DoesNotContain("never will be", error.Message, StringComparison.Ordinal);
    }

    private static DikeException AnswerAlways(KeyedRequest request, CallStatus status, string code = "", Outcome outcome = Outcome.NotApplied)
    {
        FakeShell shell = ClientCoreTests.Ready(One);
        long id = shell.Begin(request);
        while (!shell.Ended.ContainsKey(id))
        {
            if (shell.Sent.Exists(sent => sent.Frame is Call))
            {
                shell.Answer("a", shell.TakeCall("a"), status, code: code, outcome: outcome);
            }

            shell.Advance(TimeSpan.FromMilliseconds(1), One);
        }

        return (DikeException)shell.Ended[id].Error!;
    }
}
