using System.Collections.Immutable;

namespace Dike.Storage.Files;

/// <summary>
/// What is in a node's data directory and what a start would do with it, in plain values: shown as text and as JSON, whose names and meanings stay. Made by <see cref="JournalSurvey"/>.
/// </summary>
internal sealed record DirectorySurvey
{
    public required string Directory { get; init; }

    /// <summary>Whether a node was using it: then the end may be incomplete, and what looks damaged may be half written.</summary>
    public bool IsInUse { get; init; }

    /// <summary>Whether nothing is damaged: a start recovers everything that is known to have been synced.</summary>
    public bool IsClean => Damages.IsEmpty;

    public string? Node { get; init; }

    /// <summary>The cluster's configured name, if a document tells it.</summary>
    public string? Cluster { get; init; }

    public Guid? ClusterId { get; init; }

    public string? Incarnation { get; init; }

    /// <summary>The journal's id; null if there is none yet, or if it cannot be opened.</summary>
    public string? JournalId { get; init; }

    /// <summary>The store that keeps the log, if it is not the journal. Then the log was not examined, and it is not known which snapshots are needed.</summary>
    public string? KeptBy { get; init; }

    /// <summary>The format of segments, documents and snapshots. Files of another one are damages that name theirs.</summary>
    public uint JournalFormat { get; init; } = SegmentHeader.FormatVersion;

    public uint DocumentFormat { get; init; } = Files.DocumentFormat.Version;

    public uint SnapshotFormat { get; init; } = TableTrailer.Version;

    public ImmutableArray<DocumentSurvey> Documents { get; init; } = [];

    public ImmutableArray<SegmentSurvey> Segments { get; init; } = [];

    public ImmutableArray<GroupSurvey> Groups { get; init; } = [];

    public ImmutableArray<SnapshotSurvey> Snapshots { get; init; } = [];

    /// <summary>Where the journal ends and is gone on with; null if recovery refuses it.</summary>
    public JournalEnd? End { get; init; }

    public ImmutableArray<Damage> Damages { get; init; } = [];

    /// <summary>How many records were asked for one by one; <see cref="Records"/> has the last of them.</summary>
    public long RecordsFound { get; init; }

    public ImmutableArray<ListedRecord> Records { get; init; } = [];

    /// <summary>How many batches were asked for one by one; <see cref="Batches"/> has the last of them.</summary>
    public long BatchesFound { get; init; }

    public ImmutableArray<ListedBatch> Batches { get; init; } = [];
}

/// <summary>What a survey is to read and to list.</summary>
internal sealed record SurveyOptions
{
    /// <summary>The group whose records are listed; none if null.</summary>
    public int? Group { get; init; }

    /// <summary>The segment whose batches are listed, and to which the listed records are confined.</summary>
    public long? Segment { get; init; }

    /// <summary>How many records and batches are listed at most, the last ones: so a journal of any length takes bounded memory.</summary>
    public int MaxListed { get; init; } = 1000;

    /// <summary>Whether the blocks of snapshots are read, too.</summary>
    public bool ReadsSnapshots { get; init; }

    /// <summary>Told how many bytes are about to be read.</summary>
    public Action<long> OnTotal { get; init; } = _ => { };
}

/// <param name="Name">Its name, without suffix.</param>
/// <param name="Bytes">The length of its content; null if it cannot be used.</param>
internal sealed record DocumentSurvey(string Name, int? Bytes);

/// <param name="Number">Its number.</param>
/// <param name="Generation">The use of its file.</param>
/// <param name="Bytes">Its length.</param>
/// <param name="Blocks">How many blocks it has for batches.</param>
internal sealed record SegmentSurvey(long Number, long Generation, long Bytes, int Blocks)
{
    /// <summary>How many of them hold batches that a start gives back.</summary>
    public int UsedBlocks { get; init; }

    public long? FirstLsn { get; init; }

    public long? LastLsn { get; init; }

    /// <summary>The start of the node, counted from 1, that wrote its first batch.</summary>
    public long? FirstRun { get; init; }

    public long? LastRun { get; init; }

    /// <summary>The LSN up to which its batches say that everything was synced.</summary>
    public long? Watermark { get; init; }
}

/// <param name="Group">The group.</param>
/// <param name="Records">How many records there are of each kind.</param>
/// <param name="PayloadBytes">The length of their payloads.</param>
internal sealed record GroupSurvey(int Group, SortedDictionary<string, long> Records, long PayloadBytes)
{
    /// <summary>The first slot of the log that a start gives back; null if it is empty.</summary>
    public long? FirstSlot { get; init; }

    public long? LastSlot { get; init; }

    public required string Promised { get; init; }

    public required string Accepted { get; init; }

    public long Decided { get; init; }

    public uint Configuration { get; init; }

    /// <summary>The slot of the snapshot that the log starts behind; null if it starts at slot 1.</summary>
    public long? SnapshotSlot { get; init; }

    /// <summary>Whether entries behind the last slot may be missing: the group does not wait for their syncs, and has not ended as planned.</summary>
    public bool MayLackEntries { get; init; }
}

/// <param name="Group">Whose it is.</param>
/// <param name="Slot">Everything through this slot is in it.</param>
/// <param name="Bytes">The length of its content; null if it cannot be used.</param>
/// <param name="Members">The members of the configuration in which the slot after it is decided.</param>
/// <param name="IsNeeded">Whether the log starts behind it. Others are spare, or dropped at the next start.</param>
internal sealed record SnapshotSurvey(int Group, long Slot, long? Bytes, ImmutableArray<MemberSurvey> Members, bool IsNeeded);

/// <param name="Replica">The replica's id.</param>
/// <param name="Priority">Its priority as a leader.</param>
/// <param name="Node">Its node.</param>
/// <param name="Incarnation">Its node's incarnation.</param>
internal sealed record MemberSurvey(uint Replica, int Priority, string Node, string Incarnation);

/// <param name="File">The segment in which a start goes on.</param>
/// <param name="Offset">Where in it.</param>
/// <param name="NextLsn">The number of the block that is written there.</param>
/// <param name="CutBlocks">How many blocks lie there of writes that had not been synced: a start writes over them.</param>
/// <param name="Records">How many records the journal has.</param>
/// <param name="LastPosition">The position of the last one.</param>
internal sealed record JournalEnd(string File, long Offset, long NextLsn, long CutBlocks, long Records, long LastPosition);

/// <param name="Message">What was found, where, and what to do: the words of a refused start.</param>
/// <param name="File">The file.</param>
/// <param name="Offset">Where in it.</param>
/// <param name="Lsn">The journal's first block that cannot be used; null if it is not about one.</param>
/// <param name="Affected">Slots whose records are known to be lost; there may be more.</param>
/// <param name="StopsStart">Whether the node, or the group, does not start with it. Otherwise a start would not notice, which may be harmless or worse: the message says so.</param>
internal sealed record Damage(string Message, string File, long Offset, long? Lsn, ImmutableArray<AffectedSlots> Affected, bool StopsStart)
{
    /// <summary>Whether only the payload of entries is lost: a start fetches it from the other members of the group. Where there are none, it is refused.</summary>
    public bool IsRepairable { get; init; }
}

/// <param name="Group">The group.</param>
/// <param name="First">The first slot; null if the record covers none.</param>
/// <param name="Last">The last slot.</param>
internal sealed record AffectedSlots(int Group, long? First, long? Last);

/// <param name="Position">Its place among all records.</param>
/// <param name="Segment">The segment it is in.</param>
/// <param name="Kind">What it is.</param>
/// <param name="Configuration">The replica's configuration.</param>
/// <param name="Ballot">Promised or accepted; null where nothing is voted for.</param>
/// <param name="First">The first slot; null if it covers none.</param>
/// <param name="Last">The last slot.</param>
/// <param name="PayloadBytes">The length of its payload.</param>
internal sealed record ListedRecord(long Position, long Segment, string Kind, uint Configuration, string? Ballot, long? First, long? Last, int PayloadBytes);

/// <param name="Offset">Where in the segment it starts.</param>
/// <param name="Kind">What it is for.</param>
/// <param name="Run">The start of the node that wrote it.</param>
/// <param name="FirstLsn">Its first block.</param>
/// <param name="LastLsn">Its last block.</param>
/// <param name="Watermark">The LSN up to which everything was synced when it was written.</param>
/// <param name="Records">How many records it has.</param>
/// <param name="LastPosition">The position of the last one.</param>
internal sealed record ListedBatch(long Offset, string Kind, long Run, long FirstLsn, long LastLsn, long Watermark, int Records, long LastPosition);
