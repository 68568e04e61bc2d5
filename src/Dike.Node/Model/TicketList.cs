using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node;

/// <summary>
/// Who waits for one command: its first sender and the retries that joined it. All of them get the answer. Bounded, because each retry of a caller that lost
/// patience adds one: beyond <see cref="Capacity"/> the oldest is forgotten, whose caller has asked again that many times since.
/// </summary>
internal class TicketList
{
    public const int Capacity = 64;

    // Nearly every command has one and no more; the list is made for the second.
    private CallTicket _only;
    private List<CallTicket>? _several;

    public int Count => Tickets.Length;

    public IReadOnlyList<CallTicket> All => Tickets.ToArray();

    private ReadOnlySpan<CallTicket> Tickets => _several is not null ? CollectionsMarshal.AsSpan(_several) : _only.Owner is null ? [] : new ReadOnlySpan<CallTicket>(in _only);

    public void Add(CallTicket ticket)
    {
        if (Count == 0)
        {
            (_only, _several) = (ticket, null);
        }
        else if (!Tickets.Contains(ticket))
        {
            (_only, _several) = (default, [.. Tickets[(Count == Capacity ? 1 : 0)..], ticket]);
        }

        Invariant.Require(Count is > 0 and <= Capacity, $"{Count} tickets");
    }

    public void RemoveAll(Predicate<CallTicket> isGone)
    {
        _several?.RemoveAll(isGone);
        _only = isGone(_only) ? default : _only;
    }

    public void Clear() => (_only, _several) = (default, null);

    public ReadOnlySpan<CallTicket>.Enumerator GetEnumerator() => Tickets.GetEnumerator();
}
