using System.Buffers.Binary;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The vote against an attempt whose key another transaction wants.</summary>
/// <param name="Group">The group that votes.</param>
/// <param name="IsHot">Whether that keeps happening to the key.</param>
internal sealed record BusyVote(int Group, bool IsHot)
{
    private const string Code = "busy";

    public static BusyVote? In(StoredResult vote) => vote is { Status: CallStatus.Aborted, Code: Code, Value.Span: [_, _, _, _, var isHot] value }
        ? new BusyVote(BinaryPrimitives.ReadInt32LittleEndian(value), isHot != 0)
        : null;

    public StoredResult ToResult(Slot slot)
    {
        byte[] value = [0, 0, 0, 0, IsHot ? (byte)1 : (byte)0];
        BinaryPrimitives.WriteInt32LittleEndian(value, Group);
        return new StoredResult(CallStatus.Aborted, slot.Value, Code, "", value, false);
    }
}
