using Dike.Workflows;

namespace Dike.Testing.Workloads;

internal enum HaulEnd
{
    Delivered,
    Declined,
    Unknown,
}

/// <summary>A workflow whose one effect has limited attempts, and continues from its heartbeats.</summary>
[StateMachine]
internal sealed partial class Haul
{
    public const int MostAttempts = 3;

    [Workflow]
    private static async WorkflowTask<HaulEnd> Move(WorkflowContext<Haul> flow)
    {
        try
        {
            await flow.Start().Carry();
            return HaulEnd.Delivered;
        }
        catch (WorkflowStepException failure)
        {
            return failure is { Code: Agency.Declined, MayHaveHappened: false } ? HaulEnd.Declined : HaulEnd.Unknown;
        }
    }

    [Effect(MaxAttempts = MostAttempts, HeartbeatTimeout = "500ms", RetryDelay = "50ms", MaxRetryDelay = "400ms")]
    private static Task Carry(EffectContext effect) => ((Porter)effect.Services.GetService(typeof(Porter))!).CarryAsync(effect);
}
