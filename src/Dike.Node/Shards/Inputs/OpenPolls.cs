using Dike.Node.Groups;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// A node's unanswered polls, wherever they wait. It bounds them from arrival to answer, so no other limit counts them. Thread-safe.
/// </summary>
internal sealed class OpenPolls(int limit)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<object, Dictionary<long, OpenPoll>> _byConnection = [];
    private int _weight;

    /// <summary>What counts against the limit.</summary>
    public int Weight => Volatile.Read(ref _weight);

    /// <summary>The ticket under which the poll continues. Null if it was answered with a refusal.</summary>
    /// <exception cref="InvalidFrameException">Its correlation is in use.</exception>
    public CallTicket? Admit(string node, IAnswerSink sink, Call call)
    {
        var poll = new OpenPoll(this, sink, call);

        // A running watch has no place here between two polls. Without the reserve, new watches would displace it.
        if (TryAdd(poll, call.Poll!.IsFirst ? limit : 2 * limit))
        {
            return poll.Ticket;
        }

        var ticket = new CallTicket(sink, call.Correlation);
        string reason = $"It has no room for another watch. End some, add nodes, or raise Dike:Limits:MaxWatches, which is {limit}.";
        Answers.SendAndCount(node, ticket, Answer.Overloaded(ticket, reason) with { Code = CallResult.FullCode, Slot = TimeSpan.TicksPerSecond });
        return null;
    }

    /// <summary>Silences a poll. It keeps its place until its group has handled the returned input. Null if there is nothing to do.</summary>
    public PollCanceled? Cancel(object connection, long correlation)
    {
        lock (_lock)
        {
            return _byConnection.GetValueOrDefault(connection)?.GetValueOrDefault(correlation)?.Cancel();
        }
    }

    /// <summary>The same for all polls of a connection.</summary>
    public PollCanceled[] CancelAll(object connection)
    {
        lock (_lock)
        {
            return [.. _byConnection.GetValueOrDefault(connection)?.Values.Select(poll => poll.Cancel()).OfType<PollCanceled>() ?? []];
        }
    }

    /// <summary>Sends the polls of groups that cannot answer to other nodes.</summary>
    public void Refer(Func<int, bool> isOutOfReach, string reason)
    {
        OpenPoll[] polls;
        lock (_lock)
        {
            polls = [.. _byConnection.Values.SelectMany(open => open.Values).Where(poll => isOutOfReach(poll.Call.Group))];
        }

        Array.ForEach(polls, poll => poll.Answer(Answer.NoQuorum(poll.Ticket, reason)));
    }

    private bool TryAdd(OpenPoll poll, int most)
    {
        lock (_lock)
        {
            if (_weight + poll.Weight > most)
            {
                return false;
            }

            if (!_byConnection.TryGetValue(poll.Sink, out Dictionary<long, OpenPoll>? open))
            {
                _byConnection.Add(poll.Sink, open = []);
            }

            _weight += open.TryAdd(poll.Call.Correlation, poll)
                ? poll.Weight
                : throw new InvalidFrameException($"two polls have the correlation {poll.Call.Correlation}");
            return true;
        }
    }

    private bool TryRemove(OpenPoll poll)
    {
        lock (_lock)
        {
            if (!_byConnection.TryGetValue(poll.Sink, out Dictionary<long, OpenPoll>? open) || open.GetValueOrDefault(poll.Call.Correlation) != poll)
            {
                return false;
            }

            open.Remove(poll.Call.Correlation);
            if (open.Count == 0)
            {
                _byConnection.Remove(poll.Sink);
            }

            _weight -= poll.Weight;
            return true;
        }
    }

    /// <summary>Owns the poll's ticket, so the first answer frees its place, whichever part of the node gives it.</summary>
    private sealed class OpenPoll(OpenPolls table, IAnswerSink sink, Call call) : IAnswerSink
    {
        private bool _isCanceled;

        public IAnswerSink Sink => sink;

        public Call Call => call;

        public int Weight => 1 + (call.Arguments.Length >> 10);

        public CallTicket Ticket => new(this, call.Correlation) { Budget = sink.Budget };

        public PollCanceled? Cancel() => Interlocked.Exchange(ref _isCanceled, true) ? null : new PollCanceled(call.Group, Ticket);

        public void Answer(Frame answer)
        {
            if (table.TryRemove(this) && !_isCanceled)
            {
                sink.Answer(answer);
            }
        }
    }
}
