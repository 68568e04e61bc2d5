using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class WorkflowStopTests : JobCluster
{
    private const double Hour = 3_600;

    [SlowTheory]
    [InlineData(Plot.LostRace, "too late")]
    [InlineData(Plot.Timeout, "late, unknown")]
    public async Task WorkThatTakesTooLong_IsNotTriedAgain_AndCompensates(Plot plot, string result)
    {
        Outside.Down.Add("charge");
        await ThenWaitAsync(Job.StartRunAsync(plot), 2 * Hour);
        await RecoverAsync();

        Assert.Equal(result, await Job.WaitForRunAsync());
        Assert.Equal(["release"], Outside.Calls);
        Assert.Empty(await OutboxAsync());
    }

    [Fact]
    public async Task Within_ReturnsTheValueInTime_AndLeavesNoTimer()
    {
        await ThenWaitAsync(Job.StartRunAsync(Plot.Timeout));

        Assert.Equal("ship ok", await Job.WaitForRunAsync());
        Assert.Equal(WorkflowStepOutcome.Cancelled, (await Job.StepsAsync())[0].Outcome);
    }

    [SlowFact]
    public async Task Within_PassesTheInstancesCancelOn()
    {
        Outside.Down.Add("charge");
        await ThenWaitAsync(Job.StartRunAsync(Plot.Timeout));
        await Job.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await RecoverAsync()).Phase);
        Assert.Equal(["release"], Outside.Calls);
    }

    [SlowFact]
    public async Task Within_LimitsCompensationToo()
    {
        Outside.Down.Add("refund");
        await ThenWaitAsync(Job.StartRunAsync(Plot.TimeoutInFinally));
        await ThenWaitAsync(Job.CancelAsync(), 2 * Hour);

        WorkflowStatus status = await RecoverAsync();
        Assert.Equal((WorkflowPhase.Cancelled, "late, unknown"), (status.Phase, status.Progress));
        Assert.Equal(["release"], Outside.Calls);
    }

    [SlowFact]
    public async Task CancelOfATask_TellsItsRunningAttempt()
    {
        Outside.Hold("charge");
        await ThenWaitAsync(Job.StartRunAsync(Plot.CancelledTask));
        await ThenWaitAsync(Job.SignalAsync(new Approval("stop")));

        Assert.Equal(WorkflowPhase.Completed, (await Job.StatusAsync()).Phase);
        Assert.Equal("stopped, unknown", await Job.WaitForRunAsync());
        Assert.Equal(["release"], Outside.Calls);
    }

    [SlowFact]
    public async Task Cancel_BetweenAttempts_StartsNoFurtherOne_AndSaysThatItMayHaveHappened()
    {
        Outside.Down.Add("charge");
        await ThenWaitAsync(Job.StartRunAsync(Plot.Charge));
        await ThenWaitAsync(Job.CancelAsync());

        Assert.Equal(WorkflowPhase.Cancelled, (await Job.StatusAsync()).Phase);
        Assert.EndsWith("It may have taken effect.", Assert.Single(await Job.StepsAsync()).Error, StringComparison.Ordinal);
        await RecoverAsync();
        Assert.Empty(Outside.Calls);
    }

    [Theory]
    [InlineData(Plot.Mailing, WorkflowCancelMode.Wait)]
    [InlineData(Plot.Mailing, WorkflowCancelMode.Abandon)]
    [InlineData(Plot.ParallelMailing, WorkflowCancelMode.Wait)]
    [InlineData(Plot.ParallelMailing, WorkflowCancelMode.Abandon)]
    public async Task Cancel_StopsAMailing_ThoughACatchUsesItsEffect(Plot plot, WorkflowCancelMode mode)
    {
        await ThenWaitAsync(Job.StartRunAsync(plot), 9.5);
        await Job.CancelAsync(mode);

        Assert.Equal(WorkflowPhase.Cancelled, (await RecoverAsync()).Phase);
        Assert.Equal(10, Outside.Calls.Count);
    }

    [Fact]
    public async Task Cancel_BeforeTheFirstCard_ChargesNone()
    {
        await Cluster.Client.TransactAsync(all =>
        {
            all.Job("job").StartRun(Plot.SecondCard);
            all.Job("job").Cancel();
        });

        Assert.Equal(WorkflowPhase.Cancelled, (await RecoverAsync()).Phase);
        Assert.Empty(Outside.Calls);
    }

    [Fact]
    public async Task Cancel_InAFinallyThatNoExceptionHasEntered_LetsItEnd()
    {
        Outside.Down.Add("refund");
        await ThenWaitAsync(Job.StartRunAsync(Plot.PlainFinally));
        await Job.CancelAsync(WorkflowCancelMode.Abandon);

        Assert.Equal(WorkflowPhase.Cancelled, (await RecoverAsync()).Phase);
        Assert.Equal(["first", "first", "refund", "one"], Outside.Calls);
    }

    [SlowFact]
    public async Task HelperThatHasLostARace_TakesNoSignal()
    {
        Outside.Hold("slow");
        await ThenWaitAsync(Job.StartRunAsync(Plot.LoserListens));
        await Job.SignalAsync(new Approval("ann"));
        await RecoverAsync();

        Assert.Equal("ann", await Job.WaitForRunAsync());
    }

    [Theory]
    [InlineData(false, "failed, unknown")]
    [InlineData(true, "failed")]
    public async Task EffectThatGivesUp_DiffersFromADeclinedOne(bool isDeclined, string result)
    {
        (isDeclined ? Outside.Broken : Outside.Down).Add("charge");
        await ThenWaitAsync(Job.StartRunAsync(Plot.GiveUp), 600);

        Assert.Equal(result, await Job.WaitForRunAsync());
    }

    [Fact]
    public async Task Cancel_ThrownByAWait_SaysThatACallBesideItMayHaveHappened()
    {
        Outside.Down.Add("charge");
        await ThenWaitAsync(Job.StartRunAsync(Plot.WaitBesideACall));
        await Job.CancelAsync();

        Assert.Equal("stopped, unknown", await Job.WaitForRunAsync());
    }

    [Fact]
    public async Task Within_SaysThatAnEarlierCallOfTheWorkHasHappened()
    {
        await ThenWaitAsync(Job.StartRunAsync(Plot.TimeoutAfterACharge), 2 * Hour);

        Assert.Equal("late, unknown", await Job.WaitForRunAsync());
        Assert.Equal(["charge", "release"], Outside.Calls);
    }

    [Fact]
    public async Task CancelledParent_NamesAChildWhoseCompensationHasFailed()
    {
        Outside.Broken.Add("release");
        await ThenWaitAsync(Job.StartRunAsync(Plot.FailingChild));
        await ThenWaitAsync(Job.CancelAsync());

        Assert.Contains("Job 'child' has failed", (await Job.StatusAsync()).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task InstanceFromTheRulesOfRelease4_StopsByTheNewOnes()
    {
        await using DikeTestCluster old = await StartAsync(seed: 2, level: 6);
        Outside.Down.Add("card 1");
        await old.Client.Job("job").StartRunAsync(Plot.SecondCard);
        await old.Client.Job("limited").StartRunAsync(Plot.Timeout);
        Assert.Contains("feature level 7", (await old.Client.Job("limited").StatusAsync()).Error, StringComparison.Ordinal);
        await Backup.Backups.RestoreAsync(Cluster.Client, await Backup.Backups.BackUpAsync(old.Client));

        await ThenWaitAsync(Job.CancelAsync());
        await Cluster.Client.Admin.ResumeEffectsAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await RecoverAsync()).Phase);
        Assert.Empty(Outside.Calls);
    }
}
