namespace Dike.Testing.Tests.Outbox;

internal enum Postage
{
    Plain,
    Tracked,
    Limited,
    Bulk,
    Hourly,
    Expiring,
}

internal sealed record Posted;

[StateMachine, Publishes<Posted>]
internal sealed partial class Mailer
{
    private int _delivered;

    [Effect(MaxConcurrency = 8)]
    public static Task Plain(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(Result = nameof(Ended))]
    public static Task Tracked(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(RateLimitPerNode = "10/s")]
    public static Task Limited(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(RateLimitPerNode = "4000/2s")]
    public static Task Bulk(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(RateLimitPerNode = "1/h")]
    public static Task Hourly(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(Result = nameof(Ended), GiveUpAfter = "20s", MaxConcurrency = 1)]
    public static Task Expiring(EffectContext effect) => PostOffice.CallAsync(effect);

    [Command]
    public void Post(Postage postage, int count, CommandContext context)
    {
        for (int left = count; left > 0; left--)
        {
            context.Publish(new Posted());
            _ = postage switch
            {
                Postage.Plain => context.Start(this).Plain(),
                Postage.Tracked => context.Start(this).Tracked(),
                Postage.Limited => context.Start(this).Limited(),
                Postage.Bulk => context.Start(this).Bulk(),
                Postage.Hourly => context.Start(this).Hourly(),
                _ => context.Start(this).Expiring(),
            };
        }
    }

    [Command(Internal = true)]
    public void Ended(EffectResult result) => _delivered += result.Succeeded ? 1 : 0;

    [Query]
    public int Delivered() => _delivered;
}

/// <summary>Its result command has other code.</summary>
[StateMachine(nameof(Mailer)), Publishes<Posted>]
internal sealed partial class NextMailer
{
    private int _delivered;

    [Effect(MaxConcurrency = 8)]
    public static Task Plain(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(Result = nameof(Ended))]
    public static Task Tracked(EffectContext effect) => PostOffice.CallAsync(effect);

    [Command(Internal = true)]
    public void Ended(EffectResult result) => _delivered += result.Succeeded ? 1 : -1;

    [Query]
    public int Delivered() => _delivered;
}
