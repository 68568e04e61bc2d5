namespace Dike.Testing.Tests.Outbox;

/// <summary>Reaches an effect in every way. Each call names its way, and the service notes its id.</summary>
[StateMachine]
internal sealed partial class Club
{
    private readonly List<Guid> _started = [];
    private readonly List<string> _secrets = [];
    private readonly List<Guid> _guids = [];
    private int _fee = 10;
    private bool _isBroken = true;

    [Effect]
    public static Task Charge(string way, EffectContext effect) => ClubBank.ChargeAsync(way, effect);

    [Effect(Result = nameof(Checked))]
    public static Task Check(EffectContext effect) => ClubBank.ChargeAsync("check", effect);

    [Command]
    public void Join(CommandContext context)
    {
        context.After(this, TimeSpan.FromMinutes(30)).Welcome();
        context.After(this, TimeSpan.FromMinutes(30)).Fragile();
        Subscribe(context);
    }

    [Command]
    public void Subscribe(CommandContext context) => context.Every(this, TimeSpan.FromHours(1)).Renew();

    [Command]
    public void SetFee(int fee) => _fee = fee;

    [Command]
    public void Repair() => _isBroken = false;

    /// <summary>The rollback runs the key's earlier commands again.</summary>
    [Command]
    public void Fail()
    {
        _started.Clear();
        throw new InvalidOperationException("always");
    }

    [Command(Internal = true)]
    public void Welcome(CommandContext context)
    {
        _started.Add(context.Start(this).Charge($"fee {_fee}"));
        _started.Add(context.Start(this).Charge("twin"));
        _started.Add(context.Start(this).Charge("twin"));
        _started.Add(context.Start(this).Check());
        context.After(this, TimeSpan.FromMinutes(1)).Pay("second timer");
        context.Ask<Club>("other", nameof(Answered)).Pay("request");
        context.Send<Treasury>("main").Collect(context.Key);
        _secrets.Add($"{context.NewSecret()?.Value}");
        _secrets.Add($"{context.NewSecret()?.Value}");
        _guids.Add(context.NewGuid());
    }

    [Command(Internal = true)]
    public void Fragile(CommandContext context) => Pay(_isBroken ? throw new InvalidOperationException("broken") : "dead letter", context);

    [Command(Internal = true)]
    public void Renew(CommandContext context) => context.Send<Club>("other").Pay("schedule");

    [Command(Internal = true)]
    public void Pay(string way, CommandContext context) => context.Start(this).Charge(way);

    [Command(Internal = true)]
    public void Checked(EffectResult result, CommandContext context) => Pay("result", context);

    [Command(Internal = true)]
    public void Answered(AskResult result, CommandContext context) => Pay("request", context);

    [Query]
    public (Guid[] Started, string[] Secrets, Guid[] Guids) Drawn() => ([.. _started], [.. _secrets], [.. _guids]);
}

[StateMachine]
internal sealed partial class Treasury
{
    [Effect]
    public static Task Debit(string member, EffectContext effect) => ClubBank.ChargeAsync("other machine", effect);

    [Command]
    public void Collect(string member, CommandContext context) => context.Start(this).Debit(member);
}

internal sealed class ClubBank : IServiceProvider
{
    public HashSet<(string Way, Guid Id)> Charges { get; } = [];

    public static Task ChargeAsync(string way, EffectContext effect)
    {
        ((ClubBank)effect.Services.GetService(typeof(ClubBank))!).Charges.Add((way, effect.Id));
        return Task.CompletedTask;
    }

    public object? GetService(Type serviceType) => serviceType == typeof(ClubBank) ? this : null;
}
