using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Migration;
using Dike.Wire;

namespace Dike.Generators.Tests;

/// <summary>One machine is built with .NET's sorted collections and with Dike's. The two must be replicas of each other.</summary>
public sealed class SortedStateTests
{
    private const string Source = """
        public sealed class Order { public int Open; }
        public sealed record Due(int At, int Note) : IComparable<Due> { public int CompareTo(Due? other) => At.CompareTo(other!.At); }

        [StateMachine]
        public sealed partial class M
        {
            private readonly StateSortedDictionary<decimal, Queue<Order>> bids = new(Comparer<decimal>.Create((a, b) => b.CompareTo(a))) { [3] = [] };
            private readonly StateSortedDictionary<string, int> names = new(StringComparer.OrdinalIgnoreCase);
            private readonly StateSortedSet<int> set = [7];
            private StateSortedSet<Due> Agenda { get; } = [];
            private Queue<Order>? parked;

            [Command]
            public Reply<string> Step(int seed, CommandContext context)
            {
                var random = new Random(seed);
                string seen = "";
                for (int left = random.Next(1, 9); left > 0; left--)
                {
                    decimal price = random.Next(20) * (random.Next(2) == 0 ? 1m : 1.00m);
                    seen += Do(random.Next(32), random.Next(300), price, (random.Next(2) == 0 ? "k" : "K") + random.Next(12));
                }

                if (random.Next(300) == 0) context.Forget();
                return random.Next(12) switch { 0 => throw new FormatException(), 1 => Reply.Reject("no"), _ => seen + Order() };
            }

            [Query]
            public string Order() => string.Concat(bids.Keys) + string.Concat(names) + string.Concat(set) + string.Concat(Agenda.Reverse());

            private object? Do(int action, int n, decimal price, string key)
            {
                int[] few = [n, n + 1, n, n + n % 4];
                var view = set.GetViewBetween(n, n + 2);
                switch (action)
                {
                    case < 4: bids.TryAdd(price, []); bids[price].Enqueue(new() { Open = n }); break;
                    case 4: return bids.First().Value.TryDequeue(out Order? best) ? best.Open : bids.Remove(bids.Keys.First());
                    case 5: return bids.Last().Value.Sum(order => ++order.Open);
                    case 6: if (bids.Remove(price, out var level)) { level.Enqueue(new()); bids[price + n % 2] = level; } break;
                    case 7: return bids.Reverse().Take(3).Sum(entry => entry.Value.Sum(order => order.Open++));
                    case 8: bids[price] = parked ?? []; parked = null; break;
                    case 9: parked = bids.GetValueOrDefault(price); return n > 60 && bids.Remove(price);
                    case 10: bids.ElementAt(n % (bids.Count + 1)).Value.Clear(); break;
                    case 11: return bids.GetViewBetween(price, price - 4).Values.Sum(orders => orders.Sum(order => --order.Open));
                    case 12: return (bids.IndexOfKey(price), set.IndexOf(n), view.IndexOf(n + 1), names.ContainsValue(n));
                    case 13 or 14: names[key] = n; break;
                    case 15: return names.Remove(key) || names.TryAdd(key, 0);
                    case 16: names.Add(key + n % 9, n); break;
                    case 17: set.UnionWith(Enumerable.Range(n, 40)); break;
                    case 18: set.SymmetricExceptWith(few); set.ExceptWith(Enumerable.Range(n * 2, 9)); break;
                    case 19: return set.RemoveWhere(one => one % 37 == n % 37);
                    case 20: set.IntersectWith(Enumerable.Range(n / 20, 300)); break;
                    case 21: return (set.Min, set.Max, set.Remove(n), view.Min, view.Max, view.Count, string.Concat(view.Reverse()));
                    case 22: view.Clear(); break;
                    case 23: return (view.Add(few[3]), view.Remove(n + n % 5), view.Contains(n - 1));
                    case 24: return (view.IsSubsetOf(few), view.IsProperSubsetOf(few), view.SetEquals(few), view.Overlaps(few));
                    case 25: return (view.IsSupersetOf(few), view.IsProperSupersetOf(few), set.ElementAt(n % (set.Count + 1)));
                    case 26 or 27: return Agenda.Add(new(n % 20, n));
                    case 28: return Agenda.TryGetValue(new(n % 20, 0), out Due? due) && Agenda.Remove(new(due.At, 0)) ? due : Agenda.Min;
                    case 29 when n < 30: parked = bids.GetValueOrDefault(price); bids.Clear(); names.Clear(); set.Clear(); break;
                    case 30 when n < 60: bids[price + 1] = bids[price]; break;
                    case 31 when n < 30: foreach (int one in set) set.Add(set.Max + 1); break;
                }

                return null;
            }
        }

        public static class LinearSearches
        {
            public static int IndexOf(this SortedSet<int> set, int item) => set.ToList().IndexOf(item);
            public static int IndexOfKey<T>(this SortedDictionary<decimal, T> map, decimal key) => map.Keys.ToList().IndexOf(key);
            public static SortedDictionary<decimal, T> GetViewBetween<T>(this SortedDictionary<decimal, T> map, decimal high, decimal low) =>
                new(map.Where(entry => entry.Key <= high && entry.Key >= low).ToDictionary(), map.Comparer);
        }
        """;

    private static readonly MachineProbe Tracked = MachineProbe.Of(Consumer.Of(Source).Load(), "M");

    private static readonly MachineProbe Plain =
        MachineProbe.Of(Consumer.Of(Source.Replace("StateSorted", "Sorted", StringComparison.Ordinal)).Load(), "M");

    [Fact]
    public void Contract_IsThatOfThePlainCollections()
    {
        Assert.Equal((true, false), (Tracked.Type.HasStateCollections, Plain.Type.HasStateCollections));
        Assert.Equal(Plain.Contract.Text, Tracked.Contract.Text);
    }

    [SlowTheory]
    [MemberData(nameof(StateCollectionTests.Seeds), MemberType = typeof(StateCollectionTests))]
    public void RandomCommandsAndTransactions_GiveTheSameResultsAndHashes(int seed) => StateCollectionTests.AssertAreReplicas(Plain, Tracked, seed);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("StateSet", "StateDictionary", "long", MigrationCases.AsIs)]
    [InlineData("SortedSet", "SortedList", "long", MigrationCases.AsIs)]
    [InlineData("SortedSet", "SortedDictionary", "int", MigrationCases.Converts)]
    public void DataOfOtherCollections_IsReadBothWays(string set, string map, string number, string outcome)
    {
        (MachineProbe old, MachineProbe sorted) = (Build(set, map, number), Build("StateSortedSet", "StateSortedDictionary", "long"));

        Builds.AssertOutcome(outcome, old, sorted);
        Builds.AssertOutcome(outcome, sorted, old);

        static MachineProbe Build(string set, string map, string number) => Builds.Build($$"""
            readonly {{set}}<({{number}}, string)> a = []; readonly {{map}}<{{number}}, int> b = [];
            void Fill() { for (int n = 100; n < 400; n += 100) { a.Add((n, "x")); b[n] = n; } }
            """);
    }

    [SlowFact]
    public void EntryThatCannotBeRestored_FailsOnlyItsCommand()
    {
        var replica = new LoneReplica(Builds.Build("""
            readonly StateSortedSet<int> ties = new(Comparer<int>.Create((a, b) => a < b ? -1 : 1));
            readonly StateSortedSet<(int N, string Name)> parsed =
                new(Comparer<(int N, string Name)>.Create((a, b) => a.N != b.N ? a.N - b.N : int.Parse(a.Name) - int.Parse(b.Name)));
            readonly StateSortedDictionary<DateTime, DateTime> times = [];
            [Command] public int Count() => ties.Count + parsed.Count + times.Count;
            [Command] public void Tie() => ties.Add(1);
            [Command] public void Parse() { parsed.Add((1, "1")); parsed.Add((2, "two")); }
            [Command] public void Key() => times[new(1, DateTimeKind.Local)] = default;
            [Command] public void Value() => times[default] = new(1, DateTimeKind.Local);
            """));
        Assert.Equal(CallStatus.Done, replica.Apply("Count", []).Status);

        Assert.Contains("'ties' must return 0", replica.Apply("Tie", []).LocalMessage, StringComparison.Ordinal);
        Assert.All(["Parse", "Key", "Value"], command => Assert.Equal(CallStatus.Failed, replica.Apply(command, []).Status));
        Assert.Equal(0, BitConverter.ToInt32(replica.Apply("Count", []).Value.Span));
    }

    [SlowFact]
    public void BaseClassOfAnotherProject_IsRestoredAndRolledBack()
    {
        var probe = MachineProbe.Of(
            Consumer.LoadWithProjectAsEdited(
                "[StateMachine] public partial class M : B { [Command] public int Add(byte n) { Set.Add(n); return Set.Max / n; } }",
                """
                public abstract class B
                {
                    protected readonly StateSortedSet<int> Set;
                    protected B() => Set = new(Comparer<int>.Create((a, b) => b - a));
                }
                """),
            "M");
        var replica = new LoneReplica(probe);
        replica.Apply("Add", [9]);
        replica.AppliedRing.States.Replace("key", probe.Import(Convert.FromHexString(replica.State())));

        Assert.Equal(CallStatus.Failed, replica.Apply("Add", [0]).Status);
        Assert.Equal(1, BitConverter.ToInt32(replica.Apply("Add", [3]).Value.Span));
    }
}
