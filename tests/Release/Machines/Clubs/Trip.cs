using System.Globalization;
using Dike.Workflows;

namespace Dike.Release;

public sealed record Approval(string By);

public sealed record Remark(string Text);

/// <summary>Draws before and after its <see cref="Plot"/>. The stored instances are pinned to this code, so it must not be edited.</summary>
[StateMachine, Awaits<Approval>, Awaits<Remark>]
public sealed partial class Trip
{
    /// <summary>Does not exist while the release runs, so requests to it stay pending.</summary>
    public const string MissingRing = "missing-raffles";

    internal static string DrawIn(WorkflowContext flow) =>
        string.Create(CultureInfo.InvariantCulture, $"{flow.NewGuid()} {flow.Random.Next()} {flow.Random.NextDouble():R}");

    [Workflow]
    private static async WorkflowTask<string> Travel(Plot plot, string earlier, WorkflowContext<Trip> flow)
    {
        string before = earlier + DrawIn(flow);
        flow.Progress = before;
        await flow.Start().Book($"first {before}");
        if (plot == Plot.SecondRound)
        {
            await flow.Signal<Approval>();
            return await flow.StartOver(Plot.Signal, $"{before}, next round ");
        }

        string outcome = await Follow(plot, flow);
        string after = DrawIn(flow);
        await flow.Start().Book($"last {after}");
        return $"{before} | {outcome} | {after}";
    }

    private static async WorkflowTask<string> Follow(Plot plot, WorkflowContext<Trip> flow) => plot switch
    {
        Plot.Signal => $"{(await flow.Signal<Approval>()).By}, {(await flow.Signal<Remark>()).Text}",
        Plot.Timeout => (await flow.Signal<Approval>(TimeSpan.FromDays(1)))?.By ?? "timed out",
        Plot.Delay => await Sleep(TimeSpan.FromDays(1), flow),
        Plot.Effect => await flow.Start().Pay("held"),
        Plot.Request => await Request(flow),
        Plot.Parallel => string.Join(", ", await WorkflowTask.WhenAll(PayTwice("held", flow), PayTwice("quick", flow))),
        Plot.Race => await Race(flow.Signal<Remark>(), flow),
        Plot.RaceWithDelay => await Race(flow.Delay(TimeSpan.FromDays(1)), flow),
        Plot.LostRace => await LoseRace(flow),
        Plot.Failed => await flow.Start().Pay("broken"),
        Plot.Completed => "nothing",
        _ => await Saga(plot, flow),
    };

    private static async WorkflowTask<string> Sleep(TimeSpan time, WorkflowContext flow)
    {
        await flow.Delay(time);
        return "slept";
    }

    private static async WorkflowTask<string> Request(WorkflowContext<Trip> flow)
    {
        await flow.Ask<Raffle>(flow.Key, MissingRing).Draw("request of a workflow");
        return "answered";
    }

    private static async WorkflowTask<string> PayTwice(string what, WorkflowContext<Trip> flow)
    {
        await flow.Start().Pay($"{what} {DrawIn(flow)}");
        return await flow.Start().Book($"paid {DrawIn(flow)}");
    }

    private static async WorkflowTask<string> Race(WorkflowTask rival, WorkflowContext flow)
    {
        WorkflowTask<Approval> approval = flow.Signal<Approval>();
        return await WorkflowTask.WhenAny(rival, approval) == rival ? "the rival has won" : (await approval).By;
    }

    private static async WorkflowTask<string> LoseRace(WorkflowContext<Trip> flow)
    {
        await WorkflowTask.WhenAny(Loser(flow), flow.Delay(TimeSpan.Zero));
        return (await flow.Signal<Approval>()).By;
    }

    private static async WorkflowTask Loser(WorkflowContext<Trip> flow)
    {
        try
        {
            await flow.Signal<Remark>();
        }
        finally
        {
            await flow.Start().Undo("loser");
        }
    }

    private static async WorkflowTask<string> Saga(Plot plot, WorkflowContext<Trip> flow)
    {
        string? outcome = null;
        try
        {
            outcome = plot switch
            {
                Plot.Child or Plot.ChildToCancel => await flow.Ask<Visa>(flow.Key).Apply(),
                Plot.CancelPending => await flow.Start().Pay("held") + (await flow.Signal<Approval>()).By,
                Plot.Compensating => await flow.Start().Pay("declined"),
                _ => (await flow.Signal<Approval>()).By,
            };
            return outcome;
        }
        catch (WorkflowStepException)
        {
            return "compensated";
        }
        finally
        {
            if (outcome is null)
            {
                await flow.Start().Undo(plot == Plot.FailedCompensation ? "broken" : "held");
                await flow.Start().Undo($"the rest {DrawIn(flow)}");
            }
        }
    }

    [Effect]
    private static Task<string> Book(string what, EffectContext effect) => Offices.CallAsync(what, effect);

    [Effect(Timeout = "1h")]
    private static Task<string> Pay(string what, EffectContext effect) => Offices.CallAsync($"{what} payment", effect);

    [Effect(Timeout = "1h")]
    private static Task<string> Undo(string what, EffectContext effect) => Offices.CallAsync($"{what} undone", effect);
}
