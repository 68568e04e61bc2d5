using System.Collections.Immutable;
using Dike.Client;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Testing.Checkers;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// Runs a plan's transactions, with plain commands and reads that meet their locks. It shares groups with <see cref="SimulatedWorkload"/>,
/// but has its own keys and clients. <see cref="TransactionChecker"/> judges the result.
/// </summary>
internal sealed class TransactionWorkload(SimulatedWorld world)
{
    /// <summary>Each starts a transaction at about the same time, so that they compete for locks.</summary>
    public const int ClientCount = 3;

    private const char KeyPrefix = 't';
    private const int MostKeys = 4;

    /// <summary>About how long a transaction takes without faults.</summary>
    private const int SpreadUs = 10_000;

    private readonly DeterministicRandom _random = new((ulong)world.Plan.Seed, 11);
    private readonly List<LedgerCall> _calls = [];
    private string[] _keys = [];
    private int _open;
    private long _lastNumber;

    public IReadOnlyList<LedgerCall> Calls => _calls;

    /// <summary>How many transactions across two or more groups were acknowledged.</summary>
    public int Committed => _calls.Count(call => call.End == OperationEnd.Done && call.Keys.DistinctBy(world.GroupOf).Count() > 1);

    public bool IsDone => _open == 0;

    public static bool Owns(string key) => key.StartsWith(KeyPrefix);

    /// <summary>Spreads the plan's transactions over the time of its faults, which begins now.</summary>
    public void Go()
    {
        FaultPlan plan = world.Plan;
        if (plan.Transactions == 0)
        {
            return;
        }

        _keys = [.. world.Rings.Groups.SelectMany(KeysOf)];
        SimulatedClient[] clients =
            [.. Enumerable.Range(plan.Clients, ClientCount).Select(index => new SimulatedClient(world, index, _random))];
        for (int left = plan.Transactions; left > 0; left -= ClientCount)
        {
            // A transaction is short: one at a random time would seldom be under way when a fault begins.
            long atUs = !plan.Faults.IsEmpty && _random.Next(3) > 0
                ? (plan.Faults[_random.Next(plan.Faults.Length)].AtMs * 1_000) - SpreadUs
                : (long)(_random.NextDouble() * plan.FaultsUntilMs * 1_000);
            foreach (SimulatedClient client in clients.Take(left))
            {
                Soon(atUs, () => Transact(client));
            }
        }
    }

    /// <summary>What is wrong, or null. Call when every group has a current leader and no open transaction.</summary>
    public string? Check() => TransactionChecker.Check(_calls, _keys.ToDictionary(key => key, LedgerOf));

    private static TapedCall Append(long number) => SimulatedCalls.Tape(nameof(SimulatedMachine.Append), number);

    private static TransactionStep Step(string key, TapedCall call) => new(call.Method.Tag, key, call.Arguments);

    private IEnumerable<string> KeysOf(int group) => Enumerable.Range(0, int.MaxValue)
        .Select(number => $"{KeyPrefix}{number}")
        .Where(key => world.GroupOf(key) == group)
        .Take(SimulatedWorld.KeysPerGroup);

    private long[] LedgerOf(string key)
    {
        int group = world.GroupOf(key);
        RingCore leader = world.Nodes[world.Observer.LeaderOf(group)].Shard.Groups.Find(group)!.Core;
        return (leader.AppliedRing.States.Find(key) as SimulatedMachine)?.CopyLedger() ?? [];
    }

    private void Transact(SimulatedClient client)
    {
        _random.Shuffle(_keys.AsSpan());
        ImmutableArray<string> keys = [.. _keys.Take(_random.Next(2, MostKeys + 1))];
        long number = ++_lastNumber;
        string? rejecting = _random.Next(5) == 0 ? keys[0] : null;
        TapedCall append = Append(number);
        ImmutableArray<TransactionPart> parts =
        [
            .. keys.GroupBy(world.GroupOf).OrderBy(part => part.Key).Select(part => new TransactionPart(
                new GroupAddress(world.Rings.RingOf(part.Key), append.MachineName, part.First()),
                [.. part.Select(key => Step(key, key == rejecting ? Append(-number) : append))])),
        ];
        TapedCall begin = append with { Method = TransactionPart.Command, Arguments = new BeginTransaction(parts).Encode().ToArray() };
        Send(client, number, [.. parts.SelectMany(part => part.Steps, (_, step) => step.Key)], begin, () => Read(client, keys[^1]));
        Soon(0, () => Read(client, keys[0]));
        if (_random.Next(3) == 0)
        {
            long plain = ++_lastNumber;
            Soon(0, () => Send(client, plain, [keys[1]], Append(plain)));
        }
    }

    private void Read(SimulatedClient client, string key)
    {
        // A lease read may be stale if a clock drifts beyond the bound.
        if (!world.Plan.Faults.Any(fault => fault.Kind == FaultKind.ClockDriftBeyondBound))
        {
            Send(client, ++_lastNumber, [key], SimulatedCalls.Tape(nameof(SimulatedMachine.Length), 0));
        }
    }

    private void Send(SimulatedClient client, long number, ImmutableArray<string> keys, TapedCall tape, Action? then = null)
    {
        long calledAt = world.Now;
        var request = new KeyedRequest(
            world.Rings.RingOf(keys[0]), tape.MachineName, tape.Method, Consistency.Linearizable, keys[0], tape.Arguments, null)
        {
            Timeout = SimulatedClient.CallTimeout,
        };
        _open++;
        world.Trace.Say(-1, $"ledger call {number}: {tape.Method.Name} on {string.Join(", ", keys)}");
        client.Begin(request, (reply, error) =>
        {
            _open--;
            var result = reply as CallResult;
            var call = new LedgerCall(number, keys, calledAt, world.Now, SimulatedClient.EndOf(result, error));
            world.Trace.Say(-1, $"ledger call {number}: {call.End}");
            if (!tape.Method.IsQuery)
            {
                _calls.Add(call);
            }
            else if (call.End == OperationEnd.Done)
            {
                _calls.Add(call with { Length = tape.Decode(result!.Value) });
            }

            then?.Invoke();
        });
    }

    private void Soon(long afterUs, Action call)
    {
        _open++;
        world.Time.In(afterUs + _random.Next(SpreadUs), () =>
        {
            _open--;
            call();
        });
    }
}
