using Dike.Migration;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Running;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

/// <summary>What a group holds of unfinished and finished calls crosses to a build with other signatures.</summary>
public sealed class CallMigrationTests
{
    private static readonly MachineType Old = new MachineType<OldStore>();
    private static readonly MachineType New = new MachineType<NewStore>();
    private static readonly GroupAddress Address = new("Store", "Store", "k");
    private static readonly TransactionId Foreign = new(2, 1, 1);

    private AppliedRing _applier = Make(Old);

    /// <summary>Two nameless pieces, in the layout of the running build.</summary>
    private byte[] Goods => _applier.Type == Old ? [2, 2, 0, 0, 0, 0, 0, 0, 0] : [3, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0];

    [Fact]
    public void From_SameOrAppendedSignatures_IsNull()
    {
        Assert.Null(CallMigration.From(Old.Schema.Text, Old));
        Assert.Null(CallMigration.From(new MachineType<OldPurse>().Schema.Text, new MachineType<NewPurse>()));
        Assert.NotNull(CallMigration.From(new MachineType<NewPurse>().Schema.Text, new MachineType<OldPurse>()));
    }

    [SlowFact]
    public void PreparedPart_AndItsWaiter_FinishOnTheNewBuild()
    {
        Apply(Command(1, "Wait"));
        Apply(Prepare(2));
        Apply(Command(3, "Put"));

        SwitchTo(New);

        Apply(Prepare(4));
        byte[] values = [0, 0, 0, 0, 0, 0, 0, 0, (byte)Receipt(4).Length, 0, 0, 0, .. Receipt(4)];
        Assert.Equal(values, Retry(Prepare(4)));
        Apply(Command(5, new FinishPart(Foreign, Foreign, IsCommitted: true)));
        Apply(LogEntry.OfLeader(new ResumeWaiter(3), default));
        Assert.Equal(Goods, Assert.Single(_applier.Timers.All).Arguments.ToArray());
        foreach (MachineType build in new[] { Old, New, Old })
        {
            Assert.Equal(Receipt(2), Retry(Command(1, "Wait")));
            Assert.Equal(Receipt(6), Retry(Command(3, "Put")));
            SwitchTo(build);
        }

        Assert.Equal(2, _applier.Tables.Layouts.All.Count);
    }

    [Fact]
    public void Coordinator_KeepsItsTransactionInTheFirstLayout()
    {
        Apply(Begin());
        byte[] gathered = Values();

        SwitchTo(New);

        PreparedTransaction prepared = Assert.Single(_applier.Transactions.Prepared);
        Assert.Equal(Old.Schema.Text, _applier.Tables.Layouts.Find(prepared.Layout));
        Apply(LogEntry.OfLeader(new DecideTransaction(prepared.Id, StoredResult.Done(Slot.None, gathered)), default));
        Assert.Equal(Values(), Retry(Begin()));
    }

    [Fact]
    public void Votes_ThatWaitForALock_GiveTheirValuesInTheNewLayout()
    {
        var votes = new GatheredVotes(new TransactionId(~1, 1, 1), StoredResult.Done(Slot.None, Values().AsMemory(Values().Length / 2)));
        Apply(Command(2, new PreparePart(Foreign, Foreign, default, Address, [Step("Put", Goods)])));
        Apply(Begin() with { Arguments = votes.Before(Begin().Arguments.Span) });
        SwitchTo(New);

        Apply(Command(3, new FinishPart(Foreign, Foreign, IsCommitted: false)));
        Apply(LogEntry.OfLeader(new ResumeWaiter(2), default));

        Assert.Equal(Values(), Retry(Begin()));
    }

    [Fact]
    public void Replay_ConvertsCommands_AndNeverMisreadsTheValuesOfADecision()
    {
        (Call begin, Call dropped, byte[] gathered) = (Begin(), Command(2, Step("Expire", [])), Values());
        CallMigration migration = CallMigration.From(Old.Schema.Text, New)!;
        _applier = Make(New);

        Assert.False(migration.TryConvert(LogEntry.Command(dropped, default), out _));
        Assert.True(migration.TryConvert(LogEntry.Command(begin, default), out LogEntry entry));
        Assert.Equal(Begin().Arguments.ToArray(), entry.Arguments.ToArray());
        Apply(entry);
        var decision = new DecideTransaction(_applier.Transactions.Prepared.Single().Id, StoredResult.Done(Slot.None, gathered));
        Assert.True(migration.TryConvert(LogEntry.OfLeader(decision, default), out entry));
        Apply(entry);
        Assert.Throws<MigrationException>(() => Retry(Begin()));
    }

    [Fact]
    public void Timer_OfADroppedCommandOrWithALoss_BlocksByName()
    {
        Apply(Command(1, Step("Expire", [])));
        Assert.Matches("A timer of Store.Expire for key 'k'.*lacks that method", Assert.Throws<MigrationException>(() => SwitchTo(New)).Message);

        _applier = Make(New);
        Apply(Command(1, Step("PutLater", [3, 7, .. Goods[2..], 9, 0, 0, 0])));
        Assert.Matches("A timer of Store.Put for key 'k'.*Bonus", Assert.Throws<MigrationException>(() => SwitchTo(Old)).Message);
    }

    [Fact]
    public void Layouts_ThatNoResultNames_AreDropped()
    {
        for (ulong sequence = 1; sequence <= 200; sequence++)
        {
            var begin = new BeginTransaction([new(Address, [Step("Put", Goods)])]) { Layout = $"# {sequence}\n" };
            Apply(Command(sequence, begin) with { AnsweredUpTo = sequence - 1 });
            Assert.InRange(_applier.Tables.Layouts.All.Count, 1, 64);
        }

        SwitchTo(New);

        Assert.Equal($"# 200\n{Old.Schema.Text}", Assert.Single(_applier.Tables.Layouts.All).Value);
    }

    [Fact]
    public void DescribedTransaction_HasItsPrint_AndGivesTheStoredSnapshot()
    {
        var add = new TransactionStep(new MachineType<OldPurse>().Contract.Methods[0].Tag, "p", new byte[8]);
        var begin = new BeginTransaction([new(Address, [Step("Put", Goods)]), new(new("Purse", "Purse", "p"), [add])]);
        Call described = Command(1, begin with { Layout = "Purse command Add | 9fd728c6 | (n: Int64) | Int64\n" });
        _applier.Tables.RaiseLevel(FeatureLevels.Revisions);

        Apply(described);

        Assert.Equal(CallFingerprint.Of(Command(1, begin)), CallFingerprint.Of(described));
        Assert.Null(Command(1, begin).Invalid());
        Assert.NotNull(described.Invalid());
        GoldenFile.Matches("Groups/Transactions/Described.hex", described.Arguments.Span);
        GoldenFile.Matches("Groups/Snapshots/SnapshotLayouts.hex", Save().Bytes);
    }

    private static AppliedRing Make(MachineType type) => new AppliedLog(
        new GroupDescription(new GroupId(1), "Store", 0, [], ReplicaId.None),
        type,
        new Holder(1, 1),
        founding: new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node", 5)])).Own;

    private static Call Command(ulong sequence, TransactionStep step) =>
        new(1, 1, "Store", step.Method, false, Consistency.Linearizable, new CommandId(1, 1, sequence), 0, 1, 1, step.Key, step.Arguments);

    private static Call Command(ulong sequence, SystemCommand message) =>
        Command(sequence, new TransactionStep(TransactionPart.Tag, "k", message.Encode()));

    private static TransactionStep Step(string method, byte[] arguments) =>
        new(Old.Contract.Methods.Single(one => one.Name == method).Tag, "k", arguments);

    private Call Command(ulong sequence, string method) => Command(sequence, Step(method, Goods));

    private Call Prepare(ulong sequence) => Command(
        sequence,
        new PreparePart(Foreign, Foreign, default, Address, [Step("Hand", Goods), Step("PutLater", [.. Goods, 9, 0, 0, 0]), Step("Put", Goods)])
        {
            Kind = SystemCommandKind.PrepareWithValues,
        });

    private Call Begin()
    {
        var part = new TransactionPart(Address, [Step("Put", Goods)]);
        return Command(1, new BeginTransaction([part, part]) { Kind = SystemCommandKind.BeginWithValues });
    }

    private byte[] Receipt(long total) => [2, 1, 0, 0, 0, .. Goods, .. BitConverter.GetBytes(total)];

    private byte[] Values() => [(byte)Receipt(2).Length, 0, 0, 0, .. Receipt(2), (byte)Receipt(8).Length, 0, 0, 0, .. Receipt(8)];

    private void Apply(Call call) => Apply(LogEntry.Command(call, default));

    private void Apply(LogEntry entry) => _applier.AppliedLog.Apply(
        new EntryBatch(_applier.Applied + 1, 1, EntryKind.Commands, BatchCodec.Encode(new BatchHeader(1, 1, 1, 1_000, 10), [entry])),
        [],
        new GroupOutputs());

    private byte[] Retry(Call call)
    {
        StoredResult first = _applier.Sessions.Find(call.CommandId)!.Find(call.CommandId.Sequence)!;
        var repeated = new RepeatedCall(call, _applier.Tables);
        Assert.True(repeated.Repeats(first));
        return repeated.ValueOf(first).ToArray();
    }

    /// <summary>Loads twice, so that the marks pass through a snapshot as well.</summary>
    private void SwitchTo(MachineType type)
    {
        CallMigration migration = CallMigration.From(_applier.Type.Schema.Text, type)!;
        Reload(type);
        migration.Migrate(_applier.Tables);
        UInt128 hash = _applier.ComputeHash();
        Reload(type);
        Assert.Equal(hash, _applier.ComputeHash());
    }

    private (SnapshotInfo Info, byte[] Bytes) Save()
    {
        var writer = new SnapshotWriter(_applier, 1, "Store", 0, 1 << 20);
        writer.Continue(int.MaxValue);
        return (writer.End(), [.. writer.TakeBlocks().SelectMany(block => block.Bytes.ToArray())]);
    }

    private void Reload(MachineType type)
    {
        (SnapshotInfo info, byte[] bytes) = Save();
        _applier = Make(type);
        _applier.AppliedLog.Restore(SnapshotLoader.Load(Snapshots.RestoreEquivalenceTests.Content(info, bytes), 1, type));
    }
}
