using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Wire;
using static Dike.Node.Tests.Groups.Transactions.Transact;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>Transactions whose coordinator delegates the commit to the group of a busy key.</summary>
public sealed class LastAgentTests : FastWorld
{
    [Fact]
    public void Transact_ManyOnOneKeyOfAParticipant_AllButTheFirstCommitThereWithoutALock()
    {
        long since = World.Of("1").NowMs;
        Attempt[] all = [.. Enumerable.Range(1, 40).Select(token => World.Send(Append(token, $"1{token}", "2a", $"3{token}")))];

        World.RunUntil(() => all.All(sent => sent.IsAnswered));

        Assert.All(all, sent => Assert.Equal(CallStatus.Done, sent.Result.Status));
        Assert.InRange(World.Of("1").NowMs - since, 0, 600);
        Assert.Equal((39, 40), (World.Letters.Count(IsCommit), World.Tokens("2a").Length));
    }

    [Fact]
    public void Query_TheLastAgentHasCommitted_WaitsAtTheCoordinator()
    {
        Delegate(Append(7, "1a", "2a"), delivers: true);
        Assert.Equal([7], World.Tokens("2a"));

        Attempt query = World.Send(Calls.Query(Ledger.ReadTokens, "1a", timeoutMs: 60_000));
        World.Step();
        World.Holds = _ => false;

        Assert.Equal([7], Calls.Values(World.Await(query)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Transact_TheAnswerOfTheLastAgentIsLost_CommitsWithAllValuesInOrder(bool restarts)
    {
        Call call = AddWithValues("1a", "2a", "3a");
        Letter commit = Delegate(call, delivers: true);
        Array.ForEach(restarts ? ["1", "2"] : Array.Empty<string>(), RestartFromSnapshots);
        commit.Attempts.Clear();
        (World.Holds, World.Loses) = (_ => false, letter => letter.Said.Message is PreparePart);
        int asked = World.Letters.Count;
        World.RunUntil(() => World.Letters.Skip(asked).Count(letter => World.Loses(letter)) > 2);

        World.Loses = _ => false;

        Assert.Equal([1, 2, 3], ValuesOf(World.Call(call)));
        Assert.Equal([2, 4, 6], ValuesOf(World.Call(AddWithValues("1a", "2a", "3a"))));
    }

    [Fact]
    public void Transact_TheLastAgentDoesNotAnswer_AbortsOnlyOnceThatHasAbandonedIt()
    {
        Call call = Append(7, "1a", "2a");
        Letter commit = Delegate(call, delivers: false);
        (World.Holds, World.Loses) = (_ => false, letter => letter.Call.Key == "2a");
        World.RunUntil(() => World.Of("1").StuckTransactions.Count > 0);
        Assert.True(TableOf("1").IsLocked("1a"));

        World.Loses = letter => letter.Said.Message is FinishPart;

        Assert.Equal([CallStatus.Aborted, CallStatus.Aborted], [World.Call(call).Status, World.Call(commit.Call).Status]);
        AssertEndsWith([], "1a", "2a");
    }

    [Fact]
    public void Transact_TheLastAgentRejects_NothingIsAppliedAndItsDelegatesRunOnce()
    {
        Call call = Client.Send(Step(Ledger.Append, "1a", 7), Step(Ledger.RejectThen, "2a", 7), Step(Ledger.Append, "3a", 7));
        Delegate(call, delivers: true);

        AssertEndsWith([], "1a", "3a");
        Assert.Equal((CallStatus.Rejected, 1), (World.Call(call).Status, World.Of("2").Delegates.Count));
    }

    [Fact]
    public void Transact_TheRejectionOfTheLastAgentIsLostWithTheLeader_AbortsInsteadOfRunningItsDelegatesAgain()
    {
        Call call = Client.Send(Step(Ledger.Append, "1a", 7), Step(Ledger.RejectThen, "2a", 7));
        Delegate(call, delivers: true);

        RestartFromSnapshots("1");

        AssertEndsWith([], "1a");
        Assert.Equal((CallStatus.Aborted, 1), (World.Call(call).Status, World.Of("2").Delegates.Count));
    }

    [Fact]
    public void Transact_TheRejectionOfAnotherGroupIsLostWithTheLeader_AbortsInsteadOfRunningItsDelegatesAgain()
    {
        Call call = Client.Send(Step(Ledger.Append, "1a", 7), Step(Ledger.Append, "2a", 7), Step(Ledger.RejectThen, "3a", 7));
        World.Holds = _ => true;
        World.Send(call);
        AwaitLetter(letter => letter.Call.Key == "2a").End(new BusyVote(2, IsHot: true).ToResult(default));
        World.Holds = letter => !letter.Said.Id.IsAttempt && letter.Attempts.Count > 0;
        World.RunUntil(() => World.Of("3").Delegates.Count > 0);

        RestartFromSnapshots("1");

        AssertEndsWith([], "1a", "2a");
        Assert.Equal((CallStatus.Aborted, 1), (World.Call(call).Status, World.Of("3").Delegates.Count));
    }

    [Fact]
    public void Transact_TheLastAgentWaitsInADeadlock_RestartsInOrder()
    {
        Call first = Append(1, "1a", "2a", "3a");
        Delegate(first, delivers: false);
        World.Holds = letter => letter.Call.Key == "2a";
        World.Send(Append(2, "2a", "3a"));
        World.RunUntil(() => TableOf("3").Waiters.Count > 0);

        AssertEndsWith([2, 1], "2a", "3a");
        Assert.Equal(CallStatus.Done, World.Call(first).Status);
        Assert.Equal([1], World.Tokens("1a"));
    }

    [Fact]
    public void Commit_ItsValuesExceedWhatTheOthersHaveLeft_RejectsInsteadOfCommitting()
    {
        var part = (PreparePart)Delegate(AddWithValues("1a", "2a", "3a"), delivers: false).Said.Message;

        Assert.Equal(TransactionValues.MostBytes - 24, part.ValueRoom);
        Assert.Equal("transaction-values-too-large", World.Call(Client.Send(part with { ValueRoom = 11 }, "2a")).Code);
        Assert.Equal(0, Calls.Value(World.Call(Calls.Query(Ledger.Read, "2a"))));
    }

    [Fact]
    public void Transact_ACallerNamesOneGroupTwice_NothingIsApplied()
    {
        var part = new TransactionPart(AddressOf("1a"), [Step(Ledger.Append, "1a", 7)]);

        Assert.Equal(CallStatus.Aborted, World.Call(Client.Send(new BeginTransaction([part, part]))).Status);
        AssertEndsWith([], "1a");
    }

    [Fact]
    public void Transact_ARingIsGoneWithItsValuesAfterTheCommit_EndsAsApplied()
    {
        Call call = AddWithValues("1a", "2a");
        Delegate(call, delivers: true).End(StoredResult.Aborted(default, "no answer") with { Code = TransactionCall.GoneCode });

        CallResult result = World.Call(call);

        Assert.Equal((CallStatus.ContractMismatch, Outcome.Applied), (result.Status, result.Outcome));
        Assert.Equal(1, Calls.Value(World.Call(Calls.Query(Ledger.Read, "1a"))));
    }

    private static bool IsCommit(Letter letter) => letter.Said.Message.RunsLast;

    /// <summary>Has key 2a called busy, and holds the letter that commits, or only its answer.</summary>
    private Letter Delegate(Call call, bool delivers)
    {
        World.Holds = _ => true;
        World.Send(call);
        AwaitLetter(letter => letter.Call.Key == "2a").End(new BusyVote(2, IsHot: true).ToResult(default));
        World.Holds = letter => IsCommit(letter) && (!delivers || letter.Attempts.Count > 0);
        return AwaitLetter(IsCommit);
    }
}
