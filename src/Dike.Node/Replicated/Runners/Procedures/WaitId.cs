using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Names a procedure that waits: by its place in the lock queue, by the key whose inbox it heads, or as a read.</summary>
internal readonly record struct WaitId(Slot Waiter, string? Inbox, long? Read)
{
    public static WaitId OfWaiter(Slot slot) => new(slot, null, null);

    public static WaitId OfInbox(string key) => new(Slot.None, key, null);

    public static WaitId OfRead(long readId) => new(Slot.None, null, readId);
}
