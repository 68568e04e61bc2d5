using Dike.Node.Directory;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Security;

/// <summary>The least role that may send each frame.</summary>
internal static class AccessRules
{
    /// <summary>Null for a kind without a rule, which a test forbids.</summary>
    public static DikeRole? RoleFor(FrameKind kind) => kind switch
    {
        FrameKind.Hello or FrameKind.Call or FrameKind.CancelPoll or FrameKind.CancelCall or FrameKind.GetRoutes => DikeRole.Client,

        FrameKind.CreateRing or FrameKind.CompareReplicas or FrameKind.OrderSlot or FrameKind.GetStatus or FrameKind.ListOutbox => DikeRole.Admin,
        FrameKind.BackupCall or FrameKind.ListTransactions or FrameKind.ClusterOrder or FrameKind.ReadEvidence => DikeRole.Admin,
        FrameKind.GetActivity => DikeRole.Admin,

        // Answers.
        FrameKind.Welcome or FrameKind.Refused or FrameKind.AccessDenied or FrameKind.CallResult or FrameKind.Routes => DikeRole.Node,
        FrameKind.RingCreated or FrameKind.ReplicasCompared or FrameKind.SlotOrdered or FrameKind.StatusPage => DikeRole.Node,

        // Between nodes.
        FrameKind.PeerMessages or FrameKind.BulkMessages or FrameKind.Heartbeat => DikeRole.Node,
        FrameKind.FoundingProbe or FrameKind.FoundingAnswer or FrameKind.ReadStateCheck or FrameKind.StateCheck => DikeRole.Node,
        FrameKind.MapExchange or FrameKind.NodeNote or FrameKind.ClusterMap => DikeRole.Node,
        _ => null,
    };

    /// <summary>A client may begin a transaction. The rest of two-phase commit, deliveries and the directory are for nodes.</summary>
    public static DikeRole RoleFor(Call call) =>
        call.Group == GroupId.Directory.Value
        || call.Machine == DirectoryMachine.WireName
        || call.Purpose is not (CallPurpose.Application or CallPurpose.Transaction or CallPurpose.OutboxOrder or CallPurpose.Release)
            ? DikeRole.Node
            : call.Purpose == CallPurpose.OutboxOrder ? DikeRole.Admin : DikeRole.Client;

    /// <summary>Whether a role may send some frames of a kind that needs another. <see cref="OnlyReads"/> then judges those of a reader.</summary>
    public static bool Reaches(DikeRole role, DikeRole needed) => (role == DikeRole.Reader ? DikeRole.Admin : role) >= needed;

    /// <summary>What a reader may send. Evidence is left out, because it has the bytes of any ring.</summary>
    public static bool OnlyReads(Frame request) => request is GetRoutes or GetStatus or GetActivity or ListOutbox or ListTransactions
        or CancelPoll or CancelCall
        or Call { IsQuery: true, Purpose: CallPurpose.Application }
        or ClusterOrder { Action: ClusterAction.Status or ClusterAction.Inspect }
        or BackupCall { Action: >= BackupAction.Describe and <= BackupAction.Unfence };

    /// <summary>Status reads and the inner steps of a backup or restore, which come in great numbers. They are logged at Debug.</summary>
    public static bool IsRoutine(Frame request) => request is GetStatus
        or ListTransactions
        or ListOutbox
        or GetActivity
        or Call { Scan.Kind: ScanKind.InspectKeys or ScanKind.InspectIndex or ScanKind.Sizes or ScanKind.NamedSizes }
        or Call { Scan.Kind: ScanKind.InspectAttempts }
        or Call { Scan.Index.Selection: not null }
        or ReadEvidence { Offset: not 0 }
        or ClusterOrder { Action: ClusterAction.Status or ClusterAction.Snapshot or ClusterAction.Inspect or ClusterAction.Purge }
        or Call { Purpose: CallPurpose.OutboxOrder, Arguments.Span: [(byte)SystemCommandKind.Purge, < (byte)PurgeAction.Release, ..] }
        or BackupCall { Action: not (BackupAction.Describe or BackupAction.Capture or BackupAction.Close) };
}
