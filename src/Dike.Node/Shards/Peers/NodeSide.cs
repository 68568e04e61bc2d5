using System.Collections.Immutable;
using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Node.Liveness;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Shards;

/// <summary>
/// The part of a turn that concerns nodes, not groups: gives links, heartbeats and clocks to <see cref="NodeCore"/> and carries out what it wants, so that every
/// group hears of it. Owned by <see cref="NodeControl"/>.
/// </summary>
internal sealed class NodeSide
{
    private readonly SteadyClock _time = new();
    private readonly ShardSetup _setup;
    private readonly NodePlaces _places;
    private readonly GroupTable _groups;
    private readonly List<PeerOutbox> _outboxes;
    private readonly NodeOutputs _outputs = new();
    private readonly PeerBriefing _briefing;
    private readonly PauseFinder? _pauses;
    private readonly BuildReport _build;
    private readonly (LinkReader? Reader, long AwayMs)[] _readers;
    private readonly HashSet<int> _met = [];
    private readonly Dictionary<int, ImmutableArray<int>> _halted = [];
    private bool _mayLead = true;
    private bool _mayBeSuperseded;
    private bool _isStopping;
    private bool _isClockOff;

    public NodeSide(ShardSetup setup, NodePlaces places, int self, GroupTable groups, List<PeerOutbox> outboxes)
    {
        _setup = setup;
        _groups = groups;
        _outboxes = outboxes;
        _places = places;
        int members = places.Count;
        _readers = new (LinkReader?, long)[ClusterLayout.MaxNodes];
        Core = new NodeCore(
            self, members, setup.Identity.Boot, (long)setup.ElectionTimeout.TotalMilliseconds, JumpMs(setup.GroupOptions.Paxos),
            (long)setup.Grace.TotalMilliseconds);
        _pauses = setup.Breakpoints is { } watch ? new PauseFinder(setup, watch, Core, places) : null;
        IEnumerable<MachineContract> contracts = setup.Machines.Names.Select(name => setup.Machines.Find(name)!.Contract);
        _build = BuildReport.Of(contracts.Append(new MachineType<DirectoryMachine>().Contract));
        Core.SetBuild(setup.Features.Limit(_build));
        _briefing = new PeerBriefing(places, self, Core, setup.Features);
        Disk = new DiskWatch((long)setup.DiskProbeInterval.TotalMilliseconds);
    }

    public NodeCore Core { get; }

    public bool MayLead => _mayLead;

    /// <summary>The monotonic time of the node's first turn.</summary>
    public long? StartedAtMs { get; private set; }

    /// <summary>Whether the disk works, also where nothing is written.</summary>
    public DiskWatch Disk { get; }

    /// <inheritdoc cref="PeerBriefing.IncarnationOf"/>
    public ulong IncarnationOf(int place) => _briefing.IncarnationOf(place);

    /// <summary>Whether who is there, or what they report, changed since the last call.</summary>
    public bool TakeChange()
    {
        bool isChanged = IsChanged;
        IsChanged = false;
        return isChanged;
    }

    private bool IsChanged { get; set; } = true;

    /// <summary>A turn begins: looks at the clocks.</summary>
    /// <returns>The moment as the groups see it: with the time of the cluster instead of this node's wall clock, so that one mad clock moves nothing.</returns>
    public Moment Begin(in Moment now)
    {
        StartedAtMs ??= now.MonotonicMs;
        _setup.Features.Applied(_groups.Directory?.Core.AppliedRing.Version.Number ?? 0);
        Core.ObserveClocks(now, _outputs);
        Moment shared = now with { UtcTicks = _time.Advance(now, Core.ClusterTicks(now.UtcTicks, now.MonotonicMs)) };
        if (_outputs.ClockJumped)
        {
            _groups.StepAll(static (core, _, _, _) => core.Log.DropLeases(), 0, shared);
        }

        if (_setup.Features.FollowWait(now.UtcTicks))
        {
            Core.SetBuild(_setup.Features.Limit(_build));
            if (_groups.Directory is { } directory)
            {
                _briefing.TellVersions(directory, now);
            }
        }

        CarryOut(now);
        return shared;
    }

    /// <summary>Takes the directory's nodes. The groups hear that a node is gone while its place still has its name.</summary>
    public void Follow(NodeTable table, in Moment now)
    {
        for (int place = 0; place < _places.Count; place++)
        {
            if (_briefing.LastLinked(place) is not 0 and ulong linked && !table.Has(place, linked))
            {
                Core.Vacate(place, _outputs);
                CarryOut(now);
                _briefing.Vacate(place);
                (_outboxes[place].Link, _readers[place]) = (null, default);
            }
        }

        _places.Follow(table);
        _outboxes.AddRange(Enumerable.Range(0, _places.Count - _outboxes.Count).Select(_ => new PeerOutbox(_setup.TargetFrameBytes)));
        Core.Resize(_places.Count, table.Entries.Length);
        _mayBeSuperseded = true;

        // A node that was down has held the feature level back, and no link changes when it is removed.
        if (_groups.Directory is { } directory)
        {
            _briefing.TellVersions(directory, now);
        }
    }

    public bool HasSameBuild(int member) => _briefing.HasSameBuild(member);

    public void Opened(LinkOpened input, in Moment now)
    {
        if (input.Direction == LinkDirection.Outgoing)
        {
            _outboxes[input.Member].Link = input.Sender;
        }
        else
        {
            _readers[input.Member] = (input.Reader, 0);
            _briefing.HasContracts(input.Member, input.Contracts);
        }

        if (_briefing.Linked(input.Member, input.Incarnation))
        {
            Core.PeerReborn(input.Member, _outputs);
        }

        // The one that has just been let in may have taken the place of another.
        _mayBeSuperseded = true;

        Core.LinkOpened(input.Member, input.Direction, input.Link, now, _outputs);
        IsChanged = true;
        CarryOut(now);
    }

    public void Closed(LinkClosed input, in Moment now)
    {
        if (input.Direction == LinkDirection.Outgoing && Core.IsSendingOn(input.Member, input.Link))
        {
            _outboxes[input.Member].Link = null;
        }

        Core.LinkClosed(input.Member, input.Direction, input.Link, input.Reason, now, _outputs);
        CarryOut(now);
    }

    public void Heard(HeartbeatReceived input, in Moment now)
    {
        // Before the groups hear that a peer of release 0.6 is up.
        TellMayLead(now);
        Core.HeartbeatReceived(input.Member, input.Link, input.Heartbeat, now, _outputs);
        CarryOut(now);
    }

    public void Tick(in Moment now, long? oldestAppendMs)
    {
        // A single node has no peer to report a hanging disk to.
        if (_places.Count > 1 && Disk.Tick(now.MonotonicMs, oldestAppendMs))
        {
            _setup.ProbeDisk();
        }

        Span<long> unread = stackalloc long[_places.Count];
        for (int member = 0; member < unread.Length; member++)
        {
            (LinkReader? reader, long before) = _readers[member];
            long away = Math.Max(before, reader?.AwayMs(now.MonotonicMs) ?? 0);
            unread[member] = away - before;
            _readers[member].AwayMs = away;
        }

        _pauses?.Tick(now.MonotonicMs);
        Core.Tick(now, Disk.OldestMs(oldestAppendMs), _outputs, unread);
        CarryOut(now);
        LogClock();
        TellMayLead(now);
        if (_mayBeSuperseded)
        {
            _mayBeSuperseded = false;
            ImmutableSortedSet<ulong> superseded = _setup.Superseded();
            foreach (GroupHost host in _groups.All)
            {
                PeerBriefing.TellSuperseded(host, superseded, now);
            }
        }
    }

    /// <summary>The node is about to stop as planned: it hands over what it leads.</summary>
    public void Stop(in Moment now)
    {
        _isStopping = true;
        TellMayLead(now);
    }

    /// <summary>Tells a group that is new here, or has other members now, all that is known.</summary>
    public void Brief(GroupHost host, in Moment now)
    {
        if (host.Description.Group == GroupId.Directory)
        {
            _setup.Features.Applied(host.Core.AppliedRing.Version.Number);
            _setup.OnMembersDecided(host.Core.Log.Members.Configuration, host.Core.Log.Members.Current);
            _mayBeSuperseded = true;
        }

        Core.Logged(Math.Max(host.Core.AppliedRing.LogTime, host.Core.Log.RecoveredLogTime), now.MonotonicMs);
        _briefing.TellAll(host, now);
        PeerBriefing.TellSuperseded(host, _setup.Superseded(), now);
        _briefing.TellVersions(host, now);
        host.Step(static (core, mayLead, moment, outputs) => core.Log.SetMayLead(mayLead, moment, outputs), _mayLead, now);
    }

    /// <summary>Tells a group about one node, because it has just met a replica there.</summary>
    public void BriefAbout(GroupHost host, int member, in Moment now) => _briefing.Tell(host, member, now);

    /// <summary>A group's shard is no longer blocked. Messages to it were dropped, so it hears that every link broke and came back.</summary>
    public void Reconnect(GroupHost host, in Moment now)
    {
        for (int member = 0; member < _places.Count; member++)
        {
            if (member != Core.Self)
            {
                _briefing.Tell(host, member, isNodeUp: false, now);
            }
        }

        _briefing.TellAll(host, now);
        host.WhenFree(_ => host.Touch(), now);
    }

    /// <summary>A clock that has jumped by less than a lease leaves for drift harms none.</summary>
    private static long JumpMs(PaxosOptions options) => options.LeaseMs == 0 ? ClusterClock.DefaultJumpMs : options.DriftMs;

    private void LogClock()
    {
        if (Core.IsClockOff && !_isClockOff)
        {
            NodeLog.ClockIsOff(_setup.Logger, _setup.Identity.Name);
        }
        else if (!Core.IsClockOff && _isClockOff)
        {
            NodeLog.ClockIsAccepted(_setup.Logger, _setup.Identity.Name);
        }

        _isClockOff = Core.IsClockOff;
    }

    private void TellMayLead(in Moment now)
    {
        bool mayLead = !_isStopping && !Core.IsClockOff && !_setup.Features.AwaitsFloor;
        if (mayLead != _mayLead)
        {
            _mayLead = mayLead;
            _groups.StepAll(static (core, may, moment, outputs) => core.Log.SetMayLead(may, moment, outputs), mayLead, now);
        }
    }

    private void CarryOut(in Moment now)
    {
        foreach (PeerChange change in _outputs.Changes)
        {
            // Meeting a member for the first time is part of every start.
            LogLevel level = _met.Add(change.Member) ? LogLevel.Debug : LogLevel.Information;
            string peer = _places[change.Member];
            NodeLog.PeerChanged(_setup.Logger, level, _setup.Identity.Name, peer, change.IsUp ? "up" : "down", change.Reason);
            foreach (GroupHost host in _groups.All)
            {
                _briefing.Tell(host, change.Member, change.IsUp, now);
            }

            _halted[change.Member] = Core.ReportOf(change.Member).Halted;

            // What it leads may have come before it was up, and did not count then.
            TellLed(change.Member, now);
        }

        foreach (int member in _outputs.ViewChanges)
        {
            TellAbout(member, now);
        }

        // A member that halted a group is as good as gone for that group alone. A group that was only blocked comes back.
        foreach (int member in _outputs.Reports)
        {
            ImmutableArray<int> before = _halted.GetValueOrDefault(member, []);
            _halted[member] = Core.ReportOf(member).Halted;
            foreach (int group in _halted[member].Union(before))
            {
                if (_groups.Find(group) is { IsHosted: false } host)
                {
                    _briefing.Tell(host, member, now);
                }
            }

            TellLed(member, now);
        }

        if (_outputs.Reports.Count + _outputs.Changes.Count > 0)
        {
            foreach (GroupHost host in _groups.All)
            {
                _briefing.TellVersions(host, now);
            }
        }

        SendAndCut();
        IsChanged |= _outputs.Changes.Count + _outputs.Reports.Count > 0;
        _outputs.Clear();
    }

    private void SendAndCut()
    {
        foreach ((int member, Heartbeat heartbeat) in _outputs.Heartbeats)
        {
            _outboxes[member].Send(FrameKind.Heartbeat, heartbeat.Write);
        }

        foreach (LinkCut cut in _outputs.Cuts)
        {
            if (Core.IsSendingOn(cut.Member, cut.Link))
            {
                _outboxes[cut.Member].Link?.Abort(cut.Reason);
            }
        }
    }

    private void TellLed(int member, in Moment now)
    {
        foreach (LedGroup led in Core.ReportOf(member).Led)
        {
            if (_groups.Find(led.Group) is { } host)
            {
                _briefing.TellLed(host, member, now);
            }
        }
    }

    private void TellAbout(int member, in Moment now)
    {
        if (member == Core.Self)
        {
            return; // A replica knows its own links from those of the others.
        }

        foreach (GroupHost host in _groups.All)
        {
            _briefing.Tell(host, member, now);
        }
    }
}
