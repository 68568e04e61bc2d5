using System.Runtime.InteropServices;
using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>
/// The way from the groups of a shard to the journal and back: the records of a turn in one append, then word of its sync to each group that waits for it. Records that nobody waits for are kept until
/// others have to be written, or until they are due. Owned by the shard.
/// </summary>
/// <param name="store">The journal.</param>
/// <param name="holdMs">How long records that nobody waits for may be kept, in milliseconds.</param>
/// <param name="node">The name of the node, which tags its counters.</param>
internal sealed class TurnJournal(ILogStore store, long holdMs, string node)
{
    private readonly SyncBarrier _barrier = new();
    private readonly List<(GroupHost Host, long Last)> _writers = [];
    private long? _heldSinceMs;

    // How many of the records that wait nobody waits for.
    private int _patient;

    private LogPosition _appended;
    private LogPosition _synced;

    // Who waits until all records so far are synced, and the position of the last of them; none while that is held.
    private Action? _onSynced;
    private LogPosition? _awaited;

    /// <summary>What will be appended next.</summary>
    public List<LogRecord> Records { get; } = [];

    /// <summary>Since when the oldest append waits for its sync, in milliseconds of the monotonic clock; null if none waits.</summary>
    public long? OldestMs => _barrier.OldestMs;

    public LogPosition Appended => _appended;

    public bool IsSynced(LogPosition position) => position.CompareTo(_synced) <= 0;

    /// <summary>Lets each group that waits for none of its writes go on as if they were durable: what comes of that belongs to the same turn.</summary>
    public static void Count(IReadOnlyList<GroupHost> groups, in Moment now)
    {
        for (int index = 0; index < groups.Count; index++)
        {
            GroupHost host = groups[index];
            while (!host.IsHalted && !host.IsBusy && host.Records.TryCount(host.Outputs.Paxos.Writes, out long number))
            {
                host.Step(static (core, synced, moment, outputs) => core.Log.Synced(synced, moment, outputs), number, now);

                // A timer may set one that is due at once: run here, that would go on without end.
                host.Step(static (core, _, moment, outputs) => core.Log.EndTurn(moment, outputs, runsTimers: false), 0, now);
            }
        }
    }

    /// <summary>Hands the records of all groups to the journal in one append, and remembers who waits for it.</summary>
    public void Append(IReadOnlyList<GroupHost> groups, long nowMs)
    {
        for (int index = 0; index < groups.Count; index++)
        {
            GroupHost host = groups[index];
            int before = Records.Count;
            if (host.IsHalted)
            {
                // Whatever broke it may have taken back writes that were counted already: what the journal holds of it stays as it is.
                continue;
            }

            if (host.Records.Take(host.Outputs.Paxos.Writes, Records) is > 0 and long last)
            {
                _writers.Add((host, last));
            }
            else
            {
                _patient += Records.Count - before;
            }

            Checkpoints.Add(host, Records);
        }

        if (Records.Count == 0)
        {
            return;
        }

        _heldSinceMs ??= nowMs;
        if (Records.Count > _patient || nowMs - _heldSinceMs >= holdMs)
        {
            Append(nowMs);
        }
    }

    /// <summary>The journal has synced everything up to <paramref name="position"/>: tells the groups that wait for it.</summary>
    public void Synced(LogPosition position, in Moment now)
    {
        NodeMetrics.Syncs.Add(1, NodeMetrics.Node(node));
        _synced = position;
        TellIfSynced();
        while (_barrier.TryRelease(position, out GroupHost host, out long number))
        {
            host.Records.NoteSynced(number);
            host.Step(static (core, synced, moment, outputs) => core.Log.Synced(synced, moment, outputs), number, now);
        }
    }

    /// <summary>Calls <paramref name="action"/> once all records so far are synced, also those that are held; at once if they are. One at a time.</summary>
    public void WhenSynced(Action action)
    {
        Invariant.Require(_onSynced is null, $"somebody waits for position {_awaited} already");
        (_onSynced, _awaited) = (action, Records.Count == 0 ? _appended : null);
        TellIfSynced();
    }

    /// <summary>The node ends as planned, and no turn follows: hands over all that was kept, and that nothing is missing.</summary>
    public void End(IReadOnlyList<GroupHost> groups, long nowMs)
    {
        foreach (GroupHost host in groups)
        {
            if (!host.IsHalted)
            {
                host.Records.End(Records);
            }
        }

        if (Records.Count > 0)
        {
            Append(nowMs);
        }
    }

    private void TellIfSynced()
    {
        if (_onSynced is { } action && _awaited?.CompareTo(_synced) <= 0)
        {
            _onSynced = null;
            action();
        }
    }

    private void Append(long nowMs)
    {
        LogPosition position = _appended = store.Append(CollectionsMarshal.AsSpan(Records));
        _awaited ??= position;
        NodeMetrics.Appends.Add(1, NodeMetrics.Node(node));
        NodeMetrics.Records.Add(Records.Count, NodeMetrics.Node(node));
        Records.Clear();
        (_patient, _heldSinceMs) = (0, null);
        foreach ((GroupHost host, long last) in _writers)
        {
            _barrier.Add(position, host, last, nowMs);
        }

        _writers.Clear();
    }
}
