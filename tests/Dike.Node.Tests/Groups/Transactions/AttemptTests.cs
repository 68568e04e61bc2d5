using Dike.Node.Replicated;
using Dike.Wire;
using static Dike.Node.Tests.Groups.Transactions.Transact;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>The fast path, in which the coordinator runs last.</summary>
public sealed class AttemptTests : FastWorld
{
    [Fact]
    public void Transact_NoConflict_AsksAllAtOnceAndTakesOneEntryAtTheCoordinator()
    {
        World.Holds = _ => true;
        Paxos.Slot before = World.Of("1").Leader!.Core.Log.Replica.Last;
        Call call = AddWithValues("1a", "2a", "3a");
        Attempt sent = World.Send(call);
        World.Step();
        Assert.Equal((2, before), (World.Letters.Count, World.Of("1").Leader!.Core.Log.Replica.Last));

        World.Holds = _ => false;

        Assert.Equal([1, 2, 3], ValuesOf(World.Await(sent)));
        Assert.Equal(before.Value + 1, sent.Result.Slot);
        Assert.Equal([1, 2, 3], ValuesOf(World.Call(call)));
        Assert.Equal(1, World.Of("2").Leader!.Core.AppliedRing.Sessions.Count);
    }

    [Fact]
    public void Transact_ManyOnOneKeyOfTheCoordinator_NeverLockItAndShareOneForget()
    {
        Paxos.Slot before = World.Of("1").Leader!.Core.Log.Replica.Last;
        Attempt[] all = [.. Enumerable.Range(1, 10).Select(token => World.Send(Append(token, "1a", $"2{token}")))];

        World.RunUntil(() => TableOf("1").IsLocked("1a") || World.IsQuiet);

        Assert.All(all, sent => Assert.Equal(CallStatus.Done, sent.Result.Status));
        Assert.Equal(before + 11, World.Of("1").Leader!.Core.Log.Replica.Last);
    }

    [Fact]
    public void Transact_ItsOwnKeyIsHotAndAnotherIsTakenOnce_TriesAgainInsteadOfLocking()
    {
        Attempt[] all = [.. Enumerable.Range(1, 12).Select(token => World.Send(Append(token, "1a", $"2{token % 11}")))];

        World.RunUntil(() => all.All(sent => sent.IsAnswered));

        Assert.Equal([1, 12], World.Tokens("21"));
        Assert.All(World.Letters, letter => Assert.True(letter.Said.Id.IsAttempt));
    }

    [Fact]
    public void Transact_ManyWithinOneGroupWaitForALock_RunInOneRound()
    {
        World.Holds = letter => letter.Said.Message is not PreparePart;
        World.Call(Append(1, "1a", "2a"));
        Attempt[] all = [.. Enumerable.Range(2, 5).Select(token => World.Send(Append(token, "2a", "2b")))];
        World.Step();

        AssertEndsWith([1, 2, 3, 4, 5, 6], "2a");
        Assert.Equal(5, World.Of("2").Leader!.Core.Log.Replica.BatchAt(new Paxos.Slot(all[0].Result.Slot))?.Count);
    }

    [Theory]
    [InlineData(Ledger.AddThenReject, "1b", true, 0)]
    [InlineData(Ledger.AddThenReject, "3a", true, 0)]
    [InlineData(Ledger.RejectThen, "1b", true, 1)]
    [InlineData(Ledger.RejectThen, "3a", false, 1)]
    [InlineData(Ledger.AddThenThrow, "3a", false, 0)]
    public void Transact_OneCommandRefuses_FreesAllKeysAndRunsItsDelegatesOnce(uint method, string key, bool staysFast, int delegates)
    {
        CallResult result = World.Call(Client.Send(Step(Ledger.Append, "1a", 7), Step(Ledger.Append, "2a", 7), Step(method, key, 7)));

        Assert.Equal(method == Ledger.AddThenThrow ? CallStatus.Failed : CallStatus.Rejected, result.Status);
        AssertEndsWith([], "1a", "2a");
        Assert.Equal((staysFast, delegates), (World.Letters.All(letter => letter.Said.Id.IsAttempt), World.Of(key).Delegates.Count));
        Assert.DoesNotContain(World.Letters, letter => letter.Said.Message is AbandonTransaction);
    }

    [Fact]
    public void Transact_TheVoteArrivesAfterTheParticipantHasGivenUp_StartsOver()
    {
        World.Holds = letter => letter.Said.Message is PreparePart { Id.IsAttempt: true } && letter.Attempts.Count > 0;
        Attempt sent = World.Send(Append(7, "1a", "2a"));
        AwaitLetter(letter => letter is { Said.Message: AbandonTransaction, HasEnded: true });
        World.RunUntil(() => TableOf("2").IsIdle);

        AssertEndsWith([7], "1a", "2a");
        Assert.Equal(CallStatus.Done, sent.Result.Status);
    }

    [Fact]
    public void Transact_TheLeaderDiesWithItsVotes_TheParticipantFreesItsKey()
    {
        World.Holds = letter => letter.Attempts.Count > 0;
        World.Send(Append(7, "1a", "2a"));
        World.RunUntil(() => TableOf("2").IsLocked("2a"));

        RestartFromSnapshots("1");

        AssertEndsWith([], "1a", "2a");
    }

    [Fact]
    public void Transact_TheCommitDoesNotArrive_TheParticipantKeepsItsPartThroughRestarts()
    {
        World.Loses = letter => letter.Said.Message is FinishPart;
        Assert.Equal(CallStatus.Done, World.Call(Append(7, "1a", "2a")).Status);
        RestartFromSnapshots("1");
        RestartFromSnapshots("2");
        AwaitLetter(letter => letter is { Said.Message: AbandonTransaction, HasEnded: true });

        AssertEndsWith([7], "1a", "2a");
        Assert.Equal(CallStatus.Aborted, World.Call(World.Letters[0].Call).Status);
    }

    [Theory]
    [InlineData("2a", true)]
    [InlineData("2b", false)]
    public void Transact_ItsVotesWaitForALock_AreDroppedOnlyIfTheHolderNeedsTheirKey(string key, bool isDropped)
    {
        // The first loses its attempt, and so locks 1a.
        World.Loses = letter => letter == World.Letters[0];
        World.Holds = letter => !letter.Said.Id.IsAttempt;
        World.Send(Append(1, "1a", "2a"));
        World.RunUntil(() => TableOf("1").IsLocked("1a"));
        Attempt second = World.Send(Append(2, "1a", key));
        World.RunUntil(() => TableOf("1").Waiters.Any(waiter => waiter.Attempt is not null));
        long since = World.Of("1").NowMs;

        World.Holds = _ => false;

        Assert.Equal(CallStatus.Done, World.Await(second).Status);
        Assert.InRange(World.Of("1").NowMs - since, 0, 800);
        AssertEndsWith([1, 2], "1a");
        Assert.Equal(isDropped ? [1, 2] : [2], World.Tokens(key));
        Assert.Equal(isDropped, World.Letters.Any(letter => letter.Said.Message is AbandonTransaction));
    }

    [Theory]
    [InlineData("query")]
    [InlineData("command")]
    [InlineData("tick")]
    public void Finish_InABusyGroup_WaitsForWhatComesNext(string next)
    {
        GroupHarness group = World.Of("2");
        TransactionId[] ids = [new(~1, 1, 1), new(~1, 2, 1)];
        foreach (TransactionId id in ids)
        {
            World.Send(Client.Send(new PreparePart(id, ids[0], default, AddressOf("1a"), [Step(Ledger.Append, $"2{id.Time}", 7)]), "2"));
        }

        group.Settle();
        Attempt finish = World.Send(Client.Send(new FinishPart(ids[0], ids[0], IsCommitted: true), "2"));
        group.Settle();
        Assert.False(finish.IsAnswered);

        if (next == "tick")
        {
            group.TickAll();
        }
        else
        {
            World.Send(next == "query" ? Calls.Query(Ledger.ReadTokens, "21") : Client.Command(Ledger.Add, 1, "2z"));
        }

        group.Settle();
        Assert.Equal(CallStatus.Done, finish.Result.Status);
    }

    [Fact]
    public void Submit_ACallerBringsAPlanOrHasNoSession_IsRefused()
    {
        Call planned = Client.Send(Begin(Step(Ledger.Add, "1a", 1), Step(Ledger.Add, "2a", 1)) with { Plan = new Delegation(0, 2) });

        Assert.Equal(CallStatus.ContractMismatch, World.Call(planned).Status);
        Assert.Equal(CallStatus.ContractMismatch, World.Call(Append(7, "1a", "2a") with { CommandId = new CommandId(0, 1, 99) }).Status);
    }
}
