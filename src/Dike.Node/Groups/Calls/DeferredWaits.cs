using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Who waits on this node for a deferred reply. Nothing of it is replicated: the ticket is open whether anybody waits or not, and losing this loses only the waiting.
/// Owned by <see cref="Responder"/>.
/// </summary>
internal sealed class DeferredWaits
{
    private readonly Dictionary<CommandId, DeferredWait> _byId = [];
    private long _lastNumber;

    public int Count => _byId.Count;

    /// <summary>Who waits, in the order in which the waits began.</summary>
    public IEnumerable<CallTicket> Tickets => InOrder().SelectMany(wait => wait.Value.Tickets.All);

    /// <summary>The commands that are waited for, in the order in which the waits began.</summary>
    public IEnumerable<CommandId> Commands => InOrder().Select(wait => wait.Key);

    /// <summary>The call that is waited for, or null. A plain command comes without its arguments.</summary>
    public Call? Find(CommandId commandId) => _byId.GetValueOrDefault(commandId)?.Call;

    public void Add(Call call, CallTicket ticket, long deadlineMs)
    {
        CommandId commandId = call.CommandId;
        if (!_byId.TryGetValue(commandId, out DeferredWait? wait))
        {
            // A wait may be long, and no budget counts its bytes.
            Call kept = call.Method == TransactionPart.Tag ? call : call with { Arguments = default };
            _byId.Add(commandId, wait = new DeferredWait(++_lastNumber, kept));
        }

        wait.Tickets.Add(ticket);
        wait.DeadlineMs = Math.Max(wait.DeadlineMs, deadlineMs);
        Invariant.Require(wait.Tickets.Count > 0, $"{commandId}");
    }

    /// <summary>Ends the waiting for one command.</summary>
    /// <returns>Who waited.</returns>
    public IReadOnlyList<CallTicket> Remove(CommandId commandId) => _byId.Remove(commandId, out DeferredWait? wait) ? wait.Tickets.All : [];

    /// <summary>Ends the waits whose deadline has passed.</summary>
    /// <returns>Who waited, in order.</returns>
    public IReadOnlyList<CallTicket> RemoveExpired(long nowMs) =>
        Count == 0 ? Array.Empty<CallTicket>() : RemoveAll(wait => wait.DeadlineMs <= nowMs);

    /// <summary>Ends all waits.</summary>
    /// <returns>Who waited, in order.</returns>
    public IReadOnlyList<CallTicket> RemoveAll() => RemoveAll(_ => true);

    /// <summary>Forgets the callers that have left.</summary>
    public void Abandon(Predicate<CallTicket> isGone)
    {
        foreach (DeferredWait wait in _byId.Values)
        {
            wait.Tickets.RemoveAll(isGone);
        }

        RemoveAll(wait => wait.Tickets.Count == 0);
    }

    private List<CallTicket> RemoveAll(Func<DeferredWait, bool> matches)
    {
        var tickets = new List<CallTicket>();
        foreach ((CommandId commandId, _) in _byId.Where(wait => matches(wait.Value)).OrderBy(wait => wait.Value.Number).ToArray())
        {
            tickets.AddRange(Remove(commandId));
        }

        return tickets;
    }

    private IOrderedEnumerable<KeyValuePair<CommandId, DeferredWait>> InOrder() => _byId.OrderBy(wait => wait.Value.Number);

    private sealed class DeferredWait(long number, Call call)
    {
        public Call Call { get; } = call;

        public long Number { get; } = number;

        public TicketList Tickets { get; } = new();

        public long DeadlineMs { get; set; }
    }
}
