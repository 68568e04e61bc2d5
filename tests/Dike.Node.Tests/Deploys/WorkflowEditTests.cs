using Dike.Cli.Contracts;
using Dike.Cli.Workflows;
using Dike.Compatibility;
using Dike.Testing.Tests.Deploys;
using Dike.Workflows;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

#pragma warning disable xUnit1051 // These tests wait in virtual time.

/// <summary>Each script of tours begins with "before", which waits for its first boarding, and "after", which has paid for one.</summary>
public sealed class WorkflowEditTests
{
    private const int StartOver = -1;

    [SlowFact]
    public Task HarmlessEdit_AndItsRollback_NeedNothing() => WithToursAsync(async run =>
    {
        string code = (await run.Client.Tour("after").StatusAsync()).Code;
        await DeployAsync<RenamedTour>(run);
        await BoardAsync(run, "after");
        Assert.Equal(code, (await run.Client.Tour("after").StatusAsync()).Code);

        await DeployAsync<Tour>(run);
        Assert.Equal((100, 300), (await FinishAsync(run, "before"), await FinishAsync(run, "after")));
    });

    [SlowFact]
    public Task Patch_IsTakenOnlyBeforeItsPlace_AndAfterAStartOver() => WithToursAsync(async run =>
    {
        await StartAsync(run, "again");
        await BoardAsync(run, "again");
        await DeployAsync<PatchedTour>(run);
        await StartAsync(run, "new");
        await BoardAsync(run, "again", StartOver);
        await BoardAsync(run, "before");

        Assert.Equal((220, 200), (await FinishAsync(run, "before"), await FinishAsync(run, "after")));
        Assert.Equal((110, 110), (await FinishAsync(run, "new"), await FinishAsync(run, "again")));
    });

    [SlowFact]
    public Task Patch_IsRolledBack_UnlessAnInstanceHasTakenIt() => WithToursAsync(async run =>
    {
        await DeployAsync<PatchedTour>(run);
        await StartAsync(run, "new");
        await BoardAsync(run, "before");
        await BoardAsync(run, "after");
        string refusal = await RefusalAsync<Tour, PatchedTour>(run);
        Assert.Matches("'before' is running.*the patch \"tip\", which the instance has taken.*Keep that patch", refusal);

        Assert.Equal(220, await FinishAsync(run, "before"));
        await DeployAsync<Tour>(run);
        Assert.Equal((100, 300), (await FinishAsync(run, "new"), await FinishAsync(run, "after")));
    });

    [SlowFact]
    public Task Patch_GoesWhenTheToolSaysSo_AndMayComeBack() => WithToursAsync(async run =>
    {
        await DeployAsync<PatchedTour>(run);
        await StartAsync(run, "new");
        await BoardAsync(run, "before");
        await BoardAsync(run, "after");
        Assert.Equal(("tip", 1, "after"), await UseAsync<PatchedTour>(run, "before", "after", "new"));
        Assert.Matches("'after' is running.*which the instance has skipped", await RefusalAsync<TippingTour, PatchedTour>(run));

        await FinishAsync(run, "after");
        Assert.Equal(("tip", 0, null), await UseAsync<PatchedTour>(run, "before", "after", "new"));
        await DeployAsync<TippingTour>(run);
        await BoardAsync(run, "new");

        await DeployAsync<PatchedTour>(run);
        Assert.Equal((220, 220), (await FinishAsync(run, "before"), await FinishAsync(run, "new")));
    });

    [Fact]
    public Task ChangedConstant_IsNamed() => WithToursAsync(async run =>
    {
        await FinishAsync(run, "after");

        Assert.Contains(
            "If the retired GoAsBefore is that code, then it has changed in: the constant Fee. Give the copy the constants",
            await RefusalAsync<DearTour, Tour>(run),
            StringComparison.Ordinal);
    });

    [Fact]
    public Task ExactCopy_ComesBeforeAStar() => WithToursAsync(async run =>
    {
        await DeployAsync<StarTour>(run);
        await StartAsync(run, "new");
        Assert.Equal(("GoAsBefore", 1, "before"), await UseAsync<StarTour>(run, "before", "new"));

        Assert.Equal((100, 110), (await FinishAsync(run, "before"), await FinishAsync(run, "new")));
    });

    [SlowFact]
    public Task ArgumentWithANewMember_IsComparedByItsOldOnes() => WithSaleAsync(async run =>
    {
        Assert.Contains("step 1, effect Charge, had other arguments", await RefusalAsync<TaxedSale, Sale>(run), StringComparison.Ordinal);

        await DeployAsync<NotedSale>(run);
        Assert.Equal(WorkflowPhase.Running, (await run.Client.Sale("sale").StatusAsync()).Phase);
    });

    [SlowFact]
    public Task ArgumentWithANewMember_GetsAdviceThatWorks() => WithSaleAsync(async run =>
    {
        string code = (await run.Client.Sale("sale").StatusAsync()).Code[..8];
        string refusal = await RefusalAsync<UnclaimedSale, Sale>(run);

        Assert.Matches($@"^[^\[]*would share the change in: the type Line[^\[]*\[Workflow\(Retired = true, Continues = ""{code}""\)\]", refusal);
        Assert.DoesNotContain("Patched", refusal, StringComparison.Ordinal);
        await DeployAsync<RetiringSale>(run);
        Assert.Equal(WorkflowPhase.Running, (await run.Client.Sale("sale").StatusAsync()).Phase);
    });

    [SlowFact]
    public Task ArgumentWithANewMember_InARoundFromBeforeLevel7_NeedsAWord() => RunAsync(
        3,
        async run =>
        {
            await DeployAsync<Sale>(run);
            await run.WaitAsync(3);
            await run.Client.Sale("sale").StartSellAsync();
            await run.WaitAsync(1);
            run.Configure = null;
            await DeployAsync<Sale>(run);
            await run.WaitAsync(3);

            string unclaimed = await RefusalAsync<UnclaimedSale, Sale>(run);
            Assert.Matches("Retired = true.*cannot compare the values", unclaimed);
            Assert.DoesNotContain("steps match it", unclaimed, StringComparison.Ordinal);
            Assert.Matches("argument types of effect Charge have changed.*AcceptsUncomparedArguments", await RefusalAsync<TaxedSale, Sale>(run));

            await DeployAsync<CheckedSale>(run);
            Assert.Equal(WorkflowPhase.Running, (await run.Client.Sale("sale").StatusAsync()).Phase);
        },
        configure: (_, node) => node.LogAt(6));

    [SlowFact]
    public Task FailedRefund_HoldsUpAnEditThatCouldNotFinishIt() => WithSaleAsync(async run =>
    {
        await run.Client.Sale("sale").SignalAsync(new Boarding(1));
        await run.WaitAsync(1);
        Assert.Matches("compensation open.*step 1 was effect Charge", await RefusalAsync<DelayedSale, Sale>(run));

        await run.Client.Sale("sale").CancelAsync(WorkflowCancelMode.Terminate);
        await run.WaitAsync(1);
        await DeployAsync<DelayedSale>(run);
    });

    private static void Build<T>(StateMachineCollection machines)
        where T : class, IStateMachine<T> => machines.Add<Wallet>().Add<T>(ring => ring.Partitions = 1);

    private static Task DeployAsync<T>(DeployScript run)
        where T : class, IStateMachine<T> => run.RollAsync(Build<T>, run.Nodes);

    private static async Task<string> RefusalAsync<T, TRunning>(DeployScript run)
        where T : class, IStateMachine<T>
        where TRunning : class, IStateMachine<TRunning>
    {
        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.RollAsync(Build<T>, run.Nodes[0]));
        await run.RollAsync(Build<TRunning>, run.Nodes[0]);
        return refusal.Message;
    }

    private static Task WithToursAsync(Func<DeployScript, Task> script) => RunAsync(3, async run =>
    {
        await DeployAsync<Tour>(run);
        await run.WaitAsync(3);
        await StartAsync(run, "before");
        await StartAsync(run, "after");
        await BoardAsync(run, "after");
        await script(run);
        await run.Cluster.VerifyReplicasAsync();
    });

    private static Task WithSaleAsync(Func<DeployScript, Task> script) => RunAsync(3, async run =>
    {
        await DeployAsync<Sale>(run);
        await run.WaitAsync(3);
        await run.Client.Sale("sale").StartSellAsync();
        await run.WaitAsync(1);
        await script(run);
    });

    private static async Task StartAsync(DeployScript run, string key)
    {
        await run.Client.Tour(key).StartGoAsync();
        await run.WaitAsync(1);
    }

    private static async Task BoardAsync(DeployScript run, string key, int guests = 1)
    {
        await run.Client.Tour(key).SignalAsync(new Boarding(guests));
        await run.WaitAsync(1);
    }

    /// <returns>All that the tour has paid, after one more boarding.</returns>
    private static async Task<int> FinishAsync(DeployScript run, string key)
    {
        await BoardAsync(run, key);
        await BoardAsync(run, key, guests: 0);
        return await run.Client.Tour(key).WaitForGoAsync();
    }

    /// <summary>What the tool counts for the one patch or retired method of a build.</summary>
    private static async Task<(string Name, long Instances, string? Example)> UseAsync<T>(DeployScript run, params string[] keys)
        where T : class, IStateMachine<T>
    {
        var code = new UnusedCode(
        [
            .. from outline in WorkflowOutline.Parse(T.WorkflowOutlines)
               select new BuiltWorkflow(outline.Method, "") { Outline = outline, IsRetired = outline.Method != "Go" },
        ]);
        foreach (string key in keys)
        {
            code.Add(key, await run.Client.Tour(key).StatusAsync());
        }

        CodeUse use = Assert.Single(code.Uses);
        return (use.Name, use.Instances, use.Example);
    }
}
