using System.Reflection;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

/// <summary>Tickets in state and arguments, and the codecs with which a later command writes what an earlier one has deferred.</summary>
public sealed class DeferredTests
{
    private const string Source = """
        [StateMachine]
        public sealed partial class Locks
        {
            private Queue<Deferred<string>> waiting = [];
            private Deferred<Grant>? other;

            [Command]
            public Reply<string> Acquire()
            {
                Reply<string> later = Reply.Defer<string>(out Deferred<string> ticket);
                waiting.Enqueue(ticket);
                return later;
            }

            [Command]
            public Reply<Grant> AcquireOther()
            {
                Reply<Grant> later = Reply.Defer<Grant>(out Deferred<Grant> ticket);
                other = ticket;
                return later;
            }

            [Command] public bool Release(CommandContext context) => context.Complete(waiting.Dequeue(), "yours");
            [Command] public void Swap(Deferred<string> ticket, List<Deferred<string>> more) => waiting.Enqueue(ticket);
            [Query] public int Count() => waiting.Count;
        }

        public sealed record Grant(long Number);
        """;

    [Fact]
    public void Machine_WithTickets_CompilesAndKeepsThemInItsState()
    {
        Assembly assembly = Consumer.Of(Source).Load();
        MachineProbe probe = MachineProbe.Of(assembly, "Locks");
        object machine = probe.Create();
        uint acquire = probe.Contract.Methods.Single(method => method.Name == "Acquire").Tag;

        Assert.Empty(probe.Invoke(machine, acquire, []).Value);
        probe.Invoke(machine, acquire, []);
        byte[] state = probe.Export(machine);

        Assert.Equal(state, probe.Export(probe.Import(state)));
        Assert.Equal("other:Dike.Deferred<Grant>?; waiting:System.Collections.Generic.Queue<Dike.Deferred<string>>", probe.Contract.StateShape);
    }

    [SlowFact]
    public void Contract_OfAMachineWithTickets_HasACodecForEachDeferredType()
    {
        MachineContract contract = MachineProbe.Of(Consumer.Of(Source).Load(), "Locks").Contract;

        Assert.Equal(["Grant", "String"], contract.Deferred.Select(codec => codec.Type.Name));
        Assert.Equal("0100000061", Convert.ToHexString(MachineProbe.Encode("a", contract.FindEncoder<string>())));
        Assert.Contains("no Deferred<System.Int32>", Assert.Throws<InvalidOperationException>(contract.FindEncoder<int>).Message, StringComparison.Ordinal);
    }

    [SlowFact]
    public void Tickets_LapseOnlyInCommandsThatCanDefer()
    {
        const string Machine = """
            public interface IWay { Reply<int> Go(); }

            public abstract class B
            {
                protected Deferred<int> ticket;
                [Command] public Reply<int> ByOverride() => Wait();
                [Command] public Reply<int> NotByOverride() => Answer();
                [Command] public virtual Reply<int> Overridden() => 1;
                protected abstract Reply<int> Wait();
                protected virtual Reply<int> Answer() => Reply.Defer(out ticket);
            }

            [StateMachine]
            public sealed partial class M : B
            {
                [Command] public Reply<int> Direct() => Reply.Defer(out ticket).Then(_ => { });
                [Command] public Reply<int> ByHelper(int n) => n > 0 ? ByHelper(n - 1) : Pass(Wait());
                [Command] public Reply<int> ByProperty() => Later;
                [Command] public Reply<int> ByLocal() { return Go(); Reply<int> Go() => Wait(); }
                [Command] public Reply<int> ByInterface() => Way()!.Go();
                [Command(TicketLapses = false)] public Reply<int> Kept() => Wait();
                [Command] public Reply<int> Plain(int n) => n < 0 ? Reply.Reject<int>("negative") : Pass(Reply.With(n));
                [Command] public Reply<int> Completing(CommandContext context) => context.Complete(ticket, 1) ? 1 : Answer();
                public override Reply<int> Overridden() => Wait();
                protected override Reply<int> Wait() => Reply.Defer(out ticket);
                protected override Reply<int> Answer() => 1;
                private Reply<int> Later => Wait();
                private static Reply<T> Pass<T>(Reply<T> reply) => reply;
                private static IWay? Way() => null;
            }
            """;

        MachineContract contract = MachineProbe.Of(Consumer.Of(Machine).Load(), "M").Contract;

        Assert.Equal(
            ["ByHelper", "ByInterface", "ByLocal", "ByOverride", "ByProperty", "Direct", "Overridden"],
            contract.Methods.Where(method => method.TicketLapses).Select(method => method.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Contract_OfAMachineWithoutTickets_HasNone()
    {
        Consumer consumer = Consumer.Of("[StateMachine] public sealed partial class Plain { private long n; [Command] public Reply<long> Add() => ++n; }");

        Assert.DoesNotContain("Deferred", consumer.SingleFile(), StringComparison.Ordinal);
        Assert.Empty(MachineProbe.Of(consumer.Load(), "Plain").Contract.Deferred);
    }

    [Fact]
    public void Docs_ExampleOfALockQueue_Compiles() => Consumer.Of(DocsPage.ExampleWith("partial class Lock")).AssertClean();

    [Theory]
    [InlineData("private Deferred<object> ticket;")]
    [InlineData("private List<Deferred<Action>> tickets = [];")]
    [InlineData("private Deferred<Hidden> ticket; private sealed record Hidden(int N);")]
    public void Machine_WithATicketForAValueThatNoCallerCanGet_IsAStub(string member)
    {
        Consumer consumer = Consumer.Of($"#pragma warning disable CS0169\n[StateMachine] public sealed partial class Odd {{ {member} [Command] public void A() {{ }} }}");

        Assert.Contains("is not valid in a state machine", consumer.SingleFile(), StringComparison.Ordinal);
    }
}
