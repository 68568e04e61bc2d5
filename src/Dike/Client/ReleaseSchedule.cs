using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// Decides when a group is told that it need not keep results. A session's next command usually says so for free. A release costs a log entry,
/// so it is only for sessions that are retired, held back or idle. At most one is under way to each group. Owned by <see cref="ResultReleases"/>.
/// </summary>
internal sealed class ReleaseSchedule(Alarm alarm)
{
    /// <summary>An idle session may leave less than this, so that occasional calls do not cost two log entries each.</summary>
    public const int IdleBytes = 16 << 10;

    /// <summary>The same for a client that is disposed. Such clients may be many.</summary>
    private const int DisposedBytes = 1 << 10;

    /// <summary>So much is released without waiting for other sessions to share the entry.</summary>
    private const int UrgentBytes = 1 << 20;

    /// <summary>A call to one group takes no further session from this size on.</summary>
    private const int MaxCallBytes = 64 << 10;

    /// <summary>How long a session that is still in use gets to free its results by its own commands.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan UrgentInterval = TimeSpan.FromMilliseconds(5);

    private readonly List<Entry> _entries = [];
    // After a split, the releases of a parent's sessions go to its children beside their own.
    private readonly List<int> _underWay = [];
    private TimeSpan _lookedAt;

    public TimeSpan Due { get; private set; } = TimeSpan.MaxValue;

    /// <summary>How many releases have not ended.</summary>
    public int UnderWay => _underWay.Count;

    /// <summary>A command of the session has ended.</summary>
    public void Note(Session session)
    {
        if (!NeedsRelease(session, IdleBytes))
        {
            return;
        }

        if (!session.IsScheduled)
        {
            session.IsScheduled = true;
            _entries.Add(new Entry(session));
        }

        LookAfter(IntervalOf(session));
    }

    /// <summary>The releases that are due, by group. Each group's are under way until <see cref="Ended"/>.</summary>
    public SortedDictionary<int, List<SessionRelease>> TakeDue(TimeSpan now)
    {
        _lookedAt = now;
        Due = TimeSpan.MaxValue;
        SortedDictionary<int, List<SessionRelease>> due = Take(_entries.Where(entry => entry.IsDue(now)).Select(entry => entry.Session), IdleBytes);
        foreach (Entry entry in _entries)
        {
            entry.Session.IsScheduled = NeedsRelease(entry.Session, IdleBytes);
        }

        _entries.RemoveAll(entry => !entry.Session.IsScheduled);
        if (_entries.Count > 0)
        {
            LookAfter(Patience);
        }

        return due;
    }

    /// <summary>The last releases of a client that is disposed, whether they are due or not.</summary>
    public SortedDictionary<int, List<SessionRelease>> TakeAll(IEnumerable<Session> inUse) =>
        Take(_entries.Select(entry => entry.Session).Concat(inUse), DisposedBytes);

    /// <summary>A release is under way to a group, until <see cref="Ended"/>.</summary>
    public void Began(int group) => _underWay.Add(group);

    /// <summary>A release has ended. If it has failed, its results stay until their sessions expire.</summary>
    public void Ended(int group)
    {
        bool wasUnderWay = _underWay.Remove(group);
        WireFormat.Require(wasUnderWay);
        foreach (Entry entry in _entries.Where(entry => entry.Session.Group == group))
        {
            LookAfter(IntervalOf(entry.Session));
        }
    }

    private static TimeSpan IntervalOf(Session session)
    {
        if (session.HasLapsed)
        {
            return TimeSpan.Zero;
        }

        if (session.CanGive)
        {
            return Patience;
        }

        return session.HeldBytes < UrgentBytes ? Interval : UrgentInterval;
    }

    private static bool NeedsRelease(Session session, int idleBytes) =>
        session.HeldBytes > 0 && (session.HeldBytes >= idleBytes || session.IsHeldBack || session.IsRetired || session.HasLapsed);

    private SortedDictionary<int, List<SessionRelease>> Take(IEnumerable<Session> sessions, int idleBytes)
    {
        SortedDictionary<int, List<SessionRelease>> taken = [];
        Dictionary<int, int> bytes = [];
        foreach (Session session in sessions.Where(session => NeedsRelease(session, idleBytes) && !_underWay.Contains(session.Group)))
        {
            int before = bytes.GetValueOrDefault(session.Group);
            if (before >= MaxCallBytes)
            {
                continue;
            }

            SessionRelease release = session.Release();
            bytes[session.Group] = before + release.Bytes;
            taken.TryAdd(session.Group, []);
            taken[session.Group].Add(release);
        }

        _underWay.AddRange(taken.Keys);
        return taken;
    }

    private void LookAfter(TimeSpan interval)
    {
        if (_lookedAt + interval < Due)
        {
            Due = _lookedAt + interval;
            alarm.Set(Due);
        }
    }

    private sealed class Entry(Session session)
    {
        private ulong? _answeredUpTo;
        private TimeSpan _since;

        public Session Session => session;

        /// <summary>Whether no command is going to free the session's results soon. Notes its progress since the last call.</summary>
        public bool IsDue(TimeSpan now)
        {
            if (_answeredUpTo != session.AnsweredUpTo)
            {
                _answeredUpTo = session.AnsweredUpTo;
                _since = now;
            }

            return !session.CanGive || session.HasLapsed || now - _since >= Patience;
        }
    }
}
