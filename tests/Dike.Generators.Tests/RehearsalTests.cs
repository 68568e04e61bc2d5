using System.Reflection;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Dike.Node.Shards;

namespace Dike.Generators.Tests;

/// <summary>A node finds what a restore loses before one happens, by running commands on a restored copy as well.</summary>
public sealed class RehearsalTests
{
    private const string Requests = "differs in its timers, its answers to tickets or in forgetting the key";

    private static readonly Assembly Assembly = Consumer.Of("""
        [StateMachine]
        public sealed partial class Forgetful
        {
            private readonly List<Deferred<bool>> waiting = [];
            private byte[] ballast = [];
            private bool isBroken;
            private int sum;
            [Transient] private bool isWarm;
            [Transient] private int twice;

            partial void OnRestored() => twice = isBroken ? throw new FormatException("Broken.") : 2 * sum;

            [Command] public void Warm(int bytes) => (isWarm, ballast) = (true, new byte[bytes]);
            [Command] public Reply<bool> Wait() { Reply<bool> later = Reply.Defer(out Deferred<bool> ticket); waiting.Add(ticket); return later; }
            [Command] public bool Answer() => isWarm;
            [Command] public Reply Reject() => isWarm ? Reply.Done : Reply.Reject("cold");
            [Command] public Reply Name() => Reply.Reject(isWarm ? "warm" : "cold");
            [Command] public Reply Explain() => Reply.Reject("no", isWarm ? "warm" : "cold");
            [Command] public void Keep() => sum += isWarm ? 1 : 2;
            [Command] public void Later(CommandContext context) => context.After(this, TimeSpan.FromDays(isWarm ? 1 : 2)).Keep();
            [Command] public void Order(CommandContext context) => context.After(this, TimeSpan.FromDays(1)).Warm(isWarm ? 1 : 2);
            [Command] public void Tell(CommandContext context) => context.Complete(waiting[0], isWarm);
            [Command] public void Forget(CommandContext context) { if (!isWarm) context.Forget(); }
            [Command] public int Reserve() => isWarm ? 1 : throw new System.OutOfMemoryException();
            [Command] public void Break() => isBroken = true;

            [Command] public Reply Vain(CommandContext context) { context.After(this, TimeSpan.FromDays(isWarm ? 1 : 2)).Keep(); return Reply.Reject("no"); }
            [Command] public void Leave(CommandContext context) { sum += isWarm ? 1 : 2; context.Forget(); }
            [Command] public int Right(CommandContext context)
            {
                int more = context.Random.Next(1, 100);
                context.After(this, TimeSpan.FromDays(more)).Warm(more);
                context.Complete(waiting[0], true);
                sum += more;
                return twice += 2 * more;
            }
        }

        [StateMachine]
        public sealed partial class Own : ISnapshotState<int>
        {
            private int calls, left;
            public int Export() => calls;
            public void Import(int snapshot) => calls = snapshot;
            [Command] public int Answer() => ++calls + left++;
        }

        [MemoryPack.MemoryPackable]
        public sealed class Unsteady : MemoryPack.IMemoryPackable<Unsteady>
        {
            private static int writes;
            public static void RegisterFormatter() { }
            public static void Serialize<T>(ref MemoryPack.MemoryPackWriter<T> writer, scoped ref Unsteady? value) where T : System.Buffers.IBufferWriter<byte> => writer.WriteUnmanaged(writes++);
            public static void Deserialize(ref MemoryPack.MemoryPackReader reader, scoped ref Unsteady? value) => (_, value) = (reader.ReadUnmanaged<int>(), new());
        }

        [StateMachine]
        public sealed partial class Packing
        {
            private Unsteady? held;
            [Command] public bool Put() => (held = new()) is not null;
        }

        [StateMachine]
        public sealed partial class Counted
        {
            public static int Runs;
            [Transient] private int last;
            [Command] public int One() { last = ++Runs; return last - last; }
        }

        [StateMachine]
        public sealed partial class Plain
        {
            private static int runs;
            private readonly List<int> items = [];
            [Command] public int One() { items.Add(0); return ++runs; }
        }

        public class Order { public int Total; public List<int?> Lines = [1, null]; }
        public sealed class Rush : Order { public string? Note; }
        public enum Side { Buy, Sell }

        [StateMachine]
        public sealed partial class Tracked
        {
            private readonly StateDictionary<int, Order> orders = [];
            private readonly StateSet<string> names = [];
            private readonly Dictionary<(Side, decimal, DateOnly), (int Low, int High)> ranges = [];
            private byte[] ballast = [];
            [Transient] private int warm;

            [Command] public void Warm(int bytes) => (warm, orders[3], orders[17], ballast) = (1, new(), new Rush(), new byte[bytes]);
            [Command] public int Total() => orders[17].Total += warm;
            [Command] public void Note() => ((Rush)orders[17]).Note = warm > 0 ? "x" : null;
            [Command] public void Item() => orders[3].Lines[1] = warm;
            [Command] public void Grow() => orders[3].Lines.AddRange(new int?[warm]);
            [Command] public void Drop() => orders.Remove(3 * warm);
            [Command] public void Class() => orders[3] = warm > 0 ? new Order() : new Rush();
            [Command] public void Name() => names.Add($"n{warm}");
            [Command] public void Range() => ranges[(Side.Sell, 1.5m, new(2020, 1, 2))] = (0, warm);
            [Command] public Reply Vain() { orders[3].Total += warm; return Reply.Reject("no"); }
            [Command] public int Right() => ++orders[3].Total;
        }
        """).Load();

    private readonly List<string> _said = [];

    [Theory]
    [InlineData("Answer", "gives another answer")]
    [InlineData("Explain", "gives another answer")]
    [InlineData("Reject", "comes to Rejected (cold) instead of Done")]
    [InlineData("Name", "comes to Rejected (cold) instead of Rejected (warm)")]
    [InlineData("Keep", "leaves another state, first at sum")]
    [InlineData("Later", Requests)]
    [InlineData("Order", Requests)]
    [InlineData("Tell", Requests)]
    [InlineData("Forget", Requests)]
    [InlineData("Right", null)]
    [InlineData("Vain", null)]
    [InlineData("Leave", null)]
    public void Command_OnAMachineWithATransientMember_IsNamedOnceIfACopyDiffers_AndComesToWhatItWouldWithout(string command, string? difference)
    {
        LoneReplica rehearsing = Rehearsing("Forgetful"), plain = new(MachineProbe.Of(Assembly, "Forgetful"));

        foreach ((string name, byte[] arguments) in (IEnumerable<(string, byte[])>)[("Wait", []), ("Warm", new byte[4]), (command, []), ("Warm", new byte[4]), (command, [])])
        {
            Assert.Equal((Show(plain.Apply(name, arguments)), plain.State()), (Show(rehearsing.Apply(name, arguments)), rehearsing.State()));
        }

        Assert.Equal(difference is null ? [] : [$"{command} at 3 {difference}"], _said);

        static object Show(StoredResult result) => (result.Status, result.Code, result.Message, Convert.ToHexString(result.Value.Span));
    }

    [Theory]
    [InlineData("Total", "gives another answer, and leaves another state, first at orders[17].Total")]
    [InlineData("Note", "at orders[17].Note")]
    [InlineData("Item", "at orders[3].Lines[1]")]
    [InlineData("Grow", "at orders[3].Lines[2]")]
    [InlineData("Drop", "at orders[3]")]
    [InlineData("Class", "at orders[3]")]
    [InlineData("Name", "at names[\"n0\"]")]
    [InlineData("Range", "at ranges[(Sell, 1.5, 2020-01-02)].High")]
    [InlineData("Vain", null)]
    [InlineData("Right", null)]
    [InlineData("Total", null, Rehearsal.MostBytes)]
    public void Command_OnStateCollections_NamesTheMember_AndRunsOnce(string command, string? difference, int ballast = 0)
    {
        LoneReplica rehearsing = Rehearsing("Tracked"), plain = new(MachineProbe.Of(Assembly, "Tracked"));

        foreach (LoneReplica replica in (LoneReplica[])[rehearsing, plain])
        {
            replica.Apply("Warm", BitConverter.GetBytes(ballast));
            replica.Apply(command, []);
        }

        Assert.Equal(plain.State(), rehearsing.State());
        Assert.Equal(difference is null ? 0 : 1, _said.Count);
        Assert.All(_said, said => Assert.EndsWith(difference, said, StringComparison.Ordinal));
    }

    [Fact]
    public void Command_OnAStateThatCannotBeImported_SucceedsAndSaysSo()
    {
        LoneReplica replica = Rehearsing("Forgetful");
        replica.Apply("Break", []);

        Assert.True(replica.Apply("Keep", []).KeepsChanges);
        Assert.Equal(["Keep at 2 cannot be made, for the import throws System.FormatException (Broken.)"], _said);
    }

    [SlowFact]
    public void Command_ThatLacksMemoryOnTheCopyAlone_SucceedsAndSaysSo()
    {
        LoneReplica replica = Rehearsing("Forgetful");
        replica.Apply("Warm", new byte[4]);

        Assert.Equal(1, BitConverter.ToInt32(replica.Apply("Reserve", []).Value.Span));
        Assert.StartsWith("Reserve at 2 ends with System.OutOfMemoryException", Assert.Single(_said), StringComparison.Ordinal);
    }

    [Fact]
    public void Command_ThatReadsWhatAnExportLeavesOut_IsNamed()
    {
        LoneReplica replica = Rehearsing("Own");

        replica.Apply("Answer", []);
        replica.Apply("Answer", []);

        Assert.Equal(["Answer at 2 gives another answer"], _said);
    }

    [Fact]
    public void State_WhoseBytesMayVary_IsNotCompared()
    {
        LoneReplica replica = Rehearsing("Packing");
        replica.Apply("Put", []);

        Assert.True(replica.Apply("Put", []).KeepsChanges);
        Assert.Empty(_said);
    }

    [Theory]
    [InlineData(Rehearsal.MostBytes - 100, 1)]
    [InlineData(Rehearsal.MostBytes, 0)]
    public void Command_OnALargeState_IsNotRehearsed(int bytes, int said)
    {
        LoneReplica replica = Rehearsing("Forgetful");

        replica.Apply("Warm", BitConverter.GetBytes(bytes));
        replica.Apply("Answer", []);

        Assert.Equal(said, _said.Count);
    }

    [Fact]
    public void Calls_OfOneCommand_AreAllRehearsedAtFirstAndThenSeldom()
    {
        const int Calls = 1 + (2 * RunningHandler.CallsPerRehearsal);
        LoneReplica replica = Rehearsing("Counted");

        for (int call = 0; call < Calls; call++)
        {
            replica.Apply("One", []);
        }

        Assert.Equal(Calls + RunningHandler.FirstRehearsals + 2, Assembly.GetType("Counted")!.GetField("Runs")!.GetValue(null));
        Assert.Empty(_said);
    }

    [Fact]
    public void Command_ThatExportsNothing_RunsOnce()
    {
        LoneReplica replica = Rehearsing("Plain");

        Assert.Equal([1, 2, 3], Enumerable.Range(0, 3).Select(_ => BitConverter.ToInt32(replica.Apply("One", []).Value.Span)));
    }

    private LoneReplica Rehearsing(string machine) => new(
        MachineProbe.Of(Assembly, machine),
        notes: new RunningHandler(onDifference: (call, difference) => _said.Add($"{call.Machine.Find(call.Method)!.Name} at {call.Slot.Value} {difference}")));
}
