using System.Buffers;
using Dike.Node.Replicated;

namespace Dike.Testing.Simulation;

/// <summary>
/// A build of the simulated machine that knows its versions up to a certain one. Like a real old build it does what it always did, whatever the log says: only the rule that it
/// must not apply what it does not know keeps its state right.
/// </summary>
/// <param name="version">The newest version that it knows.</param>
/// <param name="hasProofs">Whether it undoes commands by running others again, as a build with commands that are marked as proven does, and leaves out the undo of a guarded one; or exports the state behind each.</param>
internal sealed class SimulatedBuild(int version, bool hasProofs) : MachineType
{
    private readonly MachineType<SimulatedMachine> _inner = new();

    /// <inheritdoc/>
    public override MachineContract Contract { get; } = Of(new MachineType<SimulatedMachine>().Contract, version);

    /// <summary>All but those that read a transient member.</summary>
    protected override uint[] ProvenCommands =>
        [.. Contract.Methods.Where(method => hasProofs && method is { IsQuery: false, Name: not (nameof(SimulatedMachine.RejectAfterWrite) or nameof(SimulatedMachine.RejectFirst)) }).Select(method => method.Tag)];

    /// <inheritdoc/>
    protected override uint[] GuardedCommands => [.. Contract.Methods.Where(method => hasProofs && method.Name == nameof(SimulatedMachine.RejectFirst)).Select(method => method.Tag)];

    /// <inheritdoc/>
    public override object Create() => Bind(_inner.Create());

    /// <inheritdoc/>
    public override void Invoke(object machine, ref MachineCall call) => _inner.Invoke(machine, ref call);

    /// <inheritdoc/>
    public override void Export(object machine, ref ArrayBufferWriter<byte> output) => _inner.Export(machine, ref output);

    /// <inheritdoc/>
    public override object Import(ReadOnlySpan<byte> state) => Bind(_inner.Import(state));

    /// <inheritdoc/>
    public override void Visit(object machine, SharedObjects shared) => _inner.Visit(machine, shared);

    private static MachineContract Of(MachineContract newest, int version) =>
        new(newest.Name, newest.Scope, version, 1, newest.StateShape, newest.Hash, newest.Methods)
        {
            Deferred = newest.Deferred,
            HasOwnSnapshot = newest.HasOwnSnapshot,
            HasPackables = newest.HasPackables,
            Undo = newest.Undo,
        };

    private object Bind(object machine)
    {
        ((SimulatedMachine)machine).KnownVersion = version;
        return machine;
    }
}
