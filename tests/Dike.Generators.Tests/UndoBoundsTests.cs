using System.Reflection;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Generators.Tests;

/// <summary>How many commands an undo of a large state runs again: all since the last snapshot if they are quick, few if they are slow.</summary>
public sealed class UndoBoundsTests
{
    private const string Large = """
        [StateMachine]
        public partial class M
        {
            public static int Runs;
            private readonly long[] items = new long[4_000];
            [Command] public long Do() { Runs++; return ++items[0]; }
            [Command] public int Fail() { items[0] = -1; throw new FormatException(); }
            [Command] public int Tell() => Runs;
        }
        """;

    /// <summary>The 32,000 bytes of the state allow one millisecond more than the 50, and its buffer up to two. Time between the batches does not count.</summary>
    [SlowTheory]
    [InlineData(1, 5_000, 5_000)]
    [InlineData(1_000, 51, 52)]
    [InlineData(60_000, 0, 0)]
    public void Apply_FailuresAfterTheFirst_RunAgainWhatTookLittleTime(int microsecondsEach, int least, int most)
    {
        MachineProbe probe = MachineProbe.Of(Consumer.Of(Large).Load(), "M");
        var clock = new SlowHandlers(TimeSpan.FromMicroseconds(microsecondsEach));
        (var replica, FieldInfo runs, long done, int longest) = (new LoneReplica(probe, notes: clock), probe.Create().GetType().GetField("Runs")!, 0, 0);
        foreach (int commands in Enumerable.Range(1, 110).Append(5_000))
        {
            for (int command = 0; command < commands; command++)
            {
                clock.Now += TimeSpan.FromHours(1);
                Assert.Equal(++done, BitConverter.ToInt64(replica.Apply("Do", []).Value.Span));
            }

            runs.SetValue(null, 0);
            replica.Apply("Fail", []);
            longest = Math.Max(longest, (int)runs.GetValue(null)!);
        }

        Assert.InRange(longest, least, most);
    }

    /// <summary>As above with 250 milliseconds. The first command makes the state and does not run again.</summary>
    [SampledTheory]
    [InlineData(1, 5_000, 4_999, 4_999)]
    [InlineData(1_000, 250, 249, 249)]
    [InlineData(1_000, 300, 47, 49)]
    [InlineData(1_000, 2_000, 229, 243)]
    [InlineData(300_000, 10, 0, 0)]
    public void Apply_FirstFailure_RunsAgainWhatTookNoLongerThanItsBound(int microsecondsEach, int commands, int least, int most)
    {
        MachineProbe probe = MachineProbe.Of(Consumer.Of(Large).Load(), "M");
        var clock = new SlowHandlers(TimeSpan.FromMicroseconds(microsecondsEach));
        var replica = new LoneReplica(probe, notes: clock);
        for (int command = 0; command < commands; command++)
        {
            clock.Now += TimeSpan.FromHours(1);
            replica.Apply("Do", []);
        }

        replica.Apply("Fail", []);

        Assert.InRange(BitConverter.ToInt32(replica.Apply("Tell", []).Value.Span) - commands, least, most);
        Assert.Equal(commands + 1, BitConverter.ToInt64(replica.Apply("Do", []).Value.Span));
    }

    /// <summary>The first undo searches the log, of which the bound has let go in part, for a key whose point may be from before that.</summary>
    [Fact]
    public void Apply_FirstFailureAnywhereAmongSlowCommandsOfSeveralKeys_LosesAndDoublesNothing()
    {
        const int Commands = 60;
        MachineProbe probe = MachineProbe.Of(Consumer.Of(Large).Load(), "M");
        for (int failure = 0; failure < Commands; failure++)
        {
            (var replica, var random, long[] done) = (new LoneReplica(probe, notes: new SlowHandlers(TimeSpan.FromMilliseconds(30))), new Random(failure), new long[5]);
            foreach (int[] batch in Enumerable.Range(0, Commands + 20).Chunk(4))
            {
                (int Number, int Key)[] commands = [.. batch.Select(number => (number, random.Next(done.Length)))];
                LogEntry[] entries = [.. commands.Select(one => LoneReplica.Command((ulong)one.Number + 1, one.Number == failure ? "Fail" : "Do", [], $"key-{one.Key}"))];

                List<AppliedCommand> applied = replica.Apply(new BatchHeader(1, 1, Seed: 1, long.MaxValue, MaxTimers: 1), entries);

                Assert.Equal(
                    [.. commands.Select(one => one.Number == failure ? -1 : ++done[one.Key])],
                    applied.Select(one => one.Result!.KeepsChanges ? BitConverter.ToInt64(one.Result.Value.Span) : -1));
            }
        }
    }

    /// <summary>The first undo makes a new point. To count what came before it would make another one too soon.</summary>
    [Fact]
    public void Apply_SlowCommandsBeforeTheFirstFailure_DoNotCountBehindIt()
    {
        var replica = new LoneReplica(MachineProbe.Of(Consumer.Of(Large).Load(), "M"), notes: new SlowHandlers(TimeSpan.FromMilliseconds(1)));
        string[] forty = [.. Enumerable.Repeat("Do", 40), "Fail"];

        forty.Concat(forty).ToList().ForEach(command => replica.Apply(command, []));

        Assert.Equal(40 + 39 + 40 + 40, BitConverter.ToInt32(replica.Apply("Tell", []).Value.Span));
    }

    [Fact]
    public void Apply_SlowCommandsInTheBatchOfTheFirstFailure_CountTowardsTheTime()
    {
        const int Commands = 60;
        var replica = new LoneReplica(MachineProbe.Of(Consumer.Of(Large).Load(), "M"), notes: new SlowHandlers(TimeSpan.FromMilliseconds(1)));
        string[] batch = ["Do", "Fail", .. Enumerable.Repeat("Do", Commands - 1)];
        replica.Apply(new BatchHeader(1, 1, Seed: 1, long.MaxValue, MaxTimers: 1), [.. batch.Select((command, index) => LoneReplica.Command((ulong)index + 1, command, []))]);

        replica.Apply("Fail", []);

        Assert.Equal(Commands, BitConverter.ToInt32(replica.Apply("Tell", []).Value.Span));
    }

    /// <summary>All but the one that made the state run again, so none of them has paid for an export.</summary>
    [SlowFact]
    public void Apply_AsManySmallCommandsAsLieBetweenTwoSnapshots_NeedOneUndoPoint()
    {
        int commands = new GroupOptions().SnapshotEverySlots;
        var replica = new LoneReplica(MachineProbe.Of(Consumer.Of(Large).Load(), "M"));
        Enumerable.Repeat("Do", commands).ToList().ForEach(command => replica.Apply(command, []));

        replica.Apply("Fail", []);

        Assert.Equal((2 * commands) - 1, BitConverter.ToInt32(replica.Apply("Tell", []).Value.Span));
    }

    private sealed class SlowHandlers(TimeSpan each) : IHandlerNotes
    {
        public TimeSpan Now { get; set; }

        public void Enter(in HandlerCall call) => Now += each;

        public void Checked(int bytes) => Assert.Fail($"An export of {bytes} bytes behind a command.");

        public bool WantsRehearsal() => throw new InvalidOperationException("A rehearsal where no command exports.");

        public void Differs(string difference) => Assert.Fail(difference);

        public void Leave()
        {
        }
    }
}
