using Dike.Node.Tests.Running;
using static Dike.Node.Tests.Promises.Evidence;
using static Dike.Node.Tests.Promises.PromiseCluster;

namespace Dike.Node.Tests.Promises;

/// <summary>Messages, requests, effects and the steps of workflows run as often as promised, and in order.</summary>
[Collection(nameof(PromiseCluster))]
public sealed class WorkPromiseTests(PromiseCluster cluster)
{
    [Fact]
    public async Task Messages_RunOnce_InTheOrderOfTheirSender()
    {
        await cluster.CallAsync(Calls, async (dike, call) =>
        {
            await dike.Witness(KeyOf("send", call), RingOf(call)).TellAsync(KeyOf("told", call % 6), Rings[call / 6 % 2], $"{call}");
            if (call % 17 == 0)
            {
                await LockAsync(dike, KeyOf("told", call % 6));
            }
        });

        Testimony[] senders = await cluster.Client.TestimoniesAsync("send", Calls);
        Testimony[] targets = await cluster.Client.TestimoniesAsync("told", Calls);

        var sent = senders.SelectMany(key => key.Sights.Index(), (key, one) => (one.Item.Note, (Sender: $"{key.Ring} {key.Key}", one.Index)))
            .ToDictionary();
        Sight[] told = [.. targets.SelectMany(key => key.Sights)];
        RequireUnique("messages", told.Select(sight => sight.Note));
        RequireAll("the sender is named", told, sight => sight.Sender == sent[sight.Note].Sender);
        var pairs = targets.SelectMany(key => key.Sights.GroupBy(sight => sight.Sender)).SelectMany(lane => lane.ToArray().Neighbours());
        RequireAll("messages keep their order", pairs, pair => sent[pair.Earlier.Note].Index < sent[pair.Later.Note].Index);
    }

    [Fact]
    public async Task Requests_GetOneOutcome_TheirOwn()
    {
        Conduct[] conducts = [Conduct.Succeed, Conduct.Reject, Conduct.Throw, Conduct.Succeed];
        string[] outcomes = [nameof(AskOutcome.Succeeded), nameof(AskOutcome.Rejected), nameof(AskOutcome.Failed), nameof(AskOutcome.Succeeded)];

        // Every fourth request has a timeout that races with its reply.
        Guid[] ids = await cluster.CallAsync(Calls, (dike, call) => dike.Witness(KeyOf("ask", call), RingOf(call)).QuestionAsync(
            KeyOf("asked", 7 * call), Rings[0], conducts[call % 4], call % 4 == 3 ? TimeSpan.FromMilliseconds(1 + (call % 50)) : null));

        Sight[] answers = [.. (await cluster.Client.SightsAsync("ask", 2 * Calls)).Where(sight => sight.Trigger == Trigger.Answer)];

        Assert.Equal(ids.Order(), answers.Select(answer => answer.Work).Order());
        Dictionary<Guid, int> calls = ids.Index().ToDictionary(one => one.Item, one => one.Index);
        RequireAll("the outcome is the request's", answers, answer =>
            answer.Note == outcomes[calls[answer.Work] % 4] || (calls[answer.Work] % 4 == 3 && answer.Note == nameof(AskOutcome.TimedOut)));

        // A timeout does not cancel the request.
        await cluster.Client.SightsAsync("asked", Calls / 2);
    }

    [Fact]
    public async Task Effects_RunUnderOneId_AndTheirResultArrivesOnce()
    {
        Conduct[] conducts = [Conduct.Succeed, Conduct.FailTwice, Conduct.Reject];
        Guid[] ids = await cluster.CallAsync(
            Calls / 2, (dike, call) => dike.Witness(KeyOf("effect", call), RingOf(call)).OrderAsync(conducts[call % 3]));

        Sight[] results = [.. (await cluster.Client.SightsAsync("effect", Calls)).Where(sight => sight.Trigger == Trigger.EffectResult)];

        IEnumerable<(Guid, string, string)> expected = ids.Select((id, call) => (id, KeyOf("effect", call), call % 3 == 2 ? "gave up" : $"{id}"));
        Assert.Equal(expected.Order(), results.Select(result => (result.Work, result.Key, result.Note)).Order());
        Visit[] visits = cluster.Outside.VisitsOf("effect");
        Assert.Equal(results.Select(result => ($"{result.Work}", result.Key)).Order(), visits.Select(one => (one.Id, one.Key)).Distinct().Order());

        // A new leader repeats the numbers of attempts whose failure was not logged.
        var attempts = visits.GroupBy(one => one.Id, one => one.Attempt).SelectMany(effect => effect.Distinct().Prepend(0).ToArray().Neighbours());
        RequireAll("attempts count from 1", attempts, pair => pair.Later == pair.Earlier + 1);
        RequireUnique("scopes", visits.Select(visit => visit.Scope));
        await Eventually.TrueAsync(() => visits.All(visit => visit.Scope.IsDisposed), "the end of all scopes");
    }

    [Fact]
    public async Task Effects_HaveTheirTokenCancelledAtTheTimeout()
    {
        await cluster.CallAsync(FewCalls, (dike, call) => dike.Witness(KeyOf("hang", call), RingOf(call)).OrderAsync(Conduct.Hang));

        await cluster.Client.SightsAsync("hang", 2 * FewCalls);

        Visit[] first = [.. cluster.Outside.VisitsOf("hang").Where(visit => visit.Attempt == 1)];
        await Eventually.TrueAsync(() => first.All(visit => visit.Token.IsCancellationRequested), "the cancel of all first attempts");
        Assert.Equal(FewCalls, first.DistinctBy(visit => visit.Id).Count());
    }

    [Fact]
    public async Task Effects_HaveTheirTokenCancelledByACancel()
    {
        await cluster.CallAsync(FewCalls, async (dike, call) =>
        {
            IWitness witness = dike.Witness(KeyOf("interrupt", call), RingOf(call));
            Guid id = await witness.OrderAsync(Conduct.HangForGood);
            await Eventually.TrueAsync(() => cluster.Outside.VisitsOf(id).Length > 0, "an attempt");
            await witness.WithdrawAsync(id);
            await Eventually.TrueAsync(() => cluster.Outside.VisitsOf(id).All(visit => visit.Token.IsCancellationRequested), "its cancel");
        });
    }

    [Fact]
    public async Task CancelledEffectsAndRequests_GiveNoOutcomeAfterwards()
    {
        await cluster.CallAsync(Calls / 2, async (dike, call) =>
        {
            IWitness witness = dike.Witness(KeyOf("withdraw", call), RingOf(call));
            Guid work = call % 3 == 0
                ? await witness.OrderAsync(Conduct.FailTwice)
                : await witness.QuestionAsync(KeyOf("withdrawn", call), Rings[0], Conduct.Succeed, null);
            await witness.WithdrawAsync(work);
        });

        await Eventually.GetAsync(() => cluster.Client.Admin.GetOutboxAsync(), report => report.Entries.All(one => one.IsDeadLetter), "no work");
        Sight[][] keys = await cluster.Client.SightsAfterTimersAsync("withdraw", DateTimeOffset.UtcNow);

        var work = keys.SelectMany(sights => sights.Where(sight => sight.Work != Guid.Empty).GroupBy(sight => sight.Work));
        RequireAll("the cancel is the last word", work.Select(sights => sights.Last()), last => last.Note == nameof(Witness.Withdraw));
    }

    [Fact]
    public async Task Forget_DropsTheStateAndItsTimers()
    {
        DateTimeOffset[] dues = await cluster.CallAsync(2 * Keys, async (dike, call) =>
        {
            IWitness witness = dike.Witness(KeyOf("forget", call), RingOf(call));
            DateTimeOffset due = DateTimeOffset.UtcNow.AddMilliseconds(2 * call);
            await witness.LookAsync();
            await witness.LookAtAsync(due, "forgotten");
            await witness.VanishAsync();
            return due;
        });

        Sight[][] keys = await cluster.Client.SightsAfterTimersAsync("forget", dues.Max());

        RequireAll("a key has only the later timer's sight", keys, sights => sights is [{ Trigger: Trigger.Timer, Note: "" }]);
    }

    [Fact]
    public async Task Workflows_RepeatNoStep_AndReplaysSeeTheSame()
    {
        Round[][] errands = await cluster.CallAsync(Keys, async (dike, call) =>
        {
            await dike.Errand($"flow/{call}").StartRunAsync(rounds: 4, children: 0, nudges: 0, done: []);
            return (await dike.Errand($"flow/{call}").WaitForRunAsync()).Rounds;
        });

        Round[] rounds = [.. errands.SelectMany(all => all)];
        RequireAll("a replay draws the same", rounds, round => round.Draw.First == round.FirstRunDrew);
        RequireAll("the key is the instance's", errands.Index(), one => one.Item.All(round => round.Key == $"flow/{one.Index}"));
        Assert.Equal(rounds.Select(round => $"{round.Effect}").Order(), cluster.Outside.VisitsOf("flow").Select(one => one.Id).Distinct().Order());
        await cluster.Client.SightsAsync("flow", 4 * Keys);
        Assert.Equal("flow/0 has ended", (await cluster.Client.Errand("flow/0").StatusAsync()).Progress);
    }

    [Fact]
    public async Task Workflows_ReadEachSignalOnce_OldestFirst()
    {
        const int Nudges = 12;
        int[][] read = await cluster.CallAsync(Keys, async (dike, call) =>
        {
            // Signals arrive before the start, during both rounds, and while the workflow waits for them.
            IErrand errand = dike.Errand($"signal/{call}");
            for (int number = 0; number < Nudges; number++)
            {
                if (number == call % 4)
                {
                    await errand.StartRunAsync(rounds: 2, children: 0, Nudges, done: []);
                }

                await errand.SignalAsync(new Nudge(number));
            }

            return (await errand.WaitForRunAsync()).Nudges;
        });

        RequireAll("signals keep their order", read, numbers => numbers.SequenceEqual(Enumerable.Range(0, Nudges)));
    }
}
