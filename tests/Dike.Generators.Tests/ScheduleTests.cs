using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

/// <summary>The methods with which a command schedules others: the same arguments and bytes as a call of the client, and visible in a unit test.</summary>
public sealed class ScheduleTests
{
    private const string Source = """
        public sealed record Item(int Id, string Name);

        [StateMachine]
        public sealed partial class Shop
        {
            private int closed;

            /// <summary>Opens.</summary>
            /// <param name="schedule">A name that is taken.</param>
            /// <param name="context">What is known of the command.</param>
            /// <param name="note">Said besides.</param>
            /// <returns>Nothing
            /// much.</returns>
            [Command] public int Open(int schedule, CommandContext context, string? note = null)
            {
                context.After(this, TimeSpan.FromSeconds(schedule)).Close();
                context.After(this, TimeSpan.Zero).Sell(new Item(1, "a"));
                context.After(this, CommandContext.LongestDelay).Open(2);
                return closed;
            }

            [Command("close-it")] public void Close() => closed++;
            [Command] public Reply Sell(Item item) => Reply.Done;
            [Command, Obsolete("Use Sell.")] public void Give(int id) { }
            [Query] public int Closed() => closed;
        }

        public static class Usage
        {
            public static IReadOnlyList<ScheduledCall> Open(CommandContext context)
            {
                new Shop().Open(30, context);
                return context.Scheduled;
            }

            public static bool ExpectsItem(IReadOnlyList<ScheduledCall> calls) => calls[1] == new ScheduledCall("Sell", new Item(1, "a"), TimeSpan.Zero);
        }
        """;

    [SlowFact]
    public void After_InAUnitTest_TheContextShowsWhatWasScheduled()
    {
        System.Reflection.Assembly assembly = Consumer.Of(Source).Load();
        CommandContext context = CommandContext.ForTest();
        Type usage = assembly.GetType("Usage")!;

        var calls = (IReadOnlyList<ScheduledCall>)usage.GetMethod("Open")!.Invoke(null, [context])!;

        Assert.Equal(new ScheduledCall("close-it", null, TimeSpan.FromSeconds(30)), calls[0]);
        Assert.True((bool)usage.GetMethod("ExpectsItem")!.Invoke(null, [calls])!);
        Assert.Equal(new ScheduledCall("Open", (2, (string?)null), TimeSpan.FromDays(3_650)), calls[2]);
        MachineContract contract = MachineProbe.Of(assembly, "Shop").Contract;
        Assert.Equal(calls.Select(call => call.Command), context.Timers.Select(timer => contract.Find(timer.Method)!.Name));
        Assert.Equal(["", "02010000000100000061", "02000000FFFFFFFF"], context.Timers.Select(timer => Convert.ToHexString(timer.Arguments)));
    }

    [Fact]
    public void Generate_MethodsOfASchedule_AreTheCommandsWithTheirDocumentation()
    {
        string file = Consumer.Of(Source).SingleFile();
        string methods = file[file.IndexOf("class ShopScheduleExtensions", StringComparison.Ordinal)..file.IndexOf("partial class Shop", StringComparison.Ordinal)];

        Assert.Contains("/// <summary>Opens.</summary>", methods, StringComparison.Ordinal);
        Assert.Contains("public static void Open(this global::Dike.Schedule<global::Shop> schedule_, int schedule, string? note = default) =>", methods, StringComparison.Ordinal);
        Assert.Contains("[global::System.ObsoleteAttribute(\"Use Sell.\")]", methods, StringComparison.Ordinal);
        Assert.DoesNotContain("returns", methods, StringComparison.Ordinal);
        Assert.DoesNotContain("much", methods, StringComparison.Ordinal);
        Assert.DoesNotContain("Closed", methods, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("public class M")]
    [InlineData("public abstract partial class M")]
    public void Generate_FaultyMachine_WhatSchedulesItsCommandsCompiles(string header) =>
        Consumer.Of($"[StateMachine] {header} {{ [Command] public void F(int n, CommandContext context) => context.After(this, TimeSpan.Zero).F(n); }}").AssertClean();

    [Fact]
    public void Generate_FaultyCommand_WhatSchedulesItCompiles() => Consumer.Of("""
        [StateMachine]
        public partial class M
        {
            [Command] public void F(CommandContext context) => context.After(this, TimeSpan.Zero).G(() => { });
            [Command] public void G(Action x) { }
        }
        """).AssertClean();

    /// <summary>Nothing beside it can name its class; all else about it works.</summary>
    [Fact]
    public void Generate_MachineThatIsPrivateToAnotherClass_HasNoSchedule() => Assert.DoesNotContain(
        "Schedule", Consumer.Of("public partial class Outer { [StateMachine] private partial class M { [Command] public void F() { } } }").SingleFile(), StringComparison.Ordinal);

    [Fact]
    public void Docs_ExampleOfALease_Compiles()
    {
        string machine = DocsPage.ExampleWith("partial class Lease");
        string test = """
            var machine = new Lease();
            CommandContext context = CommandContext.ForTest();
            long lease = machine.Acquire(TimeSpan.FromSeconds(30), context).Value;
            bool isScheduled = context.Scheduled.Single() == new ScheduledCall("Expire", lease, TimeSpan.FromSeconds(30));
            """;

        System.Reflection.Assembly assembly = Consumer.Of(machine, $"public static class Example {{ public static bool Run() {{ {test} return isScheduled; }} }}").Load();

        Assert.True((bool)assembly.GetType("Example")!.GetMethod("Run")!.Invoke(null, [])!);
    }
}
