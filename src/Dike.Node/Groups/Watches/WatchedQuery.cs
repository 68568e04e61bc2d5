using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>One query with its arguments, and the polls that share its runs.</summary>
internal sealed class WatchedQuery(Call call)
{
    public Call Call => call;

    /// <summary>In the order of arrival.</summary>
    public LinkedList<ParkedPoll> Polls { get; } = new();

    /// <summary>The hash of the last value, or null if the state may have changed since.</summary>
    public string? Hash { get; set; }

    /// <summary>The result with that hash, kept briefly for polls that were on their way.</summary>
    public CallResult? Result { get; set; }

    /// <summary>When the result is dropped, and the query too if it has no polls.</summary>
    public long KeptUntilMs { get; set; }

    /// <summary>Whether it waits for a read or for its run.</summary>
    public bool IsAwake { get; set; }

    /// <summary>The slot that its next run must see.</summary>
    public Slot Through { get; set; }

    /// <summary>The last poll that arrived before that slot was asked for. A later one may have seen a newer value at another leader.</summary>
    public long LastCovered { get; set; }
}

/// <summary>A poll that waits in its group.</summary>
internal sealed record ParkedPoll(CallTicket Ticket, Call Call, WatchedQuery Query, long Number, long DueMs)
{
    /// <summary>Whether it was passed over because its connection was congested.</summary>
    public bool AwaitsRoom { get; set; }

    public bool HasRoom => Ticket.Budget?.HoldsPolls != true;
}
