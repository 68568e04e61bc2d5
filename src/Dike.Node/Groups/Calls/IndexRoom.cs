using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Holds commands back while the index entries of those in flight may fill the heap. An entry takes several times the bytes of its item, so a
/// burst could otherwise be committed before the memory guard has measured any of it.
/// </summary>
internal static class IndexRoom
{
    /// <summary>The entry of an <c>int</c> takes about 40 bytes.</summary>
    private const int BytesPerArgumentByte = 10;

    private const int BytesPerEntry = 40;

    /// <summary>Keys hash evenly, so the ring's other groups have as much in flight. A single busy group must not count for hundreds.</summary>
    private const int MostGroups = 16;

    /// <summary>The guard is in time for less.</summary>
    private const int LeastBytes = 256 << 10;

    /// <param name="call">The call.</param>
    /// <param name="pendingBytes">The arguments of the group's commands that are not applied yet.</param>
    public static CallResult? Refuse(in IncomingCall call, long pendingBytes)
    {
        MachineType type = call.AppliedRing.Type;
        if (type.IndexedCollections.Length == 0 || type.Headroom is not { } headroom)
        {
            return null;
        }

        long arguments = call.Call.Arguments.Length;
        long own = Math.Min(arguments * BytesPerArgumentByte, arguments + (CollectionIndexes.MostItems * BytesPerEntry));
        long others = pendingBytes * BytesPerArgumentByte * Math.Min(call.AppliedRing.Description.Partitions, MostGroups);
        long forecast = (own + others) * type.IndexedCollections.Length;
        if (forecast < LeastBytes || forecast <= headroom() || !CallCheck.CommandsOf(call.Call, call.Command).Any())
        {
            return null;
        }

        return call.RetryLater("its heap may have no room for the index entries of this command. If this lasts, delete keys or raise the heap limit");
    }
}
