using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Generators.Tests;

/// <summary>One machine is built with .NET's collections and with state collections. The two must be replicas of each other.</summary>
public sealed class StateCollectionTests
{
    private const string Source = """
        public sealed class Item { public int N; public DateTime At; public List<int> Notes = []; public int[] Raw = []; }
        public readonly record struct Id(string Name, int N);

        [StateMachine]
        public sealed partial class M
        {
            private readonly StateDictionary<string, Item> map = new(StringComparer.OrdinalIgnoreCase) { ["k1"] = new() };
            private readonly StateDictionary<Id, decimal> prices = [];
            private readonly StateList<Item> list = [new()];
            private readonly StateList<int> numbers = [];
            private readonly StateSet<int> set = [];
            private StateQueue<(int N, Item Item)> Jobs { get; } = new();
            private Item? current;
            private int sum;
            [Transient] private int count = 1;

            partial void OnRestored() => count = map.Count;

            [Command]
            public Reply<int> Step(int seed, CommandContext context)
            {
                var random = new Random(seed);
                sum += count;
                for (int left = random.Next(1, 9); left > 0; left--)
                {
                    Do(random.Next(34), random.Next(600), (random.Next(2) == 0 ? "k" : "K") + random.Next(12));
                }

                count = map.Count;
                if (random.Next(300) == 0) context.Forget();
                return random.Next(12) switch { 0 => throw new FormatException(), 1 => Reply.Reject("no"), _ => sum };
            }

            [Command]
            public void Twice() => list.Add(map["k1"]);

            [Query]
            public string Order() => string.Join(",", map.Keys) + string.Join(",", prices) + string.Join(",", set);

            private void Do(int action, int n, string key)
            {
                int at = n % Math.Max(1, list.Count);
                switch (action)
                {
                    case 0 or 1: map[key] = new() { N = n, Raw = [n] }; break;
                    case 2: sum += map.TryGetValue(key, out Item? found) ? ++found.N : 0; break;
                    case 3: if (map.Remove(key, out Item? taken)) { taken.N++; list.Insert(at, taken); } break;
                    case 4: foreach (var (name, item) in map) { if (++item.N % 7 == 0) map.Remove(name); } break;
                    case 5: map.GetValueOrDefault(key)?.Notes.Add(n); break;
                    case 6 or 7 or 8: list.Add(new() { N = n, Raw = [n] }); break;
                    case 9 or 10: sum += list[at].N += list[^1].Raw.Length > 0 ? ++list[^1].Raw[0] : 1; break;
                    case 11: Jobs.Enqueue((n, list[at])); list.Remove(list[at]); break;
                    case 12: (list[0], list[at]) = (list[at], list[0]); break;
                    case 13: sum += list.RemoveAll(item => ++item.N % 11 == 0); break;
                    case 14: list.Sort((one, other) => one.N % 5 - other.N % 5); break;
                    case 15: list.InsertRange(n % 2 * at, [new(), new() { N = n }]); break;
                    case 16: list.RemoveRange(n % 2 * at, n % 3); break;
                    case 17: list[at].Raw = list[0].Raw; break;
                    case 18: if (Jobs.TryDequeue(out var job)) { job.Item.N++; current = job.Item; } break;
                    case 19: if (Jobs.TryPeek(out var next)) { next.Item.Notes.Add(n); Jobs.Enqueue(Jobs.Dequeue()); } break;
                    case 20: Jobs.Enqueue((n, current ?? new())); current = null; break;
                    case 21: set.UnionWith(Enumerable.Range(n, 150)); break;
                    case 22: set.SymmetricExceptWith([n, n, n + 1]); set.ExceptWith(Enumerable.Range(n * 3, 300)); break;
                    case 23: sum += set.RemoveWhere(one => one % 97 == n) + (set.Remove(n) ? 1 : 0); break;
                    case 24: set.IntersectWith(Enumerable.Range(n / 20, 700)); break;
                    case 25: prices[new(key, n % 3)] = n; break;
                    case 26: sum += prices.Remove(new(key, n % 3)) || prices.TryAdd(new(key, 0), 1.0m) ? 1 : 0; break;
                    case 27: numbers.Insert(n % (numbers.Count + 1), n); numbers.Reverse(); break;
                    case 28: if (numbers.Count > 3) numbers.RemoveAt(n % 2); sum += numbers.IndexOf(n); break;
                    case 29 when n < 20: map.Clear(); list.Clear(); set.Clear(); Jobs.Clear(); break;
                    case 30 when n < 200: list.Insert(n % 2, list[at]); break;
                    case 31 when n < 100: current = map[key]; break;
                    case 32 when n < 100: map.Add(key, new() { Notes = list[at].Notes }); break;
                    case 33 when n < 50: foreach (Item item in list) list.Add(new()); break;
                }
            }

            [Command]
            public void Local() => list[0].At = new DateTime(1, DateTimeKind.Local);
        }
        """;

    private static readonly MachineProbe Tracked = MachineProbe.Of(Consumer.Of(Source).Load(), "M");

    private static readonly MachineProbe Plain = MachineProbe.Of(
        Consumer.Of(Source.Replace("StateSet", "HashSet", StringComparison.Ordinal).Replace(" State", " ", StringComparison.Ordinal)).Load(), "M");

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Pick(1, 20))];

    [Fact]
    public void Contract_IsThatOfThePlainCollections()
    {
        Assert.Equal((true, false), (Tracked.Type.HasStateCollections, Plain.Type.HasStateCollections));
        Assert.Equal(Plain.Contract.Text, Tracked.Contract.Text);
    }

    [SlowTheory]
    [MemberData(nameof(Seeds))]
    public void RandomCommandsAndTransactions_GiveTheSameResultsAndHashes(int seed) => AssertAreReplicas(Plain, Tracked, seed);

    [SlowFact]
    public void Image_OfAppendedCollections_LeavesOutThoseThatAreUnused()
    {
        const string First = """
            [StateMachine]
            public sealed partial class M
            {
                private readonly StateList<int> z = [];

                [Command] public void Add(int n) => z.Add(n);
            }
            """;
        string second = First.Replace(
            "[Command]",
            "private readonly StateSet<int> a = []; private readonly StateQueue<int> b = [];\n"
            + "[Command] public void Queue(int n) => b.Enqueue(n); [Command] public void Set(int n) => a.Add(n); [Command]",
            StringComparison.Ordinal);
        MachineProbe probe = MachineProbe.Of(Consumer.Recorded(MachineProbe.Of(Consumer.Of(First).Load(), "M").Contract.Text, second).Load(), "M");
        MachineType type = probe.Type;
        type.LargeStateBytes = 1;
        var replica = new LoneReplica(probe, type);
        foreach ((string command, int bytes) in new[] { ("Add", 9), ("Set", 17), ("Queue", 25) })
        {
            replica.Apply(command, [7, 0, 0, 0]);
            StateImage image = replica.AppliedRing.States.TakeImage("key")!;
            Assert.NotEmpty(image.Measure().ToArray());

            Assert.Equal(replica.State(), string.Concat(image.Read(new()).Select(piece => Convert.ToHexString(piece.Bytes.Span))));
            Assert.Equal(bytes, image.Length);
        }
    }

    /// <summary>Both machines need a command <c>Step(int seed)</c> and a query <c>Order()</c>.</summary>
    internal static void AssertAreReplicas(MachineProbe plain, MachineProbe tracked, int seed)
    {
        var random = new Random(seed);
        MachineType stepped = tracked.Type;
        stepped.LargeStateBytes = 200;
        LoneReplica[] replicas = [new(plain), new(tracked, stepped), new(tracked)];
        var seen = new HashSet<CallStatus>();
        var snapshots = new SteppedSnapshots(replicas[1].AppliedRing);
        for (int round = 1; round <= 500; round++)
        {
            seen.Add(ApplyToAll(replicas, WireNames.TagOf("Step"), BitConverter.GetBytes(random.Next())));
            if (random.Next(4) == 0)
            {
                Transact(replicas, new TransactionId(9, round, round), random, snapshots.Continue);
            }

            snapshots.Continue();

            if (random.Next(5) == 0 && replicas[0].State() is { Length: > 0 } state)
            {
                replicas[2].AppliedRing.States.Replace("key", tracked.Import(Convert.FromHexString(state)));
            }

            var query = new Call(1, 0, "M", WireNames.TagOf("Order"), IsQuery: true, default, default, 0, 0, 0, "key", default);
            StoredResult order = replicas[1].AppliedRing.Query(query);
            Assert.Equal(CallStatus.Done, order.Status);
            Assert.True(order.Value.Span.SequenceEqual(replicas[2].AppliedRing.Query(query).Value.Span));
        }

        Assert.Equal(3, seen.Count);
        Assert.InRange(snapshots.Finished, 5, int.MaxValue);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Twice", "in 'map' and in 'list'")]
    [InlineData("Local", "kind Local")]
    public void UnrestorableEntry_FailsTheCommand(string command, string words) =>
        Assert.Contains(words, new LoneReplica(Tracked).Apply(command, []).LocalMessage, StringComparison.Ordinal);

    [SlowFact]
    public void CommandsRollbacksAndPrepares_SerializeOnlyWhatTheyTouch()
    {
        System.Reflection.Assembly assembly = Consumer.Of("""
            public sealed class Item { public static int Made; public int N; public Item() => Made++; }
            [StateMachine] public sealed partial class M
            {
                private static readonly Item Common = new();
                private readonly StateDictionary<int, Item> map = [];
                private readonly StateQueue<Item> queue = [];
                [Command] public void Fill() { for (int n = 0; n < 5000; n++) { map[n] = new(); queue.Enqueue(new()); } }
                [Command] public int Step(int n) { map.First().Value.N++; queue.Enqueue(queue.Dequeue()); return 1 / n; }
                [Command] public void Keep(int n) => map[n] = Common;
                [Command] public int Change() => ++map[1].N + map[2].N + Common.N;
            }
            """).Load();
        var replica = new LoneReplica(MachineProbe.Of(assembly, "M"));
        System.Reflection.FieldInfo made = assembly.GetType("Item")!.GetField("Made")!;
        replica.Apply("Fill", []);
        made.SetValue(null, 0);

        Assert.Equal(CallStatus.Done, replica.Apply("Step", [1, 0, 0, 0]).Status);
        Assert.Equal(CallStatus.Failed, replica.Apply("Step", [0, 0, 0, 0]).Status);
        Transact([replica], new TransactionId(9, 1, 1), new Random(1));
        Assert.InRange((int)made.GetValue(null)!, 10, 20);

        // A static object that two commands store is two entries, as it is after a restore.
        replica.Apply("Keep", [1, 0, 0, 0]);
        replica.Apply("Keep", [2, 0, 0, 0]);
        Assert.Equal(1, BitConverter.ToInt32(replica.Apply("Change", []).Value.Span));
    }

    private static void Transact(LoneReplica[] replicas, TransactionId id, Random random, Action? whilePrepared = null)
    {
        TransactionStep[] steps =
        [
            .. Enumerable.Range(0, random.Next(1, 4))
                .Select(_ => new TransactionStep(WireNames.TagOf("Step"), "key", BitConverter.GetBytes(random.Next()))),
        ];
        var prepare = new PreparePart(id, id, new CommandId(1, 2, 1), new GroupAddress("ring", "M", "other"), [.. steps])
        {
            Kind = random.Next(2) == 0 ? SystemCommandKind.Prepare : SystemCommandKind.PrepareWithValues,
        };
        ApplyToAll(replicas, TransactionPart.Tag, prepare.Encode().ToArray());

        TransactionTable table = replicas[^1].AppliedRing.Transactions;
        if (replicas.Length > 1 && random.Next(2) == 0 && table.Find(id) is { } prepared)
        {
            // As a restart from a snapshot does.
            byte[] item = TransactionCodec.ItemsOf(table).First().ToArray();
            table.Remove(prepared);
            TransactionCodec.Read(item, table, replicas[^1].AppliedRing.Type);
        }

        whilePrepared?.Invoke();

        // A new leader of the coordinator asks again, and must get the same values.
        ApplyToAll(replicas, TransactionPart.Tag, prepare.Encode().ToArray());
        ApplyToAll(replicas, TransactionPart.Tag, new FinishPart(id, id, IsCommitted: random.Next(3) > 0).Encode().ToArray());
    }

    private static CallStatus ApplyToAll(LoneReplica[] replicas, uint method, byte[] arguments)
    {
        long slot = replicas[0].AppliedRing.Applied.Value + 1;
        var entry = new LogEntry(LogEntryKind.Command, 0, new CommandId(1, 1, (ulong)slot), (ulong)slot - 1, default, method, "key", arguments);
        var outcomes = replicas.Select(replica =>
        {
            StoredResult result = replica.Apply(new BatchHeader(1, slot, 42, long.MaxValue, 1 << 20), entry)[0].Result!;
            return (slot, result.Status, result.Code, Convert.ToHexString(result.Value.Span), replica.AppliedRing.ComputeHash());
        });
        return Assert.Single(outcomes.Distinct().ToList()).Status;
    }
}
