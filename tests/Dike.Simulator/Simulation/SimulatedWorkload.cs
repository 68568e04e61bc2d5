using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// What all users do together: how many calls, of which kinds, on which keys, who else sends what they have sent, who reads where, and what they wrote down. Always holds: no two commands
/// of a run have the same argument, so a command that is lost, executed twice or put in another's place changes what everybody reads from then on.
/// </summary>
internal sealed class SimulatedWorkload
{
    /// <summary>The first users of the clients have the clients' numbers; each further one of a client has that plus this, once more each.</summary>
    private const int UserStep = 100;

    /// <summary>Users of calls besides those of the plan have numbers from here.</summary>
    private const int FirstExtraUser = 1_000;

    /// <summary>Leaders can come faster than calls end; without a limit the workload itself would exceed what <see cref="MemoryWatch"/> allows a client.</summary>
    private const int MostOpenForNewLeaders = 12;

    /// <summary>How many low bits of an argument number the run's commands; those above are random, so that no two sums of arguments meet.</summary>
    private const int NumberBits = 24;

    /// <summary>When the command that answers a deferred reply is given at the latest, in microseconds: before the caller gives up.</summary>
    private const int LongestDeferralUs = 1_500_000;

    private readonly SimulatedWorld _world;
    private readonly DeterministicRandom _random;
    private readonly WorkloadHabits _habits;
    private readonly SentCommands _sent;
    private readonly DirectReads _reads;
    private readonly bool _canReadDirectly;
    private readonly List<Operation> _operations = [];
    private readonly SortedDictionary<int, (SimulatedNode Now, SimulatedNode Before)> _leaders = [];
    private long _arguments;
    private int _begun;
    private int _extraUsers;

    public SimulatedWorkload(SimulatedWorld world)
    {
        _world = world;
        _random = new DeterministicRandom((ulong)world.Plan.Seed, 3);
        _habits = WorkloadHabits.Draw(new DeterministicRandom((ulong)world.Plan.Seed, 5));
        var copies = new DeterministicRandom((ulong)world.Plan.Seed, 6);
        _sent = new SentCommands(world, copies);
        _reads = new DirectReads(world, copies);

        // Leases promise nothing while a clock runs faster or slower than they allow for, and whoever asks the right node at the right moment would see it.
        _canReadDirectly = _habits.ReadShare > 0 && !world.Plan.Faults.Any(fault => fault.Kind == FaultKind.ClockDriftBeyondBound);
    }

    /// <summary>The number of the last operation.</summary>
    public long LastOperation { get; set; }

    public IReadOnlyList<Operation> Operations => _operations;

    public int Acknowledged { get; private set; }

    /// <summary>Whether all calls were made and have ended.</summary>
    public bool IsDone => _begun >= _world.Plan.Commands && _world.Clients.All(client => client.Open == 0);

    /// <summary>The share of frames from clients with which their connection breaks.</summary>
    public double BreakRate { get; set; }

    /// <summary>The share of commands that are also sent to another node.</summary>
    public double DuplicateRate { get; set; }

    /// <summary>Whether the users make their remaining calls one right after the other: the faults are over, and what is left must not count against the time to settle.</summary>
    public bool IsInHurry { get; set; }

    /// <summary>Told of the end of every call.</summary>
    public event Action<Operation>? Ended;

    public int CountOf(OperationKind kind) => _operations.Count(operation => operation.Kind == kind && operation.End == OperationEnd.Done);

    /// <summary>The users of a client make one call after the other, until all of the plan were made.</summary>
    public void Go(SimulatedClient client)
    {
        for (int user = 0; user < _habits.UsersPerClient; user++)
        {
            int number = client.Index + (user * UserStep);
            _world.Time.In(_random.Next(30_000), () => Next(client, number));
        }

        if (client.Index == 0 && _habits.PollMs > 0)
        {
            Poll();
        }
    }

    /// <summary>A call besides those of the plan.</summary>
    public void Extra(SimulatedClient client, string key, string method, OperationKind kind, Action<Operation> end) =>
        client.Call(FirstExtraUser + ++_extraUsers, key, method, kind, Argument(), 0, operation =>
        {
            Add(operation);
            end(operation);
        });

    /// <summary>A copy of a command is about under an id that its client has given up: it may still take effect, besides the call itself.</summary>
    public void AddCopy(Operation original, CommandId id) => _operations.Add(original with
    {
        Number = ++LastOperation,
        Client = FirstExtraUser + ++_extraUsers,
        CommandId = id,
        End = OperationEnd.Unknown,
        Value = 0,
        Slot = 0,
    });

    public bool LosesFrame()
    {
        bool loses = BreakRate > 0 && _random.NextDouble() < BreakRate;
        if (loses)
        {
            _world.Probes.Fired(FaultKind.Loss);
        }

        return loses;
    }

    /// <summary>A client has sent a command. Perhaps another node gets it at the same time, from somebody who does not wait for the answer.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isFirst">Whether it was sent for the first time.</param>
    public void OnSent(SentCommand command, bool isFirst)
    {
        if (isFirst)
        {
            _sent.Add(command);
        }

        if (DuplicateRate > 0 && _random.NextDouble() < DuplicateRate && _sent.Send(command, AnyNode()))
        {
            _world.Probes.Fired(FaultKind.DuplicateRequest);
        }
    }

    /// <summary>A replica has begun to lead a group. It may hold commands of which it does not know yet whether they are decided, and the one before it may not know that it leads no more.</summary>
    public void OnLed(int log, SimulatedNode leader)
    {
        if (IsInHurry || _world.Keys.IsEmpty)
        {
            return;
        }

        if (_habits.OldCopyShare > 0)
        {
            _sent.SendLatest(log, leader);
        }

        SimulatedNode before = _leaders.TryGetValue(log, out (SimulatedNode Now, SimulatedNode Before) known) ? known.Now : leader;
        _leaders[log] = (leader, before);
        foreach (string key in _world.Keys.Where(key => _world.Rings.LogOf(key) == log))
        {
            ReadLater(leader, key, OperationKind.LinearizableQuery, 3_000);
            Write(key);
        }
    }

    /// <summary>Somebody writes as soon as there is a new leader, and reads what was acknowledged where the one before it was.</summary>
    private void Write(string key)
    {
        SimulatedClient client = _world.Clients[_random.Next(_world.Clients.Count)];
        if (_canReadDirectly && client.SilentUntil <= _world.Now && client.Open < MostOpenForNewLeaders)
        {
            Extra(client, key, nameof(SimulatedMachine.Add), OperationKind.Command, ReadAfter);
        }
    }

    /// <summary>Reads every now and then at each leader, and at the one before it.</summary>
    private void Poll()
    {
        if (IsInHurry)
        {
            return;
        }

        foreach (string key in _world.Keys)
        {
            if (_leaders.TryGetValue(_world.Rings.LogOf(key), out (SimulatedNode Now, SimulatedNode Before) known))
            {
                ReadLater(_random.Next(4) == 0 ? known.Before : known.Now, key, OperationKind.LinearizableQuery, 1_000);
            }
        }

        _world.Time.In(_random.Next(2_000 * _habits.PollMs), Poll);
    }

    private void Next(SimulatedClient client, int user)
    {
        if (_begun >= _world.Plan.Commands)
        {
            return;
        }

        if (client.SilentUntil > _world.Now)
        {
            _world.Time.At(client.SilentUntil, () => Next(client, user));
            return;
        }

        _begun++;
        OperationKind kind = _random.Next(10) switch
        {
            < 6 => OperationKind.Command,
            < 8 => OperationKind.LinearizableQuery,
            8 => OperationKind.BoundedQuery,
            _ => OperationKind.LocalQuery,
        };
        bool isPadded = _habits.MostPadding > 0 && _random.Next(2) == 0;
        string method = kind != OperationKind.Command ? nameof(SimulatedMachine.Read)
            : isPadded ? nameof(SimulatedMachine.AddPadded)
            : SimulatedCalls.DrawCommand(_random);
        string key = AnyKey();
        if (method == nameof(SimulatedMachine.AddLater))
        {
            // Whoever calls waits for another command, and by then the group may have another leader. Others may answer it before.
            _world.Time.In(_random.Next(LongestDeferralUs), () => Extra(_world.Clients[_random.Next(_world.Clients.Count)], key, nameof(SimulatedMachine.Add), OperationKind.Command, static _ => { }));
        }

        client.Call(user, key, method, kind, Argument(), isPadded ? 1 + _random.Next(_habits.MostPadding) : 0, operation =>
        {
            Add(operation);
            Follow(operation);
            _world.Time.In(Pause(), () => Next(client, user));
        });
    }

    /// <summary>How long a user waits before the next call, so that the calls of the plan last about as long as its faults.</summary>
    private long Pause()
    {
        if (IsInHurry || _random.NextDouble() < _habits.BurstShare)
        {
            return IsInHurry ? 0 : _random.Next(2_000);
        }

        double users = _world.Plan.Clients * _habits.UsersPerClient;
        double mean = _world.Plan.FaultsUntilMs * 1_000.0 * _habits.Pace * users / Math.Max(1, _world.Plan.Commands) / (1 - _habits.BurstShare);
        return _random.Next((int)Math.Clamp(mean * 2, 1_000, 2_000_000_000));
    }

    /// <summary>What others do once a call has ended: they read what was acknowledged, wherever they like, and old copies of commands arrive.</summary>
    private void Follow(Operation operation)
    {
        if (IsInHurry)
        {
            return;
        }

        if (_random.NextDouble() < _habits.ReadShare)
        {
            ReadAfter(operation);
        }

        if (_random.NextDouble() < Math.Max(_habits.OldCopyShare, DuplicateRate) && _sent.SendOld(AnyNode()) && DuplicateRate > 0)
        {
            _world.Probes.Fired(FaultKind.DuplicateRequest);
        }
    }

    /// <summary>Reads what a command has left behind, where the leader of before is and anywhere.</summary>
    private void ReadAfter(Operation operation)
    {
        if (operation is { Kind: OperationKind.Command, End: OperationEnd.Done } && !IsInHurry)
        {
            int log = _world.Rings.LogOf(operation.Key);
            SimulatedNode before = _leaders.TryGetValue(log, out (SimulatedNode Now, SimulatedNode Before) known) ? known.Before : AnyNode();
            ReadLater(before, operation.Key, OperationKind.LinearizableQuery, 1_000);
            ReadLater(before, operation.Key, OperationKind.LinearizableQuery, 400_000);
            ReadLater(AnyNode(), operation.Key, _random.Next(3) == 0 ? OperationKind.BoundedQuery : OperationKind.LinearizableQuery, 400_000);
        }
    }

    private void ReadLater(SimulatedNode node, string key, OperationKind kind, int withinUs)
    {
        if (_canReadDirectly)
        {
            int user = FirstExtraUser + ++_extraUsers;
            _world.Time.In(_random.Next(withinUs), () => _reads.Ask(node, user, key, kind, Add));
        }
    }

    private void Add(Operation operation)
    {
        _operations.Add(operation);
        bool isAcknowledged = operation.Kind == OperationKind.Command && operation.End is OperationEnd.Done or OperationEnd.Rejected or OperationEnd.Failed;
        Acknowledged += isAcknowledged ? 1 : 0;
        Ended?.Invoke(operation);
    }

    private string AnyKey() => _world.Keys[_random.Next(_world.Keys.Length)];

    private SimulatedNode AnyNode() => _world.Nodes[_random.Next(_world.Nodes.Count)];

    private long Argument() => ((1L + _random.Next(1 << 30)) << NumberBits) | ++_arguments;
}
