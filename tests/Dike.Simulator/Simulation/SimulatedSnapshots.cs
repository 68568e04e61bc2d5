using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>A node's snapshots on a simulated disk: what is saved survives crashes, and saving and reading take virtual time.</summary>
internal sealed class SimulatedSnapshots(SimulatedWorld world, SimulatedNode node, MemorySnapshotStore store, ulong startId) : ISnapshotRunner
{
    /// <inheritdoc/>
    public RestoredState? Load(GroupId group, SnapshotInfo? snapshot, MachineType machine)
    {
        store.DropBehind(group, snapshot?.Slot ?? Slot.None);
        return SnapshotRecovery.Load(store, group, snapshot, machine);
    }

    /// <inheritdoc/>
    public void Run(GroupId group, SnapshotRequest request)
    {
        if (request is SaveSnapshot save && node.Shard.Groups.Find(group.Value) is { } host && save.Info.Slot > host.Core.Log.Replica.Decided)
        {
            // It comes from another replica: the process may die before it is saved, or when it is and the log does not know it yet.
            node.Crash.ReachSoon(CrashPoint.WithinInstall, 6_000);
        }

        world.Time.In(300 + world.Random.Next(3_000), () => Finish(group, request));
    }

    private void Finish(GroupId group, SnapshotRequest request)
    {
        if (!node.IsAlive || node.StartId != startId)
        {
            return; // The process died before the rename: nothing is there.
        }

        if (request is SaveSnapshot asked && node.AskedSnapshots.Remove((group.Value, asked.Info.Slot.Value)))
        {
            world.Probes.Fired(FaultKind.Snapshot);
        }

        SnapshotAnswer? answer = request.Run(group, store);
        if (answer is SavedSnapshot { Failure: null, Snapshot: var saved })
        {
            world.Observer.SnapshotKept(node, group.Value, saved.Slot, store.Read(group, saved.Slot, saved.ContentHash, out _));
        }

        if (answer is not null)
        {
            node.Post(new SnapshotAnswered(group, answer));
        }
    }
}
