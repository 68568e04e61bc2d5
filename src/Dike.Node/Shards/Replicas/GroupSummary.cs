using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>A copy of what routes, status and housekeeping read of a group. They use it while an apply shard has the group.</summary>
internal readonly struct GroupSummary(RingCore core)
{
    public ImmutableArray<Member> Members { get; } = core.Log.Members.Current;

    public ConfigurationId Configuration { get; } = core.Log.Members.Configuration;

    public ReplicaId Id { get; } = core.Log.Members.Here.Id;

    public ReplicaRole Role { get; } = core.Log.Members.Role;

    public Ballot? LeadsIn { get; } = core.Log.LeadsIn;

    public bool IsLeader => LeadsIn is not null;

    public string? LeaderNode { get; } = core.Log.Leadership.LeaderNode;

    public bool IsTransferring { get; } = core.Log.Replica.IsTransferring;

    public bool HasWorkAtStop { get; } = core.Log.HasWorkAtStop;

    public bool HasCaughtUp { get; } = core.HasCaughtUp;

    public bool HasQuorum { get; } = core.Log.Leadership.HasQuorum;

    /// <summary>Whether no command and no transaction is under way.</summary>
    public bool IsDrained { get; } = core.IsDrained;

    /// <summary>Whether a restore has begun and not ended.</summary>
    public bool IsClosed { get; } = core.AppliedRing.Tables.Restore.IsClosed;

    /// <inheritdoc cref="SplitJob.Id"/>
    public long Split { get; } = core.Split.Id;

    /// <inheritdoc cref="SplitJob.Step"/>
    public SplitStep SplitStep { get; } = core.Split.Step;

    /// <summary>Whether a split may copy it before its seal. A group that was idle since an old release logs its level first.</summary>
    public bool CopiesWhileServing { get; } = core.AppliedRing.Tables.Level >= FeatureLevels.SplitSets;

    /// <summary>Whether its copy for a split <see cref="CopyPace.IsClose"/>.</summary>
    public bool IsCopyClose { get; } = core.Split.Copy.Pace is { IsClose: true };

    /// <summary>Whether the seal of that split <see cref="Seal.IsSpoiled"/>.</summary>
    public bool IsSpoiled { get; } = core.AppliedRing.Tables.Seal is { IsSpoiled: true } seal && seal.Split == core.Split.Id;

    /// <summary>The <see cref="CommandContext.Index"/> of the applied slot.</summary>
    public long Index { get; } = core.AppliedRing.Applied.Value + core.AppliedRing.States.IndexOffset;

    /// <inheritdoc cref="LogRings.Groups"/>
    public ImmutableArray<int> HostedGroups { get; } = core.AppliedRing.Rings.Groups;

    /// <inheritdoc cref="LogRings.LastLeave"/>
    public Slot LastLeave { get; } = core.AppliedRing.Rings.LastLeave;

    public Slot Decided { get; } = core.Log.Replica.Decided;

    public Slot Applied { get; } = core.AppliedRing.Applied;

    public Slot Snapshot { get; } = core.Log.Replica.Snapshot?.Slot ?? Slot.None;

    public bool IsTakingSnapshot { get; } = core.Log.Snapshots.IsUnderWay;

    public long SpareLogBytes { get; } = core.Log.Snapshots.SpareLogBytes;

    public long SnapshotSpacingBytes { get; } = core.Log.SnapshotSpacingBytes;

    public long LogBytesInMemory { get; } = core.Log.Stored.BytesInMemory;

    public long ReleasedLogBytes { get; } = core.Log.Stored.ReleasedBytes;

    public long IdempotencyBytes { get; } = core.AppliedRing.Sessions.Idempotency.Bytes;

    public long IdempotencyBytesInMemory { get; } =
        core.AppliedRing.Tables.Disk is null ? core.AppliedRing.Sessions.Idempotency.Bytes : core.AppliedRing.Sessions.Idempotency.LocalBytes;

    public int IdempotencyKeys { get; } = core.AppliedRing.Sessions.Idempotency.Count;

    /// <inheritdoc cref="IdempotencyTable.KeySeconds"/>
    public long IdempotencyKeySeconds { get; } = core.AppliedRing.Sessions.Idempotency.KeySeconds;

    /// <inheritdoc cref="StateTable.StoredBytes"/>
    public long StateBytes { get; } = core.AppliedRing.States.StoredBytes;

    public long SessionBytes { get; } = core.AppliedRing.Sessions.Bytes;

    /// <summary>-1 for a machine with one state per partition.</summary>
    public int Keys { get; } = core.AppliedRing.Contract.Scope == StateScope.Key ? core.AppliedRing.States.Count : -1;

    /// <inheritdoc cref="IndexBuild.Percent"/>
    public int IndexPercent { get; } = core.Indexes.Percent;

    public int Timers { get; } = core.AppliedRing.Timers.Count;

    public long MemoryBytes { get; } = core.AppliedRing.Tables.MemoryBytes;

    /// <summary>The part of <see cref="MemoryBytes"/> that remembers erased keys.</summary>
    public long ErasedKeyBytes { get; } = core.AppliedRing.Tables.ErasedKeys.MemoryBytes;

    /// <inheritdoc cref="SplitPlace.SharedBytes"/>
    public long SharedBytes { get; } = SplitPlace.SharedBytes(core.AppliedRing.Tables, core.AppliedRing.Configuration.Id);

    public long SnapshotBytes { get; } = core.Log.Replica.Snapshot?.Bytes ?? 0;

    public long RecordBytes { get; } = core.AppliedRing.Tables.DiskBytes;

    public bool UsesOutbox { get; } = core.AppliedRing.Outbox.Head.IsUsed || core.AppliedRing.Timers.Schedules > 0;

    public bool UsesEvents { get; } = core.AppliedRing.Events.IsUsed || !core.Feed.Policy.Consumers.IsEmpty;

    public int Version { get; } = core.AppliedRing.Version.Number;

    public long MessageBytes { get; } = core.AppliedRing.Outbox.Messages.Bytes;

    public int OldestVersion { get; } = core.AppliedRing.Version.OldestBehind(core.Log.Replica.Snapshot?.Slot ?? Slot.None);

    /// <inheritdoc cref="GroupDeploy.Status"/>
    public DeployStatus? Deploy { get; } = core.Log.Deploy.Status;

    /// <inheritdoc cref="RestingSnapshot.IsDone"/>
    public bool HasRested { get; } = core.Log.Resting.IsDone;

    /// <inheritdoc cref="GroupDeploy.Latest"/>
    public Revision? Revision { get; } = core.Log.Deploy.Latest?.Find(core.Machine)?.Revision;

    public Revision? BuildRevision { get; } = core.AppliedRing.Tables.Revision.Build.Own;

    /// <summary>Why it applies nothing, apart from a deploy; or null.</summary>
    public string? Fault { get; } = core.Log.Loop.QuarantineReason ?? core.Log.Loop.StalledReason;

    /// <summary>Why it applies nothing, or null. A standby has no problem, so that a rolling deploy continues.</summary>
    public string? Problem => Fault ?? (Deploy is { Stage: not DeployStage.Standby } ? Deploy.Text + "." : null);
}
