using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Node.Liveness;
using Dike.Node.Persistence;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>
/// Whole shards wired to each other in memory, one tick every 50 ms of virtual time. Frames are bytes, as on a socket, and arrive within the tick they were
/// sent in; every append is synced before the next turn. Nodes crash, come back and lose their directories. Counts what is sent.
/// </summary>
internal sealed class ShardCluster
{
    public const int TicksPerSecond = 20;

    private readonly Shard?[] _shards;
    private readonly ulong[] _incarnations;
    private readonly ulong[] _boots;
    private readonly List<ShardInput>[] _inboxes;
    private readonly SyncingStore[] _stores;
    private readonly IMarkStore[] _marks;
    private readonly Dictionary<(int From, int To), long> _openLinks = [];
    private readonly Answers _answers;
    private readonly GroupOptions _options;
    private readonly Func<int, ISnapshotRunner> _snapshots;
    private long _nowMs = 1000;
    private long _calls;
    private long _links;
    private int _turning;

    public ShardCluster(int count, GroupOptions? options = null, Func<int, IMarkStore>? marks = null, Func<int, ISnapshotRunner>? snapshots = null)
    {
        _answers = new Answers(EndSend);
        _options = options ?? new GroupOptions();
        _snapshots = snapshots ?? (static _ => new NoSnapshots());
        ImmutableArray<FoundingMember> all = PlainSetup.Cluster(count).Members;
        Nodes = [.. all.Select(member => member.Node)];
        _incarnations = [.. all.Select(member => member.Incarnation)];
        _boots = new ulong[count];
        _inboxes = [.. all.Select(_ => new List<ShardInput>())];
        _stores = [.. all.Select(_ => new SyncingStore())];
        _marks = [.. Enumerable.Range(0, count).Select(marks ?? (static _ => new NoMarks()))];
        _shards = new Shard?[count];
        ClockSkew = new (long, long)[count];
        for (int node = 0; node < count; node++)
        {
            Start(node);
        }

        // The directory gets its leader.
        Run(2 * TicksPerSecond);
    }

    public List<string> Nodes { get; }

    /// <summary>How many frames of each kind were sent, and how many bytes their bodies had.</summary>
    public SortedDictionary<FrameKind, (long Frames, long Bytes)> Sent { get; } = [];

    /// <summary>What each node was told of the members of the directory's group, in order.</summary>
    public List<(int Node, ConfigurationId Configuration, ImmutableArray<Member> Members)> Decided { get; } = [];

    /// <summary>What a node's wall clock and its monotonic clock say more than virtual time, in milliseconds.</summary>
    public (long WallMs, long MonotonicMs)[] ClockSkew { get; }

    /// <summary>Frames that are lost on their way without a word, as on a half-open connection.</summary>
    public Func<int, int, bool> Loses { get; set; } = static (_, _) => false;

    /// <summary>Asked whenever a frame has left a node, to another one or to a caller: whether the node dies there, in the middle of its turn.</summary>
    public Func<int, bool> DiesBehindSend { get; set; } = static _ => false;

    /// <summary>Whether a node that dies within a turn loses what it has appended in it.</summary>
    public bool LosesUnsynced { get; set; }

    /// <summary>Changes what a node is made of at its next starts.</summary>
    public Func<int, ShardSetup, ShardSetup> Equip { get; set; } = static (_, setup) => setup;

    /// <summary>Sees every message that one replica sends to another.</summary>
    public Action<int, int, PeerEnvelope> OnEnvelope { get; set; } = static (_, _, _) => { };

    /// <summary>How many records were appended on all nodes.</summary>
    public long Records => _stores.Sum(store => store.Position.Value);

    /// <summary>The disk of a node is full, or has space again.</summary>
    public void SetFull(int node, bool isFull) => _stores[node].Shortage = isFull ? $"no space for {Nodes[node]}" : null;

    /// <summary>The journal of a node waits for a checkpoint of a group.</summary>
    public void AskForCheckpoint(int node, GroupId group) => _stores[node].Asked.Add(group);

    /// <summary>Creates a ring and runs until each of its groups has a leader that all nodes know.</summary>
    public void CreateRing(string name, int partitions, int? replicas = null)
    {
        Assert.Equal(CallStatus.Done, CallAt(LeaderOf(GroupId.Directory), CreateRingCall(name, partitions, replicas ?? Nodes.Count)).Status);
        RunUntil(() => HasLeaders(name, partitions), $"leaders of all groups of ring {name}");
    }

    /// <summary>The node whose replica leads a group; there must be one.</summary>
    public int LeaderOf(GroupId group)
    {
        RunUntil(() => FindLeader(group) >= 0, $"a leader of group {group.Value}");
        return FindLeader(group);
    }

    /// <summary>The node whose replica leads a group and can reach a quorum, or -1.</summary>
    public int FindLeader(GroupId group) =>
        Array.FindIndex(_shards, shard => shard?.Groups.Find(group.Value) is { Core: { IsLeader: true, Log.Leadership.LeaderNode: not null } });

    /// <summary>Whether the process of a node runs.</summary>
    public bool IsUp(int node) => _shards[node] is not null;

    /// <summary>The replica of a group on a node, or null.</summary>
    public RingCore? Find(int node, GroupId group) => _shards[node]?.Groups.Find(group.Value)?.Core;

    /// <summary>What halted a group on a node, or null.</summary>
    public Exception? HaltedBy(int node, GroupId group) => _shards[node]?.Groups.Find(group.Value)?.HaltedBy;

    /// <summary>The routing table of a node that is up.</summary>
    public RoutingTable RoutesOf(int node) => _shards[node]!.Routes;

    /// <summary>The call for a group, with a key of that group's partition, because a node refuses any other.</summary>
    public Call AddressTo(int group, Call call)
    {
        RingRoute ring = _shards.OfType<Shard>().SelectMany(shard => shard.Routes.Rings).First(route => route.PartitionsOf(group).Any());
        IEnumerable<string> keys = Enumerable.Range(0, int.MaxValue).Select(number => $"{call.Key}{number}").Prepend(call.Key);
        return call with { Group = group, Key = keys.First(key => ring.Partitions[ring.PartitionOf(key)].Group == group) };
    }

    /// <summary>Has a group run on these nodes, the first of them preferred as leader, and waits until all know.</summary>
    public void ChangeMembers(GroupId group, params int[] nodes)
    {
        ImmutableArray<MemberPlace> wanted = [.. nodes.Select(node => new MemberPlace(Nodes[node], _incarnations[node]))];
        Order(group, (core, _, _) => core.Log.Members.Keeper.Want(wanted));
        RunUntil(
            () => Enumerable.Range(0, Nodes.Count).All(node => nodes.Contains(node) == (Find(node, group)?.Log.Members.Role == ReplicaRole.Voter))
                && FindLeader(group) >= 0,
            $"a group of {string.Join(", ", nodes)}");
    }

    /// <summary>Gives an input to a node and lets time pass for as long as it takes to be handled.</summary>
    public void Post(int node, ShardInput input) => _inboxes[node].Add(input);

    /// <summary>Gives an order to the leader of a group.</summary>
    public void Order(GroupId group, Action<RingCore, Moment, GroupOutputs> order) => Post(LeaderOf(group), new GroupOrder(group, order));

    /// <summary>Sends a call to a node and lets time pass until it is answered.</summary>
    public CallResult CallAt(int node, Call call)
    {
        _answers.Results.Clear();
        Post(node, new CallReceived(new CallTicket(_answers, ++_calls), call with { Correlation = _calls }));
        long asked = _calls;
        RunUntil(() => _answers.Results.Exists(result => result.Correlation == asked), $"the answer to {call.Method:x} at {Nodes[node]}");
        return Assert.Single(_answers.Results, result => result.Correlation == asked);
    }

    /// <summary>Sends a call to a node and lets so many ticks pass. Returns the answer, or null if there was none.</summary>
    public CallResult? TryCallAt(int node, Call call, int ticks) => TryCallAllAt(node, [call], ticks)[0];

    /// <summary>The same with several calls at once.</summary>
    public CallResult?[] TryCallAllAt(int node, Call[] calls, int ticks)
    {
        _answers.Results.Clear();
        long before = _calls;
        Array.ForEach(calls, call => Post(node, new CallReceived(new CallTicket(_answers, ++_calls), call with { Correlation = _calls })));
        Run(ticks);
        return [.. calls.Select((_, index) => _answers.Results.SingleOrDefault(result => result.Correlation == before + 1 + index))];
    }

    /// <summary>The process of a node is gone; what it had synced is still there.</summary>
    public void Crash(int node)
    {
        Drop(node);
        Run(1);
    }

    private void Drop(int node)
    {
        _shards[node] = null;
        _inboxes[node].Clear();
        for (int peer = 0; peer < Nodes.Count; peer++)
        {
            if (_openLinks.Remove((node, peer), out long incoming) && _openLinks.Remove((peer, node), out long outgoing))
            {
                Post(peer, new LinkClosed(node, LinkDirection.Incoming, incoming, "it crashed"));
                Post(peer, new LinkClosed(node, LinkDirection.Outgoing, outgoing, "it crashed"));
            }
        }
    }

    /// <summary>A node ends as planned: what it had not given to its journal yet is there at its next start.</summary>
    public void Stop(int node)
    {
        _shards[node]!.End();
        Crash(node);
    }

    /// <summary>Starts a node that is down on what it had synced.</summary>
    public void Start(int node)
    {
        Assert.Null(_shards[node]);
        LogPosition before = _stores[node].Position;
        _shards[node] = Make(node);
        if (_stores[node].Position != before)
        {
            Post(node, new PositionSynced(_stores[node].Position));
        }

        for (int peer = 0; peer < Nodes.Count; peer++)
        {
            if (peer != node && _shards[peer] is not null)
            {
                Link(node, peer);
                Link(peer, node);
            }
        }
    }

    /// <summary>A node that is down loses its directory: its next start is that of another incarnation. Returns what it had.</summary>
    public NodeDisk Wipe(int node, ulong incarnation)
    {
        var lost = new NodeDisk(_incarnations[node], _boots[node], _stores[node]);
        Put(node, new NodeDisk(incarnation, 0, new SyncingStore()));
        return lost;
    }

    /// <summary>Gives a node that is down another directory.</summary>
    public void Put(int node, NodeDisk disk)
    {
        Assert.Null(_shards[node]);
        (_incarnations[node], _boots[node], _stores[node]) = (disk.Incarnation, disk.Boot, disk.Store);
    }

    /// <summary>Lets time pass until something is so, for at most 20 seconds.</summary>
    public void RunUntil(Func<bool> condition, string what)
    {
        for (int tick = 0; tick < 20 * TicksPerSecond && !condition(); tick++)
        {
            Run(1);
        }

        Assert.True(condition(), $"{what} did not come in 20 s");
    }

    /// <summary>Runs until nothing but heartbeats was sent for a second.</summary>
    public void Settle()
    {
        for (int second = 0; second < 20; second++)
        {
            Sent.Clear();
            Run(TicksPerSecond);
            if (Sent.Keys.All(kind => kind == FrameKind.Heartbeat))
            {
                return;
            }
        }

        Assert.Fail($"after 20 s these are still sent: {string.Join(", ", Sent)}");
    }

    public void Run(int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            _nowMs += 1000 / TicksPerSecond;
            for (int node = 0; node < _shards.Length; node++)
            {
                Turn(node, isTick: true);
            }

            while (_inboxes.Any(inbox => inbox.Count > 0))
            {
                for (int node = 0; node < _shards.Length; node++)
                {
                    Turn(node, isTick: false);
                }
            }
        }
    }

    private void Turn(int node, bool isTick)
    {
        if (_shards[node] is not { } shard)
        {
            return;
        }

        ShardInput[] inputs = [.. _inboxes[node]];
        _inboxes[node].Clear();
        LogPosition before = _stores[node].Position;
        _turning = node;
        try
        {
            shard.Turn(inputs, isTick, Now(node));
        }
        catch (KilledException)
        {
            if (LosesUnsynced)
            {
                _stores[node].Forget(before);
            }

            Drop(node);
            return;
        }

        if (_stores[node].Position != before)
        {
            _inboxes[node].Add(new PositionSynced(_stores[node].Position));
        }
    }

    private bool HasLeaders(string ring, int partitions) =>
        _shards.All(shard => shard is null || (shard.Routes.Rings.FirstOrDefault(route => route.Name == ring) is { } found
            && found.Partitions.Length == partitions
            && found.Partitions.All(partition => partition.Leader is not null)));

    private void Link(int from, int to)
    {
        long link = ++_links;
        _openLinks[(from, to)] = link;
        Post(from, new LinkOpened(to, _incarnations[to], LinkDirection.Outgoing, link, new MemoryLink((kind, body) => Deliver(from, to, link, kind, body), EndSend)));
        Post(to, new LinkOpened(from, _incarnations[from], LinkDirection.Incoming, link, null));
    }

    /// <summary>A frame has left the node whose turn it is.</summary>
    private void EndSend()
    {
        if (DiesBehindSend(_turning))
        {
            throw new KilledException();
        }
    }

    private void Deliver(int from, int to, long link, FrameKind kind, byte[] body)
    {
        (long frames, long bytes) = Sent.GetValueOrDefault(kind);
        Sent[kind] = (frames + 1, bytes + body.Length);
        if (_openLinks.GetValueOrDefault((from, to)) != link || Loses(from, to))
        {
            return; // Into a connection that has ended, or that has and nobody knows.
        }

        if (kind is FrameKind.PeerMessages or FrameKind.BulkMessages)
        {
            Array.ForEach(PeerEnvelope.ReadAll(body), envelope => OnEnvelope(from, to, envelope));
        }

        _inboxes[to].Add(PeerFrames.Read(from, link, kind, body));
    }

    private Call CreateRingCall(string name, int partitions, int replicas)
    {
        var recorder = new CallRecorder();
        _ = recorder.DirectoryMachine("d").CreateRingAsync(name, "Ledger", partitions, replicas, Nodes, [.. _incarnations]);
        var id = new CommandId(DateTime.UnixEpoch.Ticks, 1, (ulong)_calls + 1);
        return new Call(0, 0, DirectoryMachine.WireName, recorder.Method.Tag, false, Consistency.Linearizable, id, 0, 1, 5000, "d", recorder.Arguments);
    }

    private Shard Make(int node)
    {
        Shard shard = NodeComposition.MakeShard(Equip(node, PlainSetup.Of(_stores[node], Nodes.Count) with
        {
            Identity = new NodeIdentity(Nodes[node], _incarnations[node], ++_boots[node]),
            Recovered = JournalReplay.Run(_stores[node]).Groups,
            GroupOptions = _options,
            Marks = _marks[node],
            Snapshots = _snapshots(node),
            OnMembersDecided = (configuration, members) => Decided.Add((node, configuration, members)),
            Superseded = () => SupersededAt(node),
        }));
        shard.Start(Now(node));
        return shard;
    }

    /// <summary>Who was named once as far as a node knows, and is not named last.</summary>
    private ImmutableSortedSet<ulong> SupersededAt(int node)
    {
        (int Node, ConfigurationId Configuration, ImmutableArray<Member> Members)[] decided = [.. Decided.Where(told => told.Node == node)];
        return decided.Length == 0 ? [] :
        [
            .. PlainSetup.Cluster(Nodes.Count).Members.Select(member => member.Incarnation).Concat(decided.SelectMany(told => told.Members).Select(member => member.Incarnation))
                .Except(decided.MaxBy(told => told.Configuration).Members.Select(member => member.Incarnation)),
        ];
    }

    private Moment Now(int node) => new(
        DateTime.UnixEpoch.Ticks + ((_nowMs + ClockSkew[node].WallMs) * TimeSpan.TicksPerMillisecond), _nowMs + ClockSkew[node].MonotonicMs, (ulong)_nowMs);

    private sealed class Answers(Action onSent) : IAnswerSink
    {
        public List<CallResult> Results { get; } = [];

        public void Answer(Frame answer)
        {
            Results.Add((CallResult)answer);
            onSent();
        }
    }

    /// <summary>Goes through the shard's turn to end it where the node dies.</summary>
    private sealed class KilledException() : Exception("The node is killed here.");
}
