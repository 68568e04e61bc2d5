using Dike.Node.Backups;
using Dike.Node.Diagnostics;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Hosting;

/// <summary>A node's condition for gauges and health checks. It reads only published views, so any thread may ask.</summary>
internal sealed class NodeMonitor(NodeRuntime runtime, string name) : IAnswerSink
{
    private static readonly TimeSpan TurnPatience = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasAsked;
    private volatile bool _hasStarted;

    public string Name => name;

    /// <summary>Null before the node has joined.</summary>
    public ReplicaHealth? Replicas => runtime.Member?.Shard.Health;

    public DeclaredRings Rings => runtime.Parts.Rings;

    /// <inheritdoc cref="DeclaredRings.Obstacle"/>
    public string? RingObstacle => runtime.Parts.Rings.Obstacle;

    /// <inheritdoc cref="NodeDiagnosis.Exclusion"/>
    public string? Exclusion => runtime.Parts.Diagnosis.Exclusion;

    /// <inheritdoc cref="Network.LocalNode.WaitsFor"/>
    public string? WaitsFor => runtime.Parts.Local.WaitsFor;

    public IHeap? Heap => runtime.Parts.Options.Platform.Heap;

    public BackupCondition? Backups => runtime.Parts.Backups;

    public long? RocksDbBytes => runtime.Member?.Records.MemoryBytes;

    public int Watches => runtime.Parts.Queue.Polls.Weight;

    public int Moves => runtime.Parts.Maps.Current?.Layout.Groups.Count(group => !group.Next.IsEmpty) ?? 0;

    /// <summary>Null if the volume does not answer.</summary>
    public long? FreeBytes()
    {
        try
        {
            DataDirectory directory = runtime.Parts.Files.Directory;
            return directory.Files.FreeBytes(directory.Location);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The groups of all rings, and the directory if this node is one of its members. None before the node has joined.</summary>
    public IEnumerable<GroupCondition> Groups()
    {
        if (runtime.Member is not { } member)
        {
            yield break;
        }

        NodeTelemetry telemetry = member.Replies.Telemetry;
        if (runtime.Parts.Maps.Current?.Find(0)?.HasMember(name) != false && telemetry.Find(0) is { IsHalted: false } directory)
        {
            yield return new GroupCondition(0, directory.HasQuorum, directory.Leads, directory.Lag);
        }

        foreach (PartitionRoute route in runtime.Parts.Routes().Rings.SelectMany(ring => ring.Partitions))
        {
            GroupTelemetry? replica = route.Members.Contains(name) && telemetry.Find(route.Group) is { IsHalted: false } own ? own : null;

            // The routes name no leader whose shard is blocked, though its last view says that it leads.
            bool hasQuorum = route.Leader is not null && replica?.HasQuorum != false;
            yield return new GroupCondition(route.Group, hasQuorum, route.Leader == name, replica?.Lag ?? 0);
        }
    }

    /// <summary>Why some group may be unavailable, or null.</summary>
    public string? QuorumProblem()
    {
        int[] lost = [.. Groups().Where(group => !group.HasQuorum).Select(group => group.Number)];
        return lost.Length > 0 ? $"Groups without a leader and a quorum: {string.Join(", ", lost.Take(10))} ({lost.Length} in all)."
            : runtime.Parts.Routes().Version == 0 ? "The Dike node does not know the cluster's rings yet."
            : null;
    }

    /// <summary>Whether the node has no data left to load. One that waits for its seeds has none.</summary>
    public async Task<bool> HasStartedAsync(CancellationToken cancellationToken)
    {
        if (_hasStarted || runtime.Member is not { } member)
        {
            return true;
        }

        if (!Interlocked.Exchange(ref _hasAsked, true))
        {
            // The node opens its groups before it takes any input, so an empty status page shows that it has.
            runtime.Queue.Post(new StatusAsked(this, new GetStatus(0, int.MaxValue)));
        }

        await _answered.Task.WaitAsync(TurnPatience, runtime.Parts.Options.Platform.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _hasStarted = _answered.Task.IsCompleted && member.Replies.Telemetry.HaveAllStarted;
    }

    void IAnswerSink.Answer(Frame answer) => _answered.TrySetResult();
}

/// <summary>A group as one node sees it.</summary>
internal readonly record struct GroupCondition(int Number, bool HasQuorum, bool IsLedHere, int Lag);
