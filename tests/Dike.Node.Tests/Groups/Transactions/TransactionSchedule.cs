using Dike.Node.Groups;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>
/// One random run of three groups under <see cref="RandomFaults"/>, with transactions, plain commands and reads on few keys. Letters between groups are lost, repeated and brought long after their
/// senders gave up; callers give up; snapshots are so frequent that most starts are from one.
/// </summary>
internal sealed class TransactionSchedule
{
    private const int Steps = 6_000;
    private const int FaultsEvery = 5;
    private static readonly string[] Keys = ["1a", "1b", "2a", "2b", "3a", "3b"];

    private readonly int _seed;
    private readonly Random _random;
    private readonly GroupWorld _world;
    private readonly List<Operation> _history = [];
    private readonly List<(Operation Operation, Call Call, List<Attempt> Attempts)> _open = [];
    private int _step;

    public TransactionSchedule(int seed, bool hasAttempts)
    {
        _seed = seed;
        _random = new Random(seed);
        var options = new GroupOptions
        {
            CheckpointEverySlots = 5,
            SnapshotEverySlots = 8,
            SnapshotBytesPerTurn = 64,
            ClusterLevel = () => FeatureLevels.Floor,
            MaxAttemptBytes = hasAttempts ? int.MaxValue : 0,
        };
        _world = new GroupWorld(seed, options, [.. Enumerable.Range(0, 3).Select(_ => _random.Next(4) == 0 ? 1 : 3)]);
    }

    /// <summary>How often what happened.</summary>
    public SortedDictionary<string, int> Counts { get; } = new(StringComparer.Ordinal);

    public void Run()
    {
        RandomFaults[] faults = [.. _world.Groups.Select(group => new RandomFaults(group, _random))];
        for (_step = 0; _step < Steps; _step++)
        {
            int group = _random.Next(faults.Length);
            Act(_world.Groups[group], faults[group]);
            BringLetters();
            DriveCallers();
        }

        Array.ForEach(faults, fault => fault.Heal());
        _world.RunUntil(() => _world.IsQuiet);
        Array.ForEach(_world.Groups, group => group.HashOfAll());
        Assert.All(_world.Groups.SelectMany(group => group.Nodes), node => Assert.Empty(node.Differences));
        _world.Letters.ForEach(letter => Count($"{letter.Said.Message.Kind}{(letter.Said.Id.IsAttempt ? " of attempts" : "")}", true));
        string? wrong = AppendHistory.Check(_history, Keys.ToDictionary(key => key, _world.Tokens));
        Assert.True(wrong is null, $"seed {_seed}: {wrong}");
    }

    /// <summary>A transaction takes several rounds of several groups, and would hardly ever end if each step might be a fault.</summary>
    private void Act(GroupHarness group, RandomFaults faults)
    {
        if (_random.Next(FaultsEvery) != 0)
        {
            _ = _random.Next(40) == 0 ? Tick() : group.Network.DeliverOne(_random.Next) | (Any(group)?.Sync() ?? false);
            return;
        }

        HarnessNode[] down = [.. group.Nodes.Where(node => !node.IsUp)];
        faults.Act();
        foreach (HarnessNode started in down.Where(node => node.IsUp))
        {
            Count("starts with prepared transactions in the snapshot", started.Restored?.Prepared > 0);
            Count("starts with waiters in the snapshot", started.Restored?.Waiters > 0);
        }

        bool Tick()
        {
            group.TickAll();
            return true;
        }
    }

    private HarnessNode? Any(GroupHarness group) => group.Nodes[_random.Next(group.Nodes.Length)] is { IsUp: true } node ? node : null;

    private void Try(Call call, List<Attempt> attempts)
    {
        GroupHarness group = _world.Of(call.Key);
        if ((_random.Next(4) == 0 ? Any(group) : group.Leader) is { } node)
        {
            attempts.Add(new Attempt(call));
            node.Submit(attempts[^1]);
        }
    }

    private void BringLetters()
    {
        _world.TakeLetters();
        foreach (Letter letter in _world.Letters.Where(letter => !letter.HasEnded).ToArray())
        {
            if (_random.Next(Letter.EndOf(letter.Attempts) is null ? 400 : 3) == 0)
            {
                letter.End();
            }
            else if (_random.Next(letter.Attempts.All(attempt => attempt.IsAnswered) ? 4 : 100) == 0)
            {
                Try(letter.Call, letter.Attempts);
            }
        }

        if (_world.Letters.Count > 0 && _random.Next(60) == 0)
        {
            // Under a new id, as another leader would send it: no session knows it.
            Letter old = _world.Letters[^(1 + _random.Next(Math.Min(30, _world.Letters.Count)))];
            Try(_world.Of(old.Call.Key).NewCaller().Send(old.Said.Message, old.Call.Key), []);
        }
    }

    private void DriveCallers()
    {
        if (_open.Count < 6 && _random.Next(10) == 0)
        {
            Begin();
        }

        foreach ((Operation operation, Call call, List<Attempt> attempts) in _open.ToArray())
        {
            CallResult? result = Letter.EndOf(attempts);
            if (result is not null || _random.Next(1_500) == 0)
            {
                _open.RemoveAll(one => one.Attempts == attempts);
                End(operation, result);
            }
            else if (_random.Next(attempts.All(attempt => attempt.IsAnswered) ? 5 : 150) == 0)
            {
                Try(call, attempts);
            }
        }
    }

    private void Begin()
    {
        int kind = _random.Next(10);
        string[] keys = [.. Keys.OrderBy(_ => _random.Next()).Take(kind < 4 ? _random.Next(2, 5) : 1)];
        var operation = new Operation(keys, kind < 6 ? _history.Count + 1 : 0, _step);
        Caller caller = _world.Of(keys.Min()!).NewCaller();
        string? refusing = _random.Next(6) == 0 ? keys[^1] : null;
        Call call = kind switch
        {
            < 4 => caller.Send([.. keys.Select(key => Transact.Step(key == refusing ? Ledger.AddThenReject : Ledger.Append, key, operation.Token))]),
            < 6 => caller.Command(refusing is null ? Ledger.Append : Ledger.AddThenThrow, operation.Token, keys[0], 600_000),
            _ => Calls.Query(Ledger.ReadTokens, keys[0], timeoutMs: 600_000),
        };
        _history.Add(operation);
        _open.Add((operation, call, []));
    }

    private void End(Operation operation, CallResult? result)
    {
        Count($"{(operation.Keys.Length > 1 ? "transactions" : operation.Token == 0 ? "reads" : "commands")} {result?.Status.ToString() ?? "given up"}", true);
        if (result is not null)
        {
            (operation.Ended, operation.IsApplied) = (_step, result.Status == CallStatus.Done);
            operation.Read = operation.Token == 0 ? Calls.Values(result) : [];
        }
    }

    private void Count(string what, bool isSo) => Counts[what] = Counts.GetValueOrDefault(what) + (isSo ? 1 : 0);
}
