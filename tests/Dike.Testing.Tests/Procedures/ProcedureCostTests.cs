using Dike.Node;
using Dike.Node.Replicated;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A procedure that costs too much is rejected alike on all replicas, and one within its limits costs in proportion.</summary>
public sealed class ProcedureCostTests
{
    private const int MiB = 1 << 20;

    internal static Task RunAsync(Func<Bank, ISurveyor, Task> script, bool isOnDisk = false, Action<DikeNodeOptions>? configure = null) =>
        Bank.RunAsync(
            bank => script(bank, bank.Dike.Surveyor("s")),
            isOnDisk,
            node =>
            {
                node.StateMachines.AddRing<Folio>().AddRing<Binder>().AddRing<Surveyor>();
                configure?.Invoke(node);
            });

    [SlowFact]
    public Task EndlessRecursion_MeetsTheLimitOnCalls_BeforeTheEndOfTheStack() => RunAsync(async (bank, surveyor) =>
    {
        await bank.Dike.Folio("a").AdoptAsync("b");
        await bank.Dike.Folio("b").AdoptAsync("a");

        await TooLargeAsync(surveyor.ReadDepthAsync("a"), "100,000 calls");
        await TooLargeAsync(surveyor.WriteDepthAsync("a"), "100,000 calls");

        Assert.Equal(0, await bank.Dike.Folio("a").LinesAsync());
    });

    [SlowTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public Task LargeKeys_CountFromThe17th_WhetherOldOrNew(bool toBinders, bool isOnDisk) => RunAsync(
        async (bank, surveyor) =>
        {
            await TooLargeAsync(surveyor.AddToAllAsync(toBinders, 0, 16 + 32, MiB), "32 MiB of state");
            Assert.Equal(0, await surveyor.CountLinesAsync(toBinders, 48));

            await surveyor.AddToAllAsync(toBinders, 0, 16 + 31, MiB);
            await surveyor.AddToAllAsync(toBinders, 47, 1, MiB);
            await TooLargeAsync(surveyor.AddToAllAsync(toBinders, 0, 48, 1), "32 MiB of state");
            Assert.Equal(48, await surveyor.CountLinesAsync(toBinders, 48));

            await surveyor.AddToAllAsync(toBinders, 1, 47, 1);
            Assert.Equal(48 + 47, await surveyor.CountLinesAsync(toBinders, 48));
        },
        isOnDisk,
        node => node.StateMachines.OptionsOf(toBinders ? nameof(Binder) : nameof(Folio)).MaxResidentKeys = 8);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task KeysThatAProcedureUses_DoNotStayLive(bool toBinders) => RunAsync(
        async (bank, surveyor) =>
        {
            string ring = toBinders ? nameof(Binder) : nameof(Folio);

            await surveyor.AddToAllAsync(toBinders, 0, 500, 300);
            await surveyor.AddToAllAsync(toBinders, 0, 500, 300);
            Assert.Equal(1_000, await surveyor.CountLinesAsync(toBinders, 500));

            Assert.InRange(bank.Rings(ring).Max(one => one.States.Live.Count), 1, 80);
        },
        configure: node => node.StateMachines.OptionsOf(toBinders ? nameof(Binder) : nameof(Folio)).MaxResidentKeys = 64);

    [SlowFact]
    public Task Values_AndTimersWithoutArguments_Count() => RunAsync(async (bank, surveyor) =>
    {
        await bank.Dike.Folio("long").AddAsync(MiB);

        Assert.Equal(60 * MiB, await surveyor.ReadTextAsync("long", 60));
        await TooLargeAsync(surveyor.ReadTextAsync("long", 70), "64 MiB to and from");
        await TooLargeAsync(surveyor.RemindAsync(3_000, 100), "64 MiB to and from");

        Assert.Equal(0, bank.Rings(nameof(Folio)).Max(ring => ring.Timers.Count));
    });

    [SlowFact]
    public Task LookUps_ThatIndexOneKeyAgainAndAgain_Count() => RunAsync(async (bank, surveyor) =>
    {
        await surveyor.RemarkAsync("few", 300);

        await TooLargeAsync(surveyor.RemarkAsync("many", 5_000), "Move the look-up out of the loop");
    });

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task LookUps_BetweenWritesToAStateSet_AllocateInProportion(bool isOnDisk) => RunAsync(
        async (_, surveyor) =>
        {
            await AllocationsAsync("warm", 100);

            long few = await AllocationsAsync("some", 500);
            long many = await AllocationsAsync("many", 5_000);

            Assert.InRange(many, 1, 15 * few);

            async Task<long> AllocationsAsync(string key, int rounds)
            {
                long before = GC.GetAllocatedBytesForCurrentThread();
                Assert.Equal(rounds, await surveyor.RetagAsync(key, rounds));
                return GC.GetAllocatedBytesForCurrentThread() - before;
            }
        },
        isOnDisk);

    [SlowFact]
    public Task Filters_CountOnlyTheLargeKeysThatTheyMustRead() => RunAsync(async (bank, surveyor) =>
    {
        await surveyor.RetagAsync("a", 5_000);
        await surveyor.RetagAsync("b", 2);
        await bank.Dike.Binder("b").AddAsync(MiB);

        Assert.Equal(5_000, await surveyor.FilterAsync("a", 5_000, isNarrow: true));
        Assert.Equal(100, await surveyor.FilterAsync("b", 100, isNarrow: false));
        await TooLargeAsync(surveyor.FilterAsync("b", 300, isNarrow: false), "256 MiB of large keys");
    });

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task TakingTheFirstOfAnIndex_OnDisk_AllocatesInProportion(bool isDescending) => RunAsync(
        async (bank, surveyor) =>
        {
            await surveyor.AddToAllAsync(toBinders: false, 0, 2_201, 1);
            await surveyor.FinishOldestAsync(1, isDescending);

            long few = await AllocationsAsync(200);
            long many = await AllocationsAsync(2_000);

            Assert.InRange(many, 1, 20 * few);
            Assert.Equal(0, await surveyor.FinishOldestAsync(1, isDescending));

            async Task<long> AllocationsAsync(int count)
            {
                long before = GC.GetAllocatedBytesForCurrentThread();
                Assert.Equal(count, await surveyor.FinishOldestAsync(count, isDescending));
                await bank.PauseAsync(TimeSpan.FromMilliseconds(300));
                return GC.GetAllocatedBytesForCurrentThread() - before;
            }
        },
        isOnDisk: true);

    [Fact]
    public Task ArrayThatNoProcessCanHave_FailsOnlyItsCommand() => RunAsync(async (bank, _) =>
    {
        var failure = await Assert.ThrowsAsync<CommandFailedException>(() => bank.Dike.Folio("a").AllocateAsync(int.MaxValue));

        Assert.Contains(nameof(OutOfMemoryException), failure.Message, StringComparison.Ordinal);
        Assert.Equal(3, await bank.Dike.Folio("a").AllocateAsync(3));
        Assert.Equal(1, await bank.Dike.Folio("a").LinesAsync());
    });

    private static async Task TooLargeAsync(Task call, string limit)
    {
        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => call);
        Assert.Equal(ProcedureBudget.Code, refusal.RejectionCode);
        Assert.Contains(limit, refusal.Message, StringComparison.Ordinal);
    }
}
