namespace Dike.Testing.Tests.Outbox;

/// <summary>Has an effect with limited attempts, one with heartbeats, and one that takes its options from each call.</summary>
[StateMachine]
internal sealed partial class Exporter
{
    private readonly List<EffectResult> _results = [];

    [Effect(Result = nameof(Ended), MaxAttempts = 5, RetryDelay = "2s", MaxRetryDelay = "2s", MaxConcurrency = 1)]
    public static Task Limited(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(Result = nameof(Ended), HeartbeatTimeout = "5s")]
    public static Task Beating(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(MaxAttempts = 2)]
    public static Task Unanswered(EffectContext effect) => PostOffice.CallAsync(effect);

    [Command]
    public Guid StartLimited(CommandContext context) => context.Start(this).Limited();

    [Command]
    public Guid StartBeating(CommandContext context) => context.Start(this).Beating();

    [Command]
    public Guid StartUnanswered(CommandContext context) => context.Start(this).Unanswered();

    [Command]
    public Guid StartWith(int? attempts, TimeSpan? timeout, TimeSpan? giveUpAfter, CommandContext context) =>
        context.Start(this, new() { MaxAttempts = attempts, Timeout = timeout, GiveUpAfter = giveUpAfter }).Beating();

    [Command(Internal = true)]
    public void Ended(EffectResult result) => _results.Add(result);

    [Query]
    public EffectResult[] Results() => [.. _results];
}
