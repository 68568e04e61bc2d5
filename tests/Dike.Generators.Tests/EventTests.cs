using System.Reflection;
using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Identity;
using Dike.Migration;

namespace Dike.Generators.Tests;

public sealed class EventTests
{
    private static readonly Lazy<Assembly> Built = new(() => Consumer.Of("""
        record Paid(byte Cents, byte Code);
        record Tipped(byte Cents, byte Code, int Tip) : Paid(Cents, Code);
        abstract record Change;
        sealed record Moved(string To, Change? Before) : Change;
        record struct Point(int X);
        enum Phase { Open, Closed }

        [StateMachine, Publishes<Paid>, Publishes<Change>, Publishes<Point>(Name = "point.v1"), Publishes<Phase>]
        public partial class M
        {
            public static object[] Samples() =>
                [new Paid(1, 2), new Tipped(1, 2, 3), new Moved("a", new Moved("b", null)), new Point(1), Phase.Closed];
            public static IDikeEventFeed<IM>[] Feeds(IDikeClient dike) => [dike.MEvents("k"), dike.MEvents()];
        }

        record struct Spot([RenamedFrom("X")] long Left, byte Top = 7);
        [StateMachine(Removed = ["event:Paid"]), Publishes<Spot>(Name = "point.v1")] partial class Next;
        [StateMachine(Removed = ["event:Paid"]), Publishes<Paid>] partial class Undecided;
        [StateMachine] partial class NextEvents { static INextEvents KeepsItsAccessor(IDikeClient dike) => dike.NextEvents("k"); }
        """).Load());

    [Fact]
    public void Events_SurviveTheirCodecs_UnderTheDeclaredName()
    {
        MachineContract contract = ContractOf("M");
        List<string> names = [];
        foreach (object data in (object[])Built.Value.GetType("M")!.GetMethod("Samples")!.Invoke(null, null)!)
        {
            EventContract declared = contract.Events.Single(one => one.Type.IsInstanceOfType(data));
            byte[] bytes = MachineProbe.Encode(data, declared.Encode);
            Assert.NotEqual(Fit.No, contract.Check(declared.Method.Tag, bytes));
            Assert.Equal(data, declared.Decode(bytes));
            names.Add(declared.Name);
        }

        Assert.Equal(["Paid", "Paid", "Change", "point.v1", "Phase"], names);
    }

    [Fact]
    public void Event_IsInTheContract_ButCannotBeCalled()
    {
        MachineProbe probe = MachineProbe.Of(Built.Value, "M");
        MethodContract paid = probe.Contract.Methods.Single(method => method.Name == "event:Paid");

        Assert.Contains($"M command event:Paid | {paid.Tag:x8} | (data: {{Paid}}) | void", probe.Contract.Text, StringComparison.Ordinal);
        Assert.True(paid is { IsEffect: true, IsInternal: true });
        Assert.True(probe.Invoke(probe.Create(), paid.Tag, []).IsUnknown);
        Assert.Empty(probe.Effects);
        Assert.Empty(Built.Value.GetType("IM")!.GetMethods());
    }

    [Fact]
    public void Events_MigrateLikeArguments()
    {
        ValueConverter converter = ValueConverter.ForArguments(ContractOf("M").Schema, ContractOf("Next").Schema, "event:point.v1")!;
        EventContract old = ContractOf("M").Events.Single(one => one.Name == "point.v1");
        byte[] converted = converter.Convert(MachineProbe.Encode(Activator.CreateInstance(old.Type, 5)!, old.Encode));

        Assert.Equal("Spot { Left = 5, Top = 7 }", ContractOf("Next").Events[0].Decode(converted).ToString());
        Assert.Contains("# Next removed | event:Paid\n", ContractOf("Next").Notes, StringComparison.Ordinal);
        Assert.Contains("still declared", ContractOf("Undecided").Fault, StringComparison.Ordinal);
    }

    [SampledTheory(IsSlow = true)]
    [InlineData(", Publishes<Paid>(Name = Names.Paid)", "")]
    [InlineData("\"paid\"", "\"other\"")]
    [InlineData("int Tip", "long Tip")]
    [InlineData("value.Text", "value.Text.Trim()")]
    public void Identity_FollowsTheDeclaredEvents(string before, string after)
    {
        const string Source = """
            [assembly: SurrogateConverter(typeof(CodeConverter))]
            record Paid(Code Code);
            record Tipped(Code Code, int Tip) : Paid(Code);
            sealed record Code(string Text);
            static class Names { public const string Paid = "paid"; }
            sealed class CodeConverter : ISurrogateConverter<Code, string>
            {
                public static string ToSurrogate(Code value) => value.Text;
                public static Code FromSurrogate(string surrogate) => new(surrogate);
            }

            [StateMachine, Publishes<Paid>(Name = Names.Paid)] partial class M;
            """;
        string edited = Source.Replace(before, after, StringComparison.Ordinal);

        Assert.Equal("machine", BuiltCode.Changed(BuiltCode.Of(Consumer.Compile(Source)), BuiltCode.Of(Consumer.Compile(edited))));
    }

    private static MachineContract ContractOf(string machine) => MachineProbe.Of(Built.Value, machine).Contract;
}
