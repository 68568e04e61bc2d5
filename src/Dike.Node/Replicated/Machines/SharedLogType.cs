using System.Buffers;

namespace Dike.Node.Replicated;

/// <summary>
/// The machine of a group that hosts rings. It has no commands and no state. To the directory, the journal and placement that group is a
/// partition like any other.
/// </summary>
/// <param name="find">The machines of this build, by wire name.</param>
internal sealed class SharedLogType(Func<string, MachineType?> find) : MachineType
{
    public const string WireName = "dike.log";

    public override MachineContract Contract { get; } = new(WireName, StateScope.Partition, version: 1, minVersion: 1, stateShape: "", hash: "0");

    /// <summary>Whether the node's settings let this build of a machine replay the commands of another.</summary>
    public Func<MachineType, bool> AcceptsReplay { get; init; } = static _ => false;

    /// <summary>Null if this build lacks the machine.</summary>
    public MachineType? Find(string machine) => find(machine);

    /// <summary>The ring's machine, or one that only keeps its records.</summary>
    public MachineType Of(HostedRing ring) => find(ring.Machine) ?? new AbsentMachine(ring.Machine, ring.Scope) { Disk = Disk };

    public override object Create() => throw NoState();

    public override void Invoke(object machine, ref MachineCall call) => throw NoState();

    public override void Export(object machine, ref ArrayBufferWriter<byte> output) => throw NoState();

    public override object Import(ReadOnlySpan<byte> state) => throw NoState();

    public override void Visit(object machine, SharedObjects shared) => throw NoState();

    private static NotSupportedException NoState() => new("A shared log has no state besides that of its rings.");
}
