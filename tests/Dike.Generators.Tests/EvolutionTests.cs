using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using MemoryPack;

namespace Dike.Generators.Tests;

/// <summary>Two builds of one machine, the second with something appended wherever that can be, under names that come first in the alphabet.</summary>
public sealed class EvolutionTests
{
    private const string First = """
        public sealed record Item(byte Size);
        public sealed class Note { public byte Text { get; set; } }

        [StateMachine]
        public partial class M
        {
            private readonly List<Item> items = [];
            private readonly Note note = new();

            [Command] public void Put(Item item) => items.Add(item);
            [Command] public void Later(CommandContext context) => context.After(this, TimeSpan.Zero).Put(new Item(9));
        }
        """;

    private const string Second = """
        public sealed record Item(byte Size, decimal Price = 1.0m) { public string? Remark { get; init; } }
        public sealed class Note { public byte Text { get; set; } public List<byte> Marks { get; set; } = [5]; }

        [StateMachine]
        public partial class M
        {
            private readonly List<Item> items = [];
            private readonly Note note = new();
            private byte extra = 7;
            private readonly HashSet<string> flags = new(StringComparer.OrdinalIgnoreCase);

            [Command] public void Put(Item item, byte more = 7) { items.Add(item); extra = more; }
            [Command] public void Later(CommandContext context) => context.After(this, TimeSpan.Zero).Put(new Item(9));
            [Command] public void Flag() => flags.Add("a");
            [Command] public void Mark() => note.Marks[0] = 6;
            [Command] public void Reprice() => items[0] = items[0] with { Price = 1.00m };
        }
        """;

    private static readonly MachineProbe Old = MachineProbe.Of(Consumer.Of(First).Load(), "M");
    private static readonly Consumer Next = Consumer.Recorded(Old.Contract.Text, Second);
    private static readonly MachineProbe New = MachineProbe.Of(Next.Load(), "M");

    [Fact]
    public Task Generate_AppendedParts_ExactText() => Verify(Next.Result).UseFileName("Appended");

    [Fact]
    public void Generate_OnceItIsRecorded_NothingChanges()
    {
        Assert.Equal(WithoutNotes(Consumer.Of(First)), WithoutNotes(Consumer.Recorded(Old.Contract.Text, First)));
        Assert.Equal(WithoutNotes(Next), WithoutNotes(Consumer.Recorded(New.Contract.Text, Second)));

        static IEnumerable<string> WithoutNotes(Consumer project) =>
            project.SingleFile().Split('\n').Where(line => !line.Contains("\"# M ", StringComparison.Ordinal));
    }

    [Fact]
    public void Apply_OldLog_BothBuildsHaveTheSameBytes() => Assert.All([Old, New], build =>
    {
        var replica = new LoneReplica(build);
        replica.Apply("Put", [1, 3]);
        replica.Apply("Later", []);
        replica.Restore();

        Assert.Equal("01" + "010000000103" + "0100", replica.State());
        Assert.Equal("0109", Convert.ToHexString(replica.AppliedRing.Timers.All.Single().Arguments.Span));
    });

    [Theory]
    [InlineData("Put", "010408", "0200000001030104" + "0100" + "08")]
    [InlineData("Flag", "", "010000000103" + "0100" + "07" + "010000000100000061")]
    [InlineData("Mark", "", "010000000103" + "02000100000006")]
    [InlineData("Reprice", "", "01000000020364000000000000000000000000000200" + "0100")]
    public void Apply_AppendedPartIsUsed_ItIsKeptAndTheOldBuildRefusesTheState(string command, string arguments, string golden)
    {
        var replica = new LoneReplica(New);
        replica.Apply("Put", [1, 3]);

        replica.Apply(command, Convert.FromHexString(arguments));
        replica.Restore();

        Assert.Equal("01" + golden, replica.State());
        Assert.Throws<MemoryPackSerializationException>(() => Old.Import(Convert.FromHexString(replica.State())));
    }

    [Theory]
    [InlineData("010408")]
    [InlineData("020364000000000000000000000000000200")]
    public void Apply_ArgumentsOfTheNewBuild_AreNotSentToTheOldOneAndHaltItIfTheyGetThere(string arguments)
    {
        var old = new BuildContracts("old", Old.Contract.Text);
        MethodContract put = New.Contract.Find(WireNames.TagOf("Put"))!;
        Assert.Null(old.Refuse(New.Contract, put, [1, 3]));
        Assert.Contains("node 'old' cannot read these arguments yet", old.Refuse(New.Contract, put, Convert.FromHexString(arguments)), StringComparison.Ordinal);

        Assert.Throws<GroupHaltedException>(() => new LoneReplica(Old).Apply("Put", Convert.FromHexString(arguments)));
    }
}
