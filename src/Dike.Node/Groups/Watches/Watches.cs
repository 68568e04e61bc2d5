using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// The polls that are parked at a group's leader. A query that wakes gets a fresh read index, runs once, and answers the polls for which its
/// result is news. Nothing here is replicated. Owned by the <see cref="Reader"/>.
/// </summary>
internal sealed class Watches(AppliedRing applier, Func<Call, Moment, GroupOutputs, StoredResult> run)
{
    /// <summary>Deadlines are rounded up to this, so that the group looks through its polls at most that often.</summary>
    private const int SweepMs = 1_000;

    /// <summary>No more results are kept once they take this much.</summary>
    private const int MaxKeptBytes = 1 << 20;

    private const int KeptOverheadBytes = 256;

    private readonly WatchIndex _index = new(applier.Contract);
    private readonly Dictionary<CallTicket, LinkedListNode<ParkedPoll>> _polls = [];
    private readonly Queue<WatchedQuery> _confirmed = new();
    private List<WatchedQuery> _woken = [];
    private List<WatchedQuery> _reading = [];
    private int _version;
    private long _generation;
    private long _lastNumber;
    private long _keptBytes;

    public bool IsEmpty => _index.IsEmpty;

    /// <summary>When the group needs a turn although nothing has happened, or <see cref="long.MaxValue"/>.</summary>
    public long DueMs { get; private set; } = long.MaxValue;

    /// <summary>The latest read. Plain queries have the positive numbers.</summary>
    public long ReadId { get; private set; }

    public IEnumerable<CallTicket> Tickets => _polls.Keys;

    public void Add(CallTicket ticket, Call call, long nowMs)
    {
        WatchedQuery query = _index.GetOrAdd(call);
        long dueMs = call.Poll!.IsFirst ? 0 : SweepAt(nowMs + call.Poll.WaitMs);
        _polls.Add(ticket, query.Polls.AddLast(new ParkedPoll(ticket, call, query, ++_lastNumber, dueMs)));
        if (call.Poll.Seen != query.Hash)
        {
            Enqueue(query);
        }
    }

    public void Cancel(CallTicket ticket, GroupOutputs outputs)
    {
        if (_polls.TryGetValue(ticket, out LinkedListNode<ParkedPoll>? node))
        {
            End(node, Answer.Expired(ticket), outputs);
            RemoveIfUnused(node.Value.Query);
        }
    }

    /// <summary>What the key's polls, or those of the whole partition, read may have changed.</summary>
    public void Wake(string key) => _index.Wake(key);

    public void WakeAll() => _index.WakeAll();

    public void Confirm(ReadReady read)
    {
        if (read.ReadId != ReadId)
        {
            return;
        }

        foreach (WatchedQuery query in _reading)
        {
            query.Through = read.Through;
            _confirmed.Enqueue(query);
        }

        _reading.Clear();
    }

    /// <summary>Answers what can be answered.</summary>
    /// <returns>The id under which to ask for a read index now, or null.</returns>
    public long? Advance(Moment now, GroupOutputs outputs)
    {
        FollowState();
        RefreshCursors();
        if (DueMs <= now.MonotonicMs)
        {
            Sweep(now.MonotonicMs);
        }

        for (int left = _confirmed.Count; left > 0; left--)
        {
            // It keeps its read index, or a series of transactions could hold it back for ever.
            WatchedQuery query = _confirmed.Dequeue();
            bool waits = query.Through > applier.Applied || applier.Transactions.HoldsBack(query.Call, query.Through);
            if (query.Polls.Count > 0 && (waits || outputs.Defer()))
            {
                _confirmed.Enqueue(query);
            }
            else
            {
                Serve(query, now, outputs);
            }
        }

        if (_woken.Count == 0 || _reading.Count > 0)
        {
            return null;
        }

        (_reading, _woken) = (_woken, _reading);
        _reading.ForEach(query => query.LastCovered = _lastNumber);
        return --ReadId;
    }

    /// <summary>Gives every poll the same answer, and forgets everything.</summary>
    public void ReferAll(CallResult referral, GroupOutputs outputs)
    {
        outputs.Answers.AddRange(Tickets.Select(ticket => (ticket, referral with { Correlation = ticket.Correlation })));
        _polls.Clear();
        _index.Clear();
        _woken.Clear();
        _reading.Clear();
        _confirmed.Clear();
        (_keptBytes, DueMs, applier.States.Touched) = (0, long.MaxValue, null);
    }

    private static long KeptBytesOf(WatchedQuery query) => (KeptOverheadBytes + query.Call.Arguments.Length + query.Result?.Value.Length) ?? 0;

    private void FollowState()
    {
        // A snapshot or a deploy brings a new table.
        if (applier.States.Touched is null || _version != applier.Version.Number)
        {
            (applier.States.Touched, _version) = (Wake, applier.Version.Number);
            WakeAll();
        }

        foreach (WatchedQuery query in _index.TakeChanged())
        {
            query.Hash = null;
            Keep(query, null);
            Enqueue(query);
            RemoveIfUnused(query);
        }
    }

    /// <summary>Ends the waits of quiet keys' readers early, before other keys' events push their positions out of the retention.</summary>
    private void RefreshCursors()
    {
        if (_generation == applier.Events.Generation)
        {
            return;
        }

        _generation = applier.Events.Generation;
        foreach (LinkedListNode<ParkedPoll> node in
            _polls.Values.Where(node => node.Value.Call.Scan?.Kind == ScanKind.KeyEvents).OrderBy(node => node.Value.Number))
        {
            node.Value = node.Value with { DueMs = 0 };
            Enqueue(node.Value.Query);
        }
    }

    private void Sweep(long nowMs)
    {
        DueMs = long.MaxValue;
        foreach (WatchedQuery query in _index.All)
        {
            if (query.KeptUntilMs > nowMs)
            {
                SweepAt(query.KeptUntilMs);
            }
            else
            {
                Keep(query, null);
            }

            foreach (ParkedPoll poll in query.Polls)
            {
                if ((poll.AwaitsRoom || poll.DueMs <= nowMs) && poll.HasRoom)
                {
                    Enqueue(query);
                }

                DueMs = Math.Min(DueMs, poll.AwaitsRoom ? nowMs + 1 : poll.DueMs > nowMs ? poll.DueMs : SweepAt(nowMs + 1));
            }

            RemoveIfUnused(query);
        }
    }

    private void Serve(WatchedQuery query, Moment now, GroupOutputs outputs)
    {
        // The result may depend on the time, so a poll that is new or due gets a fresh one.
        CallResult? result = query.Polls.Any(poll => poll.DueMs <= now.MonotonicMs) ? null : query.Result;
        LinkedListNode<ParkedPoll>? next = query.Polls.First;
        while (next is { Value: var poll } node && poll.Number <= query.LastCovered)
        {
            next = node.Next;
            poll.AwaitsRoom = !poll.HasRoom;
            if (poll.AwaitsRoom)
            {
                DueMs = Math.Min(DueMs, now.MonotonicMs + 1);
                continue;
            }

            result ??= Run(query, now, outputs);
            if ((result.Status == CallStatus.Done ? PollRules.AnswerTo(poll.Call, result, poll.DueMs <= now.MonotonicMs) : result) is { } answer)
            {
                End(node, answer, outputs);
            }
        }

        query.IsAwake = false;
        if (next is not null)
        {
            Enqueue(query);
        }

        RemoveIfUnused(query);
    }

    private CallResult Run(WatchedQuery query, Moment now, GroupOutputs outputs)
    {
        CallResult result = Answer.Of(default, run(query.Call, now, outputs));
        long seed = 0;
        if (result.Status == CallStatus.Done && query.Call.Scan is not { ReadsEvents: true })
        {
            seed = applier.Breaks.SeedIn(applier.Configuration.Id);
            result = result with { Code = applier.Breaks.CodeIn(applier.Configuration.Id) };
        }

        query.Hash = result.Status == CallStatus.Done ? Poll.HashOf(result.Value.Span, seed) : null;
        result = result with { Message = query.Hash ?? result.Message };
        query.KeptUntilMs = SweepAt(now.MonotonicMs + SweepMs);
        Keep(query, query.Hash is null ? null : result);
        return result;
    }

    private void Keep(WatchedQuery query, CallResult? result)
    {
        _keptBytes -= KeptBytesOf(query);
        query.Result = _keptBytes < MaxKeptBytes ? result : null;
        _keptBytes += KeptBytesOf(query);
    }

    private void End(LinkedListNode<ParkedPoll> node, CallResult answer, GroupOutputs outputs)
    {
        CallTicket ticket = node.Value.Ticket;
        ticket.Budget?.TurnAnswerBytes += answer.Value.Length;
        outputs.Answers.Add((ticket, answer with { Correlation = ticket.Correlation }));
        node.List!.Remove(node);
        _polls.Remove(ticket);
    }

    private void Enqueue(WatchedQuery query)
    {
        if (query is { IsAwake: false, Polls.Count: > 0 })
        {
            query.IsAwake = true;
            _woken.Add(query);
        }
    }

    private void RemoveIfUnused(WatchedQuery query)
    {
        if (query is { IsAwake: false, Polls.Count: 0, Result: null })
        {
            _index.Remove(query);
        }

        if (IsEmpty)
        {
            (DueMs, applier.States.Touched) = (long.MaxValue, null);
        }
    }

    /// <returns>The time of that sweep.</returns>
    private long SweepAt(long earliestMs)
    {
        long atMs = (earliestMs + SweepMs - 1) / SweepMs * SweepMs;
        DueMs = Math.Min(DueMs, atMs);
        return atMs;
    }
}
