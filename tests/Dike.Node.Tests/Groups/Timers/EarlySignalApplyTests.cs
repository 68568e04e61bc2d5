using Dike.Node.Replicated;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Tests.Groups.Timers;

internal sealed record Bid(long Cents);

/// <summary>Its list makes a rollback run the earlier commands again.</summary>
[StateMachine, Awaits<Bid>]
internal sealed partial class Lot
{
    private readonly List<long> _notes = [];

    [Command]
    public Reply Offer(long cents, CommandContext context) => Signal(context, new Bid(cents));

    [Command]
    public Reply Open(long floor, CommandContext context) => StartSell(context, floor);

    [Command]
    public void Note(long number)
    {
        _notes.Add(number);
        ArgumentOutOfRangeException.ThrowIfNegative(number);
    }

    [Workflow(KeepFor = "1d")]
    private static async WorkflowTask<long> Sell(long floor, WorkflowContext flow) => floor + (await flow.Signal<Bid>()).Cents;
}

/// <summary>The entries that a leader of release 0.5 logs at feature level 7 keep their results.</summary>
public sealed class EarlySignalApplyTests
{
    private readonly AppliedMachine<Lot> _lots = new(FeatureLevels.WorkflowScopes);

    private WorkflowPhase Phase => _lots.State()!.Status(QueryContext.ForTest()).Phase;

    [Fact]
    public void TimerOfAnEarlySignal_Runs_IfAnEntryNamesIt()
    {
        _lots.Command("Offer", 30);
        _lots.Now += TimeSpan.FromDays(2);

        _lots.Apply(LogEntry.FireTimer(Assert.Single(_lots.AppliedRing.Timers.All).Id, default));
        Assert.Equal(
            (0, 1, 0), (_lots.AppliedRing.Timers.Count, _lots.AppliedRing.Outbox.Messages.Count, _lots.AppliedRing.Outbox.DeadLetters.Count));
    }

    [Fact]
    public void Rollback_AtLevel8_RunsEarlierCommandsUnderTheirOwnLevel()
    {
        _lots.Command("Note", 1);
        _lots.Command("Offer", 30);
        _lots.Now += TimeSpan.FromDays(2);
        _lots.Command("Open", 1);
        Assert.Equal(WorkflowPhase.Running, Phase);

        _lots.Apply(LogEntry.RaiseLevel(FeatureLevels.KeptSignals));
        Assert.Equal(CallStatus.Failed, _lots.Command("Note", -1).Status);
        Assert.Equal(WorkflowPhase.Running, Phase);
    }
}
