using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>The part of a <see cref="GroupSummary"/> that is the same for all rings of a log.</summary>
internal readonly struct LogSummary(RingCore core)
{
    public ImmutableArray<Member> Members { get; } = core.Log.Members.Current;

    public ConfigurationId Configuration { get; } = core.Log.Members.Configuration;

    public ReplicaId Id { get; } = core.Log.Members.Here.Id;

    public ReplicaRole Role { get; } = core.Log.Members.Role;

    public Ballot? LeadsIn { get; } = core.Log.LeadsIn;

    public string? LeaderNode { get; } = core.Log.Leadership.LeaderNode;

    public bool IsTransferring { get; } = core.Log.Replica.IsTransferring;

    public bool HasWorkAtStop { get; } = core.Log.HasWorkAtStop;

    public bool HasCaughtUp { get; } = core.HasCaughtUp;

    public bool HasQuorum { get; } = core.Log.Leadership.HasQuorum;

    public ImmutableArray<int> HostedGroups { get; } = core.AppliedRing.Rings.Groups;

    public Slot LastLeave { get; } = core.AppliedRing.Rings.LastLeave;

    public Slot Decided { get; } = core.Log.Replica.Decided;

    public Slot Applied { get; } = core.AppliedRing.Applied;

    public Slot Snapshot { get; } = core.Log.Replica.Snapshot?.Slot ?? Slot.None;

    public bool IsTakingSnapshot { get; } = core.Log.Snapshots.IsUnderWay;

    public long SpareLogBytes { get; } = core.Log.Snapshots.SpareLogBytes;

    public long SnapshotSpacingBytes { get; } = core.Log.SnapshotSpacingBytes;

    public long LogBytesInMemory { get; } = core.Log.Stored.BytesInMemory;

    public long ReleasedLogBytes { get; } = core.Log.Stored.ReleasedBytes;

    public long SnapshotBytes { get; } = core.Log.Replica.Snapshot?.Bytes ?? 0;

    public DeployStatus? Deploy { get; } = core.Log.Deploy.Status;

    public bool HasRested { get; } = core.Log.Resting.IsDone;

    public string? Fault { get; } = core.Log.Loop.QuarantineReason ?? core.Log.Loop.StalledReason;

    public Revision? Revision { get; } = core.Log.Deploy.Latest;
}
