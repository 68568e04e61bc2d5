using System.Reflection;
using System.Text.RegularExpressions;
using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

/// <summary>What several machines have in common may stand in an abstract class: its fields are state, its handlers are handlers.</summary>
public sealed class BaseClassTests
{
    private const string Source = """
        namespace Shops;

        public abstract class Counted
        {
            private readonly Dictionary<string, int> counts = new(StringComparer.OrdinalIgnoreCase);
            private int calls;
            [Transient] private int cached = 5;

            protected int Limit { get; set; } = 10;

            [Command] public int Count(string name, int by = 1) { calls++; cached++; return counts[name] = Math.Min(Limit, counts.GetValueOrDefault(name) + by); }

            [Command] public virtual int Raise(int limit) => Limit = limit;

            /// <summary>Closes it.</summary>
            [Command("close")] public abstract string Close();

            [Query] internal string Show() => $"{counts.Count}{counts.ContainsKey("A")} {calls} {cached} {Limit} {About()}";

            protected virtual string About() => "";
        }

        public abstract class Named : Counted
        {
            private protected string? Name;

            [Command] public void Rename(string name) => Name = name;

            protected override string About() => base.About() + Name;
        }

        [StateMachine]
        public sealed partial class Shop : Named
        {
            private bool isClosed;

            public override string Close() { isClosed = true; return "closed"; }

            [Command("raise")] public override int Raise(int limit) => base.Raise(2 * limit);

            /// <summary>Hides the handler, and is none itself.</summary>
            public new int Count(string name, int by = 1) => name.Length * -by;

            protected override string About() => base.About() + isClosed;
        }
        """;

    private static readonly Assembly Assembly = Consumer.Of(Source).Load();

    private static readonly MachineProbe Probe = MachineProbe.Of(Assembly, "Shops.Shop");

    [Fact]
    public void Contract_MachineWithBaseClasses_HasTheirStateAndHandlers()
    {
        Assert.Equal(
            "Limit:int; Name:string; calls:int; counts:System.Collections.Generic.Dictionary<string, int>; isClosed:bool",
            Probe.Contract.StateShape);
        Assert.Equal(["Count", "Rename", "Show", "close", "raise"], Probe.Contract.Methods.Select(method => method.Name));
    }

    [Fact]
    public void Import_FilledMachine_TheStateOfItsBaseClassesComesBack()
    {
        object machine = Probe.Create();
        Assert.Equal("06000000636C6F736564", Invoke(machine, "close", ""));
        Invoke(machine, "Rename", "0100000061");
        Assert.Equal("08000000", Invoke(machine, "raise", "04000000"));
        Assert.Equal("08000000", Invoke(machine, "Count", "010000006109000000"));
        Assert.Equal("1True 1 6 8 aTrue", Show(machine));

        object restored = Probe.Import(Probe.Export(machine));

        Assert.Equal("1True 1 5 8 aTrue", Show(restored));
        Assert.Equal(Probe.Export(machine), Probe.Export(restored));
    }

    [SlowFact]
    public void Apply_MachineWithGenericBaseClasses_IsAsOneWithTheTypesWrittenOut()
    {
        const string Inner = "private readonly Dictionary<int, T> all = []; protected T Last { get; private set; } = default!; [Transient] int size; protected void OnRestored() => size = all.Count; "
            + "[Command] public int Put(T item) { all[size] = Last = item; return Accepts(item) ? ++size : throw new FormatException(); } protected abstract bool Accepts(T item);";
        const string Own = "protected override bool Accepts(long item) => item > 0; [Command] public long Get() => Last;";
        MachineProbe plain = ProbeOf($"public abstract class B {{ {Regex.Replace(Inner, @"\bT\b", "long")} }} [StateMachine] public partial class M : B {{ List<long> more = []; {Own} }}");
        MachineProbe generic = ProbeOf(
            $"public class Outer<In> {{ public abstract class B<T> where T : struct {{ {Inner} }} }} public abstract class C<X> : Outer<string>.B<X> where X : struct {{ List<X> more = []; }} "
            + $"[StateMachine] public partial class M : C<long> {{ {Own} }}");
        LoneReplica one = new(plain), other = new(generic);

        foreach (long item in (long[])[5, -1, 7])
        {
            Assert.Equal(one.Apply("Put", BitConverter.GetBytes(item)).Value.ToArray(), other.Apply("Put", BitConverter.GetBytes(item)).Value.ToArray());
            other.Restore();
        }

        Assert.Equal((plain.Contract.Text, one.State(), 7), (generic.Contract.Text, other.State(), BitConverter.ToInt64(other.Apply("Get", []).Value.Span)));

        static MachineProbe ProbeOf(string source) => MachineProbe.Of(Consumer.Of(source).Load(), "M");
    }

    /// <summary>A member may move up into a base class, and back, without a new format.</summary>
    [Fact]
    public void Export_MemberInABaseClass_SameBytesAsInTheMachineItself()
    {
        const string Members = "private int a = 1; protected List<int> B = [2]; [Command] public int F() => a + B.Count;";
        MachineProbe below = MachineProbe.Of(Consumer.Of($"[StateMachine] public partial class M {{ {Members} private int c = 3; [Query] public int G() => c; }}").Load(), "M");
        MachineProbe above = MachineProbe.Of(
            Consumer.Of($"public abstract class Base {{ {Members} }} [StateMachine] public partial class M : Base {{ private int c = 3; [Query] public int G() => c; }}").Load(), "M");

        Assert.Equal(below.Export(below.Create()), above.Export(above.Create()));
        Assert.Equal(below.Contract.Hash, above.Contract.Hash);
    }

    [Fact]
    public void Generate_MachineThatOverridesACommand_KeepsTheStateOfItsBaseClass()
    {
        MachineProbe probe = MachineProbe.Of(Consumer.Of("""
            public abstract class Owned
            {
                private string? _owner;

                [Command] public void Own(string name) => _owner = name;
                [Query] public string? Owner() => _owner;
                [Command] public abstract Reply Close();
            }

            [StateMachine]
            public sealed partial class SavingsAccount : Owned
            {
                public bool IsClosed { get; private set; }

                public override Reply Close()
                {
                    IsClosed = true;
                    return Reply.Done;
                }
            }
            """).Load(), "SavingsAccount");
        object account = probe.Create();
        account.GetType().GetMethod("Own")!.Invoke(account, ["jo"]);

        object restored = probe.Import(probe.Export(account));

        Assert.Equal("jo", restored.GetType().GetMethod("Owner")!.Invoke(restored, null));
        Assert.Equal(["Close", "Own", "Owner"], probe.Contract.Methods.Select(method => method.Name));
    }

    [Fact]
    public void Invoke_OverrideBesideAHelperThatTakesItsArguments_RunsTheOverride()
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of("""
                public abstract class B { [Command] public virtual int Add(int n) => 1; }
                [StateMachine] public partial class M : B { [Command] public override int Add(int n) => 2; private int Add(decimal n) => 3; }
                """).Load(),
            "M");

        Assert.Equal("02000000", Convert.ToHexString(probe.Invoke(probe.Create(), WireNames.TagOf("Add"), new byte[4]).Value));
    }

    [SampledTheory]
    [InlineData("protected", "", "01")]
    [InlineData("protected virtual", "", "01")]
    [InlineData("protected virtual", "protected override void OnRestored() { base.OnRestored(); Runs += 2; }", "03")]
    [InlineData("private", "partial void OnRestored() => Runs += 2;", "02")]
    [InlineData("private", "", "00")]
    public void Import_BaseClassHasOnRestored_RunsWhatACallInTheMachineWould(string modifiers, string own, string runs)
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of($$"""
                public abstract class B { [Transient] protected byte Runs; {{modifiers}} void OnRestored() => Runs++; }
                [StateMachine] public partial class M : B { [Query] public byte Read() => Runs; {{own}} }
                """).Load(),
            "M");

        Assert.Equal(runs, Convert.ToHexString(probe.Invoke(probe.Import(probe.Export(probe.Create())), WireNames.TagOf("Read"), []).Value));
    }

    private static string Show(object machine) => (string)machine.GetType().GetMethod("Show", BindingFlags.Instance | BindingFlags.NonPublic)!.Invoke(machine, null)!;

    private static string Invoke(object machine, string method, string arguments)
    {
        InvocationOutcome outcome = Probe.Invoke(machine, WireNames.TagOf(method), Convert.FromHexString(arguments));
        Assert.False(outcome.IsUnknown, method);
        return Convert.ToHexString(outcome.Value);
    }
}
