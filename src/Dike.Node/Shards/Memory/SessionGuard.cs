using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// Bounds the memory that the sessions of a node's replicas take. <see cref="MemoryGuard"/> cannot, because a command without arguments may leave
/// a large result. Releases and expiry free that memory, and neither is refused. Owned by the shard.
/// </summary>
internal sealed class SessionGuard(ShardSetup setup, GroupTable groups)
{
    /// <summary>Sessions may take this fraction of the heap. A snapshot needs their size twice more.</summary>
    private const int FullDivisor = 6;

    /// <summary>From this fraction on, a command that frees a result is refused too, because it may answer the tickets of abandoned calls.</summary>
    private const int OverfullDivisor = 5;

    /// <summary>The limit while a heap is full.</summary>
    private const int CrowdedDivisor = 16;

    /// <summary>Below this fraction, counting every <see cref="LookTicks"/> is enough.</summary>
    private const int CalmDivisor = 256;

    private const int LookTicks = 5;

    private const string Cause = "Cancelled and timed-out commands keep their results for a retry, until their session has been idle for an hour.";
    private const string Remedy = "Abandon fewer calls, or raise the heap limit.";

    private readonly long _heapBytes = setup.Heap?.Limit ?? long.MaxValue;
    private long _bytes;
    private int _ticks;

    /// <summary>Whether any command may have to be refused.</summary>
    public bool IsCrowded => _bytes >= _heapBytes / CrowdedDivisor;

    /// <summary>Null while sessions have room.</summary>
    public string? Finding => _bytes < _heapBytes / FullDivisor ? null : $"{Usage} Commands that would add to them are refused. {Cause} {Remedy}";

    private string Usage => $"The sessions on node '{setup.Identity.Name}' take {_bytes >> 20} MiB of a heap of {_heapBytes >> 20} MiB.";

    public void Tick()
    {
        if (++_ticks % LookTicks == 0 || _bytes >= _heapBytes / CalmDivisor)
        {
            _bytes = groups.Rings.Sum(static host => host.IsHalted ? 0 : host.SessionBytes);
        }
    }

    /// <summary>The refusal of a client's command whose result has no room, or null. Only while <see cref="IsCrowded"/>.</summary>
    /// <param name="incoming">The command.</param>
    /// <param name="isHeapFull">Whether the heap of any member of its group is full.</param>
    public CallResult? Refuse(in IncomingCall incoming, bool isHeapFull)
    {
        Call call = incoming.Call;
        if (call.Purpose is not (CallPurpose.Application or CallPurpose.Transaction) || call.Group == GroupId.Directory.Value
            || incoming.IsRepeatAt(incoming.LogTime))
        {
            return null;
        }

        // A refusal would also lose the acknowledgement, and with it the session's way to shrink.
        Session? session = incoming.AppliedRing.Sessions.Find(call.CommandId);
        if (session is { Open: [var oldest, ..] } && oldest.Sequence <= call.AnsweredUpTo && _bytes < _heapBytes / OverfullDivisor)
        {
            return null;
        }

        bool isFull = isHeapFull || _bytes >= _heapBytes / FullDivisor;
        return isFull ? Growth.Refuse(incoming.Ticket, call, $"{Usage} {Cause} {Remedy}") : null;
    }
}
