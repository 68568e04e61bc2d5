using Dike.Node.Tests.Running;
using static Dike.Node.Tests.Promises.Evidence;
using static Dike.Node.Tests.Promises.PromiseCluster;

namespace Dike.Node.Tests.Promises;

/// <summary>Commands are durable, ordered, atomic and run once, also when their callers repeat or abandon them.</summary>
[Collection(nameof(PromiseCluster))]
public sealed class CommandPromiseTests(PromiseCluster cluster)
{
    private static readonly int[] AllCalls = [.. Enumerable.Range(0, Calls)];

    [Fact]
    public async Task AcknowledgedCommands_SurviveACrashOfAllNodes()
    {
        await cluster.CallAsync(Calls, (dike, call) => dike.Wallet(KeyOf("durable", call)).NoteAsync(call));

        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.Nodes.AbortNodeAsync));
        await cluster.Nodes.StartAllAsync();

        Assert.Equal(AllCalls, await cluster.Client.CallsAsync("durable"));
    }

    [Fact]
    public async Task Callers_GetTheirOwnResults_InTheOrderOfTheLog()
    {
        int[] places = await cluster.CallAsync(Calls, (dike, call) => dike.Wallet(KeyOf("order", call)).NoteAsync(call));

        int[][] keys = await Task.WhenAll(KeysOf("order").Select(key => cluster.Client.Wallet(key).CallsAsync()));

        Assert.Equal(Calls, keys.Sum(calls => calls.Length));
        RequireAll("a result is the call's place", keys.SelectMany(calls => calls.Index()), one => places[one.Item] == one.Index + 1);
    }

    [Fact]
    public async Task Replicas_SeeTheSameContexts()
    {
        await cluster.CallAsync(FewCalls, (dike, call) => dike.Witness(KeyOf("replicas", call)).LeaveEverythingAsync(Conduct.Succeed));
        Testimony[] keys = await cluster.Client.TestimoniesAsync("replicas", Witness.SightsOfEverything * FewCalls);

        await Task.WhenAll(keys.Where(key => key.Sights.Length > 0).Take(8).Select(async key =>
        {
            IReadOnlyList<ReplicaResult<Sight[]>> replicas = await cluster.Client.WitnessReplicas(key.Key).SightsAsync();
            Assert.Equal(3, replicas.Count);
            Assert.All(replicas, replica => Assert.Equal(key.Sights, replica.Value));
        }));
    }

    [Fact]
    public async Task Context_NamesTheCommand()
    {
        RingRoute ring = await cluster.RouteAsync();
        await cluster.CallAsync(FewCalls, async (dike, call) =>
        {
            await dike.Witness(KeyOf("named", call), RingOf(call)).LeaveEverythingAsync(Conduct.Succeed);
            await LockAsync(dike, KeyOf("named", call));
        });

        Testimony[] keys = await cluster.Client.TestimoniesAsync("named", Witness.SightsOfEverything * FewCalls);

        var all = keys.SelectMany(key => key.Sights, (key, sight) => (key.Ring, key.Key, Sight: sight)).ToArray();
        RequireAll("the kind and version are the machine's", all, one => one.Sight is { Kind: nameof(Witness), Version: 1 });
        RequireAll("the key and partition are the call's", all, one => one.Sight.Key == one.Key && one.Sight.Partition == ring.PartitionOf(one.Key));
        RequireAll("only messages have a sender", all, one => one.Sight.Sender == (IsSent(one.Sight) ? $"{one.Ring} {one.Key}" : null));
        RequireUnique("slots", all.Select(one => (one.Ring, one.Sight.Partition, one.Sight.Index)));

        static bool IsSent(Sight sight) => sight.Trigger is Trigger.Message or Trigger.Request;
    }

    [Fact]
    public async Task RetriesWithTheSameCommandId_RunOnce()
    {
        long start = DateTime.UtcNow.Ticks;
        await cluster.CallAsync(Calls / 2, async (_, call) =>
        {
            var once = new DikeCallOptions { CommandId = new CommandId(start, (ulong)(1 + (call % Callers)), (ulong)(1 + (call / Callers))) };
            Sight[] tries = await Task.WhenAll(
                Enumerable.Range(0, 3).Select(node => cluster.ClientOf(node).Witness(KeyOf("retry", call), once).LookAsync()));
            Assert.Equal(once.CommandId.ToString(), Assert.Single(tries.Distinct()).CommandId);
        });

        await cluster.Client.SightsAsync("retry", Calls / 2);
    }

    [Fact]
    public async Task RepeatsWithAnIdempotencyKey_RunOnce()
    {
        await cluster.CallAsync(Calls, async (_, call) =>
        {
            // Other keys use the same idempotency key.
            var once = new DikeCallOptions { IdempotencyKey = $"{call % 2}-{call / (2 * Keys)}" };
            int[] places = await Task.WhenAll(
                Enumerable.Range(0, 3).Select(node => cluster.ClientOf(node).Wallet(KeyOf("repeat", call), once).NoteAsync(call)));
            Assert.Single(places.Distinct());
        });

        Assert.Equal(AllCalls, await cluster.Client.CallsAsync("repeat"));
    }

    [Fact]
    public async Task CommandsThatRejectOrThrow_LeaveNothing()
    {
        Conduct[] conducts = [Conduct.Succeed, Conduct.Reject, Conduct.Throw];
        Type?[] errors = [null, typeof(CommandRejectedException), typeof(CommandFailedException)];
        await cluster.CallAsync(3 * FewCalls, async (dike, call) =>
        {
            Exception? error = await Record.ExceptionAsync(() => dike.Witness(KeyOf("atomic", call)).LeaveEverythingAsync(conducts[call % 3]));
            Assert.Equal(errors[call % 3], error?.GetType());
        });

        await cluster.RequireOnlySuccessesAsync("atomic", FewCalls);
    }

    [Fact]
    public async Task Rollbacks_KeepWhatEarlierCommandsSaw()
    {
        // A rollback of this machine runs the key's earlier commands again.
        await cluster.CallAsync(Keys, async (dike, key) =>
        {
            IDiary diary = dike.Diary($"rollback/{key}");
            for (int round = 1; round <= 4; round++)
            {
                await diary.WriteThriceAsync();
                string[] before = await Eventually.GetAsync(() => diary.LinesAsync(), lines => lines.Length == 3 * round, "all lines");
                await Assert.ThrowsAsync<CommandFailedException>(() => diary.SpoilAsync());
                Assert.Equal(before, await diary.LinesAsync());
            }
        });
    }

    [Fact]
    public async Task AbandonedCalls_RunAtMostOnce_AndAsTheirOutcomeSays()
    {
        Outcome[] outcomes = await cluster.CallAsync(Calls, async (dike, call) =>
        {
            using var cancel = new CancellationTokenSource();
            var options = new DikeCallOptions { Timeout = call % 4 == 0 ? TimeSpan.FromMilliseconds(1 + (call % 7)) : null };
            Task running = dike.Wallet(KeyOf("abandon", call), options).NoteAsync(call, cancel.Token);
            if (call % 4 is 1 or 2)
            {
                cancel.CancelAfter(call % 7);
            }

            return await OutcomeOfAsync(running);
        });

        int[] applied = await cluster.Client.CallsAsync("abandon");

        RequireUnique("calls", applied);
        Assert.Contains(Outcome.Unknown, outcomes);
        RequireAll("an acknowledged call has run", AllCalls.Where(call => outcomes[call] == Outcome.Applied), applied.ToHashSet().Contains);
        Assert.DoesNotContain(applied, call => outcomes[call] == Outcome.NotApplied);
    }

    [Fact]
    public async Task AbandonedCalls_ThatAreRetriedUnderTheirIds_RunExactlyOnce()
    {
        await cluster.CallAsync(Calls, async (dike, call) =>
        {
            using var cancel = new CancellationTokenSource(TimeSpan.FromMilliseconds(call % 5));
            try
            {
                await dike.Wallet(KeyOf("resume", call)).NoteAsync(call, cancel.Token);
            }
            catch (DikeCanceledException error)
            {
                var same = new DikeCallOptions { CommandId = error.CommandId == CommandId.None ? null : error.CommandId };
                await dike.Wallet(KeyOf("resume", call), same).NoteAsync(call);
            }
        });

        Assert.Equal(AllCalls, await cluster.Client.CallsAsync("resume"));
    }

    [Fact]
    public async Task AbandonedWaits_LeaveRoomForOtherCalls()
    {
        // More waits than a partition takes at once.
        const int Burst = 2_048;
        var patient = new DikeCallOptions { MaxWait = TimeSpan.FromMinutes(10) };
        IWallet wallet = cluster.Client.Wallet("room/0");
        for (int sent = Burst; sent <= new LimitOptions().MaxInFlight + Burst; sent += Burst)
        {
            using var cancel = new CancellationTokenSource();
            Task[] waits = [.. Enumerable.Range(0, Burst).Select(_ => cluster.Client.Wallet("room/0", patient).WaitInVainAsync(cancel.Token))];
            await Eventually.GetAsync(() => wallet.BalanceAsync(), count => count == sent || waits.Any(wait => wait.IsFaulted), "all waits");
            await cancel.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waits));
        }

        Assert.Equal(1, await wallet.NoteAsync(0));
    }

    [Fact]
    public async Task OneWayCalls_RunAtMostOnce()
    {
        await cluster.CallAsync(Calls, async (dike, call) =>
        {
            dike.WalletOneWay(KeyOf("one-way", call)).Note(call);
            await dike.Wallet(KeyOf("one-way", call)).AddAsync(0);
        });

        RequireUnique("calls", await cluster.Client.CallsAsync("one-way"));
    }

    [Fact]
    public async Task Tickets_AnswerTheirOwnCallers_Once()
    {
        Task<int>[] waiting = [.. AllCalls.Select(call => cluster.ClientOf(call).Wallet(KeyOf("ticket", call)).WaitAsync(call))];
        await Eventually.GetAsync(() => cluster.Client.CallsAsync("ticket"), calls => calls.Length == Calls, "all waits");

        (int Once, int Twice)[] released = await Task.WhenAll(KeysOf("ticket").Select(key => cluster.Client.Wallet(key).ReleaseAsync()));

        Assert.Equal(AllCalls, await Task.WhenAll(waiting));
        Assert.Equal((Calls, 0), (released.Sum(key => key.Once), released.Sum(key => key.Twice)));
    }

    [Fact]
    public async Task ReplyDelegates_RunOnce_InAScopeOfTheirOwn()
    {
        string[] ids = await cluster.CallAsync(Calls, (dike, call) => dike.Witness(KeyOf("then", call), RingOf(call)).LookThenVisitAsync());

        await Eventually.TrueAsync(() => cluster.Outside.VisitsOf("then").Count(visit => visit.Scope.IsDisposed) >= Calls, "all delegates");

        Visit[] visits = cluster.Outside.VisitsOf("then");
        Assert.Equal(ids.Select((id, call) => (id, KeyOf("then", call))).Order(), visits.Select(visit => (visit.Id, visit.Key)).Order());
        RequireUnique("scopes", visits.Select(visit => visit.Scope));
    }

    [Fact]
    public async Task Context_IsFrozenInAReplyDelegate()
    {
        var seen = await cluster.CallAsync(FewCalls, (dike, call) => dike.Witness(KeyOf("frozen", call), RingOf(call)).LookTooLateAsync());

        RequireAll("the context is readable and refuses changes", seen.Index(), one => one.Item == (KeyOf("frozen", one.Index), 3));
    }

    private static async Task<Outcome> OutcomeOfAsync(Task call)
    {
        try
        {
            await call;
            return Outcome.Applied;
        }
        catch (DikeCanceledException error)
        {
            return error.Outcome;
        }
        catch (DikeException error) when (error is DikeTimeoutException or DikeUnavailableException)
        {
            return error.Outcome;
        }
    }
}
