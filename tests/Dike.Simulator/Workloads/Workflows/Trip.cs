using Dike.Workflows;

namespace Dike.Testing.Workloads;

internal sealed record Consent(int Order);

/// <summary>A retry from the start draws another ticket for the same order.</summary>
internal sealed record Seat(int Order, Guid Ticket);

/// <summary>Notes each hold and release, so that repeats show.</summary>
[StateMachine]
internal sealed partial class Coach
{
    public const string Key = "coach";

    private readonly List<Seat> _held = [];
    private readonly List<Seat> _released = [];

    [Command]
    public Reply Hold(Seat seat, CommandContext context)
    {
        _held.Add(seat);
        return context.Random.Next(8) == 0 ? Reply.Reject(Agency.Declined) : Reply.Done;
    }

    [Command]
    public void Release(Seat seat) => _released.Add(seat);

    [Query]
    public (Seat[] Held, Seat[] Released) Seats() => ([.. _held], [.. _released]);
}

/// <summary>A child workflow that starts over once, and then charges.</summary>
[StateMachine]
internal sealed partial class Fare
{
    [Workflow]
    private static async WorkflowTask<Guid> Pay(Seat seat, WorkflowContext<Fare> flow, bool isDue = false)
    {
        await flow.Delay(TimeSpan.FromMilliseconds(100));
        return await (isDue ? flow.Start().Charge(seat) : flow.StartOver(seat, isDue: true));
    }

    [Effect(Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms")]
    private static Task<Guid> Charge(Seat seat, EffectContext effect) => Agency.CallAsync(Errand.Charge, seat, effect);
}

/// <summary>The first build, and the rollback. It continues the instances that have not reached the insurance.</summary>
[StateMachine, Awaits<Consent>]
internal sealed partial class Trip
{
    [Workflow(Continues = "*")]
    private static async WorkflowTask<Guid?> Book(int order, WorkflowContext<Trip> flow) => await Run(order, insures: false, flow);

    [Workflow(Retired = true)]
    private static async WorkflowTask<Guid?> BookInsured(int order, WorkflowContext<Trip> flow) => await Run(order, insures: true, flow);

    private static async WorkflowTask<Guid?> Run(int order, bool insures, WorkflowContext<Trip> flow)
    {
        flow.Progress = insures ? "insured" : "plain";
        var seat = new Seat(order, flow.NewGuid());
        await flow.Ask<Coach>(Coach.Key).Hold(seat);
        Guid? receipt = null;
        try
        {
            await WorkflowTask.WhenAll(flow.Start().Call(Errand.Quote, seat), flow.Delay(TimeSpan.FromMilliseconds(200)));
            if (insures)
            {
                await flow.Start().Call(Errand.Insure, seat);
            }

            Consent? consent = order % 2 == 0 ? await flow.Signal<Consent>(TimeSpan.FromMilliseconds(400)) : await flow.Signal<Consent>();
            if (consent?.Order == order)
            {
                receipt = await (order % 3 == 0 ? flow.Ask<Fare>($"{seat.Ticket}").Pay(seat) : flow.Start().Call(Errand.Charge, seat));
            }

            return receipt;
        }
        catch (WorkflowCancelledException stop) when (stop.MayHaveHappened)
        {
            await flow.Start().TakeBack(seat);
            throw;
        }
        finally
        {
            if (receipt is null)
            {
                await flow.Start().Apologize(seat);
                await flow.Ask<Coach>(Coach.Key).Release(seat);
            }
        }
    }

    [Effect(Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms")]
    private static Task<Guid> Call(Errand errand, Seat seat, EffectContext effect) => Agency.CallAsync(errand, seat, effect);

    [Effect(Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms")]
    private static Task<Guid> Apologize(Seat seat, EffectContext effect) => Agency.CallAsync(Errand.Apologize, seat, effect);

    [Effect(Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms")]
    private static Task<Guid> TakeBack(Seat seat, EffectContext effect) => Agency.CallAsync(Errand.TakeBack, seat, effect);
}

/// <summary>It inserts a step and retires the old method. Its bodies differ from those of <see cref="Trip"/> only in names.</summary>
[StateMachine(nameof(Trip), ClientName = nameof(InsuredTrip)), Awaits<Consent>]
internal sealed partial class InsuredTrip
{
    [Workflow(Retired = true)]
    private static async WorkflowTask<Guid?> BookPlain(int order, WorkflowContext<InsuredTrip> flow) => await Arrange(order, insures: false, flow);

    [Workflow]
    private static async WorkflowTask<Guid?> Book(int order, WorkflowContext<InsuredTrip> flow) => await Arrange(order, insures: true, flow);

    private static async WorkflowTask<Guid?> Arrange(int order, bool insures, WorkflowContext<InsuredTrip> flow)
    {
        flow.Progress = insures ? "insured" : "plain";
        var seat = new Seat(order, flow.NewGuid());
        await flow.Ask<Coach>(Coach.Key).Hold(seat);
        Guid? proof = null;
        try
        {
            await WorkflowTask.WhenAll(flow.Start().Call(Errand.Quote, seat), flow.Delay(TimeSpan.FromMilliseconds(200)));
            if (insures)
            {
                await flow.Start().Call(Errand.Insure, seat);
            }

            Consent? consent = order % 2 == 0 ? await flow.Signal<Consent>(TimeSpan.FromMilliseconds(400)) : await flow.Signal<Consent>();
            if (consent?.Order == order)
            {
                proof = await (order % 3 == 0 ? flow.Ask<Fare>($"{seat.Ticket}").Pay(seat) : flow.Start().Call(Errand.Charge, seat));
            }

            return proof;
        }
        catch (WorkflowCancelledException stop) when (stop.MayHaveHappened)
        {
            await flow.Start().TakeBack(seat);
            throw;
        }
        finally
        {
            if (proof is null)
            {
                await flow.Start().Apologize(seat);
                await flow.Ask<Coach>(Coach.Key).Release(seat);
            }
        }
    }

    [Effect(Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms")]
    private static Task<Guid> Call(Errand errand, Seat seat, EffectContext effect) => Agency.CallAsync(errand, seat, effect);

    [Effect(Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms")]
    private static Task<Guid> Apologize(Seat seat, EffectContext effect) => Agency.CallAsync(Errand.Apologize, seat, effect);

    [Effect(Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms")]
    private static Task<Guid> TakeBack(Seat seat, EffectContext effect) => Agency.CallAsync(Errand.TakeBack, seat, effect);
}
