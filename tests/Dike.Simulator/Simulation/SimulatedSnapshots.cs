using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>The production snapshot files of one process. Each request takes virtual time, and is dropped if the process ends first.</summary>
internal sealed class SimulatedSnapshots(SimulatedWorld world, SimulatedNode node, SnapshotFiles store, VirtualProcess process) : ISnapshotRunner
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

        process.In(300 + world.Random.Next(3_000), () => Finish(group, request));
    }

    private void Finish(GroupId group, SnapshotRequest request)
    {
        if (request is SaveSnapshot asked && node.AskedSnapshots.Remove((group.Value, asked.Info.Slot.Value)))
        {
            world.Probes.Fired(FaultKind.Snapshot);
        }

        SnapshotAnswer? answer = RunOrDie(group, request);
        if (answer is SavedSnapshot { Failure: null, Snapshot: var saved })
        {
            IReadOnlyList<ReadOnlyMemory<byte>> blocks = node.Store.Disk.Inspect(() => store.Read(group, saved.Slot, saved.ContentHash, out _));
            world.Observer.SnapshotKept(node, group.Value, saved.Slot, blocks);
        }

        if (answer is not null)
        {
            node.Post(new SnapshotAnswered(group, answer));
        }
    }

    /// <summary>As in production, a failed read is an answer, and a failed write ends the node. No plan damages a snapshot.</summary>
    private SnapshotAnswer? RunOrDie(GroupId group, SnapshotRequest request)
    {
        try
        {
            return request.Run(group, store);
        }
        catch (IOException error) when (error is not LogDamagedException)
        {
            if (request.Unreadable is null)
            {
                node.Die(error.Message);
            }

            return request.Unreadable;
        }
    }
}
