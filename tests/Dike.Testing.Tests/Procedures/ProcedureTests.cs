using Dike.Inspection;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;
using Dike.Wire;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class ProcedureTests
{
    [Fact]
    public Task Workload_Passes() => new ProcedureWorkload(1).RunAsync();

    [Fact]
    public Task Procedure_SeesItsOwnChanges_AndIsOneEntry() => Bank.RunAsync(async bank =>
    {
        await bank.RunAsync("note j first", "put s first");
        long before = bank.Slot;

        string values = await bank.RunAsync("add a -3", "add b 3", "cents a", "note j x", "journal j", "put s y", "rack s", "exists a", "exists c");

        Assert.Equal("7 23 7 first x first y True False", values);
        Assert.Equal(before + 1, bank.Slot);
        Assert.Equal(23, await bank.Dike.Pouch("b").CentsAsync());
        Assert.Equal(0, await bank.Dike.TellerPartitions().CountAsync());
    });

    [Theory]
    [InlineData("add b -21", "short", "Pouch.Add of key 'b'", false)]
    [InlineData("try add b -21", "short", "Pouch.Add of key 'b'", true)]
    [InlineData("add nobody 1", "not-found", "Pouch.Add of key 'nobody'", false)]
    [InlineData("try cents nobody", "not-found", "Pouch.Cents of key 'nobody'", false)]
    [InlineData("try reject own", "own", "", true)]
    public Task Rejection_EvenIfCaught_LeavesNoTrace(string line, string code, string call, bool isOnDisk) => Bank.RunAsync(
        async bank =>
        {
            await bank.RunAsync("note j kept", "put s kept", "open gone 1");
            bank.Lines.Take();
            string before = await StateOfAsync(bank);

            CommandRejectedException refusal = await bank.RefusalAsync(
                "add a 5", "later a 1", "note j x", "note new x", "put s x", "tell s y", "erase gone", "close b", "open b 20",
                "poorest 9", line, "add a 1");

            Assert.Equal((code, Outcome.Refused), (refusal.RejectionCode, refusal.Outcome));
            Assert.Contains(call, refusal.Message, StringComparison.Ordinal);
            await bank.Cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
            Assert.Equal(before, await StateOfAsync(bank));
            Assert.Empty(bank.Lines.Take());
        },
        isOnDisk);

    [Theory]
    [InlineData("try note j throw", "InvalidOperationException", "Journal.Note")]
    [InlineData("try note j", "ArgumentException", "Journal.Note")]
    [InlineData("try await j", "NotSupportedException", "Journal.AwaitNext")]
    [InlineData("nonsense j", "ArgumentException", "Teller.Run")]
    public Task Exception_FailsTheWhole_AndNamesTheCall(string line, string type, string call) => Bank.RunAsync(async bank =>
    {
        var failure = await Assert.ThrowsAsync<CommandFailedException>(() => bank.RunAsync("add a 5", "note j x", line));

        Assert.Contains(type, failure.Message, StringComparison.Ordinal);
        Assert.Contains(call, failure.Message, StringComparison.Ordinal);
        Assert.Equal("10 ", await bank.ReadAsync("cents a", "journal j"));
    });

    [Fact]
    public Task Rollback_OfALaterCommand_KeepsWhatAProcedureHasWritten() => Bank.RunAsync(async bank =>
    {
        foreach (string round in (string[])["1", "2"])
        {
            await bank.Dike.Journal("t").NoteAsync($"a{round}");
            await bank.RunAsync($"note t b{round}");
            await bank.Dike.Journal("t").NoteAsync($"c{round}");
            await bank.RefusalAsync("note t never", "reject no");
            await bank.Dike.Journal("t").NoteAsync($"d{round}");
            await Assert.ThrowsAsync<CommandFailedException>(() => bank.Dike.Journal("t").NoteAsync("throw"));
        }

        Assert.Equal("a1 b1 c1 d1 a2 b2 c2 d2", await bank.Dike.Journal("t").TextAsync());
    });

    [Fact]
    public Task Commit_LeavesTimersMessagesAnswersAndLines_InTheCalledRings() => Bank.RunAsync(async bank =>
    {
        Task<string> waiting = bank.Dike.Journal("j").AwaitNextAsync();
        await bank.PauseAsync(TimeSpan.FromMilliseconds(100));

        await bank.RunAsync("later a 1", "later a 2", "later b 1", "close b", "open b 5", "tell s one", "tell s two", "note j x", "note j y");

        Assert.Equal("x", await waiting);
        await bank.Cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal("13 5 one two", await bank.ReadAsync("cents a", "cents b", "rack s"));
        Assert.Equal(["j: Noted x", "j: Noted y"], bank.Lines.Take());
    });

    [Fact]
    public Task Steps_DrawTheirOwnIdsAndNumbers() => Bank.RunAsync(async bank =>
    {
        string[] drawn = [.. await bank.Dike.Teller("t").DrawAsync(), .. await bank.Dike.Teller("t").DrawAsync()];

        Assert.Equal(16, drawn.Distinct().Count());
    });

    [Fact]
    public Task RollbackOfALaterCommand_KeepsWhatAStepHasWritten() => Bank.RunAsync(
        async bank =>
        {
            IJournal journal = bank.Dike.Journal("k");
            await journal.NoteAsync("one");
            await journal.NoteAsync("two");
            await bank.RunAsync("note k step");

            await Assert.ThrowsAsync<CommandFailedException>(() => journal.NoteAsync("throw"));

            Assert.Equal("one two step", await journal.TextAsync());
        },
        configure: node => node.Rehearse = false);

    [Fact]
    public Task RefusalOfAStep_NamesItsMethod_AlsoWithoutACaller() => Bank.RunAsync(async bank =>
    {
        await bank.Dike.Teller("t").RunLaterAsync(["note j throw"]);
        await bank.PauseAsync(TimeSpan.FromSeconds(2));

        Assert.Equal(
            "Failed: System.InvalidOperationException (in Journal.Note)",
            Assert.Single(bank.Rings(nameof(Teller)).First().Outbox.DeadLetters.All).Failure);
        CommandRejectedException missing = await bank.RefusalAsync("add nobody 1");
        Assert.Equal("The procedure has called Pouch.Add on a key that does not exist.", missing.RejectionMessage);
    });

    [Fact]
    public Task OwnerOfAValue_InTheMiddleOfASwap_IsRefusedWithThatCause() => Bank.RunAsync(async bank =>
    {
        await bank.RunAsync("give a ann");

        Assert.Contains("to a second key", (await bank.RefusalAsync("give b ann", "owner ann")).RejectionMessage);
    });

    [Fact]
    public Task TimerRequestAndIdempotencyKey_RunItOnce() => Bank.RunAsync(async bank =>
    {
        await bank.Dike.Teller("t").RunLaterAsync(["add a 1"]);
        await bank.Dike.Teller("t").AskToRunAsync(["add b 1", "cents b"]);
        DikeCallOptions once = new() { IdempotencyKey = "once" };
        await bank.PauseAsync(TimeSpan.FromSeconds(2));

        Assert.Equal("21 21", await bank.Dike.Teller("t").OutcomeAsync());
        Assert.Equal("111", await bank.Dike.Teller("t", once).RunAsync(["add a 100"]));
        Assert.Equal("111", await bank.Dike.Teller("t", once).RunAsync(["add a 100"]));
    });

    [Fact]
    public Task ErasedKey_IsNotCreatedByAMessage_AndItsDataLeavesTheResults() => Bank.RunAsync(async bank =>
    {
        DikeCallOptions once = new() { IdempotencyKey = "once" };
        Assert.Equal("10", await bank.Dike.Teller("t", once).RunAsync(["cents a"]));

        await bank.RunAsync("erase a");
        await bank.Dike.Teller("t").AskToRunAsync(["open a 1"]);
        await bank.Dike.Admin.PurgeAsync(TimeSpan.FromMinutes(2));

        Assert.Equal("erased", await bank.Dike.Teller("t").OutcomeAsync());
        var lost = await Assert.ThrowsAnyAsync<DikeException>(() => bank.Dike.Teller("t", once).RunAsync(["cents a"]));
        Assert.Contains("erased", lost.Message, StringComparison.Ordinal);
        Assert.Equal("1", await bank.RunAsync("open a 1", "cents a"));
    });

    [Fact]
    public Task ExpiredKey_IsMissing() => Bank.RunAsync(async bank =>
    {
        await bank.RunAsync("put s old");
        await bank.Cluster.AdvanceAsync(TimeSpan.FromMinutes(61));

        Assert.Equal("False new", await bank.RunAsync("racked s", "put s new", "rack s"));
    });

    [SlowFact]
    public Task Limits_Allow10000Keys_AndRejectMoreWithoutATrace() => Bank.RunAsync(async bank =>
    {
        foreach ((int keys, int reads) in ((int, int)[])[(10_001, 0), (1, 99_999)])
        {
            var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => bank.Dike.Teller("t").OpenManyAsync(keys, reads));
            Assert.Equal("procedure-too-large", refusal.RejectionCode);
            Assert.Equal(2, await bank.Dike.PouchPartitions().CountAsync());
        }

        await bank.Dike.Teller("t").OpenManyAsync(10_000, 80_000);

        Assert.Equal("10002", await bank.ReadAsync("count 0"));
        Assert.Equal(10_000, bank.Rings(nameof(Pouch)).Max(ring => ring.Timers.Count));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task LookUp_SeesTheOwnChanges(bool isOnDisk) => Bank.RunAsync(
        async bank =>
        {
            await bank.Cluster.SnapshotAndRestoreAsync(bank.Cluster.Nodes);

            string seen = await bank.RunAsync("poorest 1", "add a 20", "poorest 1", "open c 25", "close b", "poorest 9", "count 26");

            Assert.Equal("a 30 b c<a 1", seen);
            Assert.Equal(["c", "a"], await bank.Dike.PouchPartitions().ByCents().KeysAsync().ToListAsync());
        },
        isOnDisk);

    [Fact]
    public Task ReadOnlyProcedure_MakesNoEntry() => Bank.RunAsync(async bank =>
    {
        long before = bank.Slot;

        Assert.Equal("10 a<b nobody", await bank.ReadAsync("cents a", "poorest 2", "owner ann"));
        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => bank.ReadAsync("cents nobody"));

        Assert.Equal(before, bank.Slot);
        Assert.Contains("Pouch.Cents of key 'nobody'", refusal.Message, StringComparison.Ordinal);
    });

    [Fact]
    public Task Procedure_IsNeitherPartOfATransactionNorWatched() => Bank.RunAsync(async bank =>
    {
        MachineContract teller = bank.Rings(nameof(Teller)).First().Contract;
        byte[] noLines = new byte[sizeof(int)];
        var step = new TransactionStep(teller.Methods.Single(method => method.Name == "Run").Tag, "t", noLines);
        var begin = new BeginTransaction([new TransactionPart(new(teller.Name, teller.Name, "t"), [step])]);
        uint read = teller.Methods.Single(method => method.Name == "Read").Tag;
        var watch = new Call(1, 1, teller.Name, read, true, default, default, 0, 0, 1, "t", noLines)
        {
            Extras = new() { Poll = new("", 1) },
        };

        var refusal = await Assert.ThrowsAsync<ContractMismatchException>(() => bank.SendAsync(teller.Name, "t", begin));

        Assert.Contains("cannot be part of a transaction", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("can neither be watched", CallCheck.Mismatch(watch, teller, new GroupOptions()), StringComparison.Ordinal);
    });

    [Fact]
    public Task Activity_ShowsItByName_WithItsRejections() => Bank.RunAsync(async bank =>
    {
        await bank.RunAsync("add a 1", "add b 1");
        await bank.RefusalAsync("add a 1", "add b -100");

        MethodReport run = ReportOf(nameof(Teller), "Run");
        MethodReport add = ReportOf(nameof(Pouch), nameof(Pouch.Add));
        Assert.Equal((3, 1), (run.Calls, run.Rejected));
        Assert.Equal((3, 1), (add.Calls, add.Rejected));

        MethodReport ReportOf(string ring, string method) =>
            bank.Rings(ring).SelectMany(one => one.Activity!.Report(showsData: false).Methods).Single(one => one.Name == method);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task LookUp_AfterAStart_WaitsForItsIndex_WhichIsBuiltInSlices(bool isOnDisk) => Bank.RunAsync(
        async bank =>
        {
            await bank.Dike.Teller("t").OpenManyAsync(200, 0);
            await bank.Cluster.SnapshotAndRestoreAsync(bank.Cluster.Nodes);
            Assert.Equal("-1 m0<m1", await bank.RunAsync("open m0 -1", "cents m0", "poorest 2"));

            // Each node now applies that look-up again, from its log.
            Array.ForEach([.. bank.Cluster.Nodes], node => node.Kill());
            await bank.Cluster.StartAsync(bank.Cluster.Nodes);

            Assert.Equal("m0<m1 201", await bank.RunAsync("poorest 2", "count 0"));
        },
        isOnDisk,
        node => node.StateMachines.Find(nameof(Pouch))!.IndexSliceKeys = 4);

    [SlowFact]
    public Task Crash_InAStep_IsQuarantinedUnderTheProceduresName_AndCanBeSkipped() => Bank.RunAsync(
        async bank =>
        {
            Task<string> call = bank.Dike.Teller("t", new() { MaxWait = TimeSpan.FromMinutes(10) }).RunAsync(["add a 1", "try note j crash"]);
            while (!bank.Cluster.Nodes.All(node => node.Replicas.Any(replica => replica.Log.Loop.QuarantineReason is not null)))
            {
                await bank.PauseAsync(TimeSpan.FromMilliseconds(100));
                await Task.WhenAll(bank.Cluster.Nodes.Where(HasCrashed).Select(Poison.SkipRetryTests.RebootAsync));
            }

            RingCore stuck = bank.Cluster.Replicas.First(replica => replica.Log.Loop.QuarantineReason is not null);
            Assert.Contains("Teller.Run on key 't'", stuck.Log.Loop.QuarantineReason, StringComparison.Ordinal);
            await bank.Dike.Admin.SkipAsync(stuck.AppliedRing.Description.Group.Value, stuck.AppliedRing.Applied.Value + 1);

            Assert.Equal("skipped", (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode);
            Assert.Equal("11", await bank.RunAsync("add a 1"));
        },
        mayHalt: true);

    private static bool HasCrashed(VirtualNode node) => node.Shard?.Groups.All.Any(host => host.IsHalted) == true;

    private static Task<string> StateOfAsync(Bank bank) =>
        bank.ReadAsync("cents a", "cents b", "cents gone", "journal j", "journal new", "rack s", "poorest 9");
}
