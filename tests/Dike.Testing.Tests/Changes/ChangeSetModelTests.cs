using Dike.Node.Replicated;
using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Changes;

/// <summary>The logs of the simulator's workloads have every feature. A snapshot and change sets must give what a later snapshot gives.</summary>
public sealed class ChangeSetModelTests
{
    private static readonly Dictionary<string, Func<int, Workload>> Workloads = new()
    {
        ["erasure"] = seed => new ErasureWorkload(seed),
        ["feeds"] = seed => new FeedWorkload(seed),
        ["idempotency"] = seed => new IdempotencyWorkload(seed),
        ["indexes"] = seed => new IndexWorkload(seed),
        ["outbox"] = seed => new OutboxWorkload(seed),
        ["sessions"] = seed => new SessionWorkload(seed),
        ["time"] = seed => new TimeWorkload(seed),
        ["transactions"] = seed => new LedgerWorkload(seed),
        ["unique"] = seed => new UniqueWorkload(seed),
        ["workflows"] = seed => new WorkflowWorkload(seed),
    };

    /// <summary>No ring is split under the first of them, so their logs are long.</summary>
    private static IEnumerable<int> Seeds => Enumerable.Range(2, Tier.Pick(quick: 3, full: 12));

    [SlowTheory]
    [InlineData("erasure", "States -States Events Erasures ErasedKeys")]
    [InlineData("feeds", "States -States Events FeedHead")]
    [InlineData("idempotency", "Idempotency Timers -Timers")]
    [InlineData("indexes", "States")]
    [InlineData("outbox", "Outbox -Outbox OutboxHead -Timers")]
    [InlineData("sessions", "Sessions -Sessions Releases -Idempotency")]
    [InlineData("time", "States -States Timers -Timers")]
    [InlineData("transactions", "States Transactions")]
    [InlineData("unique", "States Transactions ClaimedRules")]
    [InlineData("workflows", "States Outbox -Outbox Timers")]
    public async Task Copy_OfAnySlot_BecomesTheLaterSnapshot(string workload, string kinds)
    {
        HashSet<string> wanted = [.. kinds.Split(' ')];
        HashSet<string> seen = await CopyAsync(Workloads[workload], createTarget: null);

        // Which seed reaches a rare kind changes with the timing of any message.
        for (int round = 1; round <= 3 && !seen.IsSupersetOf(wanted); round++)
        {
            int shift = round * Seeds.Count();
            seen.UnionWith(await CopyAsync(seed => Workloads[workload](seed + shift), createTarget: null));
        }

        Assert.Superset(wanted, seen);
    }

    [SlowFact]
    public async Task Copy_InAnotherBuild_BecomesTheMigratedSnapshot() => Assert.Superset(
        "States -States Idempotency Transactions -Events !Timers !Outbox !Events".Split(' ').ToHashSet(),
        await CopyAsync(seed => new TallyWorkload(seed), () => new MachineType<WideTally>()));

    /// <summary>A transaction within one log is one entry, so these leave no record of one.</summary>
    [SlowTheory]
    [InlineData("erasure", "States -States Events Erasures ErasedKeys")]
    [InlineData("feeds", "States -States Events FeedHead")]
    [InlineData("idempotency", "Idempotency -Idempotency Timers -Timers")]
    [InlineData("indexes", "States")]
    [InlineData("outbox", "Outbox -Outbox OutboxHead -Timers")]
    [InlineData("sessions", "Sessions -Sessions Releases")]
    [InlineData("time", "States -States Timers -Timers")]
    [InlineData("transactions", "States Idempotency")]
    [InlineData("unique", "States -States ClaimedRules")]
    [InlineData("workflows", "States Outbox -Outbox Timers")]
    public async Task Copy_OfASharedLog_BecomesTheLaterSnapshotOfAllRings(string workload, string kinds) => Assert.Superset(
        kinds.Split(' ').ToHashSet(), await CopyAsync(seed => InOneLog(Workloads[workload](seed)), createTarget: null, onlySharedLogs: true));

    [SlowFact]
    public async Task Copy_OfASharedLogWithProceduresAndLocksOfOtherLogs_BecomesTheLaterSnapshotOfAllRings() => Assert.Superset(
        "States -States Transactions ClaimedRules Erasures".Split(' ').ToHashSet(),
        await CopyAsync(seed => new ProcedureWorkload(seed), createTarget: null, onlySharedLogs: true));

    [SlowFact]
    public async Task Copy_OfASharedLogInAnotherBuild_BecomesTheMigratedSnapshot() => Assert.Superset(
        "States -States Idempotency -Events !Timers !Outbox !Events".Split(' ').ToHashSet(),
        await CopyAsync(seed => InOneLog(new TallyWorkload(seed)), () => new MachineType<WideTally>(), onlySharedLogs: true));

    private static Workload InOneLog(Workload workload)
    {
        workload.SharesLog = true;
        return workload;
    }

    private static async Task<HashSet<string>> CopyAsync(Func<int, Workload> workload, Func<MachineType>? createTarget, bool onlySharedLogs = false)
    {
        HashSet<string> seen = [];
        foreach (int seed in Seeds)
        {
            foreach (RecordedLog log in (await RecordedLog.OfAsync(workload(seed))).Where(log => log.IsShared || !onlySharedLogs))
            {
                seen.UnionWith(new CopyRun(log, seed, createTarget).Run().Seen);
                seen.UnionWith(new CopyRun(log, seed + 101, createTarget).Run().Seen);
            }
        }

        return seen;
    }
}
