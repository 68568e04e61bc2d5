using Dike.Workflows;

namespace Dike.Benchmarks.Deploys;

#pragma warning disable DIKE0025 // They are builds of one machine, and a process hosts only one.

internal sealed record Approval(string By);

/// <summary>Calls the HTTP service that does the steps of an order.</summary>
internal static class OrderService
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    public static async Task<string> PostAsync(string server, string step, EffectContext effect)
    {
        using HttpResponseMessage response = await Http.PostAsync($"{server}/{effect.Key}.{step}/{effect.Id}", null, effect.CancellationToken);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(effect.CancellationToken);
    }
}

/// <summary>An order as a workflow.</summary>
[StateMachine("Wallet"), Awaits<Approval>]
internal sealed partial class OrderWallet
{
    [Workflow]
    private static async WorkflowTask<string> Order(string server, WorkflowContext<OrderWallet> flow)
    {
        try
        {
            await flow.Start().Call(server, "reserve");
        }
        catch (WorkflowCancelledException cancel) when (cancel.MayHaveHappened)
        {
            await flow.Start().Release(server);
            throw;
        }

        try
        {
            await flow.Signal<Approval>();
            return await flow.Start().Call(server, "charge");
        }
        catch (WorkflowCancelledException)
        {
            await flow.Start().Release(server);
            throw;
        }
    }

    [Effect(Timeout = "1s", RetryDelay = "20ms", MaxRetryDelay = "100ms")]
    private static Task<string> Call(string server, string step, EffectContext effect) => OrderService.PostAsync(server, step, effect);

    [Effect(Timeout = "1s", RetryDelay = "20ms", MaxRetryDelay = "100ms")]
    private static Task<string> Release(string server, EffectContext effect) => OrderService.PostAsync(server, "release", effect);
}

/// <summary>It inserts a step, and keeps the old method for the orders that run on it.</summary>
[StateMachine("Wallet"), Awaits<Approval>]
internal sealed partial class ScreenedOrderWallet
{
    [Workflow]
    private static async WorkflowTask<string> Order(string server, WorkflowContext<ScreenedOrderWallet> flow)
    {
        try
        {
            await flow.Start().Call(server, "reserve");
        }
        catch (WorkflowCancelledException cancel) when (cancel.MayHaveHappened)
        {
            await flow.Start().Release(server);
            throw;
        }

        try
        {
            await flow.Start().Screen(server);
            await flow.Signal<Approval>();
            return await flow.Start().Call(server, "charge");
        }
        catch (WorkflowCancelledException)
        {
            await flow.Start().Release(server);
            throw;
        }
    }

    [Workflow(Retired = true)]
    private static async WorkflowTask<string> OrderUnscreened(string server, WorkflowContext<ScreenedOrderWallet> flow)
    {
        try
        {
            await flow.Start().Call(server, "reserve");
        }
        catch (WorkflowCancelledException cancel) when (cancel.MayHaveHappened)
        {
            await flow.Start().Release(server);
            throw;
        }

        try
        {
            await flow.Signal<Approval>();
            return await flow.Start().Call(server, "charge");
        }
        catch (WorkflowCancelledException)
        {
            await flow.Start().Release(server);
            throw;
        }
    }

    [Effect(Timeout = "1s", RetryDelay = "20ms", MaxRetryDelay = "100ms")]
    private static Task<string> Call(string server, string step, EffectContext effect) => OrderService.PostAsync(server, step, effect);

    [Effect(Timeout = "1s", RetryDelay = "20ms", MaxRetryDelay = "100ms")]
    private static Task<string> Release(string server, EffectContext effect) => OrderService.PostAsync(server, "release", effect);

    [Effect(Timeout = "1s", RetryDelay = "20ms", MaxRetryDelay = "100ms")]
    private static Task<string> Screen(string server, EffectContext effect) => OrderService.PostAsync(server, "screen", effect);
}
