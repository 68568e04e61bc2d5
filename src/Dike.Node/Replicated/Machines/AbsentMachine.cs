using System.Buffers;

namespace Dike.Node.Replicated;

/// <summary>
/// Stands for a machine that a build has dropped while its ring still shares a log. Its states are their bytes, so snapshots keep them until
/// the machine returns or the ring is deleted. Its ring is dormant, so nothing runs.
/// </summary>
internal sealed class AbsentMachine(string name, StateScope scope) : MachineType
{
    public override MachineContract Contract { get; } = new(name, scope, version: int.MaxValue, minVersion: 1, stateShape: "", hash: "0");

    public override object Create() => throw Absent();

    public override void Invoke(object machine, ref MachineCall call) => throw Absent();

    public override void Export(object machine, ref ArrayBufferWriter<byte> output) => output.Write((byte[])machine);

    public override object Import(ReadOnlySpan<byte> state) => state.ToArray();

    public override void Visit(object machine, SharedObjects shared)
    {
        // Bytes share nothing.
    }

    private NotSupportedException Absent() => new($"This build has no machine '{Contract.Name}'.");
}
