using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;
using static Dike.Node.Tests.Groups.Transactions.Transact;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>Entries about transactions as the log of group 1 may hold them: whoever proposed them, however late and however often.</summary>
public sealed class TransactionApplyTests
{
    private static readonly long Start = TimeSpan.FromDays(1).Ticks;
    private static readonly Holder Self = new(100, 1);
    private static readonly TransactionId First = new(9, 5, 1);
    private static readonly TransactionId Second = new(9, 5, 2);
    private readonly GroupOutputs _outputs = new();
    private readonly List<AppliedCommand> _applied = [];
    private readonly Caller _caller = new(Start, 1);
    private AppliedRing _applier = Make(new MachineType<Ledger>());
    private TimeSpan _passed;

    private TransactionTable Table => _applier.Transactions;

    [Fact]
    public void Prepare_AgainBeforeAndBehindTheCommit_RunsOnce()
    {
        PreparePart part = Part(First, Step(Ledger.Append, "1a", 7));

        Assert.Equal([CallStatus.Done, CallStatus.Done], [Send(part).Status, Send(part).Status]);
        Assert.Null(_applier.States.Find("1a"));
        Finish(First, true);
        Assert.Equal(CallStatus.Aborted, Send(part).Status);
        Finish(First, true);

        Assert.Equal([7], State("1a").Tokens);
        Assert.True(Table.IsIdle);
    }

    [Fact]
    public void Finish_TheCoordinatorHasDecidedAllBeforeOne_NoTombstoneOfThoseIsKeptAndNoneRuns()
    {
        Finish(First, false);
        Finish(Second, false);
        Finish(First with { Group = 8 }, false);

        Send(new FinishPart(First, Second, false));
        Finish(First, false);

        Assert.Equal([First with { Group = 8 }, Second], Table.Tombstones.Finished);
        Assert.All([First, Second], id => Assert.Equal(CallStatus.Aborted, Send(Part(id, Step(Ledger.Append, "1a", 7))).Status));
    }

    [Fact]
    public void Decide_TwoLeadersDiffer_TheFirstCounts()
    {
        Call call = _caller.Send(Step(Ledger.Append, "1a", 7), Step(Ledger.Append, "2a", 7));
        Apply(LogEntry.Command(call, Self));
        TransactionId id = Table.Prepared.Single().Id;

        Propose(new ForgetTransaction(id));
        Finish(id, false);
        Assert.Equal(CallStatus.Aborted, Send(Part(id, Step(Ledger.Append, "1b", 7))).Status);
        Propose(new DecideTransaction(id, StoredResult.Done(Slot.None, default)));
        Propose(new DecideTransaction(id, StoredResult.Aborted(Slot.None, "late")));

        Assert.Equal(CallStatus.Done, Apply(LogEntry.Command(call, Self)).Status);
        Assert.Equal([7], State("1a").Tokens);
        Assert.Single(Table.Prepared);
    }

    /// <summary>Told without the print of its command, a repetition would hear that its id is another's, and that it was not applied.</summary>
    [Fact]
    public void Decide_TheSessionHasExpired_CommitsAndTellsNobody()
    {
        Send(Begin(Step(Ledger.Append, "1a", 7), Step(Ledger.Append, "2a", 7)));
        _passed = TimeSpan.FromHours(2);

        Propose(new DecideTransaction(Table.Prepared.Single().Id, StoredResult.Done(Slot.None, default)));

        Assert.Single(_applied);
        Assert.Equal([7], State("1a").Tokens);
    }

    [Fact]
    public void Prepare_ItsSlotIsSkipped_ARepetitionDoesNotRunEither()
    {
        _applier.Skipped.Learn(Slot.First, new Slot(9), Slot.None);
        PreparePart part = Part(First, Step(Ledger.Exhaust, "1a", 7));

        Assert.Equal([CallStatus.Rejected, CallStatus.Aborted], [Send(part).Status, Send(part).Status]);
    }

    [Fact]
    public void Resume_TooEarlyAndTooOften_RunsOnceAndCanBeUndoneLater()
    {
        _applier = Make(new MachineType<BlockingQueue>());
        Command("Enqueue", 1);
        Send(Part(First, QueueStep("Enqueue", 2)));
        var resume = new ResumeWaiter(Command("Enqueue", 3).Slot);

        Propose(resume);
        Finish(First, true);
        Propose(resume);
        Propose(resume);
        Command("EnqueueAndThrow", 4);

        Assert.Equal([1, 2, 3], Enumerable.Range(0, 3).Select(_ => BitConverter.ToInt64(Command("Dequeue").Value.Span)));
        Assert.True(Command("Dequeue").IsDeferred);
    }

    [Fact]
    public void Resume_TheSessionHasExpired_RunsAllTheSame()
    {
        Send(Part(First, Step(Ledger.Append, "1a", 7)));
        long slot = Apply(LogEntry.Command(_caller.Command(Ledger.Append, 8, "1a"), Self)).Slot;
        _passed = TimeSpan.FromHours(2);

        Propose(new FinishPart(First, First, false));
        Propose(new ResumeWaiter(slot));

        Assert.Equal([8], State("1a").Tokens);
    }

    [Theory]
    [InlineData(TransactionTable.MostWaiters, 8)]
    [InlineData(2, TransactionTable.MostWaitingBytes / 2)]
    public void Apply_TheQueueIsFull_TheCommandIsAborted(int fit, int bytes)
    {
        Send(Part(First, Step(Ledger.Append, "1a", 7)));

        CallStatus[] all = [.. Enumerable.Range(0, fit + 1).Select(_ => Apply(LogEntry.Command(_caller.Command(Ledger.Append, 8, "1a") with { Arguments = new byte[bytes] }, Self)).Status)];

        Assert.Equal([.. Enumerable.Repeat(CallStatus.Waiting, fit), CallStatus.Aborted], all);
    }

    [Fact]
    public void Prepare_AsManyAsAllowedArePrepared_IsAborted()
    {
        CallStatus[] all = [.. Enumerable.Range(1, TransactionTable.MostPrepared + 1).Select(number => Send(Part(First with { Slot = number }, Step(Ledger.Add, $"1-{number}", 1))).Status)];

        Assert.Equal([.. Enumerable.Repeat(CallStatus.Done, TransactionTable.MostPrepared), CallStatus.Aborted], all);
    }

    [Fact]
    public void Prepare_OneStatePerPartition_LocksAllKeys()
    {
        _applier = Make(new MachineType<SharedLedger>());
        Send(Part(First, Step(Ledger.Append, "1a", 7), Step(Ledger.Append, "1b", 8)));

        Assert.Equal(CallStatus.Waiting, Apply(LogEntry.Command(_caller.Command(Ledger.Append, 9, "1c"), Self)).Status);
        Finish(First, true);
        Assert.Equal([7, 8], ((SharedLedger)_applier.States.Find("1c")!).Ledger.Tokens);
    }

    [Fact]
    public void Begin_TwoCommandsDraw_GetDifferentNumbers()
    {
        Send(Begin(Step(Ledger.Draw, "1a"), Step(Ledger.Draw, "1b")));

        Assert.NotEqual(State("1a").Value, State("1b").Value);
    }

    [Theory]
    [InlineData(true, 0, 3)]
    [InlineData(false, 1, 1)]
    public void Finish_AKeyIsForgottenBetweenTimers_OnlyThoseBehindThatStay(bool isCommitted, int tokens, int seconds)
    {
        Send(Begin(Step(Ledger.AppendLater, "1a", 1), Step(Ledger.Append, "1a", 7), Step(Ledger.Append, "1b", 7)));
        TimerId before = _applier.Timers.All.Single().Id;
        Send(Part(First, Step(Ledger.AppendLater, "1a", 2), Step(Ledger.Forget, "1a"), Step(Ledger.AppendLater, "1a", 3), Step(Ledger.Forget, "1b")));
        _passed = TimeSpan.FromSeconds(1);
        Apply(LogEntry.FireTimer(before, Self));

        Finish(First, isCommitted);

        Assert.Equal((tokens, tokens + 1), (State("1a").Tokens.Count, _applier.States.Count));
        Assert.Equal(Start + TimeSpan.FromSeconds(seconds).Ticks, _applier.Timers.All.Single().Id.Due);
    }

    [Fact]
    public void Begin_MoreTimersThanTheGroupMayHaveWithThosePrepared_Fails()
    {
        Send(Part(First, Step(Ledger.AppendLater, "1b", 1)));

        Assert.Equal([CallStatus.Failed, CallStatus.Done], ((int[])[3, 2]).Select(count => Send(Begin([.. Enumerable.Repeat(Step(Ledger.AppendLater, "1a", 1), count)])).Status));
        Assert.Equal(CallStatus.Failed, Apply(LogEntry.Command(_caller.Command(Ledger.AppendLater, 1, "1c"), Self)).Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Finish_CommandsHaveDelegates_TheyRunWithTheCommitAlone(bool isCommitted)
    {
        Send(Part(First, Step(Ledger.AddThen, "1a", 1), Step(Ledger.AddThen, "1b", 1)));
        Apply(LogEntry.Command(_caller.Send(Part(Second, Step(Ledger.AddThen, "1c", 1))), new Holder(101, 1)));
        Assert.Empty(_outputs.Replies);

        Finish(First, isCommitted);
        Finish(Second, isCommitted);

        Assert.Equal(isCommitted ? ["1a", "1b"] : [], _outputs.Replies.Select(work => work.Key));
    }

    [Fact]
    public void Prepare_ACommandRejectsWithADelegate_ThatOneRunsOnce()
    {
        PreparePart part = Part(First, Step(Ledger.AddThen, "1a", 1), Step(Ledger.RejectThen, "1b", 1));

        Assert.Equal([CallStatus.Rejected, CallStatus.Aborted], [Send(part).Status, Send(part).Status]);
        Assert.Equal("1b", Assert.Single(_outputs.Replies).Key);
    }

    [Fact]
    public void Finish_ACommandHasAnsweredATicket_ItsCallerHearsWithTheCommitAndThroughASnapshot()
    {
        _applier = Make(new MachineType<BlockingQueue>());
        Command("Dequeue");
        CommandId waits = _applied[^1].CommandId;
        Send(Part(First, QueueStep("Enqueue", 5)));
        Restore(new MachineType<BlockingQueue>());
        Assert.True(_applier.Sessions.Find(waits)!.Find(waits.Sequence)!.IsDeferred);

        Finish(First, true);

        Assert.Equal(5, BitConverter.ToInt64(_applier.Sessions.Find(waits)!.Find(waits.Sequence)!.Value.Span));
        Assert.Equal(CallStatus.Failed, Send(Part(Second, QueueStep("Dequeue"))).Status);
    }

    /// <summary>The snapshot is of the slot before the commit, whenever its keys are written.</summary>
    [Fact]
    public void Finish_ASnapshotIsBeingWritten_ItHasTheKeysAsTheyWere()
    {
        Send(Begin(Step(Ledger.Append, "1a", 1), Step(Ledger.Append, "1b", 1)));
        Send(Part(First, Step(Ledger.Append, "1a", 2), Step(Ledger.Forget, "1b"), Step(Ledger.Append, "1c", 2)));
        UInt128 before = _applier.ComputeHash();
        var writer = new SnapshotWriter(_applier, 1, "Ledger", 0, 1 << 20);

        Finish(First, true);

        Assert.Equal(before, Load(writer, new MachineType<Ledger>()).Hash);
    }

    [Fact]
    public void Snapshot_EveryKindOfItem_GivesTheGoldenBytesAndTheSameStateBack()
    {
        Fill();
        UInt128 hash = _applier.ComputeHash();

        GoldenFile.Matches("Transactions/Items.hex", [.. TransactionCodec.ItemsOf(Table).SelectMany(item => item.ToArray())]);
        Restore(new MachineType<Ledger>());

        Assert.Equal(hash, _applier.ComputeHash());
        Finish(First, true);
        Assert.Equal([7], State("1a").Tokens);
        Assert.Equal(1, _applier.Timers.Count);
    }

    [Fact]
    public void Snapshot_ALocalCommit_GivesTheGoldenBytesAndIsReadBack()
    {
        Send(Part(First, Step(Ledger.Append, "1a", 7)));
        PreparedTransaction prepared = Table.Find(First)!;
        Table.Remove(prepared);
        Table.Add(prepared with { Local = new LocalCommit(StoredResult.Done(new Slot(3), new byte[] { 4, 5 }), Item: 6) });

        GoldenFile.Matches("Transactions/LocalCommit.hex", [.. TransactionCodec.ItemsOf(Table).SelectMany(item => item.ToArray())]);
        Restore(new MachineType<Ledger>());

        LocalCommit local = Table.Find(First)!.Local!;
        Assert.Equal((6, 3, "0405"), (local.Item, local.Result.Slot, Convert.ToHexString(local.Result.Value.Span)));
    }

    [Fact]
    public void Read_AnItemIsCutChangedOrThereTwice_IsRefusedOrReadButBreaksNothing()
    {
        Fill();
        byte[][] items = [.. TransactionCodec.ItemsOf(Table).Select(item => item.ToArray())];
        var type = new MachineType<Ledger>();

        Assert.All(items[..4], item => Assert.Throws<InvalidFrameException>(() => TransactionCodec.Read(item, Table, type)));
        foreach (byte[] item in items)
        {
            for (int at = 0; at < item.Length; at++)
            {
                Assert.Throws<InvalidFrameException>(() => TransactionCodec.Read(item.AsSpan(0, at), new TransactionTable(StateScope.Key), type));
                byte[] changed = [.. item];
                changed[at] ^= 0xFF;
                Assert.True(Record.Exception(() => TransactionCodec.Read(changed, new TransactionTable(StateScope.Key), type)) is null or InvalidFrameException, $"byte {at}");
            }
        }
    }

    [Fact]
    public void Encode_EveryKindOfMessage_GivesTheGoldenBytesAndIsReadBack()
    {
        TransactionMessage[] all =
        [
            Begin(Step(Ledger.Add, "1a", 1), Step(Ledger.Forget, "2a")), Part(First, Step(Ledger.Add, "1a", 1)), new FinishPart(Second, First, true), new AskCoordinator(First),
            new DecideTransaction(First, StoredResult.Rejected(new Slot(3), "code", "message")), new ForgetTransaction(First), new ResumeWaiter(0x1234),
        ];

        byte[] payload = BatchCodec.Encode(new BatchHeader(3, Start, 42, 1, 3), [.. all.Select(message => LogEntry.OfLeader(message, Self))]);

        GoldenFile.Matches("Transactions/Messages.hex", payload);
        Assert.Equal(
            all.Select(message => message.Encode().ToArray()),
            BatchCodec.Decode(payload).Entries.Select(entry => SystemCommands.Decode(entry.Arguments.Span).Encode().ToArray()));
    }

    /// <summary>Others may have had the stack for it, so it is no vote.</summary>
    [Fact]
    public void Prepare_TheProcessFails_HaltsTheGroupAndNamesTheCommand() => Assert.Contains(
        "Ledger.Exhaust of key '1a'", Assert.Throws<GroupHaltedException>(() => Send(Part(First, Step(Ledger.Exhaust, "1a", 1)))).Message, StringComparison.Ordinal);

    [Fact]
    public void Apply_AMessageOfAnotherBuild_Halts() =>
        Assert.Contains("kind 99", Assert.Throws<GroupHaltedException>(() => Apply(LogEntry.OfLeader(Self, new byte[] { 99 }))).Message, StringComparison.Ordinal);

    private static AppliedRing Make(MachineType type) => new AppliedLog(
        new GroupDescription(new GroupId(1), "ledger", 0, [], new ReplicaId(1)),
        type,
        Self,
        founding: new LogConfiguration(new ConfigurationId(1), [new Member(new ReplicaId(1), 1, "node-1", 100)])).Own;

    private static PreparePart Part(TransactionId id, params TransactionStep[] steps) => new(id, id with { Slot = 0 }, new CommandId(1, 2, 3), AddressOf("9a"), [.. steps]);

    private static TransactionStep QueueStep(string method, long? argument = null) =>
        Step(new MachineType<BlockingQueue>().Contract.Methods.Single(one => one.Name == method).Tag, "1a", argument);

    private static RestoredState Load(SnapshotWriter writer, MachineType type)
    {
        writer.Continue(int.MaxValue);
        SnapshotInfo info = writer.End();
        byte[] bytes = [.. writer.TakeBlocks().SelectMany(block => block.Bytes.ToArray())];
        return SnapshotLoader.Load(Snapshots.RestoreEquivalenceTests.Content(info, bytes), 1, type);
    }

    private void Restore(MachineType type)
    {
        RestoredState state = Load(new SnapshotWriter(_applier, 1, type.Contract.Name, 0, 1 << 20), type);
        Assert.Equal(_applier.ComputeHash(), state.Hash);
        _applier = Make(type);
        _applier.AppliedLog.Restore(state);
    }

    /// <summary>A committed and a prepared transaction, a command and a part that wait, and a tombstone.</summary>
    private void Fill()
    {
        Send(Begin(Step(Ledger.Add, "1c", 1), Step(Ledger.Add, "2a", 1)));
        Propose(new DecideTransaction(Table.Prepared.Single().Id, StoredResult.Done(Slot.None, default)));
        Send(Part(First, Step(Ledger.Append, "1a", 7), Step(Ledger.AppendLater, "1a", 1), Step(Ledger.Forget, "1b")));
        Apply(LogEntry.Command(_caller.Command(Ledger.Append, 8, "1a"), Self));
        Send(Part(Second, Step(Ledger.Append, "1b", 9)));
        Finish(Second with { Slot = 3 }, false);
    }

    private Ledger State(string key) => (Ledger)_applier.States.Find(key)!;

    private StoredResult Command(string method, long? argument = null)
    {
        TransactionStep step = QueueStep(method, argument);
        return Apply(LogEntry.Command(_caller.CommandWithoutArgument(step.Method, step.Key) with { Arguments = step.Arguments }, Self));
    }

    private void Finish(TransactionId id, bool isCommitted) => Send(new FinishPart(id, id with { Slot = 0 }, isCommitted));

    private StoredResult Send(TransactionMessage message) => Apply(LogEntry.Command(_caller.Send(message), Self));

    private void Propose(TransactionMessage message) => Apply(LogEntry.OfLeader(message, Self));

    /// <returns>What the last command so far has come to.</returns>
    private StoredResult Apply(LogEntry entry)
    {
        var header = new BatchHeader(_applier.Contract.Version, Start + _passed.Ticks, 42, TimeSpan.FromHours(1).Ticks, 3);
        _applier.AppliedLog.Apply(
            new EntryBatch(_applier.Applied + 1, 1, EntryKind.Commands, BatchCodec.Encode(header, [entry])), _applied, _outputs);
        return _applied[^1].Result!;
    }
}
