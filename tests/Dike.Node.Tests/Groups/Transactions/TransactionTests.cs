using System.Text;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;
using static Dike.Node.Tests.Groups.Transactions.Transact;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>Two-phase commit between whole groups, one situation at a time.</summary>
public sealed class TransactionTests
{
    private readonly GroupWorld _world = new(1, new GroupOptions { MaxAttemptBytes = 0 }, 3, 3, 1);
    private readonly Caller _caller;

    public TransactionTests() => _caller = _world.Groups[0].NewCaller();

    [Fact]
    public void Transact_SentTwice_IsAppliedOnceEverywhereAndLeavesNothing()
    {
        Call call = Append(7, "3a", "1a", "2a", "1a");

        Assert.Equal([CallStatus.Done, CallStatus.Done], [_world.Call(call).Status, _world.Call(call).Status]);

        Assert.Equal([[7, 7], [7], [7]], [_world.Tokens("1a"), _world.Tokens("2a"), _world.Tokens("3a")]);
        _world.RunUntil(() => _world.IsQuiet);
        Assert.Equal(["Prepare 2a", "Prepare 3a", "Finish 2a", "Finish 3a"], _world.Letters.Select(letter => $"{letter.Said.Message.Kind} {letter.Call.Key}"));
    }

    [Theory]
    [InlineData(Ledger.AddThenReject, "1b", "refused")]
    [InlineData(Ledger.AddThenReject, "3a", "refused")]
    [InlineData(Ledger.AddThenThrow, "3a", "System.InvalidOperationException")]
    [InlineData(Ledger.AddFrom, "2a", "System.NotSupportedException")]
    [InlineData(Ledger.Poison, "2a", "System.NotSupportedException")]
    public void Transact_OneCommandRefuses_NoneIsAppliedAndItIsNamed(uint method, string key, string code)
    {
        CallResult result = _world.Call(_caller.Send(Step(Ledger.Append, "1a", 7), Step(Ledger.Append, "2a", 7), Step(method, key, 7)));

        Assert.Equal((Outcome.Refused, code), (result.Outcome, result.Code));
        Assert.Equal($"Ledger.{LedgerContract.PerKey.Find(method)!.Name} of key '{key}'", Encoding.UTF8.GetString(result.Value.Span));
        Assert.Empty(_world.Tokens("1a").Concat(_world.Tokens("2a")).Concat(_world.Tokens(key)));
        Assert.DoesNotContain(_world.Letters, letter => letter.Said.Message is AskCoordinator);
    }

    [Fact]
    public void Transact_AGroupDoesNotAnswer_IsAbortedAndItsLateRequestRunsNothing()
    {
        _world.Loses = letter => letter is { Said.Message: PreparePart, Call.Key: "3a" };

        Assert.Equal(CallStatus.Aborted, _world.Call(Append(7, "1a", "2a", "3a")).Status);
        _world.RunUntil(() => _world.IsQuiet);

        Assert.Equal(CallStatus.Aborted, _world.Call(_world.Letters[1].Call).Status);
        Assert.Empty(_world.Tokens("1a").Concat(_world.Tokens("2a")).Concat(_world.Tokens("3a")));
    }

    [Fact]
    public void Transact_ALaterOneOfTheSameGroupsIsFinishedFirst_TheEarlierCommitsToo()
    {
        _world.Holds = letter => letter.Call.Key == "2a";
        Attempt earlier = _world.Send(Append(1, "1a", "2a"));
        _world.Call(Append(2, "1b", "2b"));
        Assert.Equal([2], _world.Tokens("2b"));

        _world.Holds = _ => false;

        Assert.Equal(CallStatus.Done, _world.Await(earlier).Status);
    }

    [Fact]
    public void Transact_TheDisksOfTheCoordinatorAreFull_ItLogsNothingUntilThereIsSpace()
    {
        _world.Holds = _ => true;
        Attempt transaction = _world.Send(Append(7, "1a", "2a"));
        _world.RunUntil(() => _world.Letters.Count > 0);
        HarnessNode leader = _world.Groups[0].Leader!;
        (Paxos.Slot before, leader.HasSpace, _world.Holds) = (leader.Core.Log.Replica.Decided, false, _ => false);

        _world.RunUntil(() => _world.Letters.Any(letter => letter is { Said.Message: AskCoordinator, HasEnded: true }));
        Assert.Equal((before, false), (leader.Core.Log.Replica.Decided, transaction.IsAnswered));

        leader.HasSpace = true;
        Assert.Equal(CallStatus.Done, _world.Await(transaction).Status);
        Assert.Equal([7], _world.Tokens("2a"));
    }

    /// <summary>If its clock is too slow, a successor may have committed the transaction, and "unknown" would abort one part of it.</summary>
    [Fact]
    public void Ask_CutOffLeaderWithALeaseHasNotSeenTheTransaction_DoesNotCallItAborted()
    {
        GroupHarness group = _world.Groups[0];
        HarnessNode leader = group.ElectLeader();
        Call ask = _caller.Send(new AskCoordinator(new TransactionId(1, group.UtcTicks, 1_000)));
        Assert.Equal([0], group.CallAt(leader, ask).Value.ToArray());
        Assert.True(leader.Core.View.HoldsLease);

        group.Isolate(leader, unnoticed: true);

        Assert.NotEqual(CallStatus.Done, group.CallAt(leader, ask with { TimeoutMs = 200 }).Status);
    }

    [Fact]
    public void Transact_TheAbortIsLost_TheParticipantAsks()
    {
        _world.Loses = letter => letter.Said.Message is FinishPart;

        _world.Call(_caller.Send(Step(Ledger.Append, "1a", 7), Step(Ledger.Append, "2a", 7), Step(Ledger.AddThenReject, "3a", 7)));

        Assert.Empty(_world.Tokens("2a"));
        Assert.Contains(_world.Letters, letter => letter.Said.Message is AskCoordinator);
    }

    [Fact]
    public void Transact_TheCommitDoesNotArrive_QueriesAndCommandsWaitAndBothSidesSaySo()
    {
        _world.Loses = letter => letter.Said.Message is not PreparePart;
        Assert.Equal(CallStatus.Done, _world.Call(Append(7, "1a", "2a")).Status);
        Attempt[] waiting =
        [
            _world.Send(Calls.Query(Ledger.ReadTokens, "2a", timeoutMs: 60_000)),
            _world.Send(Calls.Query(0, "2b", timeoutMs: 60_000) with { Scan = new Scan(ScanKind.Count) }),
            _world.Send(_caller.Command(Ledger.Append, 8, "2a", 60_000)),
        ];

        _world.RunUntil(() => _world.Letters.Count > 8);

        Assert.DoesNotContain(waiting, attempt => attempt.IsAnswered);
        Assert.Empty(_world.Tokens("2b"));
        Assert.Empty(Calls.Values(_world.Call(Calls.Query(Ledger.ReadTokens, "2a", Consistency.Stale))));
        Assert.Contains("key '2a'", Assert.Single(_world.Groups[0].StuckTransactions), StringComparison.Ordinal);
        Assert.Contains("key '1a'", Assert.Single(_world.Groups[1].StuckTransactions), StringComparison.Ordinal);

        _world.Loses = _ => false;
        Assert.Equal(7, Calls.Values(_world.Await(waiting[0]))[0]);
        Assert.Equal([1, 2], waiting[1..].Select(attempt => Calls.Value(_world.Await(attempt))));
    }

    /// <summary>The log is cut behind the votes, so nothing but the snapshots knows of the transaction and of who waits for it.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Transact_AllNodesStartFromSnapshotsInItsMiddle_ItIsCommittedAndWhoWaitedRuns(bool isDecided)
    {
        _world.Holds = letter => isDecided ? letter.Said.Message is FinishPart : letter.Call.Key == "3a";
        Call call = Append(7, "1a", "2a", "3a");
        _world.Send(call);
        _world.RunUntil(() => _world.Letters.Any(letter => _world.Holds(letter)));
        Call behind = _caller.Command(Ledger.Append, 8, "2a", 60_000);
        _world.Send(behind);
        _world.Step();
        foreach (GroupHarness group in _world.Groups[..2])
        {
            Assert.All(group.Nodes, node => Assert.Null(node.TakeSnapshot()));
            group.RunUntil(() => group.Nodes.All(node => node.Core.Log.Replica.Snapshot?.Slot == node.Core.AppliedRing.Applied));
            Array.ForEach(group.Nodes, group.Crash);
            Array.ForEach(group.Nodes, group.Start);
        }

        _world.Holds = _ => false;

        Assert.Equal([(1, 0), (1, 1)], _world.Groups[..2].Select(group => group.Nodes[0].Restored!.Value));
        Assert.Equal(CallStatus.Done, _world.Call(call).Status);
        Assert.Equal(2, Calls.Value(_world.Call(behind)));
        Assert.Equal([[7], [7, 8], [7]], [_world.Tokens("1a"), _world.Tokens("2a"), _world.Tokens("3a")]);
    }

    [Fact]
    public void Transact_ManyOnTheSameKeysInBothOrders_AllCommitInTheOrderOfTheirArrival()
    {
        Attempt[] all = [.. Enumerable.Range(1, 8).Select(token => _world.Send(token % 2 == 0 ? Append(token, "1a", "2a") : Append(token, "2a", "1b", "1a")))];

        Assert.All(all, attempt => Assert.Equal(CallStatus.Done, _world.Await(attempt).Status));
        Assert.Equal(Enumerable.Range(1, 8).Select(token => (long)token), _world.Tokens("2a"));
    }

    /// <summary>Each of the others needs one key, and would take it whenever the other one is held.</summary>
    [Fact]
    public void Transact_OneWaitsForTwoKeys_ThoseBehindItDoNotPassIt()
    {
        _world.Holds = _ => true;
        Attempt[] all = [_world.Send(Append(1, "1a", "2a")), _world.Send(Append(2, "1a", "1b")), _world.Send(Append(3, "1b", "3a"))];
        _world.RunUntil(() => _world.Letters.Count > 0);
        _world.Holds = _ => false;

        Array.ForEach(all, attempt => _world.Await(attempt));

        Assert.Equal([2, 3], _world.Tokens("1b"));
    }

    [Fact]
    public void Transact_OthersHoldItsKeyForLong_IsAbortedWithoutItsTurn()
    {
        _world.Holds = _ => true;
        _world.Send(Append(1, "1a", "2a"));
        Attempt behind = _world.Send(Append(2, "1a", "2a"));
        long sent = _world.Groups[0].NowMs;

        Assert.Equal(CallStatus.Aborted, _world.Await(behind).Status);
        Assert.InRange(_world.Groups[0].NowMs - sent, 2_000, 2_200);
        Attempt next = _world.Send(Append(3, "1a", "2a"));
        _world.Holds = _ => false;
        _world.Await(next);
        Assert.Equal([1, 3], _world.Tokens("2a"));
    }

    [Fact]
    public void Transact_WhatWaitsForItFillsTheLimit_TheCommitIsTakenAllTheSame()
    {
        var world = new GroupWorld(1, new GroupOptions { MaxInFlight = 2, MaxAttemptBytes = 0 }, 1, 1)
        {
            Holds = letter => letter.Said.Message is FinishPart,
        };
        world.Call(Append(7, "1a", "2a"));
        Attempt[] queries = [.. Enumerable.Range(0, 3).Select(_ => world.Send(Calls.Query(Ledger.ReadTokens, "2a", timeoutMs: 600_000)))];
        Assert.Equal(CallStatus.Overloaded, queries[2].Result.Status);

        world.Holds = _ => false;

        Assert.Equal([7], Calls.Values(world.Await(queries[0])));
    }

    [Fact]
    public void Transact_ACommandWithADelegateWaitsForIt_ItsCallerGetsTheComputedValue()
    {
        Attempt transaction = _world.Send(_caller.Send(Step(Ledger.Add, "1a", 4), Step(Ledger.Add, "2a", 1)));
        Attempt command = _world.Send(_caller.Command(Ledger.AddFrom, 1, "1a"));

        _world.RunUntil(() => _world.Groups[0].Delegates.Count > 0);
        _world.Groups[0].RunDelegates();

        Assert.Equal((CallStatus.Done, 50), (transaction.Result.Status, Calls.Value(command.Result)));
    }

    [Fact]
    public void Transact_ATimerOfALockedKeyIsDue_RunsBehindTheCommitAndIsNotProposedBefore()
    {
        _world.Call(_caller.Command(Ledger.AppendLater, 1, "1a"));
        _world.Holds = _ => true;
        Attempt transaction = _world.Send(Append(700, "1a", "2a"));
        _world.Step();
        RingCore leader = _world.Groups[0].Leader!.Core;
        (long due, Paxos.Slot applied) = (_world.Groups[0].NowMs + 2_000, leader.AppliedRing.Applied);

        _world.RunUntil(() => _world.Groups[0].NowMs > due);
        Assert.Equal(applied, leader.AppliedRing.Applied);
        _world.Holds = _ => false;
        _world.Await(transaction);
        _world.RunUntil(() => _world.IsQuiet);

        Assert.Equal([700, applied.Value - 1], _world.Tokens("1a"));
    }

    [Fact]
    public void Submit_WhatNoClientSends_GetsNoSlot()
    {
        var id = new TransactionId(2, 1, 1);
        Call right = Append(1, "1a");
        Call[] wrong =
        [
            _caller.Send(new DecideTransaction(id, StoredResult.Done(default, default))),
            _caller.Send(new ResumeWaiter(1)),
            _caller.Send(new BeginTransaction([])),
            _caller.Send(new BeginTransaction([new TransactionPart(AddressOf("1a"), [])])),
            _caller.Send(Step(99, "1a")),
            _caller.Send(Step(Ledger.Read, "1a")),
            _caller.Send(Step(Ledger.Add, "1a", 1), Step(TransactionPart.Tag, "2a")),
            _caller.Send([.. Enumerable.Repeat(Step(Ledger.Add, "1a", 1), TransactionStep.MaxCount + 1)]),
            right with { IsQuery = true, CommandId = CommandId.None },
            right with { CommandId = new CommandId(0, 1, 1) },
            .. Enumerable.Range(0, right.Arguments.Length).Select(length => right with { Arguments = right.Arguments[..length] }),
        ];

        Assert.All(wrong.Select(_world.Call), result => Assert.Equal((CallStatus.ContractMismatch, Outcome.NotApplied), (result.Status, result.Outcome)));
    }

    [Fact]
    public void Skip_TheSlotOfADecision_IsRefusedAndThatOfAPartIsNamed()
    {
        _world.Call(Append(7, "1a", "3a"));
        _world.RunUntil(() => _world.IsQuiet);
        RingCore participant = _world.Groups[2].Leader!.Core;

        Assert.Contains(
            "the decision of a transaction", participant.Log.Orders.See(participant.AppliedRing.Applied).Obstacle, StringComparison.Ordinal);
        Assert.Matches("^a transaction with Ledger.Append on key '3a'",
            participant.Log.Orders.See(new Paxos.Slot(participant.AppliedRing.Applied.Value - 1)).Holds);
        Assert.Null(participant.Log.Orders.See(new Paxos.Slot(participant.AppliedRing.Applied.Value - 1)).Obstacle);
    }

    private Call Append(long token, params string[] keys) => _caller.Send([.. keys.Select(key => Step(Ledger.Append, key, token))]);
}
