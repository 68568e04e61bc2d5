using System.Collections.Immutable;
using Dike.Client;
using Dike.Node.Runtime;
using Dike.Testing.Checkers;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// One client: the production core of it, on virtual sockets and timers, with a user who calls one method after the other and writes down what he asked and what he was told.
/// Retries, redirects and sessions are the core's own.
/// </summary>
internal sealed class SimulatedClient : IClientShell
{
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    private readonly SimulatedWorld _world;
    private readonly int _index;
    private readonly DeterministicRandom _random;
    private readonly SortedDictionary<long, SentCommand> _sent = [];
    private readonly SortedDictionary<long, Func<Operation>> _unfinished = [];
    private readonly ClientCore _core;
    private readonly Dictionary<long, (SimulatedNode Node, VirtualConnection Connection)> _links = [];
    private readonly SortedDictionary<long, Action<Frame?, Exception?>> _calls = [];
    private readonly List<Action> _postponed = [];

    // The node whose process it runs in, if any: then partitions between nodes affect it too.
    private readonly SimulatedNode? _home;
    private readonly VirtualProcess _process;
    private long _lastCall;
    private long _alarm = long.MaxValue;

    public SimulatedClient(SimulatedWorld world, int index, DeterministicRandom random, SimulatedNode? home = null)
    {
        _home = home;
        _process = home?.Process!.Platform ?? world.NewProcess("client");
        _world = world;
        _index = index;
        _random = random;
        ImmutableArray<string> endpoints = [.. world.Membership.Members.Select(member => ClientSession.AddressOf(member.Node))];
        var settings = new ClientSettings(endpoints, CallTimeout, home is null ? 64 : GroupClient.MaxInFlight, 16 << 20, "simulation");
        _core = new ClientCore(settings, this, () => _random.NextUInt64());
    }

    public int Index => _index;

    /// <summary>Calls that have not ended.</summary>
    public int Open => _calls.Count;

    /// <summary>Calls whose end nobody has heard of, as of now: what a run that ends leaves behind may have taken effect all the same.</summary>
    public IEnumerable<Operation> Unfinished => _unfinished.Values.Select(call => call());

    /// <summary>Until when its users are silent, in virtual microseconds.</summary>
    public long SilentUntil { get; private set; }

    /// <summary>Told of every command that was refused because its session is unknown to its group and may have been dropped.</summary>
    public Action<Call> OnSessionDropped { get; set; } = static _ => { };

    private TimeSpan Now => TimeSpan.FromMicroseconds(_world.Now);

    /// <summary>Begins any call.</summary>
    public void Begin(CallRequest request, Action<Frame?, Exception?> end)
    {
        long id = ++_lastCall;
        _calls.Add(id, end);
        _core.Begin(id, request, Now);
        ArmTimer();
    }

    /// <summary>Nobody calls anything until then: whatever somebody wants to call waits.</summary>
    public void BeSilent(long untilUs) => SilentUntil = untilUs;

    /// <summary>The silence is over; what has waited is called now.</summary>
    public void Speak()
    {
        SilentUntil = 0;
        Action[] calls = [.. _postponed];
        _postponed.Clear();
        foreach (Action call in calls)
        {
            call();
        }
    }

    /// <summary>Calls a method of a key and writes down what comes of it.</summary>
    /// <param name="user">Who calls: each user waits for the end of one call before it makes the next.</param>
    /// <param name="key">The key.</param>
    /// <param name="method">The method.</param>
    /// <param name="kind">What is asked for.</param>
    /// <param name="argument">Its argument; that of a command no other command of the run has.</param>
    /// <param name="padding">How many bytes a padded command carries besides.</param>
    /// <param name="end">Takes what came of it.</param>
    public void Call(int user, string key, string method, OperationKind kind, long argument, int padding, Action<Operation> end)
    {
        if (SilentUntil > _world.Now)
        {
            _postponed.Add(() => Call(user, key, method, kind, argument, padding, end));
            return;
        }

        TapedCall tape = SimulatedCalls.Tape(method, argument, padding);
        long staleness = kind == OperationKind.BoundedQuery ? 200 + _random.Next(800) : 0;
        long calledAt = _world.Now;
        long number = ++_world.Workload.LastOperation;
        Consistency consistency = kind is OperationKind.Command or OperationKind.LinearizableQuery ? Consistency.Linearizable : Consistency.Stale;
        SentCommand? sent = kind == OperationKind.Command ? new SentCommand(tape.Decode) : null;
        if (sent is not null)
        {
            _sent.Add(argument, sent);
        }

        _world.Trace.Note(-1, TraceEvent.Called, RunTrace.Pack(_index, number), (long)kind, _world.Trace.IsRead ? $"{method}('{key}') by {user}" : null);
        var request = new KeyedRequest(_world.Rings.RingOf(key), tape.MachineName, tape.Method, consistency, key, tape.Arguments, null)
        {
            Timeout = CallTimeout,
            MaxStaleness = TimeSpan.FromMilliseconds(staleness),
        };
        _unfinished.Add(number, () => new Operation(
            number, user, kind, key, method, argument, sent?.Id, calledAt, long.MaxValue, OperationEnd.Open, 0, 0, staleness * 1_000));
        Begin(request, (reply, error) =>
        {
            _unfinished.Remove(number);
            var result = reply as CallResult;
            OperationEnd how = sent?.Judge(EndOf(result, error)) ?? EndOf(result, error);
            long value = how == OperationEnd.Done && result is not null ? tape.Decode(result.Value) : 0;
            var operation = new Operation(
                number, user, kind, key, method, argument, sent?.Id, calledAt, _world.Now, how, value, result?.Slot ?? 0, staleness * 1_000);
            _world.Trace.Note(-1, TraceEvent.Returned, RunTrace.Pack(_index, number), ((long)how << 56) | (value & ((1L << 56) - 1)), operation);
            _sent.Remove(argument);
            sent?.Ended(operation);
            foreach (CommandId id in sent?.GivenUp ?? [])
            {
                _world.Workload.AddCopy(operation, id);
            }

            end(operation);
        });
    }

    private bool Reaches(SimulatedNode node) => _home is null || _home == node || _world.Links.AreConnected(_home.Index, node.Index);

    /// <summary>A frame from a node.</summary>
    private void Receive(long link, SimulatedNode node, VirtualConnection connection, Frame frame)
    {
        if (!Reaches(node))
        {
            connection.Abort("the connection broke");
        }
        else
        {
            if (frame is CallResult { Status: CallStatus.SessionExpired } refused
                && _sent.Values.FirstOrDefault(sent => sent.Last?.Correlation == refused.Correlation)?.Last is { } call)
            {
                OnSessionDropped(call);
            }

            _core.OnFrame(link, frame, Now);
            ArmTimer();
        }
    }

    void IClientShell.Connect(long linkId, string address) => _process.In(300 + _random.Next(700), () =>
    {
        SimulatedNode node = _world.Nodes.First(candidate => ClientSession.AddressOf(candidate.Name) == address);
        if (Reaches(node) && _world.Network.Connect(_process, address, SimulatedWorld.Limits) is { } connection)
        {
            _links[linkId] = (node, connection);
            connection.Start(FrameReceiver.Of(frame => Receive(linkId, node, connection, frame), reason => OnClosed(linkId, reason)));
            _core.OnConnected(linkId, Now);
        }
        else
        {
            _core.OnDown(linkId, "nobody listens there", Now);
        }

        ArmTimer();
    });

    bool IClientShell.Send(long linkId, Frame frame)
    {
        if (!_links.TryGetValue(linkId, out (SimulatedNode Node, VirtualConnection Connection) link) || link.Connection.IsClosed)
        {
            return false;
        }

        // A command that was begun without a note of it has none: nobody judges it.
        if (frame is Call { IsQuery: false, Purpose: not CallPurpose.Release } call
            && _sent.TryGetValue(SentCommand.ArgumentOf(call), out SentCommand? sent))
        {
            bool isFirst = sent.Last is null;
            sent.Sent(call);
            _world.Workload.OnSent(sent, isFirst);
        }

        if (!Reaches(link.Node) || _world.Workload.LosesFrame())
        {
            link.Connection.Abort("the connection broke");
            return true;
        }

        return link.Connection.Send(frame);
    }

    void IClientShell.Disconnect(long linkId, string address, string reason)
    {
        if (_links.Remove(linkId, out (SimulatedNode Node, VirtualConnection Connection) link))
        {
            link.Connection.Abort(reason);
        }
    }

    void IClientShell.Complete(long callId, Frame? reply, Exception? error)
    {
        if (_calls.Remove(callId, out Action<Frame?, Exception?>? end))
        {
            // Out of the core first: what follows may begin the next call.
            _process.In(0, () => end(reply, error));
        }
    }

    public static OperationEnd EndOf(CallResult? result, Exception? error) => error switch
    {
        null when result is not null => OperationEnd.Done,
        CommandRejectedException => OperationEnd.Rejected,
        CommandFailedException => OperationEnd.Failed,
        DikeException { Outcome: Outcome.NotApplied } => OperationEnd.NotApplied,
        DikeException { Outcome: Outcome.Applied } => OperationEnd.Applied,
        _ => OperationEnd.Unknown,
    };

    private void OnClosed(long link, string reason)
    {
        if (_links.Remove(link))
        {
            _core.OnDown(link, reason, Now);
            ArmTimer();
        }
    }

    private void ArmTimer()
    {
        if (_core.Due == TimeSpan.MaxValue)
        {
            return;
        }

        long due = Math.Max(_world.Now, (long)_core.Due.TotalMicroseconds + 1);
        if (due < _alarm)
        {
            _alarm = due;
            _process.In(due - _world.Now, () => OnTimer(due));
        }
    }

    private void OnTimer(long due)
    {
        if (due == _alarm)
        {
            _alarm = long.MaxValue;
            _core.Tick(Now);
            ArmTimer();
        }
    }
}
