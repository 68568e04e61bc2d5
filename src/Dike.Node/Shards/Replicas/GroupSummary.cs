using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>A copy of what routes, status and housekeeping read of a group. They use it while an apply shard has the group.</summary>
internal readonly struct GroupSummary(RingCore core, LogSummary log)
{
    private readonly string _machine = core.Machine;
    private readonly long _indexOffset = core.AppliedRing.States.IndexOffset;

    public GroupSummary(RingCore core)
        : this(core, new LogSummary(core))
    {
    }

    /// <summary>What all rings of its log share. A resting ring keeps the rest of its summary.</summary>
    public LogSummary Log { get; init; } = log;

    public ImmutableArray<Member> Members => Log.Members;

    public ConfigurationId Configuration => Log.Configuration;

    public ReplicaId Id => Log.Id;

    public ReplicaRole Role => Log.Role;

    public Ballot? LeadsIn => Log.LeadsIn;

    public bool IsLeader => LeadsIn is not null;

    public string? LeaderNode => Log.LeaderNode;

    public bool IsTransferring => Log.IsTransferring;

    public bool HasWorkAtStop => Log.HasWorkAtStop;

    public bool HasCaughtUp => Log.HasCaughtUp;

    public bool HasQuorum => Log.HasQuorum;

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
    public long Index => Applied.Value + _indexOffset;

    /// <inheritdoc cref="LogRings.Groups"/>
    public ImmutableArray<int> HostedGroups => Log.HostedGroups;

    /// <inheritdoc cref="LogRings.LastLeave"/>
    public Slot LastLeave => Log.LastLeave;

    public Slot Decided => Log.Decided;

    public Slot Applied => Log.Applied;

    public Slot Snapshot => Log.Snapshot;

    public bool IsTakingSnapshot => Log.IsTakingSnapshot;

    public long SpareLogBytes => Log.SpareLogBytes;

    public long SnapshotSpacingBytes => Log.SnapshotSpacingBytes;

    public long LogBytesInMemory => Log.LogBytesInMemory;

    public long ReleasedLogBytes => Log.ReleasedLogBytes;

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

    public long SnapshotBytes => Log.SnapshotBytes;

    public long RecordBytes { get; } = core.AppliedRing.Tables.DiskBytes;

    public bool UsesOutbox { get; } = core.AppliedRing.Outbox.Head.IsUsed || core.AppliedRing.Timers.Schedules > 0;

    public bool UsesEvents { get; } = core.AppliedRing.Events.IsUsed || !core.Feed.Policy.Consumers.IsEmpty;

    public int Version { get; } = core.AppliedRing.Version.Number;

    public long MessageBytes { get; } = core.AppliedRing.Outbox.Messages.Bytes;

    public int OldestVersion { get; } = core.AppliedRing.Version.OldestBehind(core.Log.Replica.Snapshot?.Slot ?? Slot.None);

    /// <inheritdoc cref="GroupDeploy.Status"/>
    public DeployStatus? Deploy => Log.Deploy;

    /// <inheritdoc cref="RestingSnapshot.IsDone"/>
    public bool HasRested => Log.HasRested;

    /// <inheritdoc cref="GroupDeploy.Latest"/>
    public Revision? Revision => Log.Revision?.Find(_machine)?.Revision;

    public Revision? BuildRevision { get; } = core.AppliedRing.Tables.Revision.Build.Own;

    /// <summary>Why it applies nothing, apart from a deploy; or null.</summary>
    public string? Fault => Log.Fault;

    /// <summary>Why it applies nothing, or null. A standby has no problem, so that a rolling deploy continues.</summary>
    public string? Problem => Fault ?? (Deploy is { Stage: not DeployStage.Standby } ? Deploy.Text + "." : null);
}
