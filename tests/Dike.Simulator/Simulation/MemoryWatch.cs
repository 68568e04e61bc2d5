using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// Samples what the groups of every running node hold in memory, and what waits at the clients, in number and in bytes; the <see cref="MemoryChecker"/> judges. How much may be there follows
/// from the plan and from the limits of the product: so many clients with one call each, so many slots between snapshots, each with a command that has so many bytes. Asked by the
/// <see cref="RunObserver"/> after every turn, samples four times a virtual second.
/// </summary>
internal sealed class MemoryWatch
{
    private const string Commands = "commands that wait";
    private const string Queries = "queries that wait";
    private const string Answers = "answers that are waited for";
    private const string Sessions = "sessions";
    private const string LogSlots = "decided slots of a log behind its snapshot";
    private const string UnappliedSlots = "slots that are decided and not applied";
    private const string SnapshotBlocks = "blocks of snapshots that are not written yet";
    private const string Calls = "calls of clients";
    private const string CommandBytes = "bytes of commands that wait";
    private const string Miscounted = "bytes that budgets have miscounted";
    private const string LogBytes = "bytes of a decided log behind its snapshot";
    private const string AsideBytes = "bytes of states set aside for a snapshot";
    private const long SampleEveryUs = 250_000;

    /// <summary>A shorter run says nothing about growth.</summary>
    private const long ShortestRunUs = 10_000_000;

    /// <summary>Several users share a client, each with one call at a time.</summary>
    private const int CallsPerClient = 16;

    /// <summary>
    /// What one user can have sent to a node that stands still for the longest pause (30 s) and then takes all of it in at once: a call, given up after 3 s, and the next.
    /// </summary>
    private const int CallsPerPause = 11;

    /// <summary>A session lives for 30 s of log time after its last command, and a client whose session was lost begins another.</summary>
    private const int SessionsLeftBehind = 12;

    /// <summary>
    /// A snapshot is due every so many slots; the log is cut when it is durable, and a batch or a slow disk may lie in between. One that was away takes in at once what the others have
    /// kept for it, and takes its first snapshot in the middle of that: it may hold twice as much for a moment.
    /// </summary>
    private const int SnapshotsBehind = 4;

    private const int BatchSlots = 64;

    /// <summary>What a group writes without a pause, and then the largest state of one key.</summary>
    private const int MostSnapshotBlocks = 2 * DraftFeed.EnoughBlocks;

    /// <summary>The most that the arguments of a command take: its padding, and a number or the few names of a ring.</summary>
    private const int ArgumentBytes = WorkloadHabits.LongestPadding + 500;

    /// <summary>What a slot of a log takes besides: ids, a key, the header of a batch of its own. The members in a stop-sign are fewer bytes than a padded command.</summary>
    private const int EntryBytes = 200;

    /// <summary>What a key takes in a snapshot besides those who wait in its state: the key itself, two numbers; the directory has one key with one ring.</summary>
    private const int StateBytes = 2_000;

    /// <summary>What a state keeps of a command that has deferred its reply: its id, the answer, and when that is due.</summary>
    private const int DeferralBytes = 64;

    private readonly SimulatedWorld _world;
    private readonly MemoryChecker _checker = new();
    private readonly long[] _nextSample;
    private readonly Dictionary<int, (long After, long Through)> _backlogs = [];

    public MemoryWatch(SimulatedWorld world)
    {
        _world = world;
        FaultPlan plan = world.Plan;
        _nextSample = new long[plan.Nodes];

        // With transactions, every node is a client too.
        int clients = plan.Clients + (plan.Transactions > 0 ? TransactionWorkload.ClientCount + plan.Nodes : 0);
        int calls = clients * CallsPerClient * CallsPerPause;
        int keysPerLog = SimulatedWorld.KeysPerGroup * (plan.SharesLog ? plan.Groups : 1);
        foreach ((string name, int limit) in new[]
        {
            (Commands, calls),
            (Queries, calls),
            (Answers, calls),
            (Sessions, clients * (plan.Groups + 1) * SessionsLeftBehind),
            (LogSlots, 2 * ((plan.SnapshotEverySlots * SnapshotsBehind) + BatchSlots)),
            (UnappliedSlots, (plan.SnapshotEverySlots * SnapshotsBehind) + BatchSlots),
            (SnapshotBlocks, MostSnapshotBlocks),
            (Calls, (plan.Clients * CallsPerClient) + (2 * plan.Groups) + 1),
            (CommandBytes, Math.Min(calls * ArgumentBytes, new LimitOptions().MaxNodeInFlightBytes)),
            (Miscounted, 0),
            (LogBytes, MostLogBytes(plan.SnapshotEverySlots, world.GroupOptions)),

            // No more than the snapshot itself will take, in which every command of the run might wait.
            (AsideBytes, keysPerLog * (StateBytes + ((plan.Commands + plan.Transactions) * DeferralBytes))),
        })
        {
            // Faults come and go at any time, so that sizes swing over much of what they may be.
            _checker.Declare(name, limit, limit / 2);
        }
    }

    /// <summary>Who is told what is seen. A test tells it lies.</summary>
    public MemoryChecker Checker => _checker;

    /// <summary>What has been too large, or null.</summary>
    public string? Failure => _checker.Failure;

    /// <summary>A node's turn has ended.</summary>
    public void Look(SimulatedNode node)
    {
        long now = _world.Now;
        if (now < _nextSample[node.Index])
        {
            return;
        }

        _nextSample[node.Index] = now + SampleEveryUs;
        (int commands, int queries, int answers, int sessions, long logSlots, long unapplied, int blocks) = (0, 0, 0, 0, 0L, 0L, 0);
        (long commandBytes, long logBytes, long aside) = (0, 0, 0);
        foreach (GroupHost host in node.Shard.Groups.Rings)
        {
            GroupView view = host.Core.View;
            commands += view.Commands;
            queries += view.Queries;
            answers += view.Answers;
            sessions += view.Sessions;
            commandBytes += view.CommandBytes;
        }

        foreach (GroupHost host in node.Shard.Groups.All)
        {
            GroupView view = host.Core.View;
            logSlots = Math.Max(logSlots, view.LogSlots - BacklogSlots(host.Core));
            blocks = Math.Max(blocks, view.SnapshotBlocks);
            unapplied = Math.Max(unapplied, host.Core.Log.Replica.Decided.Value - host.Core.AppliedRing.Applied.Value);
            logBytes = Math.Max(logBytes, BytesOfLog(host.Core));
            aside = Math.Max(aside, view.SnapshotBytesAside);
        }

        Sample(Commands, commands);
        Sample(Queries, queries);
        Sample(Answers, answers);
        Sample(Sessions, sessions);
        Sample(LogSlots, logSlots);

        // An old build applies nothing once the log has raised the version: it has to wait for the new one.
        Sample(UnappliedSlots, RollingBuilds.IsOutdated(_world.Plan, node) ? 0 : unapplied);
        Sample(SnapshotBlocks, blocks);
        Sample(Calls, _world.Clients.Sum(client => client.Open));
        Sample(CommandBytes, commandBytes);
        Sample(Miscounted, MiscountedBytes(node, commands, commandBytes));
        Sample(LogBytes, logBytes);
        Sample(AsideBytes, aside);

        void Sample(string name, long size) => _checker.Sample(name, node.Index, now, size);
    }

    /// <summary>The run is over: whether anything kept growing.</summary>
    public string? End() => _world.Now < ShortestRunUs ? _checker.Failure : _checker.Check();

    /// <summary>The rule for snapshots in bytes: one is due after so many slots or so many bytes, whichever comes first. For the rest see <see cref="SnapshotsBehind"/>.</summary>
    private static int MostLogBytes(int everySlots, GroupOptions options)
    {
        const int SlotBytes = ArgumentBytes + EntryBytes;
        long between = Math.Min(everySlots * SlotBytes, options.SnapshotEveryBytes + options.MaxBatchBytes);
        return (int)(2 * ((between * SnapshotsBehind) + (BatchSlots * SlotBytes)));
    }

    private static long BytesOfLog(RingCore core)
    {
        long bytes = 0;
        Slot next = (core.Log.Replica.Snapshot?.Slot ?? Slot.None) + 1;
        while (core.Log.Replica.BatchAt(next) is { } batch && batch.Last <= core.Log.Replica.Decided)
        {
            bytes += batch.Bytes;
            next = batch.Last + 1;
        }

        return bytes;
    }

    /// <summary>
    /// By how much the budgets for work in flight are wrong. What is not given back is missed by nobody at first, and in the end the node refuses every command. A connection that is gone may have left
    /// commands behind, so those that are there count no more than what waits.
    /// </summary>
    private long MiscountedBytes(SimulatedNode node, int commands, long held)
    {
        long ofConnections = node.Process!.Sessions.Sum(static session => session.Budget.Commands.Bytes);
        return Math.Abs(node.Shard.InFlight.Bytes - held) + Math.Max(0, ofConnections - held) + (commands == 0 ? held : 0);
    }

    /// <summary>
    /// The slots of a log that had piled up at a leader without a quorum. They are decided at once, and only the first snapshot that is due
    /// among them is taken, so they stay until the next one.
    /// </summary>
    private long BacklogSlots(RingCore core)
    {
        (int group, long decided) = (core.Description.Group.Value, core.Log.Replica.Decided.Value);
        (long after, long through) = _backlogs.GetValueOrDefault(group);
        if (core.IsLeader && core.Log.Replica.Last.Value - decided > BatchSlots)
        {
            (after, through) = _backlogs[group] = (decided < through ? after : decided, core.Log.Replica.Last.Value);
        }

        return Math.Max(0, Math.Min(through, decided) - Math.Max(after, core.Log.Replica.Snapshot?.Slot.Value ?? 0));
    }
}
