namespace Dike.Wire;

/// <summary>One step of a backup or restore. Ordinals of the wire and, from <see cref="Close"/> to Cancel, of the log: never reused.</summary>
internal enum BackupAction : byte
{
    /// <summary>Asks a node for its contracts and largest payload, once the feature level given as the number is active.</summary>
    Describe = 1,

    /// <summary>Asks a node for the page with that number, and acknowledges those before it. An empty page is the end.</summary>
    Read = 2,

    /// <summary>A node forgets the backup.</summary>
    Release = 3,

    /// <summary>A linearizable read of the routing table, at the directory's leader.</summary>
    Rings = 4,

    /// <summary>Asks how far a group is restored. The actions from here to <see cref="Cancel"/> go to the group's leader.</summary>
    Inspect = 5,

    /// <summary>Admits no new two-phase commit for that number of milliseconds. Answered with a slot at which the group coordinates none.</summary>
    Fence = 6,

    /// <summary>Adds the group's current state to the node's pages. The number is the memory limit, the payload a <c>CaptureRequest</c>.</summary>
    Capture = 7,

    /// <summary>Lifts the fence, and fails if the group has coordinated a transaction after the slot with that number.</summary>
    Unfence = 8,

    /// <summary>Closes an empty group to clients.</summary>
    Close = 9,

    /// <summary>Adds the bytes at that offset of the partition's items.</summary>
    Load = 10,

    /// <summary>Opens a completely loaded group. The payload is the partition's summary.</summary>
    Open = 11,

    /// <summary>Opens a closed group that has loaded nothing.</summary>
    Cancel = 12,

    /// <summary>
    /// Gives a node the piece with that number of a backup's blocks, each after its length. The answer is the next page of items in the layout of
    /// the node's build, or empty if it needs more input. It writes nothing. Needs <see cref="FeatureLevels.Revisions"/>.
    /// </summary>
    Convert = 13,
}

/// <summary>A step of the backup <paramref name="Id"/>, or of its restore. Every step is idempotent. A <see cref="CallResult"/> answers it.</summary>
internal sealed record BackupCall(
    long Correlation, int Group, BackupAction Action, ulong Id, long Number, int TimeoutMs, ReadOnlyMemory<byte> Payload) : Frame
{
    public const int MaxPayloadBytes = 1 << 20;

    /// <summary>The rejection code after which a new attempt may succeed.</summary>
    public const string InterruptedCode = "backup-interrupted";

    public override FrameKind Kind => FrameKind.BackupCall;

    /// <summary>Whether its sender has <see cref="DikeRole.Reader"/>. The node sets it, and the wire does not carry it.</summary>
    public bool IsOfReader { get; init; }

    public static bool IsLogged(BackupAction action) => action is >= BackupAction.Close and <= BackupAction.Cancel;

    public static BackupCall Read(ref WireReader reader) => new(
        reader.Int64(), reader.Int32(), (BackupAction)reader.Byte(), reader.UInt64(), reader.Int64(), reader.Int32(), reader.Bytes(MaxPayloadBytes));

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.Int32(Group);
        writer.Byte((byte)Action);
        writer.UInt64(Id);
        writer.Int64(Number);
        writer.Int32(TimeoutMs);
        writer.Bytes(Payload.Span);
    }

    public override string? Invalid() => this switch
    {
        { Action: < BackupAction.Describe or > BackupAction.Convert } => $"the action {(byte)Action} is unknown",
        _ when Group < 0 || (Group > 0) != (Action is >= BackupAction.Inspect and <= BackupAction.Cancel) => $"{Action} is not for group {Group}",
        { Action: BackupAction.Capture, Payload.Length: < sizeof(int) } => "a capture has no page size",
        { Id: 0 } or { Number: < 0 } or { TimeoutMs: < 1 } => $"the id {Id}, the number {Number} or the timeout {TimeoutMs} ms is out of range",
        _ => null,
    };
}
