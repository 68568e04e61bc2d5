using Dike.Generators.Shapes;
using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Generators.Tests.Consumers;

/// <summary>A generated machine under the node's own applier: each command is decided at once.</summary>
internal sealed class LoneReplica(MachineProbe probe, MachineType? type = null, IHandlerNotes? notes = null)
{
    public AppliedLog Log { get; } = new(
        new GroupDescription(new GroupId(1), "ring", 0, [new GroupMember(new ReplicaId(1), 1, "node")], new ReplicaId(1)),
        type ?? probe.Type,
        new Holder(1, 1),
        founding: new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node", 5)]),
        notes: notes);

    public AppliedRing AppliedRing => Log.Own;

    public static LogEntry Command(ulong sequence, string command, byte[] arguments, string key = "key") =>
        new(LogEntryKind.Command, 0, new CommandId(1, 1, sequence), 0, default, WireNames.TagOf(command), key, arguments);

    public StoredResult Apply(string command, byte[] arguments, string key = "key")
    {
        Slot slot = AppliedRing.Applied + 1;
        return Apply(new BatchHeader(1, slot.Value, 42, long.MaxValue, 1 << 20), Command((ulong)slot.Value, command, arguments, key))[0].Result!;
    }

    public List<AppliedCommand> Apply(BatchHeader header, params LogEntry[] entries)
    {
        var applied = new List<AppliedCommand>();
        Log.Apply(
            new EntryBatch(Log.Applied + 1, entries.Length, EntryKind.Commands, BatchCodec.Encode(header, entries)), applied, new GroupOutputs());
        return applied;
    }

    public string State(string key = "key") => AppliedRing.States.Find(key) is { } machine ? Convert.ToHexString(probe.Export(machine)) : "";

    /// <summary>The key's machine is made anew from its export, as after a restart.</summary>
    public void Restore(string key = "key") => AppliedRing.States.At(key) = new KeptMachine(probe.Import(Convert.FromHexString(State(key))));
}
