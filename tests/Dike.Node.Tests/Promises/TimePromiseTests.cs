using Dike.Node.Tests.Running;
using static Dike.Node.Tests.Promises.Evidence;
using static Dike.Node.Tests.Promises.PromiseCluster;

namespace Dike.Node.Tests.Promises;

/// <summary>Time never goes back for one key, or from a cause to its effect. The nodes share one clock.</summary>
[Collection(nameof(PromiseCluster))]
public sealed class TimePromiseTests(PromiseCluster cluster)
{
    [Fact]
    public async Task CommandsAndQueriesOfAKey_SeeTimeGoOn()
    {
        var times = await cluster.CallAsync(Calls, async (dike, call) =>
        {
            IWitness witness = dike.Witness(KeyOf("time-key", call), RingOf(call));
            return (Before: await witness.GlanceAsync(), Command: (await witness.LookAsync()).Time, After: await witness.GlanceAsync());
        });

        RequireAll("a query is not before a command that it sees", times, one => one.After.Time >= one.After.LastCommand);
        RequireAll("a query is not before an earlier query", times, one => one.After.Time >= one.Before.Time);
        RequireAll("a command is not before an earlier query", times, one => one.Command >= one.Before.Time);
    }

    [Fact]
    public async Task CommandsOfAPartition_SeeTimeGoOnWithTheIndex()
    {
        await cluster.CallAsync(FewCalls, async (dike, call) =>
        {
            await dike.Witness(KeyOf("time-log", call), RingOf(call)).LeaveEverythingAsync(Conduct.Succeed);
            await dike.TransactAsync(tx =>
            {
                tx.Witness(KeyOf("time-log", call)).Look();
                tx.Witness(KeyOf("time-log", call + 2), Rings[1]).Look();
            });
        });

        Testimony[] keys = await cluster.Client.TestimoniesAsync("time-log", (Witness.SightsOfEverything + 2) * FewCalls);

        (Sight Earlier, Sight Later)[] steps = [.. keys.SelectMany(key => key.Sights.Neighbours())];
        RequireAll("a key's time never goes back", steps, step => step.Later.Time >= step.Earlier.Time);
        RequireAll("a key's index rises", steps, step => step.Later.Index > step.Earlier.Index);
        RequireAll("log time is in UTC", steps, step => step.Later.Time.Offset == TimeSpan.Zero);
    }

    [Fact]
    public async Task Messages_DoNotArriveBeforeTheyAreSent()
    {
        await cluster.CallAsync(
            Calls, (dike, call) => dike.Witness(KeyOf("time-send", call), RingOf(call)).TellAsync(KeyOf("time-told", 7 * call), Rings[0], ""));

        RequireAll("a message is not early", await cluster.Client.SightsAsync("time-told", Calls), sight => sight.Time >= sight.NotBefore);
    }

    [Fact]
    public async Task Replies_DoNotArriveBeforeTheyAreGiven()
    {
        await cluster.CallAsync(Calls, (dike, call) =>
            dike.Witness(KeyOf("time-ask", call), RingOf(call)).QuestionAsync(KeyOf("time-asked", 7 * call), Rings[0], Conduct.Succeed, null));

        RequireAll("a reply is not early", await cluster.Client.SightsAsync("time-ask", 2 * Calls), sight => sight.Time >= sight.NotBefore);
        RequireAll("a request is not early", await cluster.Client.SightsAsync("time-asked", Calls), sight => sight.Time >= sight.NotBefore);
    }

    [Fact]
    public async Task Workflows_SeeTimeGoOnThroughStepsAndChildren()
    {
        Round[][] rounds = await cluster.CallAsync(FewCalls / 2, async (dike, call) =>
        {
            await dike.Errand($"time-flow/{call}").StartRunAsync(rounds: 1, children: 1, nudges: 0, done: []);
            return (await dike.Errand($"time-flow/{call}").WaitForRunAsync()).Rounds;
        });

        var steps = rounds.SelectMany(all => all).SelectMany(round => round.Times.Neighbours());
        RequireAll("time goes on from step to step", steps, step => step.Later >= step.Earlier);
    }

    [Fact]
    public async Task Timers_FireOnceAndNeverEarly()
    {
        await cluster.CallAsync(Calls, (dike, call) =>
            dike.Witness(KeyOf("timer", call), RingOf(call)).LookAfterAsync(TimeSpan.FromMilliseconds(call % 50), $"{call}"));

        Sight[] sights = await cluster.Client.SightsAsync("timer", Calls);

        RequireUnique("timers", sights.Select(sight => sight.Note));
        RequireAll("a timer is not early", sights, sight => sight.Time >= sight.NotBefore);
    }

    [Fact]
    public async Task Timers_NeverFireAfterTheirCancel() => await RaceCancelsAsync("cancel", due => due);

    [Fact]
    public async Task Timers_AreCancelledByAnEqualValue() => await RaceCancelsAsync("cancel-equal", due => due.ToOffset(TimeSpan.FromHours(2)));

    [Fact]
    public async Task Schedules_RunAtMostOnceInAPeriod_UntilTheirCancel()
    {
        var period = TimeSpan.FromMilliseconds(20);
        await cluster.CallAsync(2 * Keys, async (dike, call) =>
        {
            IWitness witness = dike.Witness(KeyOf("schedule", call), RingOf(call));
            await witness.RepeatAsync(period);
            await witness.RepeatAsync(period);
            await Eventually.GetAsync(() => witness.GlanceAsync(), glance => glance.Commands > 6, "five runs");
            await witness.StopRepeatingAsync();
        });

        Sight[][] keys = await cluster.Client.SightsAfterTimersAsync("schedule", DateTimeOffset.UtcNow + (2 * period));

        IEnumerable<long[]> periods = keys.Select(sights =>
            sights.Where(sight => sight.Note == nameof(Witness.Tick)).Select(run => (run.Time - sights[0].Time).Ticks / period.Ticks).ToArray());
        RequireAll("a run is in a later period", periods.SelectMany(runs => runs.Prepend(0).ToArray().Neighbours()), one => one.Later > one.Earlier);
        RequireAll("only the last timer follows the cancel", keys, sights => sights[^2].Trigger == Trigger.Call);
    }

    /// <summary>Each timer is due at about the moment of its cancel.</summary>
    private async Task RaceCancelsAsync(string test, Func<DateTimeOffset, DateTimeOffset> spell)
    {
        DateTimeOffset[] dues = await cluster.CallAsync(Calls / 2, async (dike, call) =>
        {
            IWitness witness = dike.Witness(KeyOf(test, call), RingOf(call));
            DateTimeOffset due = DateTimeOffset.UtcNow.AddMilliseconds(call % 100);
            await witness.LookAtAsync(due, $"{call}");
            await witness.DismissAsync(spell(due), $"{call}");
            return due;
        });

        Sight[][] keys = await cluster.Client.SightsAfterTimersAsync(test, dues.Max());

        var timers = keys.SelectMany(sights => sights.Where(sight => sight.Note != "").GroupBy(sight => sight.Note));
        RequireAll("the cancel is a timer's last word", timers.Select(timer => timer.Last()), last => last.Trigger == Trigger.Call);
    }
}
