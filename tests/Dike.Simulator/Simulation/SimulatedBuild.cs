using System.Buffers;
using Dike.Node.Replicated;

namespace Dike.Testing.Simulation;

/// <summary>
/// A build of the simulated machine that knows its versions up to a certain one. Like a real old build it does what it always did, whatever the log says: only the rule that it
/// must not apply what it does not know keeps its state right.
/// </summary>
/// <param name="version">The newest version that it knows.</param>
/// <param name="hasProofs">Whether it undoes commands by running others again, as a build with commands that are marked as proven does, and leaves out the undo of a guarded one; or exports the state behind each.</param>
/// <param name="hasRevision">Whether logs record its code and contract, as a shared log must. Otherwise its version alone tells it apart.</param>
internal sealed class SimulatedBuild(int version, bool hasProofs, bool hasRevision) : MachineType
{
    private readonly MachineType<SimulatedMachine> _inner = new();

    /// <inheritdoc/>
    public override MachineContract Contract { get; } = Of(new MachineType<SimulatedMachine>().Contract, version, hasRevision);

    /// <inheritdoc/>
    public override string Code => hasRevision ? _inner.Code : "";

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

    private static MachineContract Of(MachineContract newest, int version, bool hasRevision) =>
        new(newest.Name, newest.Scope, version, 1, newest.StateShape, newest.Hash, newest.Methods)
        {
            Text = hasRevision ? WithVersion(newest, version) : "",
            Notes = hasRevision ? newest.Notes : "",
            Deferred = newest.Deferred,
            HasOwnSnapshot = newest.HasOwnSnapshot,
            HasPackables = newest.HasPackables,
            Undo = newest.Undo,
        };

    private static string WithVersion(MachineContract newest, int version)
    {
        string head = newest.Sheet!.Head!.ToString();
        return newest.Text.Replace(head, FormattableString.Invariant($"{head[..^1]}{version}"), StringComparison.Ordinal);
    }

    private object Bind(object machine)
    {
        ((SimulatedMachine)machine).KnownVersion = version;
        return machine;
    }
}
