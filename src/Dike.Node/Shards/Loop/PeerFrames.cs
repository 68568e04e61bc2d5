using Dike.Node.Directory;
using Dike.Node.Liveness;
using Dike.Node.Shards.Scaling;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Frames between nodes as inputs of a shard.</summary>
internal static class PeerFrames
{
    /// <param name="member">Who sent it.</param>
    /// <param name="link">The link it came on.</param>
    /// <param name="kind">The frame's kind.</param>
    /// <param name="body">The frame's body; nothing of it is kept.</param>
    /// <exception cref="InvalidFrameException">A member does not send this.</exception>
    public static ShardInput Read(int member, long link, FrameKind kind, ReadOnlySpan<byte> body) => kind switch
    {
        FrameKind.PeerMessages or FrameKind.BulkMessages => new PeerMessagesReceived(member, link, PeerEnvelope.ReadAll(body)),
        FrameKind.Heartbeat => new HeartbeatReceived(member, link, Heartbeat.Read(body)),
        FrameKind.ReadStateCheck => new StateCheckAsked(member, link, StateCheckQuestion.Read(body)),
        FrameKind.StateCheck => new StateCheckAnswered(member, link, StateCheckAnswer.Read(body)),
        FrameKind.NodeNote => new NoteReceived(member, link, NodeNote.Read(body)),
        FrameKind.ClusterMap => new MapReceived(member, link, ReadMap(body)),
        FrameKind.Call or FrameKind.CallResult when FrameCodec.Read(kind, body) is var frame && IsDirect(frame) =>
            new DirectFrameReceived(member, link, frame),
        _ => throw new InvalidFrameException($"a {kind} frame does not belong on the link of a member"),
    };

    private static bool IsDirect(Frame frame) =>
        frame is CallResult or Call { IsQuery: false, Purpose: CallPurpose.GroupWork or CallPurpose.GroupDecision }
            or Call { Extras.IsClaim: true };

    private static ClusterMap? ReadMap(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        byte[] bytes = reader.Bytes(int.MaxValue);
        reader.End();
        return bytes.Length == 0 ? null : new ClusterMap(bytes);
    }
}
