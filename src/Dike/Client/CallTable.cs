namespace Dike.Client;

/// <summary>The calls that have not ended, by id. Polls are many and rarely overdue, so they are kept apart and most alarms skip them.</summary>
internal sealed class CallTable
{
    private static readonly TimeSpan LeastScanInterval = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<long, PendingCall> _calls = [];
    private readonly Dictionary<long, PendingCall> _polls = [];
    private readonly Alarm _pollAlarm = new();

    /// <summary>Without polls.</summary>
    public int Plain => _calls.Count;

    public int Polls => _polls.Count;

    /// <summary>The polls that wait for a change.</summary>
    public int Watching { get; private set; }

    public long[] Ids() => [.. _calls.Keys, .. _polls.Keys];

    public PendingCall? Find(long id) => _calls.TryGetValue(id, out PendingCall? call) || _polls.TryGetValue(id, out call) ? call : null;

    public void Add(PendingCall call)
    {
        if (call.Request.Poll is not { } poll)
        {
            _calls.Add(call.Id, call);
            return;
        }

        _polls.Add(call.Id, call);
        _pollAlarm.Set(call.Deadline);
        Watching += poll.IsFirst ? 0 : 1;
    }

    public bool Remove(PendingCall call)
    {
        Watching -= call.Request.AwaitsChange ? 1 : 0;
        return _calls.Remove(call.Id) || _polls.Remove(call.Id);
    }

    /// <summary>The caller must remove all that it gets.</summary>
    public List<PendingCall> Overdue(TimeSpan now)
    {
        List<PendingCall> overdue = [.. _calls.Values.Where(call => call.Deadline <= now)];
        if (_pollAlarm.Due > now)
        {
            return overdue;
        }

        _pollAlarm.Clear();
        foreach (PendingCall poll in _polls.Values)
        {
            if (poll.Deadline <= now)
            {
                overdue.Add(poll);
            }
            else
            {
                _pollAlarm.Set(poll.Deadline > now + LeastScanInterval ? poll.Deadline : now + LeastScanInterval);
            }
        }

        return overdue;
    }

    public void SetDue(Alarm alarm)
    {
        alarm.Set(_pollAlarm.Due);
        foreach (PendingCall call in _calls.Values)
        {
            alarm.Set(call.Deadline);
        }
    }
}
