using Dike.Generators.Tests.Consumers;
using Dike.Migration;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Generators.Tests.Migration;

/// <summary>A build lacks methods that still have calls in every kind of queue.</summary>
public sealed class DroppedCallTests
{
    private const string Kept = "[Command] public void Keep() { }";

    private static readonly MachineType Old =
        Builds.Build(Kept + "[Command] public void Tick() { } [Effect] static Task Mail() => null!;").Type;

    [Fact]
    public void Removed_DeletesTheirCalls_AndNoOthers()
    {
        MachineType next = MachineProbe.Of(Consumer.Of(Builds.Source(Kept, "\"method:Tick\", \"method:Mail\"")).Load(), "M").Type;
        RecordTable table = Filled(next);

        CallMigration.From(Old.Schema.Text, next)!.Migrate(table);

        Assert.Equal([TagOf("Keep")], table.Timers.All.Select(timer => timer.Method));
        Assert.Equal([(WorkKind.Message, "Other"), (WorkKind.Received, "a")], table.Outbox.ToArray().Select(item => (item.Kind, item.Key)));
        Assert.Equal([("a", 1)], table.Outbox.Receivers);
        Assert.Equal(TagOf("Keep"), table.Outbox.Take("a")!.Method);
    }

    [Fact]
    public void WithoutRemoved_TheTableStaysAsItIs()
    {
        MachineType next = MachineProbe.Of(Consumer.Of(Builds.Source(Kept, "\"method:Tick\"")).Load(), "M").Type;
        RecordTable table = Filled(next);

        var refusal = Assert.Throws<MigrationException>(() => CallMigration.From(Old.Schema.Text, next)!.Migrate(table));

        Assert.Contains("add \"method:Mail\" to", refusal.Message, StringComparison.Ordinal);
        Assert.Equal((2, 7), (table.Timers.Count, table.Outbox.Count));
    }

    [Fact]
    public void FailedTimer_WithoutItsCommand_IsDroppedAtLevel7_AndRefusesTheBuildAtLevel8()
    {
        MachineType next = MachineProbe.Of(Consumer.Of(Builds.Source(Kept, "\"method:Mail\"")).Load(), "M").Type;
        CallMigration migration = CallMigration.From(Old.Schema.Text, next)!;
        RecordTable[] tables = [WithFailedTimer(7), WithFailedTimer(8)];

        migration.Migrate(tables[0]);
        var refusal = Assert.Throws<MigrationException>(() => migration.Migrate(tables[1]));

        Assert.Equal([0, 1], tables.Select(table => table.Outbox.Count));
        Assert.Contains("add \"method:Tick\" to", refusal.Message, StringComparison.Ordinal);

        RecordTable WithFailedTimer(int level)
        {
            var table = new RecordTable(next);
            table.RaiseLevel(level);
            table.Outbox.AddDeadLetter(new(WorkKind.FailedTimer, "a", TagOf("Tick"), default), "failed");
            return table;
        }
    }

    private static uint TagOf(string method) => Old.Contract.Methods.Single(one => one.Name == method).Tag;

    private static RecordTable Filled(MachineType type)
    {
        var table = new RecordTable(type);
        table.Timers.Add(new(new(1, Slot.First, 0), "a", TagOf("Tick"), default));
        table.Timers.Add(new(new(1, Slot.First, 1), "a", TagOf("Keep"), default));
        table.Outbox.Append(new(WorkKind.Effect, "a", TagOf("Mail"), default));
        table.Outbox.Append(new(WorkKind.Received, "a", TagOf("Tick"), default) { PeerRing = "Other" });
        table.Outbox.Append(new(WorkKind.Received, "a", TagOf("Keep"), default) { PeerRing = "Other" });
        table.Outbox.Append(new(WorkKind.Received, "b", TagOf("Tick"), default) { PeerRing = "Other" });
        table.Outbox.AddDeadLetter(new(WorkKind.Received, "a", TagOf("Tick"), default) { PeerRing = "Other" }, "failed");

        // Another machine may have a command of the same name.
        foreach (Signature target in new Signature[] { new("M", "Tick", ""), new("Other", "Tick", "") })
        {
            table.Outbox.Commit(new(new(WorkKind.Message, target.Machine, TagOf("Tick"), default) { SignatureId = target.Id }, target));
        }

        return table;
    }
}
