using Dike.Migration;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Generators.Tests.Migration.Property;

/// <summary>Puts a value into each place where one can wait for another build, and takes it out there.</summary>
/// <param name="from">The build that has the value.</param>
/// <param name="to">The build that gets it.</param>
/// <param name="members">How many members the value has in each.</param>
internal sealed class WaitingPlaces(MachineType from, MachineType to, (int From, int To) members)
{
    /// <summary>Each takes and returns the bytes of the members, or throws a <see cref="MigrationException"/>.</summary>
    public IEnumerable<(string Name, Func<byte[], byte[]> Carry)> Stored =>
    [
        ("state", value => (StateMigration.From(from.Schema.Text, to)?.Convert("k", [1, .. value]) ?? [1, .. value])[1..]),
        ("timer", value => Switch(table => table.Timers.Add(Timer(value))).Timers.All.Single().Arguments.ToArray()),
        ("effect", value => ThroughOutbox(Item(WorkKind.Effect, "Mail", value))),
        ("dead letter", value => ThroughOutbox(Item(WorkKind.Received, "Put", value) with { Failure = "failed" })),
        ("inbox", value => ThroughOutbox(Item(WorkKind.Received, "Put", value))),
        ("waiter", value => Switch(table => table.Transactions.TryAdd(new Waiter(Slot.First, 0, default, "k", TagOf("Put"), value)))
            .Transactions.Waiters.Single().Arguments.ToArray()),
        ("prepared", value => Switch(table => table.Transactions.Add(Prepared(value)))
            .Transactions.Prepared.Single().Effects!.Output.Timers[0].Arguments.ToArray()),
        ("event", value => Bare(Switch(table => table.Events.Retained.Add(new StoredEvent(1, 0, 0, "k", TagOf("event:E"), Boxed(value))))
            .Events.Retained[0].Data.ToArray())),
        ("message", value =>
            Run(ValueConverter.ForArguments(MachineSchema.Parse(from.Contract.Schema.Excerpt("Put"), "M"), to.Schema, "Put"), value)),
        ("stored result", value => Bare(Run(ValueConverter.ForResult(MachineSchema.Parse(from.Schema.Text, "M"), to.Schema, "Put"), Boxed(value)))),
    ];

    /// <summary>Between two running builds, where either may have the methods.</summary>
    public IEnumerable<(string Name, Func<byte[], byte[]> Carry)> Live =>
    [
        ("argument", value => FitOf(from, to, "Put")?.ToNode(value).ToArray() ?? value),
        ("result", value => Bare(Run(ResultOf(FitOf(to, from, "Put")), Boxed(value)))),
        ("read event", value => Bare(Run(FitOf(to, from, "event:E")?.Result, Boxed(value)))),
    ];

    private static byte[] Run(ValueConverter? converter, byte[] value) => converter?.Convert(value) ?? value;

    private static ValueConverter? ResultOf(CallFit? fit) => fit?.Refusal is { } refusal ? throw new MigrationException(refusal) : fit?.Result;

    private static CallFit? FitOf(MachineType caller, MachineType node, string method) =>
        CallFit.Of(caller.Contract.Schema, MachineSchema.Parse(node.Contract.Published, "M"), method, "node") is var fit && fit is { NeedsNode: true }
            ? CallFit.Of(MachineSchema.Parse(caller.Contract.Schema.Excerpt(method), "M"), node.Schema, method, "node")
            : fit;

    private byte[] Boxed(byte[] value) => [(byte)members.From, .. value];

    private byte[] Bare(byte[] record) => record[0] == members.To ? record[1..] : record;

    private uint TagOf(string method) => from.Contract.Methods.Single(one => one.Name == method).Tag;

    private PendingTimer Timer(byte[] value) => new(new TimerId(5, Slot.First, 0), "k", TagOf("Put"), value);

    private OutboxItem Item(WorkKind kind, string method, byte[] value) => new(kind, "k", TagOf(method), value) { PeerRing = "sender" };

    private PreparedTransaction Prepared(byte[] value) =>
        new(new(2, 1, 1), Slot.First, default, new("M", "M", "k"), [], new PreparedWrites([], new CommandOutput([], [Timer(value)], [])));

    private byte[] ThroughOutbox(OutboxItem item) => Switch(table => table.Outbox.Append(item)).Outbox.ToArray().Single().Arguments.ToArray();

    private RecordTable Switch(Action<RecordTable> fill)
    {
        var table = new RecordTable(to);
        fill(table);
        CallMigration.From(from.Schema.Text, to)?.Migrate(table);
        return table;
    }
}
