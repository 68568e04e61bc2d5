using Dike.Node.Replicated;

namespace Dike.Generators.Tests.Consumers;

/// <summary>Writes one snapshot after the other in steps. Each must have the hash that whole exports gave at its slot.</summary>
internal sealed class SteppedSnapshots(AppliedRing applier)
{
    private SnapshotWriter? _writer;
    private UInt128 _hash;

    /// <summary>How many of the finished ones had a large state.</summary>
    public int Finished { get; private set; }

    public void Continue()
    {
        if (_writer is null)
        {
            _hash = applier.ComputeHash();
            _writer = new SnapshotWriter(applier, 1, applier.Contract.Name, 0, blockBytes: 64);
            return;
        }

        _writer.Continue(8_000);
        Assert.Null(_writer.Failure);
        if (_writer.IsDone)
        {
            Assert.Equal(_hash, _writer.Checkpoint.StateHash);
            Finished += _writer.ImageWork > 0 ? 1 : 0;
            _writer = null;
        }
    }
}
