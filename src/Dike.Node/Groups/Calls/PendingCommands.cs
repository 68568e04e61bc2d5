using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Dike.Node.Diagnostics;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>A command that waits on this node for a slot, or for its slot to be decided.</summary>
internal sealed class PendingCommand(Call call, long number, long deadlineMs, ConnectionBudget? budget) : TicketList
{
    public Call Call { get; } = call;

    /// <summary>Whose room it takes: that of the connection on which it came first, also once that is gone.</summary>
    public ConnectionBudget? Budget { get; } = budget;

    /// <summary>Its place in the order of arrival.</summary>
    public long Number { get; } = number;

    /// <summary>A timestamp that only telemetry reads.</summary>
    public long ArrivedAt { get; init; }

    /// <summary>When it is no longer worth a slot, in monotonic milliseconds.</summary>
    public long DeadlineMs { get; set; } = deadlineMs;

    /// <summary>Whether it was proposed here: from then on its end is not ours to say.</summary>
    public bool HasSlot { get; set; }

    /// <summary>The decoded arguments, unless it is a command of the machine.</summary>
    public SystemCommand? Command { get; set; }

    public IdempotencyStamp? Stamp { get; set; }

    /// <summary>What is logged before the arguments of a transaction, or null.</summary>
    public CommitPlan? Plan { get; set; }

    /// <summary>Whether it was applied or given up: it waits no more.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Who wants the answer: the first sender and its retries. Inherited, to save an object per command.</summary>
    public TicketList Tickets => this;
}

/// <summary>A gathered command that got no slot.</summary>
/// <param name="Pending">The command and who waits for it.</param>
/// <param name="IsExpired">Its deadline has passed; otherwise this replica does not lead.</param>
internal readonly record struct Unproposed(PendingCommand Pending, bool IsExpired);

/// <summary>
/// The commands that wait on this node, by id: a retry of one that waits joins it and costs nothing. Owned by the <see cref="RingCore"/>; nothing of
/// it is replicated, and losing it loses only the waiting.
/// </summary>
internal sealed class PendingCommands(GroupOptions options, InFlightBudget node)
{
    private readonly Dictionary<CommandId, PendingCommand> _byId = [];
    private readonly List<PendingCommand> _gathered = [];
    private long _lastNumber;
    private int _lingering;

    public int Count => _byId.Count;

    /// <summary>Bytes of arguments of all that wait.</summary>
    public long Bytes { get; private set; }

    public GroupTelemetry? Telemetry { get; set; }

    /// <summary>Who waits, in the order of arrival of the commands.</summary>
    public IEnumerable<CallTicket> Tickets => _byId.Values.OrderBy(pending => pending.Number).SelectMany(pending => pending.Tickets.All);

    public bool Contains(CommandId commandId) => _byId.ContainsKey(commandId);

    /// <summary>Whether another command waits under the same id.</summary>
    public bool HasOther(Call call) =>
        _byId.TryGetValue(call.CommandId, out PendingCommand? pending) && !CallFingerprint.AreEqual(pending.Call, call);

    /// <summary>Whether the same command waits with this idempotency key, under any id.</summary>
    public bool HasRepeat(Call call, UInt128 key) =>
        _byId.Values.Any(pending => pending.Stamp?.Id == key && CallFingerprint.AreEqual(pending.Call, call));

    /// <summary>Lets a retry join the command that already waits under its id.</summary>
    public bool TryJoin(CallTicket ticket, Call call, long deadlineMs)
    {
        if (!_byId.TryGetValue(call.CommandId, out PendingCommand? pending))
        {
            return false;
        }

        pending.DeadlineMs = Math.Max(pending.DeadlineMs, deadlineMs);
        pending.Tickets.Add(ticket);
        return true;
    }

    /// <summary>Which limit one more command would break, or null.</summary>
    public string? Limit(Call call, int alsoWaiting)
    {
        if (Count + alsoWaiting >= options.MaxInFlight)
        {
            return $"{options.MaxInFlight} calls of this group wait on this node, which is the limit.";
        }

        if (Bytes > 0 && Bytes + call.Arguments.Length > options.MaxInFlightBytes)
        {
            return $"Commands of this group that wait on this node would hold more than {options.MaxInFlightBytes} bytes of arguments, which is the limit.";
        }

        return node.HasRoomFor(call.Arguments.Length)
            ? null
            : $"Commands of all groups that wait on this node would hold more than {node.MaxBytes} bytes of arguments, which is the limit Dike:Limits:MaxNodeInFlightBytes.";
    }

    public PendingCommand Gather(CallTicket ticket, Call call, long deadlineMs)
    {
        var pending = new PendingCommand(call, ++_lastNumber, deadlineMs, ticket.Budget) { ArrivedAt = Telemetry?.Activity.Now ?? 0 };
        pending.Tickets.Add(ticket);
        bool isNew = _byId.TryAdd(call.CommandId, pending);
        Invariant.Require(isNew);
        _gathered.Add(pending);
        ticket.Budget?.Commands.Take(call.Arguments.Length);
        node.Take(call.Arguments.Length);
        Bytes += call.Arguments.Length;
        return pending;
    }

    /// <summary>Keeps the command that was gathered last from the log until <see cref="Release"/>.</summary>
    public void Hold(PendingCommand pending)
    {
        Invariant.Require(_gathered[^1] == pending, $"command {pending.Call.CommandId} was not gathered last");
        _gathered.RemoveAt(_gathered.Count - 1);
    }

    /// <summary>The command that was gathered last is worth no round of its own. It waits for another, or for <see cref="EndLinger"/>.</summary>
    public void Linger() => _lingering++;

    public void EndLinger() => _lingering = 0;

    public void Release(PendingCommand pending, CommitPlan? plan)
    {
        pending.Plan = plan;
        _gathered.Add(pending);
    }

    /// <summary>What was gathered and still waits, in the order of arrival. Those beyond <paramref name="most"/> stay gathered.</summary>
    public PendingCommand[] TakeGathered(int most = int.MaxValue)
    {
        if (_gathered.Count <= _lingering)
        {
            return [];
        }

        _lingering = 0;
        _gathered.RemoveAll(static pending => pending.HasEnded);
        PendingCommand[] gathered = CollectionsMarshal.AsSpan(_gathered)[..Math.Min(most, _gathered.Count)].ToArray();
        _gathered.RemoveRange(0, gathered.Length);
        return gathered;
    }

    /// <summary>Ends the waiting for one command.</summary>
    public bool TryRemove(CommandId commandId, [NotNullWhen(true)] out PendingCommand? pending)
    {
        if (!_byId.Remove(commandId, out pending))
        {
            return false;
        }

        pending.HasEnded = true;
        Telemetry?.Dropped(commandId);
        pending.Budget?.Commands.Give(pending.Call.Arguments.Length);
        node.Give(pending.Call.Arguments.Length);
        Bytes -= pending.Call.Arguments.Length;
        Invariant.Require(Bytes >= 0, $"{Bytes} bytes, {Count} commands");
        return true;
    }

    /// <summary>Ends the waiting for all commands that have a slot, in the order of arrival.</summary>
    public IReadOnlyList<PendingCommand> RemoveProposed()
    {
        PendingCommand[] proposed = [.. _byId.Values.Where(pending => pending.HasSlot).OrderBy(pending => pending.Number)];
        foreach (PendingCommand pending in proposed)
        {
            TryRemove(pending.Call.CommandId, out _);
        }

        return proposed;
    }

    /// <summary>The group takes nothing more: what its commands held is free for the node's other groups.</summary>
    public void Clear()
    {
        foreach (PendingCommand pending in _byId.Values)
        {
            pending.Budget?.Commands.Give(pending.Call.Arguments.Length);
        }

        node.Give(Bytes);
        Bytes = 0;
        _byId.Clear();
        _gathered.Clear();
    }

    /// <summary>Forgets the callers that have left. A command without a slot that nobody waits for is dropped; one with a slot goes on.</summary>
    public void Abandon(Predicate<CallTicket> isGone)
    {
        foreach (PendingCommand pending in _byId.Values.ToArray())
        {
            pending.Tickets.RemoveAll(isGone);

            // A client that is disposed sends its last release, and closes the connection at once.
            if (pending.Tickets.Count == 0 && !pending.HasSlot && pending.Command is not ReleaseResults)
            {
                TryRemove(pending.Call.CommandId, out _);
            }
        }
    }
}
