using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Generators.Tests.Codecs;

/// <summary>Whatever a converter does, a replica that never stops has what a restored one has, or the command fails. Their bytes are among the <see cref="ShapeCases"/>.</summary>
public sealed class ConverterTests
{
    private const string Named = "[assembly: SurrogateConverter(typeof(C))]\n";

    /// <summary>Its members alone would make it data.</summary>
    private const string Time = "public readonly record struct Time(long Nanoseconds);\n";

    private const string Keeper = """
        [StateMachine]
        public partial class M
        {
            public Time At;
            [Command] public void Set(byte nanoseconds) => At = new(nanoseconds);
            [Command] public long Get() => At.Nanoseconds;
            [Command] public void Take(Time at) => At = at;
        }
        """;

    private const string ByTens = "class C : ISurrogateConverter<Time, long> { public static long ToSurrogate(Time value) => value.Nanoseconds / 10; public static Time FromSurrogate(long tens) => new(10 * tens); ";

    [SampledTheory]
    [InlineData(ByTens + "}", "A value of Time comes back from C as one that is not equal")]
    [InlineData(ByTens + "public static bool AreEqual(Time a, Time b) => a == b ? true : throw new FormatException(); }", "C cannot compare two values of Time: System.FormatException")]
    [InlineData("class C : ISurrogateConverter<Time, long> { public static long ToSurrogate(Time value) => value.Nanoseconds; public static Time FromSurrogate(long n) => n == 25 ? throw new FormatException(\"odd\") : new(n); }", "C cannot make a value of Time: System.FormatException: odd")]
    [InlineData(
        "class C : ISurrogateConverter<Time, long> { public static long ToSurrogate(Time value) => value.Nanoseconds == 25 ? throw new FormatException() : value.Nanoseconds; public static Time FromSurrogate(long n) => new(n); }",
        "C cannot write a value of Time, perhaps one that was never assigned")]
    [InlineData(
        "class C : ISurrogateConverter<Time, long> { public static long ToSurrogate(Time value) => value.Nanoseconds; public static Time FromSurrogate(long n) => new(n == 25 ? 26 : n); public static bool AreEqual(Time a, Time b) => true; }",
        "would come back from a restore as another one")]
    public void Apply_ValueDoesNotComeBack_CommandFailsWithoutATrace(string converter, string words)
    {
        LoneReplica replica = ReplicaOf(Named + Time + Keeper + converter);
        Assert.Equal(CallStatus.Done, replica.Apply("Set", [20]).Status);

        StoredResult result = replica.Apply("Set", [25]);

        Assert.Equal(CallStatus.Failed, result.Status);
        Assert.Contains(words, result.LocalMessage, StringComparison.Ordinal);
        Assert.Equal(20, Get(replica));
    }

    [Fact]
    public void Apply_ConverterRunsOutOfMemory_HaltsInsteadOfFailingTheCommand() => Assert.Throws<GroupHaltedException>(() => ReplicaOf(Named + Time + Keeper + """
        class C : ISurrogateConverter<Time, long> { public static long ToSurrogate(Time value) => throw new OutOfMemoryException(); public static Time FromSurrogate(long n) => new(n); }
        """).Apply("Set", [1]));

    [Fact]
    public void Export_ConverterChangesTheSurrogateThatItGets_HasWhatThatWas()
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of(Named + """
                public readonly record struct Pair(byte A, byte B);
                class C : ISurrogateConverter<Pair, byte[]> { public static byte[] ToSurrogate(Pair two) => [two.B, two.A]; public static Pair FromSurrogate(byte[] all) { Array.Reverse(all); return new(all[0], all[1]); } }
                [StateMachine] public partial class M { public Pair Two = new(1, 2); }
                """).Load(),
            "M");

        Assert.Equal("01020000000201", Convert.ToHexString(probe.Export(probe.Create())));
    }

    [Theory]
    [InlineData("")]
    [InlineData("partial class M : ISnapshotState<(int, Time)> { public (int, Time) Export() => (0, At); public void Import((int, Time) all) => At = all.Item2; }")]
    public void Apply_ConverterCallsALossEqual_LiveReplicaHasLostItToo(string export)
    {
        LoneReplica replica = ReplicaOf(Named + Time + Keeper + export + ByTens + "public static bool AreEqual(Time a, Time b) => a.Nanoseconds / 10 == b.Nanoseconds / 10; }");

        Assert.Equal(CallStatus.Done, replica.Apply("Set", [25]).Status);

        Assert.Equal(20, Get(replica));
    }

    [Fact]
    public void Apply_ConvertedValueHidesAListOfTheState_EachPlaceGetsACopy()
    {
        LoneReplica replica = ReplicaOf(Named + """
            public readonly struct Hidden(List<int> items) { public int[] Copy() => [.. items ?? []]; }
            class C : ISurrogateConverter<Hidden, int[]>
            {
                public static int[] ToSurrogate(Hidden value) => value.Copy();
                public static Hidden FromSurrogate(int[] items) => new([.. items]);
                public static bool AreEqual(Hidden a, Hidden b) => a.Copy().SequenceEqual(b.Copy());
            }

            [StateMachine]
            public partial class M
            {
                public readonly List<int> Open = [];
                public Hidden Closed;
                [Command] public void Share() => Closed = new(Open);
                [Command] public long Get() { Open.Add(1); return Closed.Copy().Length; }
            }
            """);

        Assert.Equal(CallStatus.Done, replica.Apply("Share", []).Status);

        Assert.Equal(0, Get(replica));
    }

    [Theory]
    [InlineData("throw new FormatException(\"odd\")", "odd")]
    [InlineData("null!", "C gives null for a surrogate")]
    public void Apply_ConverterRefusesAnArgument_HandlerDoesNotRun(string refusal, string words)
    {
        LoneReplica replica = ReplicaOf(Named + $$"""
            public sealed record Even(byte Number);
            class C : ISurrogateConverter<Even, byte> { public static byte ToSurrogate(Even value) => value.Number; public static Even FromSurrogate(byte n) => n % 2 == 0 ? new(n) : {{refusal}}; }
            [StateMachine] public partial class M { public long Calls; [Command] public void Take(Even? number) => Calls++; [Command] public long Get() => Calls; }
            """);

        Assert.Equal(CallStatus.Done, replica.Apply("Take", [1, 2]).Status);
        Assert.Contains(words, replica.Apply("Take", [1, 3]).LocalMessage, StringComparison.Ordinal);
        Assert.Equal(1, Get(replica));
    }

    [Fact]
    public void Apply_SurrogateHoldsItsValueWithoutEnd_CommandFails()
    {
        LoneReplica replica = ReplicaOf(Named + Time + Keeper + """
            class C : ISurrogateConverter<Time, (byte, Time)> { public static (byte, Time) ToSurrogate(Time value) => (0, value); public static Time FromSurrogate((byte, Time) both) => both.Item2; }
            """);

        Assert.Contains("64", replica.Apply("Set", [1]).LocalMessage, StringComparison.Ordinal);
        Assert.NotEqual(CallStatus.Done, replica.Apply("Take", new byte[100_000]).Status);
    }

    [Fact]
    public void Export_OneConverterForTheTypeAndOneForAllOfItsKind_TheFormerIsUsed()
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of("[assembly: SurrogateConverter(typeof(All<>))]" + Named + """
                public readonly record struct Id<T>(int Number);
                class All<T> : ISurrogateConverter<Id<T>, short> { public static short ToSurrogate(Id<T> id) => (short)id.Number; public static Id<T> FromSurrogate(short n) => new(n); }
                class C : ISurrogateConverter<Id<Guid>, byte> { public static byte ToSurrogate(Id<Guid> id) => (byte)id.Number; public static Id<Guid> FromSurrogate(byte n) => new(n); }
                [StateMachine] public partial class M { public Id<Guid> A = new(1); public Id<object> B = new(2); }
                """).Load(),
            "M");

        Assert.Equal("01010200", Convert.ToHexString(probe.Export(probe.Create())));
    }

    [Fact]
    public void Import_StructWithACheckHoldsAConvertedValue_ComesBack()
    {
        LoneReplica replica = ReplicaOf(Named + Time + ByTens + """
            }
            public readonly struct Span { public Span(Time end) => End = end.Nanoseconds < 0 ? throw new FormatException() : end; public Time End { get; } }
            [StateMachine] public partial class M { public Span Last; [Command] public void Set() => Last = new(new(30)); [Command] public long Get() => Last.End.Nanoseconds; }
            """);

        replica.Apply("Set", []);
        replica.Restore();

        Assert.Equal(30, Get(replica));
    }

    [Fact]
    public void Example_OfTheDocs_KeepsItsAddresses()
    {
        var replica = new LoneReplica(MachineProbe.Of(Consumer.Of(DocsPage.ExampleWith("class AddressConverter")).Load(), "Blocklist"));
        byte[] address = [1, 4, 0, 0, 0, 10, 0, 0, 1];

        Assert.Equal([1], replica.Apply("Block", address).Value.ToArray());
        replica.Restore();
        Assert.Equal([0], replica.Apply("Block", address).Value.ToArray());
    }

    private static LoneReplica ReplicaOf(string source) => new(MachineProbe.Of(Consumer.Of(source).Load(), "M"));

    private static long Get(LoneReplica replica) => BitConverter.ToInt64(replica.Apply("Get", []).Value.Span);
}
