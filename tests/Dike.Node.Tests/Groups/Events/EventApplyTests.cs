using System.Buffers;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups.Snapshots;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Events;

internal sealed record Cried(int Number);

[StateMachine, Publishes<Cried>]
internal sealed partial class Crier
{
    public int Cries { get; private set; }

    [Command]
    public void Cry(CommandContext context) => context.Publish(new Cried(++Cries));
}

public sealed class EventApplyTests
{
    private const long Start = 638_000_000_000_000_000;

    private static readonly Holder Self = new(100, 1);
    private static readonly TransactionId Transaction = new(9, Start, 5);
    private static readonly Retention Hour = new(TimeSpan.TicksPerHour, 1 << 20);

    private readonly List<AppliedCommand> _applied = [];
    private readonly ArrayBufferWriter<byte> _log = new();
    private AppliedRing _applier = Make();
    private long _time = Start;
    private ulong _calls;

    public EventApplyTests() => Apply(LogEntry.RaiseLevel(FeatureLevels.Outbox));

    private EventLog Events => _applier.Events;

    private string Keys => string.Concat(Events.Retained.After(0).Select(one => one.Key));

    [Theory]
    [InlineData(true, "ba")]
    [InlineData(false, "b")]
    public void Events_OfATransaction_AreNumberedAtItsCommit(bool commits, string keys)
    {
        Prepare("a");
        Run(Cry("b"));
        Reload();
        Assert.Equal("b", Keys);

        Log(new FinishPart(Transaction, default, commits));

        Assert.Equal(keys, Keys);
    }

    [Fact]
    public void OldEvents_GoOnlyWhenNoConsumerNeedsThem()
    {
        Array.ForEach([Cry("a"), Cry("b")], Run);
        Log(new ConfigureFeed(Hour, ["paused", "slow"]));
        Order(ConsumerAction.Pause, "paused");
        _time += Hour.Ticks + 1;
        Run(Cry("c"));
        Log(new Consumed("slow", Events.Retained[0].Sequence));
        Reload();
        Assert.Equal("abc", Keys);

        Order(ConsumerAction.Remove, "paused");
        Log(new ConfigureFeed(Hour, ["paused"]));
        Assert.Equal("bc", Keys);

        Log(new Consumed("slow", Events.Last));
        Assert.Equal("c", Keys);
    }

    [Fact]
    public void Position_NeverGoesBack_AndSkipsOnlyTheNamedNextEvent()
    {
        Array.ForEach([Cry("a"), Cry("b"), Cry("c")], Run);
        StoredEvent[] all = Events.Retained.ToArray();
        Log(new ConfigureFeed(Hour, ["one"]));
        Log(new Consumed("one", all[0].Sequence));

        Array.ForEach([all[2], all[1], all[1]], skipped => Order(ConsumerAction.Skip, "one", skipped.Id));
        Log(new Consumed("one", all[0].Sequence));

        Assert.Equal(all[1].Sequence, Events.Find("one")!.Through);
    }

    [Fact]
    public void Queue_AgreesWithAList()
    {
        (var random, var queue, var model) = (new Random(1), new EventQueue(), new List<StoredEvent>());
        for (int step = 1; step < 4000; step++)
        {
            if (model.Count > 0 && random.Next(4) < (step % 2000 < 900 ? 1 : 3))
            {
                Assert.Equal(model[0], queue.RemoveFirst());
                model.RemoveAt(0);
                continue;
            }

            model.Add(new StoredEvent(step, 0, 0, $"{random.Next(40)}", 1, default));
            queue.Add(model[^1]);
            (long after, string key) = (random.Next(step + 1), $"{random.Next(40)}");
            Assert.True(model.Where(one => one.Sequence > after && one.Key == key).SequenceEqual(queue.After(after, key)));
            Assert.Equal(model.Count(one => one.Sequence <= after), queue.IndexAfter(after));
        }
    }

    [Fact]
    public void BelowItsLevel_ACommandThatPublishes_IsRolledBack()
    {
        _applier = Make();

        Run(Cry("a"));

        Assert.Equal((true, false), (_applied[^1].Result!.AwaitsLevel, Events.IsUsed));
        Assert.StartsWith("messages, effects, events and", _applied[^1].Result!.LocalMessage, StringComparison.Ordinal);
        Assert.StartsWith("messages, effects and cancelling", _applied[^1].Result!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void LogSnapshotPageAndCursor_HaveTheStoredBytes()
    {
        Array.ForEach([Cry("a"), Cry("b"), Cry("a")], Run);
        Log(new ConfigureFeed(Hour with { Bytes = 1 }, ["one", "two"]));
        Log(new Consumed("one", Events.Retained[0].Sequence));
        Order(ConsumerAction.Remove, "two");
        Prepare("c");
        Call read = CallOf(new(0, "a", Payloads.Encode(default(EventRange).Write))) with { Scan = new Scan(ScanKind.KeyEvents) };
        EventPage page = new EventReads(_applier, Guid.Empty).Read(read);
        string cursor = new Dike.Client.FeedCursor("criers", "a").Of([page.End]);

        GoldenFile.Matches("EventLog.hex", _log.WrittenSpan);
        GoldenFile.Matches("EventSnapshot.hex", Reload());
        GoldenFile.Matches("EventPage.hex", Payloads.Encode(page.Write).Span);
        GoldenFile.Matches("EventCursor.hex", System.Text.Encoding.UTF8.GetBytes($"{cursor} {page.Events[0].Id}"));
        Assert.Equal("ba", Keys);
    }

    private static AppliedRing Make() => new AppliedLog(
        new GroupDescription(new GroupId(1), "criers", 0, [new GroupMember(new ReplicaId(1), 1, "node-1")], new ReplicaId(1)),
        new MachineType<Crier>(),
        Self,
        founding: new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node", 5)])).Own;

    private TransactionStep Cry(string key) => new(_applier.Contract.Methods.Single(one => one.Name == "Cry").Tag, key, default);

    private void Prepare(string key) =>
        Run(new(0, key, new PreparePart(Transaction, default, new(Start, 2, 1), new GroupAddress("far", "Crier", "from"), [Cry(key)]).Encode()));

    private void Order(ConsumerAction action, string name, Guid id = default) =>
        Run(new(0, "key", new ConsumerOrderMessage(new(action, name, id)).Encode()));

    private Call CallOf(TransactionStep step) =>
        new(1, 1, "Crier", step.Method, false, Consistency.Linearizable, new CommandId(_time, 1, ++_calls), 0, 1, 1000, step.Key, step.Arguments);

    private void Run(TransactionStep step) => Apply(LogEntry.Command(CallOf(step), Self));

    private void Log(SystemCommand message) => Apply(LogEntry.OfLeader(message, Self));

    private void Apply(LogEntry entry)
    {
        byte[] payload = BatchCodec.Encode(new BatchHeader(1, _time, 42, TimeSpan.TicksPerHour, 9), [entry]);
        _log.Write(payload);
        _applier.AppliedLog.Apply(new EntryBatch(_applier.Applied + 1, 1, EntryKind.Commands, payload), _applied, new GroupOutputs());
    }

    private byte[] Reload()
    {
        UInt128 hash = _applier.ComputeHash();
        var writer = new SnapshotWriter(_applier, 1, "Crier", 0, 1 << 20);
        writer.Continue(int.MaxValue);
        (SnapshotInfo info, byte[] bytes) = (writer.End(), [.. writer.TakeBlocks().SelectMany(block => block.Bytes.ToArray())]);
        _applier = Make();
        _applier.AppliedLog.Restore(SnapshotLoader.Load(RestoreEquivalenceTests.Content(info, bytes), 1, _applier.Type));
        Assert.Equal(hash, _applier.ComputeHash());
        return bytes;
    }
}
