using System.Collections.Immutable;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>Gives a <see cref="ReplayTrial"/> its copy of the state and its log, and keeps the verdict until either changes.</summary>
internal sealed class TrialRunner(Replica replica, ApplyLoop loop, GroupSnapshots snapshots)
{
    private (Slot Applied, Slot LastWork, TrialScope Scope) _tried;
    private TrialScope _scope;
    private ReplayVerdict? _verdict;
    private bool _isLoading;

    /// <summary>Null until all decided commands were tried on the present state.</summary>
    public ReplayVerdict? Verdict => _tried == Position ? _verdict : null;

    private (Slot Applied, Slot LastWork, TrialScope Scope) Position => (loop.AppliedRing.Applied, loop.LastWork, _scope);

    public void Begin(TrialScope scope, GroupOutputs outputs)
    {
        _scope = scope;
        if (Verdict is not null || _isLoading)
        {
            return;
        }

        if (replica.Snapshot is { } snapshot)
        {
            _isLoading = true;
            snapshots.ReadOwn(snapshot, outputs);
        }
        else if (!outputs.Defer())
        {
            Run(state: null);
        }
    }

    /// <returns>Whether the answer was for the trial.</returns>
    public bool Receive(SnapshotAnswer answer)
    {
        if (!_isLoading || answer is not LoadedSnapshot { Failure: null } loaded)
        {
            return false;
        }

        _isLoading = false;
        if (loaded.Snapshot != replica.Snapshot || loop.Gate.IsOpen || !loop.IsAtGate || loop.AppliedRing.Applied == loop.Taken)
        {
            loaded.State?.Tables.Release();
            return true;
        }

        Run(loaded.State ?? throw new GroupHaltedException(loaded.Snapshot.Slot, "its snapshot cannot be read. Restart the node."));
        return true;
    }

    private void Run(RestoredState? state)
    {
        AppliedLog copy = loop.AppliedLog.CreateScratch();
        try
        {
            SnapshotRecovery.Restore(copy, state);
            _verdict = new ReplayTrial(copy, loop.AppliedRing.Applied, _scope).Run(ReadLog(copy.Applied + 1));
            _tried = Position;
            if (copy.Applied >= loop.Accused)
            {
                loop.Acquit();
            }
        }
        finally
        {
            copy.Own.Tables.Release();
        }
    }

    private ImmutableArray<EntryBatch> ReadLog(Slot first)
    {
        List<EntryBatch> batches = [];
        for (Slot next = first; next <= loop.Taken; next = batches[^1].Last + 1)
        {
            batches.Add(replica.BatchAt(next) ?? throw new GroupHaltedException(next, "the log has no batch that starts there."));
        }

        return loop.Log.TryRecall([.. batches], out ImmutableArray<EntryBatch> whole, out string? fault)
            ? whole
            : throw new GroupHaltedException(first, $"it must be read again, and {fault}. Restart the node.");
    }
}
