using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Effects;

/// <summary>The effects of a <see cref="Purchase"/>, which differ in their options.</summary>
public enum Way
{
    Card,
    Express,
    Invoice,
    Terminal,
    Mail,
}

[StateMachine]
public sealed partial class Purchase
{
    private readonly List<string> _results = [];
    private DateTimeOffset _endedAt;
    private Deferred<string> _caller;

    [Command]
    public Guid Pay(Way way, CommandContext context) => way switch
    {
        Way.Card => context.Start(this).Card(),
        Way.Express => context.Start(this).Express(),
        Way.Invoice => context.Start(this).Invoice(),
        Way.Terminal => context.Start(this).Terminal(),
        _ => context.Start(this).Mail(context.Sender?.Key ?? "shop"),
    };

    [Command]
    public Reply<string> Checkout(CommandContext context)
    {
        context.Start(this).Card();
        return Reply.Defer(out _caller);
    }

    [Command]
    public void PayTomorrow(CommandContext context) => context.After(this, TimeSpan.FromDays(1)).Pay(Way.Card);

    [Command]
    public void Forward(string to, string? ring, CommandContext context)
    {
        context.Cancel(this).Pay(Way.Card);
        context.Send<Purchase>(to, ring).Pay(Way.Card);
    }

    [Command]
    public void Circle(CommandContext context) => context.Send<Purchase>(context.Key).Circle();

    [Command]
    public void Drop(CommandContext context) => context.Forget();

    [Query]
    public string Results() => string.Join('|', _results);

    [Query]
    public DateTimeOffset EndedAt() => _endedAt;

    [Effect(Result = nameof(Paid))]
    internal static Task<string> Card(EffectContext effect) => effect.Services.GetRequiredService<Gateway>().CallAsync(effect);

    [Effect(Result = nameof(Paid), Timeout = "200ms", GiveUpAfter = "1ms")]
    internal static Task<string> Express(EffectContext effect) => effect.Services.GetRequiredService<Gateway>().CallAsync(effect);

    [Effect(Result = nameof(Paid), RetryDelay = "10m", MaxRetryDelay = "40m", GiveUpAfter = "3h")]
    internal static Task<string> Invoice(EffectContext effect) => effect.Services.GetRequiredService<Gateway>().CallAsync(effect);

    [Effect(Result = nameof(Paid), MaxConcurrency = 2)]
    internal static Task<string> Terminal(EffectContext effect) => effect.Services.GetRequiredService<Gateway>().CallAsync(effect);

    [Effect]
    internal static async Task Mail(string from, EffectContext effect) => await effect.Services.GetRequiredService<Gateway>().CallAsync(effect);

    [Command(Internal = true)]
    internal void Paid(EffectResult<string> result, CommandContext context)
    {
        _results.Add(result.Succeeded ? result.Value : $"gave up: {result.Error}");
        _endedAt = context.Time;
        context.Complete(_caller, _results[^1]);
    }
}
