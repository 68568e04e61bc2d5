using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A timer as bytes. The same go into the state hash and into snapshots.</summary>
internal static class TimerCodec
{
    public static void Write(WireWriter writer, PendingTimer timer)
    {
        writer.Int64(timer.Id.Due);
        writer.Int64(timer.Id.Slot.Value);
        writer.Int32(timer.Id.Ordinal);
        writer.String(timer.Key);
        writer.UInt32(timer.Method);
        writer.Bytes(timer.Arguments.Span);
    }

    /// <exception cref="InvalidFrameException">The bytes are no timer.</exception>
    public static PendingTimer Read(ref WireReader reader)
    {
        var id = new TimerId(reader.Int64(), new Slot(reader.Int64()), reader.Int32());
        return new PendingTimer(id, reader.String(KeyRing.MaxKeyBytes), reader.UInt32(), reader.Bytes(int.MaxValue));
    }
}
