using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// The sessions from which new commands get their ids, apart for each group: what one group says about its time, or a command that takes long there, is no matter of the
/// others. Always holds: a session starts at a node's or its group's time, and once retired gives out no more ids; commands that have one keep it. Owned by <see cref="CallFlow"/>.
/// </summary>
internal sealed class SessionSource(Func<ulong> random)
{
    private readonly Dictionary<int, GroupSessions> _groups = [];
    private (long NodeTicks, TimeSpan At)? _nodeClock;

    /// <summary>The sessions that give out ids or rest.</summary>
    public IEnumerable<Session> InUse => _groups.Values.SelectMany(sessions => sessions.All);

    public void OnWelcome(Welcome welcome, TimeSpan now) => _nodeClock = (welcome.Time, now);

    /// <summary>
    /// A group has refused a session and says from when on it takes new ones. That counts more than a node's clock, for this group: the node that greeted may have had a wrong one.
    /// </summary>
    public void OnRefused(int group, long groupTicks, TimeSpan now)
    {
        if (groupTicks > 0 && groupTicks < DateTime.MaxValue.Ticks)
        {
            Of(group).Refused(groupTicks, now);
        }
    }

    /// <summary>The session for the next command to a group, opened if there is none. A node must have greeted before.</summary>
    public Session Current(int group, TimeSpan now)
    {
        WireFormat.Require(_nodeClock is not null);
        return Of(group).Current ?? Open(group, now);
    }

    private GroupSessions Of(int group)
    {
        if (!_groups.TryGetValue(group, out GroupSessions? sessions))
        {
            _groups.Add(group, sessions = new GroupSessions());
        }

        return sessions;
    }

    // The start is a node's clock, carried on by ours: groups judge the age of a session against log time, so our own wall clock must not matter.
    private Session Open(int group, TimeSpan now)
    {
        GroupSessions sessions = Of(group);
        (long ticks, TimeSpan at) = sessions.Clock ?? _nodeClock!.Value;
        return sessions.Current = new Session(ticks + (now - at).Ticks, random()) { Group = group };
    }

    /// <summary>The sessions with one group: one that gives out ids, and others that rest until the command that holds them back has its answer.</summary>
    private sealed class GroupSessions
    {
        private readonly List<Session> _resting = [];
        private Session? _current;

        /// <summary>What the group said its time is, and when.</summary>
        public (long Ticks, TimeSpan At)? Clock { get; private set; }

        public IEnumerable<Session> All => _current is null ? _resting : _resting.Append(_current);

        /// <summary>The one to use, or null if a new one is needed.</summary>
        public Session? Current
        {
            get
            {
                if (_current is { CanGive: false })
                {
                    // The one that rested is used again, not dropped: each session costs the group memory until it expires.
                    _resting.Add(_current);
                    _resting.RemoveAll(session => session.IsRetired);
                    _current = _resting.Find(session => session.HasRested);
                    _resting.Remove(_current!);
                }

                return _current;
            }
            set => _current = value;
        }

        public void Refused(long ticks, TimeSpan now)
        {
            Clock = (ticks, now);

            // Those that rest are older than the one that was refused, or were used less lately.
            _resting.Clear();
        }
    }
}
