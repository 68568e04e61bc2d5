namespace Dike.Wire;

/// <summary>Ordinals of frames. Never reused: a removed one stays as <c>Retired…</c>. From 64 on: between nodes.</summary>
internal enum FrameKind : ushort
{
    Hello = 1,
    Welcome = 2,
    Refused = 3,
    Call = 4,
    CallResult = 5,
    GetRoutes = 6,
    Routes = 7,
    CreateRing = 8,
    RingCreated = 9,
    CompareReplicas = 10,
    ReplicasCompared = 11,
    OrderSlot = 12,
    SlotOrdered = 13,
    GetStatus = 14,
    StatusPage = 15,
    ClusterOrder = 16,
    BackupCall = 18,
    ListTransactions = 19,
    ReadEvidence = 20,
    ListOutbox = 21,
    CancelPoll = 22,
    AccessDenied = 24,
    GetActivity = 25,
    CancelCall = 26,
    PeerMessages = 64,
    Heartbeat = 65,
    FoundingProbe = 66,
    FoundingAnswer = 67,
    ReadStateCheck = 68,
    StateCheck = 69,

    /// <summary>Peer messages that can wait for everything else.</summary>
    BulkMessages = 70,
    MapExchange = 71,
    NodeNote = 72,
    ClusterMap = 73,
}
