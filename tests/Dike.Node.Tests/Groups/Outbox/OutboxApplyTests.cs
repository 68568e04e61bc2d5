using System.Buffers;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups.Snapshots;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Outbox;

[StateMachine]
internal sealed partial class Postbox
{
    public List<string> Seen { get; } = [];

    [Effect]
    public static Task Ring(int number) => Task.FromResult(number);

    [Command]
    public Reply Post(int number, CommandContext context)
    {
        context.Send<Postbox>("to").Take(number);
        Seen.Add($"{context.Start(this).Ring(number)}");
        return number < 0 ? Reply.Reject("negative") : Reply.Done;
    }

    [Command]
    public void PostLater(int number, CommandContext context) => context.After(this, TimeSpan.Zero).Post(number);

    [Command]
    public void Recall(int number, CommandContext context) => context.Cancel(this).Post(number);

    [Command]
    public void Subscribe(int number, CommandContext context)
    {
        context.CancelAllEffects();
        context.Every(this, "0 9 * * *", "Mars/Olympus", perArguments: true).Take(number);
        context.Every(this, TimeSpan.FromDays(7), perArguments: true).Post(number);
    }

    [Command(Internal = true)]
    public void Take(int number, CommandContext context)
    {
        Seen.Add($"{context.Sender?.Ring}/{context.Sender?.Key}:{number}");
        ArgumentOutOfRangeException.ThrowIfNegative(number, "n");
    }
}

public sealed class OutboxApplyTests
{
    private const long Start = 638_000_000_000_000_000;

    private static readonly Holder Self = new(100, 1);
    private static readonly TransactionId Transaction = new(9, Start, 5);

    private readonly List<AppliedCommand> _applied = [];
    private readonly ArrayBufferWriter<byte> _log = new();
    private AppliedRing _applier = Make();
    private long _time = Start;
    private ulong _calls;

    public OutboxApplyTests() => Apply(LogEntry.RaiseLevel(FeatureLevels.Outbox));

    private OutboxTable Table => _applier.Outbox;

    [Fact]
    public void RejectedCommand_LeavesNothing_AndItsRollbackKeepsEarlierIdsAndSenders()
    {
        Run(Step("Post", 1));
        Deliver((1, 5));
        Run(Step("Post", 2));
        Deliver((2, 6));
        string[] before = [.. Seen()];

        Assert.Equal(CallStatus.Rejected, Run(Step("Post", -1)).Status);

        Assert.Equal(before, Seen());
        Assert.Equal([before[0], before[2]], Table.Effects.All.Select(effect => $"{effect.EffectId}"));
        Assert.Equal(2, Table.Messages.Count);
    }

    [Fact]
    public void Deliveries_ThatOverlapOrComeLate_RunEachMessageOnce()
    {
        Deliver((1, 1), (3, 2));
        Reload();
        Deliver((3, 2), (7, 3));
        Deliver((1, 1));

        Assert.Equal(["far/from:1", "far/from:2", "far/from:3"], Seen());
        Assert.Equal(0, Table.Count);
    }

    [Fact]
    public void Message_ThatThrows_IsADeadLetter_AndLaterOnesRun()
    {
        Deliver((1, -1), (2, 2));

        Assert.Equal(["far/from:2"], Seen());
        Assert.StartsWith("Failed: System.ArgumentOutOfRangeException", Assert.Single(Table.DeadLetters.All).Failure, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Transaction_HoldsItsOwnWorkAndItsKeysMessages_UntilItsDecision(bool commits)
    {
        Prepare(Step("Post", 1));
        Deliver((1, 1), (2, 2));
        Reload();
        Assert.Equal((0, 0, 2), (Table.Messages.Count, Table.Effects.Count, Table.Inbox.Count));

        Run(new FinishPart(Transaction, default, commits));
        Deliver((3, 3));
        Apply(LogEntry.Receive(Self, "key"), LogEntry.Receive(Self, "key"));

        Assert.Equal(commits ? (1, 1) : (0, 0), (Table.Messages.Count, Table.Effects.Count));
        Assert.Equal(["far/from:1", "far/from:2", "far/from:3"], Seen().Skip(commits ? 1 : 0));
    }

    [Fact]
    public void Replay_InWhichAnEarlierCommandLeavesNothing_KeepsTheSequencesOfLaterOnes()
    {
        Assert.Equal(LastItems(first: 1), LastItems(first: -1));

        (long, Guid)[] LastItems(int first)
        {
            _applier = Make();
            Apply([LogEntry.RaiseLevel(FeatureLevels.Outbox), .. new[] { Step("Post", first, "other"), Step("Post", 2) }
                .Select(step => LogEntry.Command(CallOf(step), Self))]);
            return [.. Table.ToArray().Where(item => item.Key == "key").Select(item => (item.Sequence, item.EffectId))];
        }
    }

    [Fact]
    public void Sequences_ReturnToLogTime_HoweverLongTheLogIs()
    {
        Run(Step("Post", 1));
        Apply([.. Enumerable.Repeat(LogEntry.Receive(Self, "key"), 1000)]);

        _time += TimeSpan.TicksPerSecond;
        Run(Step("Post", 2));

        Assert.InRange(Table.Messages.All.Last().Sequence - _time, 1, 65);
    }

    [Fact]
    public void Result_RunsOnce_AndOnlyForItsOwnEffect()
    {
        Run(Step("Post", 1));
        OutboxItem effect = Table.Effects.Oldest!;

        End(effect with { EffectId = Guid.Empty }, 1);
        End(effect, 2);
        End(effect, 3);

        Assert.Equal(["/:2"], Seen().Skip(1));
    }

    [Fact]
    public void DeadResult_OfAForgottenKey_IsDroppedByARetry()
    {
        Run(Step("Post", 1));
        End(Table.Effects.Oldest!, -1);
        Reload();
        Assert.Equal(1, Table.DeadLetters.Count);

        Table.Forget("key");
        Run(new OrderMessage(new OutboxOrder(OutboxAction.Retry, OutboxLists.DeadLetters)));
        Apply(LogEntry.Receive(Self, "key"));

        Assert.Equal((0, 0), (Table.Inbox.Count, Table.DeadLetters.Count));
    }

    [Fact]
    public void Cancel_DropsOnlyEarlierTimersOfTheSameKeyAndArguments()
    {
        Array.ForEach([Step("PostLater", 1), Step("PostLater", 1), Step("PostLater", 2), Step("PostLater", 1, "other")], step => Run(step));
        Run(Step("Recall", 1));
        Assert.Equal(["key 2", "other 1"], Timers());

        Prepare(Step("PostLater", 3), Step("Recall", 3), Step("Recall", 2), Step("Recall", 4), Step("PostLater", 4));
        Reload();
        Assert.Equal(["key 2", "other 1"], Timers());
        Run(new FinishPart(Transaction, default, IsCommitted: true));

        Assert.Equal(["other 1", "key 4"], Timers());

        IEnumerable<string> Timers() => _applier.Timers.All.Select(timer => $"{timer.Key} {BitConverter.ToInt32(timer.Arguments.Span)}");
    }

    [Fact]
    public void BelowItsLevel_CommandsAndTimersAreRolledBack_AndRunLater()
    {
        _applier = Make();
        Run(Step("PostLater", 1));
        Apply(LogEntry.FireTimer(_applier.Timers.All.Single().Id, Self));
        Assert.True(Run(Step("Post", 2)).AwaitsLevel);
        Assert.Equal((0, 1, false), (Seen().Count, _applier.Timers.Count, Table.Head.IsUsed));

        Apply(LogEntry.RaiseLevel(FeatureLevels.Outbox));
        _calls--;

        Assert.Equal(CallStatus.Done, Run(Step("Post", 2)).Status);
    }

    [Theory]
    [InlineData("Take", "an internal command")]
    [InlineData("Ring", "an effect")]
    public void Clients_CannotCallInternalMethods_NorInTransactions(string method, string what)
    {
        TransactionStep step = Step(method, 1);
        var address = new GroupAddress("boxes", "Postbox", "key");
        SystemCommand[] parts =
            [new BeginTransaction([new(address, [step])]), new PreparePart(Transaction, default, default, address, [step])];

        Assert.All(
            parts.Select(part => new TransactionStep(0, "key", part.Encode())).Append(step),
            call => Assert.Contains($"{method} is {what}", CallCheck.Mismatch(CallOf(call), _applier.Contract, new()), StringComparison.Ordinal));
    }

    [Fact]
    public void Delivery_ForTheGroupOfAReplacedRing_IsRefused()
    {
        var stale = new Delivery(SystemCommandKind.Messages, Group: 2, 77, "far", [new Letter(1, "from", Step("Take", 1))]);
        var call = new IncomingCall
        {
            Ticket = default,
            Call = CallOf(new TransactionStep(0, "key", stale.Encode())),
            Command = stale,
            Now = default,
            AppliedRing = _applier,
            Options = new(),
            Outputs = new(),
            Node = null,
        };

        Assert.Contains("replaced", DeliveryIntake.Unwrap(ref call), StringComparison.Ordinal);
    }

    [Fact]
    public void LogAndSnapshot_HaveTheStoredBytes()
    {
        Array.ForEach([1, 2, 3], number => Run(Step("Post", number)));
        long[] effects = [.. Table.Effects.All.Select(effect => effect.Sequence)];
        Apply(LogEntry.OfLeader(new GiveUp(effects[0], "declined"), Self));
        Apply(LogEntry.OfLeader(new Acknowledge([Table.Messages.Oldest!.Sequence]), Self));
        Run(new OrderMessage(new OutboxOrder(OutboxAction.Pause)));
        Prepare(Step("Post", 4), Step("Recall", 4));
        Deliver((1, 1));
        End(Table.Effects.Oldest!, 2);

        GoldenFile.Matches("OutboxLog.hex", _log.WrittenSpan);
        GoldenFile.Matches("OutboxSnapshot.hex", Reload());

        Assert.Equal((2, 1, 2, 1), (Table.Messages.Count, Table.Effects.Count, Table.Inbox.Count, Table.DeadLetters.Count));
        Assert.True(Table.Head.IsPaused);
    }

    [Fact]
    public void Schedule_RunsAtTheLeadersTime_OnAReplicaThatLacksItsZone_AndRepeatedEntriesChangeNothing()
    {
        Apply(LogEntry.RaiseLevel(FeatureLevels.Background));
        Run(Step("Subscribe", 1));
        TimerId unplanned = _applier.Timers.All.First().Id;
        var plan = LogEntry.OfLeader(new PlanSchedule(unplanned, Start + 50), Self);
        var fire = LogEntry.FireTimer(unplanned with { Due = Start + 50 }, Self);

        Apply(LogEntry.FireTimer(unplanned, Self), plan, plan, fire);
        Assert.Empty(Seen());
        _time = Start + 50;
        Apply(fire, fire, plan, fire);

        Assert.Equal(["/:1"], Seen());
        Assert.Equal(2, _applier.Timers.Schedules);
    }

    [Fact]
    public void LogAndSnapshot_OfLevel6_HaveTheStoredBytes()
    {
        Apply(LogEntry.RaiseLevel(FeatureLevels.Background));
        Run(Step("Subscribe", -1));
        TimerId unplanned = _applier.Timers.All.First().Id;
        _time = Start + 50;
        Apply(LogEntry.OfLeader(new PlanSchedule(unplanned, _time), Self), LogEntry.FireTimer(unplanned with { Due = _time }, Self));
        Run(new Delivery(SystemCommandKind.Messages, 1, 77, "far", [new Letter(1, "from", Step("Post", 1), new(Start, 6, 7, HasLooped: true))]));
        Apply(LogEntry.Receive(Self, "key"));
        Run(new OrderMessage(new OutboxOrder(OutboxAction.StopLoops)));
        Prepare(Step("Subscribe", 2));

        GoldenFile.Matches("BackgroundLog.hex", _log.WrittenSpan);
        GoldenFile.Matches("BackgroundSnapshot.hex", Reload());

        Assert.Equal(
            (_time, WorkKind.FailedTimer, 7), (Table.Head.LoopsStoppedAt, Table.DeadLetters.Oldest!.Kind, Table.Effects.Oldest!.Chain!.Hops));
        Run(new FinishPart(Transaction, default, IsCommitted: true));
        Assert.Equal((4, 0), (_applier.Timers.Schedules, Table.Effects.Count));
    }

    private static AppliedRing Make() => new AppliedLog(
        new GroupDescription(new GroupId(1), "boxes", 0, [new GroupMember(new ReplicaId(1), 1, "node-1")], new ReplicaId(1)),
        new MachineType<Postbox>(),
        Self,
        founding: new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node", 5)])).Own;

    private TransactionStep Step(string method, int number, string key = "key") =>
        new(_applier.Contract.Methods.Single(one => one.Name == method).Tag, key, BitConverter.GetBytes(number));

    private List<string> Seen() => ((Postbox)_applier.States.Find("key")!).Seen;

    private void Prepare(params TransactionStep[] steps) =>
        Run(new PreparePart(Transaction, default, new CommandId(Start, 2, 1), new GroupAddress("far", "Postbox", "from"), [.. steps]));

    private void Deliver(params (long Sequence, int Number)[] letters)
    {
        IEnumerable<Letter> all = letters.Select(letter => new Letter(letter.Sequence, "from", Step("Take", letter.Number)));
        Run(new Delivery(SystemCommandKind.Messages, 1, 77, "far", [.. all]));
        Apply([.. letters.Select(_ => LogEntry.Receive(Self, "key"))]);
    }

    private void End(OutboxItem effect, int number)
    {
        var letter = new Letter(effect.Sequence, $"{effect.EffectId:N}", Step("Take", number));
        Run(new Delivery(SystemCommandKind.Results, 1, Table.Head.Id, "boxes", [letter]));
        Apply(LogEntry.Receive(Self, "key"));
    }

    private Call CallOf(TransactionStep step) =>
        new(1, 1, "Postbox", step.Method, false, Consistency.Linearizable, new CommandId(Start, 1, ++_calls), 0, 1, 1000, step.Key, step.Arguments);

    private void Run(SystemCommand message) => Assert.Equal(CallStatus.Done, Run(new TransactionStep(0, "key", message.Encode())).Status);

    private StoredResult Run(TransactionStep step)
    {
        Apply(LogEntry.Command(CallOf(step), Self));
        return _applied[^1].Result!;
    }

    private void Apply(params LogEntry[] entries)
    {
        byte[] payload = BatchCodec.Encode(new BatchHeader(1, _time, 42, TimeSpan.TicksPerHour, 9), entries);
        _log.Write(payload);
        _applier.AppliedLog.Apply(new EntryBatch(_applier.Applied + 1, entries.Length, EntryKind.Commands, payload), _applied, new GroupOutputs());
    }

    private byte[] Reload()
    {
        UInt128 hash = _applier.ComputeHash();
        var writer = new SnapshotWriter(_applier, 1, "Postbox", 0, 1 << 20);
        writer.Continue(int.MaxValue);
        (SnapshotInfo info, byte[] bytes) = (writer.End(), [.. writer.TakeBlocks().SelectMany(block => block.Bytes.ToArray())]);
        _applier = Make();
        _applier.AppliedLog.Restore(SnapshotLoader.Load(RestoreEquivalenceTests.Content(info, bytes), 1, _applier.Type));
        Assert.Equal(hash, _applier.ComputeHash());
        return bytes;
    }
}
