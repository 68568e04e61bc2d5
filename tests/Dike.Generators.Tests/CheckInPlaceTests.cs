using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Generators.Tests;

/// <summary>What the dispatch table looks at in the place of an export must come to what the export does. The twin has a transient member more, and so is exported behind each command.</summary>
public sealed class CheckInPlaceTests
{
    private const string Local = "new DateTime(5, DateTimeKind.Local)";
    private const string Blind = "StringComparer.OrdinalIgnoreCase";

    [SampledTheory(IsSlow = true)]
    [InlineData("DateTime value;", "new DateTime(n, DateTimeKind.Utc)", Local)]
    [InlineData("DateTime? value { get; set; } readonly List<int> more = [];", "n == 2 ? null : new DateTime(n)", Local)]
    [InlineData("Dictionary<string, int> value = [];", "new(value, StringComparer.Ordinal) { [\"a\"] = n }", $"new({Blind})")]
    [InlineData($"HashSet<string>? value = new({Blind});", $"n == 2 ? null : new({Blind}) {{ \"a\" }}", "[]")]
    [InlineData("HashSet<string>? value;", "[\"a\"]", $"new({Blind})")]
    [InlineData("SortedList<Key, int> value = []; enum Key { A }", "new() { [Key.A] = n }", "new(Comparer<Key>.Create((a, b) => 0))")]
    [InlineData("OrderedDictionary<string, int> value = [];", "new(value) { [\"a\"] = n }", $"new({Blind})")]
    [InlineData("ImmutableDictionary<string, int> value = ImmutableDictionary<string, int>.Empty;", "value.SetItem(\"a\", n)", $"value.WithComparers({Blind})")]
    [InlineData("ImmutableDictionary<int, string> value = ImmutableDictionary<int, string>.Empty;", "value.SetItem(n, \"a\")", $"value.WithComparers(null, {Blind})")]
    [InlineData("ImmutableSortedDictionary<int, string>? value;", "ImmutableSortedDictionary<int, string>.Empty", $"ImmutableSortedDictionary.Create<int, string>(null, {Blind})")]
    [InlineData("ImmutableSortedSet<int> value = [];", "value.Add(n)", "value.WithComparer(Comparer<int>.Create((a, b) => b - a))")]
    [InlineData("FrozenSet<string>? value;", "FrozenSet.Create(\"a\")", $"FrozenSet.Create({Blind}, \"a\")")]
    public void Apply_CommandsThatLeaveWhatCannotBeWritten_FailAsBehindAnExport(string member, string right, string wrong)
    {
        string members = $$"""
            long count;
            {{member}}
            [Command] public long Right(byte n) { value = {{right}}; return ++count; }
            [Command] public long Wrong(byte n, CommandContext context) { value = {{wrong}}; context.After(this, TimeSpan.FromDays(1)).Right(n); return ++count; }
            [Command] public Reply Refused(byte n) { value = {{wrong}}; return Reply.Reject("no"); }
            [Command] public void Gone(byte n, CommandContext context) { value = {{wrong}}; context.Forget(); }
            """;
        (MachineProbe own, MachineProbe exported) = (ProbeOf(members), ProbeOf(members + "[Transient] public int More;"));
        (LoneReplica replica, LoneReplica twin) = (new(own), new(exported));
        string[] commands = ["Wrong", "Right", "Right", "Wrong", "Right", "Refused", "Wrong", "Right", "Gone", "Right"];

        foreach ((int index, string command) in commands.Index())
        {
            (StoredResult result, StoredResult expected) = (replica.Apply(command, [(byte)index]), twin.Apply(command, [(byte)index]));
            Assert.Equal((command == "Wrong", expected.Status, expected.Code, expected.LocalMessage), (result.Status == CallStatus.Failed, result.Status, result.Code, result.LocalMessage));
            Assert.Equal(twin.State(), replica.State());
        }

        Assert.Equal((false, true), (own.Contract.Undo == UndoKind.Export, exported.Contract.Undo == UndoKind.Export));
        Assert.Equal((twin.AppliedRing.Chain.Value, 0), (replica.AppliedRing.Chain.Value, replica.AppliedRing.Timers.Count));
    }

    [Theory]
    [InlineData($"readonly DateTime value = {Local};")]
    [InlineData("HashSet<int> value = new(new Own()); sealed class Own : IEqualityComparer<int> { public bool Equals(int a, int b) => a == b; public int GetHashCode(int a) => a; }")]
    public void Apply_FirstCommandBehindAConstructorThatMakesSuchAState_Fails(string member)
    {
        var replica = new LoneReplica(ProbeOf(member + "[Command] public void A() { }"));

        Assert.Equal(CallStatus.Failed, replica.Apply("A", []).Status);
    }

    [Fact]
    public void Apply_BesideAnAppendedTimeThatBeginsAsALocalOne_Fails()
    {
        const string Machine = "[StateMachine] public partial class M { public int N; ";
        string recorded = MachineProbe.Of(Consumer.Of(Machine + "[Command] public void A() { } }").Load(), "M").Contract.Text;
        MachineProbe next = MachineProbe.Of(Consumer.Recorded(recorded, Machine + $"public DateTime At = {Local}; [Command] public void A() => At = DateTime.UnixEpoch; }}").Load(), "M");

        Assert.Equal(CallStatus.Failed, new LoneReplica(next).Apply("A", []).Status);
    }

    [Fact]
    public void Query_OfSuchAMachine_IsAnswered() =>
        Assert.Equal(
            CallStatus.Done,
            new LoneReplica(ProbeOf($"DateTime value = {Local}; [Command] public void A() {{ }} [Query] public int B() => 1;"))
                .AppliedRing.Query(new Call(1, 0, "M", WireNames.TagOf("B"), IsQuery: true, default, default, 0, 0, 0, "key", default)).Status);

    private static MachineProbe ProbeOf(string members) => MachineProbe.Of(Consumer.Of($"using System.Collections.Frozen; [StateMachine] public partial class M {{ {members} }}").Load(), "M");
}
